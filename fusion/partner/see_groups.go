package partner

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/state"
)

// groups also fills the sight's maps, which messages needs.
func (s *survey) groups() (list []DisclosedGroup) {
	for _, whole := range s.scopesOf(state.DisclosedMessages) {
		for _, n := range whole.Groups {
			x := whole
			g, err := s.view.Group(n)
			if !s.note(err) {
				continue
			}
			// An earlier group's messages lie under the same number, and the record doesn't say where they end.
			if reused, err := s.view.NumberWasOfGroup(n); s.note(err) && reused {
				x.Since = max(x.Since, x.asked+1) // its last message may have the same millisecond
			}
			id := s.id("group", n)
			i := slices.IndexFunc(list, func(other DisclosedGroup) bool { return other.ID == id })
			if i < 0 {
				i, list = len(list), append(list, DisclosedGroup{ID: id, Name: MaskNumbers(g.Name)})
				s.Groups[id], s.Since[id] = n, x.Since
			}
			s.Since[id] = min(s.Since[id], x.Since)
			if list[i].allow(x); x.Has(state.DisclosedSpeech) {
				s.Speech[id] = x.id
			}
		}
	}
	return list
}

// allow adds a scope's rights. Those with speech alone decide about exercises, since they also cover that.
func (g *DisclosedGroup) allow(x scope) {
	g.Write = g.Write || x.Write
	if x.Has(state.DisclosedSpeech) {
		g.Talk, g.Joins, g.Exercises = true, x.Joins, x.Exercises || (g.Talk && g.Exercises)
	} else if !g.Talk && x.Write && x.Exercises {
		g.Exercises = true
	}
}

// messages has all that is open in the picture's groups, however many texts have followed, and their latest texts.
func (s *survey) messages() []DisclosedMessage {
	var orders, open, latest []DisclosedMessage
	for _, g := range s.Picture.Groups {
		some, others := s.openInGroup(g.ID)
		orders, open, latest = append(orders, some...), append(open, others...), append(latest, s.latestIn(g.ID)...)
	}
	return s.fit(orders, open, latest)
}

func (s *survey) latestIn(group fusion.ID) (list []DisclosedMessage) {
	f := state.MessageFilter{With: s.Groups[group], Since: s.Since[group], Limit: MaxMessages + 1}
	page, err := s.view.Messages(f)
	if s.note(err); len(page) > MaxMessages {
		s.Picture.Incomplete = s.Picture.Incomplete || page[MaxMessages].At > s.now-inbox.Lifetime
		page = page[:MaxMessages]
	}
	for _, m := range slices.Backward(page) {
		if x := s.groupMessage(m, group); s.shows(m, x) {
			list = append(list, x)
		}
	}
	return list
}

// fit joins lists into one that a picture has room for, the oldest first. The last list gives way first, and in each
// list the oldest, so that no correction is cut before its order.
func (s *survey) fit(lists ...[]DisclosedMessage) []DisclosedMessage {
	kept, octets := map[fusion.ID]bool{}, 0
	for _, list := range lists {
		slices.SortStableFunc(list, byTime)
		for _, m := range slices.Backward(list) {
			if kept[m.ID] {
				continue
			}
			if len(kept) == MaxItems || octets+len(m.Text) > maxTextOctets {
				s.Picture.Incomplete = true
				break
			}
			kept[m.ID], octets = true, octets+len(m.Text)
		}
	}
	var all []DisclosedMessage
	for _, list := range slices.Backward(lists) { // the latest texts have the record's sequence within a millisecond
		for _, m := range list {
			if kept[m.ID] {
				all, kept[m.ID] = append(all, m), false
			}
		}
	}
	slices.SortStableFunc(all, byTime)
	return all
}

// groupMessage is message for a text that wasn't written to the partner. That gets only its own mobile numbers whole.
func (s *survey) groupMessage(m state.Message, group fusion.ID) DisclosedMessage {
	if m.From != s.Partner.Unit && m.Outside == nil { // message hides all numbers in a text from outside
		m.Text = mask.Text(m.Text)
	}
	return s.message(m, group)
}

func (s *survey) message(m state.Message, group fusion.ID) DisclosedMessage {
	from, err := s.view.Unit(m.From)
	s.note(err)
	x := DisclosedMessage{ID: s.id("message", m.ID.Derive(group.String())), Group: group, From: s.id("unit", m.From),
		Name: MaskNumbers(from.Name), Text: m.Text, Files: len(m.Attachments), At: m.At,
		Guest: from.IsPartners(), Exercise: m.Exercise != ""}
	if !m.Writer.IsZero() {
		if s.writers == nil {
			s.writers = make(map[fusion.ID]fusion.ID)
		}
		s.writers[x.ID] = m.Writer
	}
	if m.Outside != nil {
		x.Text = MaskNumbers(m.Text)
	}
	x.Text = Dated(x.Text, m.Written, m.At)
	if !m.CallsOff.IsZero() && !x.Guest {
		x.CallsOff = s.id("message", state.OrderMessageID(m.CallsOff).Derive(group.String()))
	}
	// A partner sees no precedence, and an order's own words may not say what it is.
	if m.HasList() {
		x.Text, x.Order, x.Flash = notify.OrderMark+x.Text, true, true
	} else if x.Flash = m.Precedence.Above(fusion.Immediate); x.Flash && !x.Guest { // a guest's came with its mark
		x.Text = notify.FlashMark + x.Text
	}
	return x
}

// Dated puts the time of writing in front of a text that comes late. Among newer ones it would read as the latest.
func Dated(text string, written, came state.Millis) string {
	const prompt = 10 * time.Second
	at := time.UnixMilli(int64(written))
	if written == 0 || time.UnixMilli(int64(came)).Sub(at).Abs() <= prompt { // Abs: the writer's clock may be fast
		return text
	}
	return at.In(fusion.Beijing()).Format("［写于 1月2日 15:04:05］") + text
}
