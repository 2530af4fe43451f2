package inbox

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The backlog is the ordinary messages that a device has missed while it was away. A mailbox is the messages from or to
// one number: a unit, a position or a group.

const (
	pageSize   = 200
	maxCounted = 1000 // waiting messages of one group that are counted
)

// backlog returns the newest ordinary messages that wait, a line about the others, and news of the person's pleas.
func (s *survey) backlog() (news []Item) {
	if s.device.Backlog == 0 {
		return nil
	}
	var waiting []Item
	seen := make(map[fusion.ID]bool)
	for _, n := range s.mailboxes {
		if s.device.Thin && !s.vis.IsOwn(n) {
			continue
		}
		for _, it := range append(s.readMailbox(n), s.readLate(n)...) {
			switch {
			case seen[it.ID]:
			case it.Kind == News:
				news = append(news, it)
			default:
				waiting = append(waiting, it)
			}
			seen[it.ID] = true
		}
	}
	left := max(0, len(OldestFirst(waiting))-s.device.Backlog)
	if left > 0 {
		news = append(news, Item{ID: fusion.ID{}.Derive("left out"), Text: fmt.Sprintf(textLeftOut, left), LeftOut: left,
			Waits: true, leftOut: waiting[:left]})
	}
	return append(news, waiting[left:]...)
}

// readMailbox returns a mailbox's waiting messages, the newest first. In a group it stops at a page in which nothing
// waits, or at maxCounted. The person's own mailboxes are read back to Lifetime.
func (s *survey) readMailbox(n fusion.Number) (list []Item) {
	f := state.MessageFilter{With: n, Since: s.v.Ago(Lifetime, s.now), Limit: pageSize}
	for {
		page, err := s.v.Messages(f)
		before := len(list)
		for _, m := range page {
			if it, waits := s.ordinary(m); waits {
				list = append(list, it)
			}
		}
		hasEnough := !s.vis.IsOwn(n) && (len(list) == before || len(list) >= maxCounted)
		if !s.ok(err) || len(page) < pageSize || hasEnough {
			return list
		}
		f.BeforeHLC, f.BeforeSeq = page[pageSize-1].HLC, page[pageSize-1].Seq
	}
}

// readLate returns what has come lately, though a cut link or a slow clock has put it far back in the mailbox.
func (s *survey) readLate(n fusion.Number) (list []Item) {
	count := 0
	for m, err := range s.v.LateMessagesTo(n) {
		if count++; !s.ok(err) || s.v.Age(m.Came, s.now) >= Lifetime || (count > pageSize && !s.vis.IsOwn(n)) {
			break
		}
		if it, waits := s.ordinary(m); waits {
			list = append(list, it)
		}
	}
	return list
}

// ordinary returns a message's item, and whether it belongs in the backlog. Pressing messages are left to heededItems.
func (s *survey) ordinary(m state.Message) (Item, bool) {
	if it, read := s.readPlea(m); read {
		it.Urgent = false // it comes again at each log-in
		return it, true
	}
	if m.MustBeHeeded() || m.Expired || !s.gets(m) || (s.had != nil && s.had(m)) || s.exerciseOver(m) {
		return Item{}, false
	}
	it := s.message(m)
	return it, it.Waits
}

// readPlea returns the news that a dispatcher has read the person's own plea, or their text to the duty room.
func (s *survey) readPlea(m state.Message) (Item, bool) {
	isOwn := s.vis.IsOwn(m.From) && m.At >= s.device.Since
	if !isOwn || !m.ReadAtDesk() || m.Expired || m.Keep || (m.Unclear != nil && !m.DutyRoom) {
		return Item{}, false
	}
	return Item{ID: m.ID.Derive("read"), At: m.At, Text: textPleaSeen + m.Text, Exercise: m.Exercise,
		Urgent: m.Unclear == nil, Waits: true}, true
}
