package matter

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The book is behind if a command had no room for its matters, when an exercise ends, and when an upgrade is confirmed.
// It then reads all that waits from the objects' own indexes, in as many commands as that takes. Meanwhile Current does
// the same for readers.

const (
	// missedFor and callOffsFor say how far back catching up looks. Earlier releases forgot older ones.
	missedFor   = state.Millis(12 * 3600_000)
	callOffsFor = state.Millis(72 * 3600_000)

	// A command changes matters up to about so many octets. Each is written twice, since its event has it too.
	maxOctets, matterOctets, partOctets = 300_000, 1000, 300
)

// IsBehind reports whether the stored matters may lack something.
func IsBehind(r kv.Source) bool { return kv.Has(r, behindKey()) }

// FallBehind makes the book catch up when it is closed.
func (b *Book) FallBehind() { b.behind = true }

// HasRoom reports whether the command may change another matter.
func (b *Book) HasRoom() bool {
	if b.inMemory {
		return true
	}
	octets := 0
	for _, c := range b.changes {
		octets += matterOctets + partOctets*len(c.After.Parts)
	}
	return b.store.Roomy() && octets < maxOctets
}

func (b *Book) catchUp() {
	b.behind = false
	for _, object := range b.waitingObjects() {
		if !b.HasRoom() {
			b.store.Set(behindKey(), kv.Present)
			return
		}
		before := len(b.changes)
		b.follow(object)
		b.changes = append(b.changes[:before], slices.DeleteFunc(b.changes[before:], b.unloadIfSame)...)
	}
	if IsBehind(b.store) {
		b.store.Delete(behindKey())
	}
}

// unloadIfSame keeps a matter that was only looked at from using up the command's room.
func (b *Book) unloadIfSame(c *Change) bool {
	same := reflect.DeepEqual(c.Before, c.After)
	if same {
		delete(b.loaded, c.After.ID)
	}
	return same
}

// waitingObjects lists the objects that wait by their own indexes, and those of the open matters.
func (b *Book) waitingObjects() (all []any) {
	for _, a := range state.OpenAlerts(b.store) {
		all = append(all, a)
	}
	texts, err1 := state.Collect(b.view.AllUnreadTexts())
	reports, err2 := b.view.WaitingReports(kv.NoLimit)
	calls, err3 := b.view.MissedCalls(b.now - missedFor)
	statuses, err4 := b.view.PersonStatuses()
	for _, err := range []error{err1, err2, err3, err4} {
		b.store.Fail(err)
	}
	isOld := func(x state.PersonStatus) bool { return !x.AwaitsSupport() || !x.Current(b.now, b.site.Exercise) }
	all = slices.Concat(all, asObjects(texts), asObjects(reports), asObjects(calls),
		asObjects(slices.DeleteFunc(statuses, isOld)), asObjects(b.recentCallOffs()))
	for _, m := range Open(b.store) {
		for _, p := range m.Parts {
			if object := b.objectOf(p); object != nil && p.IsOwed() {
				all = append(all, object)
			}
		}
	}
	return all
}

func asObjects[T any](list []T) (objects []any) {
	for _, x := range list {
		objects = append(objects, x)
	}
	return objects
}

func (b *Book) recentCallOffs() (messages []state.Message) {
	for order, err := range b.view.RollCallsIn(state.RollCallSpan{From: b.now - callOffsFor}) {
		b.store.Fail(err)
		for part := 0; order.CalledOff != 0; part++ {
			m, there := kv.Get[state.Message](b.store, table.Message.OfID(state.CallOffID(order.ID, part)))
			if !there {
				break
			}
			messages = append(messages, m)
		}
	}
	return messages
}

// objectOf returns nil if a part's object is deleted.
func (b *Book) objectOf(p Part) any {
	switch p.Object {
	case AlertObject:
		return stored[state.Alert](b.store, table.Alert.OfID(p.ID))
	case MessageObject:
		return stored[state.Message](b.store, table.Message.OfID(p.ID))
	case ReportObject:
		return stored[state.Report](b.store, state.ReportKey(p.ID))
	case CallObject:
		return stored[state.CallRecord](b.store, table.Call.OfID(p.ID))
	case UnitObject:
		return stored[state.PersonStatus](b.store, table.PersonStatus.Of(p.Unit))
	}
	return nil
}

func stored[T any](r kv.Source, k kv.Key) any {
	if x, there := kv.Get[T](r, k); there {
		return x
	}
	return nil
}

// Current returns a view whose matters lack nothing, with some alerts that sound but aren't recorded. Until an upgrade
// is confirmed the record must stay as the previous release keeps it, so all matters are then made here, in memory.
func Current(v *state.View, now state.Millis, unrecorded []state.Alert) (*state.View, error) {
	store := kv.NewOverlay(v.Reader())
	behind := !state.IsUpgraded(store) || IsBehind(store)
	if !behind && len(unrecorded) == 0 {
		return v, store.Failed()
	}
	b := NewBook(store, v.Of(store), now)
	b.inMemory, b.behind = true, behind
	for _, a := range unrecorded {
		store.Save(table.Alert.OfID(a.ID), a)
		b.follow(a)
	}
	b.Close()
	return b.view, store.Failed()
}
