package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// TextVerdict is what the accepting node has made of a text. It is empty for texts that release 0.3 has stored, and for
// those that the record writes itself.
type TextVerdict string

// The verdicts.
const (
	VerdictUnderstood TextVerdict = "understood" // it needs no reader
	VerdictUnclear    TextVerdict = "unclear"    // it needs a human
	VerdictDistress   TextVerdict = "distress"   // it needs a human at once
)

// graver returns the verdict that asks for more attention.
func (v TextVerdict) graver(other TextVerdict) TextVerdict {
	order := []TextVerdict{VerdictUnderstood, VerdictUnclear, VerdictDistress}
	if slices.Index(order, other) > slices.Index(order, v) {
		return other
	}
	return v
}

// verdictOn returns a command's verdict on the text with an ID. Other sites choose their IDs, so two may be equal.
func verdictOn(cmd command.Command, id fusion.ID) (v TextVerdict) {
	for _, x := range cmd.Verdicts {
		if x.Text == id {
			v = v.graver(TextVerdict(x.Verdict))
		}
	}
	return v
}

// verdict returns the verdict on the text of the command, or of the op, that is being applied.
func (c *change) verdict() TextVerdict { return verdictOn(c.cmd, c.cmd.ID) }

// verdictOnOp returns the verdict on an op's text. kept is that of an op that has waited since an earlier command.
func (c *change) verdictOnOp(o *op.Op, kept string) TextVerdict {
	if kept != "" || len(c.cmd.Verdicts) == 0 {
		return TextVerdict(kept)
	}
	return verdictOn(c.cmd, o.Inside().ID)
}

// forOp returns the verdicts of the command that applies an op. A parcel passes its own on to the op inside it.
func (v TextVerdict) forOp(request fusion.ID, o *op.Op) []command.Verdict {
	if v == "" {
		return nil
	}
	return []command.Verdict{{Text: request, Verdict: string(v)}, {Text: o.Inside().ID, Verdict: string(v)}}
}

// InDistress reports whether a message had words of distress when it was accepted.
func (m Message) InDistress() bool {
	if m.Verdict == "" {
		return hasFrozenHelpWords(m.Text)
	}
	return m.Verdict == VerdictDistress
}
