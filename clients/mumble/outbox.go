package mumble

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func typedText(m protocol.Message) string { return fromHTML(string(m.Bytes(protocol.TextBody))) }

// takeText handles a text that the person has typed, other than an SOS.
func (s *session) takeText(m protocol.Message) {
	text := typedText(m)
	if text == "" {
		s.signal(s.gateway.sounds.denied, textOnlyText)
		return
	}
	to, person := s.recipientsOf(m)
	in := &inbox{shown: slices.Clone(s.inbox.shown), read: s.inbox.read}
	queued := s.commit(func(ctx context.Context) {
		if !s.confirmByWord(ctx, in, text, person) {
			s.post(ctx, to, text)
		}
	})
	if !queued {
		s.notSent(text)
	}
}

func isPlea(text string) bool { return state.Message{Text: text}.HasHelpWords() }

// notSent handles a text that can't be posted. A plea becomes an alert without a group, since it may be private.
func (s *session) notSent(text string) {
	if isPlea(text) {
		s.callForHelp(0, text)
	} else {
		s.signal(s.gateway.sounds.denied, textNotSent+excerpt(text))
	}
}

// recipientsOf returns none for the duty room. person is set if the text answers somebody privately.
// A private text to a loudspeaker goes to the duty room, since its writer doesn't mean the whole group.
func (s *session) recipientsOf(m protocol.Message) (to []fusion.Number, person fusion.Number) {
	for _, id := range append(m.Numbers(protocol.TextChannel), m.Numbers(protocol.TextTree)...) {
		if c := s.channels[fusion.Number(id)]; c != nil {
			to = append(to, c.Number)
		}
	}
	for _, id := range m.Numbers(protocol.TextSession) {
		if i := id - firstSender; i < uint64(len(s.inbox.senders)) {
			person = s.inbox.senders[i]
			to = append(to, person)
		}
	}
	slices.Sort(to)
	return slices.Compact(to), person
}

func (s *session) post(ctx context.Context, to []fusion.Number, text string) {
	switch held, err := s.account.Write(ctx, to, text); {
	case err != nil:
		s.notSent(text)
	case held && isPlea(text):
		s.signal(s.gateway.sounds.attention, textPleaHeld)
	case held:
		s.tell(textHeld)
	case (isPlea(text) || len(to) > 0) && s.isCalling():
		s.tell(textAddedToAlert)
	case isPlea(text):
		s.signal(s.gateway.sounds.attention, textPleaPosted)
	case len(to) == 0:
		s.tell(textToDutyRoom)
	}
}

// isCalling reports whether the person has an open alert.
func (s *session) isCalling() bool {
	open, _ := state.Look(s.gateway.deps.Record, (*state.View).OpenAlerts)
	return slices.ContainsFunc(open, func(a state.Alert) bool { return a.Unit == s.profile.Load().Unit })
}

// callForHelp raises an alert, without waiting behind the app's other texts. It needs no queue that could be full:
// messageRate and commitTime limit the calls that are under way.
func (s *session) callForHelp(group fusion.Number, text string) {
	s.running.Go(withCommitTime(s.ctx, func(ctx context.Context) {
		if held, err := s.account.Alert(ctx, group, text); err != nil || held {
			s.signal(s.gateway.sounds.denied, textAlertUnsure)
		} else {
			s.signal(s.gateway.sounds.done, textAlertRaised)
		}
	}))
}
