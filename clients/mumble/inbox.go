package mumble

import (
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	maxShown   = 1024 // texts that a session remembers
	maxSenders = 64   // people who appear as users because they have written
)

// inbox has the texts that were sent to an app.
type inbox struct {
	sequence    Sequence
	shown       []shownText
	read        position // as far as the app has reported
	countsPongs bool
	remindedAt  time.Time
	senders     []fusion.Number // their sessions count from firstSender
}

type shownText struct {
	id                     fusion.ID
	kind                   TextKind
	at                     position
	checksum               uint32 // of its body
	mustConfirm, receipted bool
	forOthers              bool // it went to none of the groups that the person belongs or listens to
}

func (in *inbox) indexOf(id fusion.ID) int {
	return slices.IndexFunc(in.shown, func(t shownText) bool { return t.id == id })
}

func (s *session) showWaiting() { s.showWaitingIf(func(Text) bool { return true }) }

// showAskedInNewGroups shows the open orders and alerts of the groups that the person has just joined.
func (s *session) showAskedInNewGroups(before *Profile) {
	isNew := func(g Group) bool {
		wasMember := func(old Group) bool { return old.Member && old.Number == g.Number }
		return g.Member && !slices.ContainsFunc(before.Groups, wasMember)
	}
	if slices.ContainsFunc(s.profile.Load().Groups, isNew) {
		s.showWaitingIf(func(t Text) bool { return t.MustConfirm || t.Urgent })
	}
}

func (s *session) showWaitingIf(wanted func(Text) bool) {
	list, err := s.account.Waiting()
	if err != nil {
		s.gateway.deps.Log.Warn("a Mumble app isn't shown what it has missed", "error", err)
	}
	for _, t := range list {
		if wanted(t) {
			s.show(t)
		}
	}
}

func (s *session) showEvent(e state.Event) {
	if s.changes.Load() > 0 { // a new group's first message follows it at once
		s.recheck()
	}
	if t, ok := s.account.TextOf(e); ok && s.ctx.Err() == nil {
		s.show(t)
	}
}

// show sends a text once, and again if its words have changed.
func (s *session) show(t Text) {
	own := slices.IndexFunc(t.Groups, s.isOwnGroup)
	forOthers := own < 0 && len(t.Groups) > 0 && (t.Urgent || t.MustConfirm)
	if forOthers {
		t.Body = textForOthers + t.Body
	} else if own >= 0 {
		t.Group = t.Groups[own]
	}
	in, checksum := &s.inbox, crc32.ChecksumIEEE([]byte(t.Body))
	i := in.indexOf(t.ID)
	if i >= 0 && in.shown[i].checksum == checksum {
		return
	}
	if !forOthers {
		var group string
		if c := s.channels[t.Group]; c != nil {
			group = c.Name
		}
		t.Body = in.sequence.Place(t, group)
	}
	s.send(protocol.TextMessage, s.messageOf(t))
	if i >= 0 {
		in.shown[i].checksum, in.shown[i].forOthers = checksum, forOthers
	} else {
		shown := shownText{id: t.ID, kind: t.Kind, at: s.probe(), checksum: checksum, mustConfirm: t.MustConfirm}
		shown.receipted, shown.forOthers = t.VoiceNote, forOthers
		in.shown = appendUpTo(in.shown, shown, maxShown)
		s.noteArrivals()
	}
	if t.Urgent && (i < 0 || t.Kind != News) { // an alert's further lines sound no new alarm
		s.announce(t)
	} else if t.VoiceNote {
		s.playTone(s.gateway.sounds.attention)
	}
}

func (s *session) isOwnGroup(n fusion.Number) bool {
	c := s.channels[n]
	return c != nil && (c.Member || c.listening || n == s.current)
}

func (s *session) messageOf(t Text) protocol.Message {
	actor, body := s.sessionOf(t), t.Body
	if actor == announcerSession && t.Sender != "" {
		body = t.Sender + "：" + body
	}
	m := protocol.With(protocol.TextActor, actor)
	if c := s.channels[t.Group]; c != nil {
		m, body = m.With(protocol.TextChannel, uint64(t.Group)), "〔"+c.Name+"〕"+body
	} else {
		m = m.With(protocol.TextSession, ownSession)
	}
	if age := time.Since(time.UnixMilli(int64(t.At))); t.At != 0 && age >= time.Minute {
		body += fmt.Sprintf(textAge, int(age.Minutes()))
	}
	if t.MustConfirm {
		body += s.inbox.howToConfirm(t)
	}
	return m.WithText(protocol.TextBody, toHTML(marked(body, t.Exercise)))
}

// appendUpTo appends to a list, and drops its oldest entry if it is full.
func appendUpTo[T any](list []T, x T, limit int) []T {
	return append(list[max(0, len(list)+1-limit):], x)
}

// sessionOf shows a text's sender as a user, to whom the app can answer privately.
func (s *session) sessionOf(t Text) uint64 {
	i := slices.Index(s.inbox.senders, t.From)
	if i < 0 {
		if i = len(s.inbox.senders); t.From == 0 || i == maxSenders {
			return announcerSession
		}
		s.inbox.senders = append(s.inbox.senders, t.From)
		s.addUser(uint64(firstSender+i), t.Sender+" "+t.From.String(), rootChannel)
	}
	return uint64(firstSender + i)
}

// tell sends a text of the gateway itself.
func (s *session) tell(text string) {
	s.send(protocol.TextMessage, protocol.With(protocol.TextActor, announcerSession).
		With(protocol.TextSession, ownSession).WithText(protocol.TextBody, toHTML(text)))
}
