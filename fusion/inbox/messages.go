package inbox

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// gets reports whether a message is for the person and this kind of device. Seeing it isn't enough: dispatchers see
// all.
func (s *survey) gets(m state.Message) bool {
	isMailbox := func(n fusion.Number) bool { return slices.Contains(s.mailboxes, n) }
	tooOrdinary := s.device.Thin && !m.MustBeHeeded() && !slices.ContainsFunc(m.To, s.vis.IsOwn)
	isForHolder := m.At >= s.device.Since || (m.MustBeHeeded() && m.Came >= s.device.Since)
	return !s.vis.IsOwn(m.From) && slices.ContainsFunc(m.To, isMailbox) && s.vis.SeesMessage(m) &&
		isForHolder && !tooOrdinary
}

// message returns a message's item. It doesn't read an order's list.
func (s *survey) message(m state.Message) Item {
	sender, _ := s.v.Unit(m.From) // without a name, its number is shown
	it := Item{Kind: Message, ID: m.ID, At: m.At, Text: m.Text, Level: m.Precedence, Exercise: m.Exercise, Message: &m,
		From: m.From, Sender: sender.Label(), Urgent: m.Precedence.Above(fusion.Immediate), Marked: sender.IsPartners()}
	if it.Order = s.orderOf(m); !it.Order.IsZero() {
		it.Kind = Order
	}
	var reached state.ReceiptState
	it.Recipient, reached = s.progress(m)
	if m.IsSignedByTaking() && m.ReadAtDesk() && s.vis.SeesAll() { // a colleague may have taken it
		reached = state.Signed
	}
	it.Confirmed = reached >= state.Signed
	it.Confirm = m.Sign && !it.Confirmed
	it.Waits = it.Confirm || reached < s.enough(it)
	for _, a := range m.Attachments {
		if strings.HasPrefix(a.Type, "audio/") {
			it.VoiceNote = true
		} else {
			it.Files++
		}
	}
	s.address(&it, m.To)
	return it
}

// enough returns the receipt that ends an item's wait: Delivered, or in two cases Read. A page receives an urgent item
// even if nobody looks at it. And an Outbox's device sends no receipts, so Delivered came from another device of the
// person, which may lie at home.
func (s *survey) enough(it Item) state.ReceiptState {
	if (it.Urgent && s.device.Proof == ByButton) || s.had != nil {
		return state.Read
	}
	return state.Delivered
}

// progress returns the person's receipt state for a message, and the number that it counts for. If the message names
// both their unit and their position, the lower state counts. For a group's message the higher one does.
func (s *survey) progress(m state.Message) (recipient fusion.Number, reached state.ReceiptState) {
	stateOf := func(n fusion.Number) state.ReceiptState {
		r, _ := s.v.Receipt(m.ID, n) // there may be none
		return r.State
	}
	unit, position := s.vis.AddressedAs(m), s.vis.PositionNumber()
	switch {
	case position == 0:
	case !slices.ContainsFunc(m.To, s.vis.IsOwn):
		return unit, max(stateOf(unit), stateOf(position))
	case slices.Contains(m.To, position) && (!slices.Contains(m.To, unit) || stateOf(position) < stateOf(unit)):
		return position, stateOf(position)
	}
	return unit, stateOf(unit)
}

// address says by which groups an item came. A partner's device learns no numbers.
func (s *survey) address(it *Item, to []fusion.Number) {
	if guest := s.device.Guest; guest != nil {
		if it.Sender != "" {
			it.Text = guest.Mask(it.Sender) + "：" + it.Text
		}
		it.From, it.Sender = 0, ""
		return
	}
	if !slices.ContainsFunc(to, s.vis.IsOwn) {
		it.Groups = to
	}
	for _, n := range to {
		if !s.vis.Groups[n] {
			continue
		}
		if g, err := s.v.Group(n); err == nil {
			it.Group, it.GroupNames = cmp.Or(it.Group, n), append(it.GroupNames, g.Name)
		}
	}
}

// heeded returns the person's orders, flash messages and messages to be confirmed, the oldest first. Those to their
// groups are read from since on, and those that name the person from ownSince on.
func (s *survey) heeded(since, ownSince state.Millis) (list []state.Message) {
	seen := make(map[fusion.ID]bool)
	for _, n := range s.mailboxes {
		from := since
		if s.vis.IsOwn(n) {
			from = ownSince
		}
		for m, err := range s.v.MessagesToHeed(n, from) {
			if s.ok(err) && !seen[m.ID] && s.gets(m) {
				list, seen[m.ID] = append(list, m), true
			}
		}
	}
	slices.SortFunc(list, byTime)
	return list
}

func byTime(a, b state.Message) int {
	return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Seq, b.Seq))
}

// heededItems returns the orders that stand, and the flash messages and messages to be confirmed that wait.
func (s *survey) heededItems() []Item {
	list, settled := s.standingOrders() // settled: orders that need no further item
	messages := s.withOlderOwed(s.heeded(max(s.v.Ago(UrgentLifetime, s.now), s.from), s.from))
	for _, m := range messages {
		if !m.CallsOff.IsZero() {
			settled[m.CallsOff] = true
		}
	}
	for _, m := range messages {
		if m.Expired || settled[m.Order] || s.exerciseOver(m) {
			continue
		}
		it := s.message(m)
		it.HadOrder = s.hadItsOrder(m)
		// An old message stays open only if it needs a confirmation, calls off an order that the person got, or isOwed.
		isOpen := it.Waits && (it.Confirm || !s.isOld(it) || it.HadOrder || s.isOwed(m))
		if it.Kind == Order {
			isOpen = !settled[it.Order] && s.stands(&it)
			settled[it.Order] = true
		}
		if isOpen {
			list = append(list, it)
		}
	}
	return list
}

func (s *survey) isOld(it Item) bool { return s.v.Age(it.hereSince(), s.now) >= UrgentLifetime }

// isOwed reports whether a message names the person, and has reached no device of theirs.
func (s *survey) isOwed(m state.Message) bool {
	_, reached := s.progress(m)
	return reached < state.Delivered && m.CallsOff.IsZero() && slices.ContainsFunc(m.To, s.vis.IsOwn)
}

func (s *survey) ofMessageEvent(m state.Message) (Item, bool) {
	if it, read := s.readPlea(m); read {
		return it, true
	}
	if isChange := m.Expired || m.Keep || m.ReadAtDesk(); isChange || !s.gets(m) { // a changed message isn't new
		return Item{}, false
	}
	it := s.message(m)
	return it, it.Kind != Order || s.stands(&it)
}
