package mumble

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A chat's last line reads as what holds now, but after a cut or a lost quorum texts come in any order.

// OldestFirst sorts texts that are shown together.
func OldestFirst(list []Text) []Text {
	slices.SortStableFunc(list, func(a, b Text) int { return cmp.Compare(a.At, b.At) })
	return list
}

// Sequence follows the texts that one app is shown. Its zero value is ready for concurrent use.
type Sequence struct {
	mu     sync.Mutex
	newest state.Millis
	orders []shownOrder // the newest few, with flash messages
}

type shownOrder struct {
	Text
	groups string
}

// Place returns a text's words. An overtaken text gets its time, and the later orders after it. It isn't
// called outdated, since another site's clock may be wrong. group is the name of the text's group, if it has one.
func (s *Sequence) Place(t Text, group string) string {
	const (
		keptOrders = 5
		crossing   = state.Millis(3000) // by so much, ordinary texts cross all the time
	)
	if t.At == 0 || (t.Kind != Message && !t.AllClear) {
		return t.Body
	}
	body, later := t.Body, s.Later(t)
	s.mu.Lock()
	defer s.mu.Unlock()
	if later != "" || t.At+crossing < s.newest {
		body += fmt.Sprintf(textWrittenAt, timeOf(t)) + later
	}
	s.newest = max(s.newest, t.At)
	if t.Urgent && isRealOrder(t) {
		isSame := func(old shownOrder) bool { return old.ID == t.ID }
		s.orders = append(slices.DeleteFunc(s.orders, isSame), shownOrder{t, group})
		slices.SortStableFunc(s.orders, func(a, b shownOrder) int { return cmp.Compare(a.At, b.At) })
		s.orders = s.orders[max(0, len(s.orders)-keptOrders):]
	}
	return body
}

// Later quotes the orders and flash messages that were shown and are newer than a text. It ends every reply that
// quotes the text, or that would be the last word on it.
func (s *Sequence) Later(t Text) (later string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, order := range s.orders {
		if order.At > t.At && order.Body != t.Body {
			later += fmt.Sprintf(textLaterOrder, timeOf(order.Text), order.label()+quote(order.Body))
		}
	}
	return later
}

// label keeps another group's order from reading as a correction for this one.
func (o shownOrder) label() string {
	if o.groups == "" {
		return ""
	}
	return "〔" + o.groups + "〕"
}

func timeOf(t Text) string {
	return time.UnixMilli(int64(t.At)).In(fusion.Beijing()).Format("15时04分05秒")
}

func quote(text string) string {
	const octets = 450
	if len(text) > octets {
		return fusion.Shorten(text, octets) + "……"
	}
	return text
}
