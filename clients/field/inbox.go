package field

import (
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// OpenEntry is a received message that is to be signed for, is flash and unread, or is an order that stands.
type OpenEntry struct {
	Entry
	Stands    bool        `json:"stands,omitempty"`     // it is an order that isn't called off, signed or not
	Later     []LaterText `json:"later,omitempty"`      // what may have overtaken it, the oldest first
	MoreLater bool        `json:"more_later,omitempty"` // Later has only the newest
}

// LaterText is a flash message that followed another message, and may correct it.
type LaterText struct {
	ID     fusion.ID    `json:"id"`
	At     state.Millis `json:"at"`
	Text   string       `json:"text"`
	Groups string       `json:"groups,omitempty"` // their names
}

// Inbox returns the messages that are open for the user, the oldest first, however many have followed them.
func (t *Terminal) Inbox() ([]OpenEntry, error) {
	clock := state.MillisOf(t.record.Now())
	return state.Look(t.record, func(v *state.View) (out []OpenEntry, _ error) {
		items, err := t.inbox.open(v, t.unit, clock)
		if err != nil {
			return nil, err
		}
		for _, it := range items {
			if it.Message == nil { // the status has the alerts
				continue
			}
			e, err := t.entry(v, *it.Message)
			if err != nil {
				return nil, err
			}
			if !e.ExerciseOver { // the inbox knows only the exercises of a record's own site
				out = append(out, OpenEntry{e, it.Kind == inbox.Order, laterTexts(it), it.MoreLater})
			}
		}
		return out, nil
	})
}

func laterTexts(it inbox.Item) (list []LaterText) {
	for _, l := range it.Later {
		list = append(list, LaterText{ID: l.ID, At: l.At, Text: l.Text, Groups: l.Groups})
	}
	return list
}

// inboxReader asks the inbox about a terminal's record. DESIGN.md says why it needs the recent mail.
type inboxReader struct {
	reader inbox.Reader
	mu     sync.Mutex
	mail   state.Cached[recentMail]
}

func (r *inboxReader) open(v *state.View, unit fusion.Number, clock state.Millis) ([]inbox.Item, error) {
	r.mu.Lock()
	mail, err := r.mail.Get(v, func(v *state.View) (recentMail, error) { return readMail(v, unit, clock) },
		"message", "roll_call")
	r.mu.Unlock()
	if err != nil {
		return nil, err
	}
	vis := &dispatch.Visibility{Actor: &dispatch.Actor{Unit: state.Unit{Number: unit}}, Groups: mail.groups}
	return r.reader.Open(v, vis, inbox.Device{Proof: inbox.ByButton}, min(clock, mail.newest))
}

// recentMail describes the messages that the terminal has received within the lifetime of urgent ones.
type recentMail struct {
	newest state.Millis
	groups map[fusion.Number]bool // to which the urgent ones went, and the orders that stand
}

func readMail(v *state.View, unit fusion.Number, clock state.Millis) (recentMail, error) {
	mail := recentMail{groups: make(map[fusion.Number]bool)}
	for m, err := range v.MessagesByArrival() {
		if err != nil {
			return mail, err
		}
		if m.From == unit {
			continue
		}
		mail.newest = max(mail.newest, m.HereSince())
		if m.HereSince() < min(clock, mail.newest)-inbox.UrgentLifetime {
			break
		}
		mail.addGroups(m, unit)
	}
	for r, err := range v.StandingOrders(clock) {
		if err != nil {
			return mail, err
		}
		for _, id := range state.OrderMessageIDs(r.ID) {
			m, _ := v.Message(id) // most of them don't exist
			mail.addGroups(m, unit)
		}
	}
	return mail, nil
}

func (mail recentMail) addGroups(m state.Message, unit fusion.Number) {
	if m.MustBeHeeded() && !slices.Contains(m.To, unit) {
		for _, n := range m.To {
			mail.groups[n] = true
		}
	}
}
