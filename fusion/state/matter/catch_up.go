package matter

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The book is behind if a command had no room for its matters, when an exercise ends, and when an upgrade is confirmed.
// It catches up by looking again at every alert, text, report, call and status that may need a dispatcher. If that takes
// more than one command, a mark at behindKey makes the next one go on. Meanwhile Current does the same for readers.

const (
	// missedFor and callOffsFor say how far back catching up looks for missed calls and for called-off orders.
	// Earlier releases forgot older ones.
	missedFor   = state.Millis(12 * 3600_000)
	callOffsFor = state.Millis(72 * 3600_000)

	// maxOctets limits the matters that one command changes, by the estimated sizes of a matter and of a part. Each
	// matter is written twice, since its event has it too.
	maxOctets, matterOctets, partOctets = 300_000, 1000, 300
)

// IsBehind reports whether the stored matters may lack something.
func IsBehind(r kv.Source) bool { return kv.Has(r, behindKey()) }

// FallBehind makes Close catch up.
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

// catchUp brings as many matters up to date as the command has room for, and leaves the mark if any are left.
func (b *Book) catchUp() {
	b.behind = false
	for _, object := range b.waitingObjects() {
		if !b.HasRoom() {
			b.store.Set(behindKey(), kv.Present)
			return
		}
		loadedBefore := len(b.changes)
		b.follow(object)
		b.unloadUnchanged(loadedBefore)
	}
	if IsBehind(b.store) {
		b.store.Delete(behindKey())
	}
}

// unloadUnchanged forgets the matters from an index on that were only looked at, so that they use up no room.
func (b *Book) unloadUnchanged(from int) {
	kept := b.changes[:from]
	for _, c := range b.changes[from:] {
		if reflect.DeepEqual(c.Before, c.After) {
			delete(b.loaded, c.After.ID)
		} else {
			kept = append(kept, c)
		}
	}
	b.changes = kept
}

// waitingObjects lists what may open a matter, and then the parts of the open matters, which may have ended.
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

// recentCallOffs lists the messages that have called off an order to evacuate, which is stored as a RollCall. Each is
// owed until every site has it.
func (b *Book) recentCallOffs() (messages []state.Message) {
	for order, err := range b.view.RollCallsIn(state.RollCallSpan{From: b.now - callOffsFor}) {
		b.store.Fail(err)
		if order.CalledOff == 0 {
			continue
		}
		for part := 0; ; part++ {
			m, there := kv.Get[state.Message](b.store, table.Message.OfID(state.CallOffID(order.ID, part)))
			if !there {
				break
			}
			messages = append(messages, m)
		}
	}
	return messages
}

// objectOf returns the alert, message, report, call or status that a part refers to. It returns nil for a burst, and if
// the object is deleted.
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

// Current returns a view whose matters lack nothing. They include the unrecorded alerts, which already sound while
// their commands are still on the way into the record. Until an upgrade is confirmed the record must stay as the
// previous release keeps it, so all matters are then made here, in memory.
func Current(v *state.View, now state.Millis, unrecorded []state.Alert) (*state.View, error) {
	store := kv.NewOverlay(v.Reader())
	behind := !state.IsUpgraded(store) || IsBehind(store)
	if !behind && len(unrecorded) == 0 {
		return v, store.Failed()
	}
	site, _ := kv.Get[state.Site](store, table.Site.Key())
	b := NewBook(store, v.Of(store), site, now)
	b.inMemory, b.behind, b.beforeUpgrade = true, behind, !state.IsUpgraded(store)
	for _, a := range unrecorded {
		store.Save(table.Alert.OfID(a.ID), a)
		b.follow(a)
	}
	b.Close()
	return b.view, store.Failed()
}
