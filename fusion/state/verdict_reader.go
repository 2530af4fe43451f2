package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/reply"
)

// These ask package reply, whose words change with each release. So Apply must not call them.

// VerdictOf returns the verdict on a text. leftOver says that a part of it wasn't dealt with, such as a figure that
// no warning has counted. A gateway that adds words of its own to a text puts this verdict into Message.Verdict.
func VerdictOf(said reply.Meaning, leftOver bool) TextVerdict {
	switch {
	case said.Distress:
		return VerdictDistress
	case said.Request:
		return VerdictRequest
	case said.NeedsHuman() || leftOver:
		return VerdictUnclear
	}
	return VerdictUnderstood
}

// HasHelpWords reports whether a message's text reads like a call for help.
func (m Message) HasHelpWords() bool { return reply.Distress(m.Text) }

// CallsForHelp reports whether a message that isn't accepted yet must not be lost: it has words of distress, if
// only in a request for supplies, or is meant for the duty room.
func (m Message) CallsForHelp() bool {
	return reply.DistressWords(m.Text) || slices.Contains(m.To, DutyRoom(m.From))
}
