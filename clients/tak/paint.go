package tak

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// shownItem is an item as a device has it.
type shownItem struct {
	item  item // nil: it was sent over an earlier connection
	kind  string
	renew time.Time // zero: never
}

// paint keeps the device's map equal to its picture, and ends the connection when the device ends.
func (s *session) paint(ctx context.Context) {
	shown := make(map[string]shownItem)
	for uid, kind := range s.device.everSent() {
		shown[uid] = shownItem{kind: kind}
	}
	jobs.Poke(s.repaint)
	for range jobs.EveryOrPoked(ctx, paintEvery, s.repaint) {
		p, err := s.account.Picture()
		if hasEnded(err) {
			s.send(s.difference(shown, nil)...)
			s.say(textEnded)
			s.hangUp()
			s.gateway.forget(s.id)
			return
		}
		if err == nil { // otherwise the record can't be read now, and the items grow stale
			s.picture.Store(&p)
			callers := callersOf(shown)
			s.send(s.difference(shown, itemsOf(&p, s.inbox.contacts(), s.now()))...)
			maps.DeleteFunc(callers, func(uid, _ string) bool { return shown[uid].item != nil })
			if gone := slices.Compact(slices.Sorted(maps.Values(callers))); p.Guest && len(gone) > 0 {
				// The app shows them as cancelled, though only their disclosure may have ended.
				s.say(fmt.Sprintf(textAlertGone, excerpt(strings.Join(gone, "、"))))
			}
			if s.takesTexts.Load() {
				s.show(p.Texts...)
			}
		}
	}
}

// callersOf says for each shown alert whose it is. That isn't known of one from an earlier connection.
func callersOf(shown map[string]shownItem) map[string]string {
	callers := make(map[string]string)
	for uid, x := range shown {
		if a, known := x.item.(Alert); known {
			callers[uid] = marked(a.Name, a.Exercise) + "的"
		} else if x.kind == cot.Alert {
			callers[uid] = "此前的" // "earlier"
		}
	}
	return callers
}

// difference returns the events that turn shown into wanted, removals first, and updates shown.
func (s *session) difference(shown map[string]shownItem, wanted []item) (events []cot.Event) {
	var updates []cot.Event
	now, stays := s.now(), make(map[string]bool, len(wanted))
	for _, x := range wanted {
		uid := x.uid()
		stays[uid] = true
		if old := shown[uid]; reflect.DeepEqual(old.item, x) && (old.renew.IsZero() || now.Before(old.renew)) {
			continue
		}
		e := x.event(now)
		fresh := shownItem{item: x, kind: e.Type}
		if _, ages := x.(Unit); !ages {
			fresh.renew = now.Add(e.Stale.Sub(now) / 2)
		}
		shown[uid], updates = fresh, append(updates, e)
		s.device.noteSent(uid, e.Type)
	}
	for uid, old := range shown {
		if !stays[uid] {
			events = append(events, removal(uid, old.kind, now)...)
			delete(shown, uid)
		}
	}
	return append(events, updates...)
}
