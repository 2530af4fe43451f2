package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A verdict says whether a text needs a human, and how soon. Package reply decides that, but its words
// differ between releases, so nodes that asked it during Apply would come to different states. The proposing node
// therefore asks it, in WithVerdicts, and Apply only reads the verdicts in the command.

// WithVerdicts returns a command with the verdicts on its texts. A node calls it for every command that it proposes.
// Verdicts that are there already stay.
func WithVerdicts(cmd command.Command) command.Command {
	return textReader(reply.Triage).addVerdicts(cmd)
}

// WithVerdictsOf04 is WithVerdicts before the upgrade is confirmed. Release 0.4 doesn't know the verdict "request", and
// wouldn't hold such a text for a dispatcher. So a request is a plea if it has words of distress, and else unclear.
func WithVerdictsOf04(cmd command.Command) command.Command {
	read := func(text string) reply.Meaning {
		said := reply.Triage(text)
		said.Distress, said.Request = said.DistressWords, false
		return said
	}
	if cmd.Type == command.MessagePost {
		if m, err := Payload[state.Message](cmd); err == nil && m.Verdict == state.VerdictRequest { // set by a gateway
			m.Verdict = state.VerdictUnclear.Graver(state.VerdictOf(read(m.Text), false))
			if payload, err := command.Marshal(m); err == nil {
				cmd.Payload = payload
			}
		}
	}
	return textReader(read).addVerdicts(cmd)
}

// textReader gives a text its meaning.
type textReader func(text string) reply.Meaning

func (read textReader) addVerdicts(cmd command.Command) command.Command {
	if cmd.Verdicts == nil {
		cmd.Verdicts = read.verdictsIn(cmd)
	}
	return cmd
}

// verdictsIn skips what it can't decode, since Apply refuses that.
func (read textReader) verdictsIn(cmd command.Command) (all []command.Verdict) {
	switch cmd.Type {
	case command.MessagePost:
		if m, err := Payload[state.Message](cmd); err == nil && m.Verdict == "" {
			all = append(all, read.judge(cmd.ID, m.Text, m.Attachments))
		}
	case command.ReportGive:
		if x, err := Payload[state.FieldReport](cmd); err == nil {
			all = append(all, read.judge(cmd.ID, x.Form.AsText(), nil))
		}
	case command.RelayTake:
		x, _ := Payload[state.RelayTaking](cmd)
		for _, letter := range x.Letters {
			all = append(all, read.verdictsInLetter(letter)...)
		}
	case command.Batch:
		inner, _ := commandsIn(cmd)
		for _, x := range inner {
			all = append(all, read.verdictsIn(x)...)
		}
	}
	return all
}

func (read textReader) verdictsInLetter(letter state.RelayLetter) []command.Verdict {
	_, content, _ := op.Read(letter.Data)
	o, isOp := content.(*op.Op)
	if !isOp {
		return nil
	}
	var x state.MessageOp
	if o = o.Inside(); o.Type != op.MessageSent || command.UnmarshalLoose(o.Payload, &x) != nil {
		return nil
	}
	return []command.Verdict{read.judge(o.ID, x.Text, x.Attachments)}
}

// judge returns the verdict on a text. A text with a file or a figure needs a human, since no program evaluates those.
func (read textReader) judge(id fusion.ID, text string, files []state.Attachment) command.Verdict {
	said := read(text)
	return command.Verdict{Text: id, Verdict: string(state.VerdictOf(said, len(files) > 0 || said.HasFigure))}
}

// CallsForHelp reports whether a report has words of distress. It asks package reply, so Apply must not call it.
func CallsForHelp(f state.ReportForm) bool { return reply.Distress(f.AsText()) }
