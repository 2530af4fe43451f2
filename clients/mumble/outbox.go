package mumble

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
)

func typedText(m protocol.Message) string { return fromHTML(string(m.Bytes(protocol.TextBody))) }

// takeText handles a text that the person has typed, other than an SOS.
func (s *session) takeText(m protocol.Message) {
	in := inbox.Incoming{Text: typedText(m), Sent: s.inbox.Sent()}
	if in.Text == "" {
		s.signal(s.gateway.sounds.denied, textOnlyText)
		return
	}
	in.To, in.Answering = s.recipientsOf(m)
	queued := s.commit(func(ctx context.Context) {
		o, _ := s.inbox.Say(ctx, in) // the answers tell of a failure
		s.answer(o.Answers...)
	})
	if !queued {
		s.notSent(in.Text)
	}
}

// notSent handles a text that finds no room. A plea becomes an alert without a group, since it may be private.
func (s *session) notSent(text string) {
	if help.MayBe(text) {
		s.callForHelp(0, text)
	} else {
		s.answer(inbox.NotSent(text))
	}
}

// recipientsOf returns none for the duty room. person is set if the text answers somebody privately.
// A private text to a loudspeaker goes to the duty room, since its writer doesn't mean the whole group.
func (s *session) recipientsOf(m protocol.Message) (to []fusion.Number, person fusion.Number) {
	for _, id := range append(m.Numbers(protocol.TextChannel), m.Numbers(protocol.TextTree)...) {
		if c := s.channels[fusion.Number(id)]; c != nil {
			to = append(to, c.inRecord())
		}
	}
	for _, id := range m.Numbers(protocol.TextSession) {
		if i := id - firstSender; i < uint64(len(s.chat.senders)) {
			person = s.chat.senders[i]
			to = append(to, person)
		}
	}
	slices.Sort(to)
	return slices.Compact(to), person
}

// callForHelp raises an alert, without waiting behind the app's other texts. It needs no queue that could be full:
// messageRate and commitTime limit the calls that are under way.
func (s *session) callForHelp(channel fusion.Number, text string) {
	q := dispatch.Alert{Text: text}
	for _, g := range s.profile.Load().Groups {
		if g.Number == channel {
			q.Group = g.inRecord()
		}
	}
	s.running.Go(withCommitTime(s.ctx, func(ctx context.Context) {
		o, _ := s.inbox.Call(ctx, q) // the answers tell of a failure
		s.answer(o.Answers...)
	}))
}

// answer shows the inbox's answers, and sounds their tones.
func (s *session) answer(answers ...inbox.Answer) {
	sounds := s.gateway.sounds
	tones := map[inbox.Tone]sound{inbox.Done: sounds.done, inbox.Attention: sounds.attention, inbox.Failed: sounds.denied}
	for _, a := range answers {
		if s.tell(a.Text); a.Tone != inbox.Plain {
			s.playTone(tones[a.Tone])
		}
	}
}
