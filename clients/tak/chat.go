package tak

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
)

func typedText(e cot.Event) string { return strings.TrimSpace(e.Detail.Child("remarks").Text) }

func roomOf(e cot.Event) string {
	chat := e.Detail.Child("__chat")
	return cmp.Or(chat.Attr("id"), chat.Attr("chatroom"))
}

// takeChat handles a chat message with words. Neither an SOS nor a further copy counts against a limit.
func (s *session) takeChat(e cot.Event) {
	room, text, isNew := roomOf(e), &copiedText{}, true
	if !strings.HasPrefix(room, uidPrefix) && room != allRooms {
		text, isNew = s.device.copies.add(e, namedIn(e, s.picture.Load().contacts(s.chats.contacts())), time.Now())
	}
	in := inbox.Incoming{Text: typedText(e), Sent: s.inbox.Sent()}
	sender := e.Detail.Child("__chat").Child("chatgrp").Attr("uid0")
	switch {
	case !isNew:
		return
	case help.IsSOS(in.Text):
		s.takeTypedSOS(e)
		return
	case !s.device.events.Allow():
		s.refuse(OverLimit)
		return
	case s.claimsAnother(sender) || s.claimsAnother(e.Detail.Child("link").Attr("uid")):
		if s.refuse(FalseIdentity); !help.MayBe(in.Text) {
			return
		}
		room = uidDutyRoom // under the certificate's name
	}
	s.enqueue(func(ctx context.Context) {
		jobs.Pause(ctx, time.Until(text.due))
		s.write(ctx, addresseesOf(s.picture.Load(), room, s.device.copies.take(text)), in)
	})
}

func (s *session) write(ctx context.Context, to addressees, in inbox.Incoming) {
	if utf8.RuneCountInString(in.Text) > maxText {
		s.say(textTooLong)
		return
	}
	in.To, in.DutyRoomToo, in.Misaddressed = to.numbers, to.dutyRoom, len(to.numbers) == 0 && !to.dutyRoom
	o, err := s.inbox.Say(ctx, in)
	if errors.Is(err, inbox.ErrMisaddressed) {
		s.account.Refused(UnknownRoom)
	}
	if s.answer(o); o.Posted && !in.Misaddressed {
		s.explainMark(ctx, in.To, in.Text)
	}
}

// answer waits for the texts that are being sent, so that word of an earlier alert's end can't follow a new alert.
func (s *session) answer(o inbox.Outcome) {
	s.showing.Lock()
	defer s.showing.Unlock()
	for _, a := range o.Answers {
		s.say(a.Text)
	}
}

// sayOutcome answers for a message that the gateway has written in the person's name.
func (s *session) sayOutcome(text string, held bool, err error) {
	switch {
	case errors.Is(err, partner.ErrNotDisclosed):
		s.say(textReadOnly + textNotSent + excerpt(text))
	case err != nil:
		s.say(textNotSent + excerpt(text))
	}
	if held {
		s.say(textHeld)
	}
}
