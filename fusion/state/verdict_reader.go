package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/reply"
)

// This file judges whether a human must read a text, with package reply, which works out what a text means. That
// package's vocabulary changes with each release. So Apply must never call these functions, or nodes of two releases
// would reach different states.

// VerdictOf returns the verdict on a text. leftOver says that the text has something that no program has dealt with,
// such as an attachment, or a number of evacuated people that wasn't added to any warning's total. A gateway that adds
// words of its own to a text judges the sender's words alone, and puts that verdict into Message.Verdict.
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

// CallsForHelp reports whether a message that isn't in the record yet must not be lost. That is so if it is for the
// duty room, or has words of distress, even in a mere request for supplies.
func (m Message) CallsForHelp() bool {
	return reply.DistressWords(m.Text) || slices.Contains(m.To, DutyRoom(m.From))
}
