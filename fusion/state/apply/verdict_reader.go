package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A verdict says whether a text is understood, unclear or a call for help. Package reply decides that, but its words
// differ between releases, so nodes that asked it during Apply would come to different states. The proposing node
// therefore asks it, in WithVerdicts, and Apply only reads the verdicts in the command.

// WithVerdicts returns a command with the verdicts on its texts. A node calls it for every command that it proposes.
// Verdicts that are there already stay.
func WithVerdicts(cmd command.Command) command.Command {
	if cmd.Verdicts == nil {
		cmd.Verdicts = verdictsIn(cmd)
	}
	return cmd
}

// verdictsIn skips what it can't decode, since Apply refuses that.
func verdictsIn(cmd command.Command) (all []command.Verdict) {
	switch cmd.Type {
	case command.MessagePost:
		if m, err := Payload[state.Message](cmd); err == nil && m.Verdict == "" {
			all = append(all, judge(cmd.ID, m.Text, m.Attachments))
		}
	case command.ReportGive:
		if x, err := Payload[state.FieldReport](cmd); err == nil {
			all = append(all, judge(cmd.ID, x.Form.AsText(), nil))
		}
	case command.RelayTake:
		x, _ := Payload[state.RelayTaking](cmd)
		for _, letter := range x.Letters {
			all = append(all, verdictsInLetter(letter)...)
		}
	case command.Batch:
		inner, _ := commandsIn(cmd)
		for _, x := range inner {
			all = append(all, verdictsIn(x)...)
		}
	}
	return all
}

func verdictsInLetter(letter state.RelayLetter) []command.Verdict {
	_, content, _ := op.Read(letter.Data)
	o, isOp := content.(*op.Op)
	if !isOp {
		return nil
	}
	var x state.MessageOp
	if o = o.Inside(); o.Type != op.MessageSent || command.UnmarshalLoose(o.Payload, &x) != nil {
		return nil
	}
	return []command.Verdict{judge(o.ID, x.Text, x.Attachments)}
}

// judge returns the verdict on a text. One with a file or a figure needs a human, since no program evaluates those.
func judge(id fusion.ID, text string, files []state.Attachment) command.Verdict {
	said := reply.Triage(text)
	return command.Verdict{Text: id, Verdict: string(state.VerdictOf(said, len(files) > 0 || said.HasFigure))}
}

// CallsForHelp reports whether a report has words of distress. It asks package reply, so Apply must not call it.
func CallsForHelp(f state.ReportForm) bool { return reply.Distress(f.AsText()) }
