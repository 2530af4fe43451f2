package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Only this file asks package reply, and Apply must call nothing in it. The reader's words differ between
// releases, so nodes would come to different states.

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
		if m, err := payload[Message](cmd); err == nil && m.Verdict == "" {
			all = append(all, judge(cmd.ID, m.Text, m.Attachments))
		}
	case command.ReportGive:
		if x, err := payload[FieldReport](cmd); err == nil {
			all = append(all, judge(cmd.ID, x.Form.AsText(), nil))
		}
	case command.RelayTake:
		x, _ := payload[RelayTaking](cmd)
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

func verdictsInLetter(letter RelayLetter) []command.Verdict {
	_, content, _ := op.Read(letter.Data)
	o, isOp := content.(*op.Op)
	if !isOp {
		return nil
	}
	var x messageOp
	if o = o.Inside(); o.Type != op.MessageSent || command.UnmarshalLoose(o.Payload, &x) != nil {
		return nil
	}
	return []command.Verdict{judge(o.ID, x.Text, x.Attachments)}
}

// judge leaves a message with a file or a figure to a human. Nothing reads the file, and nothing here counts.
func judge(id fusion.ID, text string, files []Attachment) command.Verdict {
	said := reply.Triage(text)
	return command.Verdict{Text: id, Verdict: string(VerdictOf(said, len(files) > 0 || said.HasFigure))}
}

// VerdictOf returns the verdict on a text. leftOver says that a part of it wasn't dealt with, such as a figure that
// no warning has counted. A gateway that adds words of its own to a text puts this verdict into Message.Verdict.
func VerdictOf(said reply.Meaning, leftOver bool) TextVerdict {
	switch {
	case said.Distress:
		return VerdictDistress
	case said.NeedsHuman() || leftOver:
		return VerdictUnclear
	}
	return VerdictUnderstood
}

// HasHelpWords reports whether a message's text has words of distress.
func (m Message) HasHelpWords() bool { return reply.Distress(m.Text) }

// CallsForHelp reports whether a message that isn't accepted yet has such words, or is meant for the duty room.
func (m Message) CallsForHelp() bool {
	return m.HasHelpWords() || slices.Contains(m.To, DutyRoom(m.From))
}

func (f ReportForm) callsForHelp() bool { return reply.Distress(f.AsText()) }
