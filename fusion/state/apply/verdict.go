package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A command carries the verdicts on its texts: whether each is understood, unclear or a call for help. Apply only
// reads them here; verdict_reader.go makes them before the command is proposed.

// Verdict returns the verdict on the text of the command, or of the op, that is being applied.
func (c *Change) Verdict() state.TextVerdict { return state.VerdictOn(c.Cmd, c.Cmd.ID) }

// verdictOnOp returns the verdict on an op's text. kept is the stored verdict of an op that has had to wait.
func (c *Change) verdictOnOp(o *op.Op, kept string) state.TextVerdict {
	if kept != "" || len(c.Cmd.Verdicts) == 0 {
		return state.TextVerdict(kept)
	}
	return state.VerdictOn(c.Cmd, o.Inside().ID)
}

// forOp returns the verdicts of the command that applies an op. A parcel passes its own on to the op inside it.
func forOp(v state.TextVerdict, request fusion.ID, o *op.Op) []command.Verdict {
	if v == "" {
		return nil
	}
	return []command.Verdict{{Text: request, Verdict: string(v)}, {Text: o.Inside().ID, Verdict: string(v)}}
}
