package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The node that accepts a text judges whether a human must read it, and puts that verdict into the command. Apply
// only reads the verdict, since the judging changes with each release. See "Texts that need a human" in DESIGN.md.

// TextVerdict is what the accepting node has made of a text. It is empty for texts that release 0.3 has stored, and for
// those that the record writes itself.
type TextVerdict string

// The verdicts.
const (
	VerdictUnderstood TextVerdict = "understood" // it needs no reader
	VerdictUnclear    TextVerdict = "unclear"    // it needs a human
	VerdictRequest    TextVerdict = "request"    // it needs a dispatcher, also in a group, but no life is at risk
	VerdictDistress   TextVerdict = "distress"   // it needs a human at once
)

// Graver returns the verdict that asks for more attention.
func (v TextVerdict) Graver(other TextVerdict) TextVerdict {
	order := []TextVerdict{VerdictUnderstood, VerdictUnclear, VerdictRequest, VerdictDistress}
	if slices.Index(order, other) > slices.Index(order, v) {
		return other
	}
	return v
}

// VerdictOn returns a command's verdict on the text with an ID. Other sites choose their IDs, so two texts may have
// the same one; the graver verdict then counts.
func VerdictOn(cmd command.Command, id fusion.ID) (v TextVerdict) {
	for _, x := range cmd.Verdicts {
		if x.Text == id {
			v = v.Graver(TextVerdict(x.Verdict))
		}
	}
	return v
}

// NeedsDesk reports whether a message is a plea or a request, which the duty room must get whoever it was sent to.
func (m Message) NeedsDesk() bool { return m.InDistress() || m.Verdict == VerdictRequest }

// InDistress reports whether a message had words of distress when it was accepted.
func (m Message) InDistress() bool {
	if m.Verdict == "" {
		return hasFrozenHelpWords(m.Text)
	}
	return m.Verdict == VerdictDistress
}
