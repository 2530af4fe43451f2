package matter

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the matters' keys and indexes, and the queries. Each index has a matter's ID as its value. Open matters
// are sorted by their Place in the queue, in two lists: the minor ones (see Matter.IsMinor), and all others ("major").

func matterKey(id fusion.ID) kv.Key   { return table.Matter.Named("m").ID(id) }
func partKey(part fusion.ID) kv.Key   { return table.Matter.Named("p").ID(part) }
func aboutKey(about fusion.ID) kv.Key { return append(table.Matter.Named("a"), aboutSuffix(about)...) }
func totalsKey() kv.Key               { return table.Matter.Named("t") }
func behindKey() kv.Key               { return table.Matter.Named("b") }
func majorKey() kv.Key                { return table.Matter.Named("q") }
func minorKey() kv.Key                { return table.Matter.Named("u") }

func minorKeyOf(exercise string) kv.Key { return minorKey().ID(AboutUnread(exercise)) }

// listKey is a matter's key in the list of the open ones by their places, or in that of the ended ones by time.
func listKey(m Matter) kv.Key {
	switch {
	case m.State == Ended:
		return table.MatterEnded.At(int64(m.Ended), m.ID)
	case m.IsMinor():
		return minorKeyOf(m.Exercise).Text(m.Place().String())
	}
	return majorKey().Text(m.Place().String())
}

// Totals counts the open matters, so that a page of the queue needn't read them all.
type Totals struct {
	Major int                     `cbor:"1,keyasint,omitempty"` // the matters that aren't minor
	Parts map[Kind]int            `cbor:"2,keyasint,omitempty"` // their parts
	Minor map[string]map[Kind]int `cbor:"3,keyasint,omitempty"` // the parts of the minor ones, by exercise
}

// count adds a matter to the totals, or takes it out if sign is -1.
func (t *Totals) count(m Matter, sign int) {
	switch {
	case m.ID.IsZero() || m.State == Ended: // only open matters are counted
	case m.IsMinor():
		t.Minor = maps.Collect(maps.All(t.Minor)) // a copy, as in counted
		if t.Minor[m.Exercise] = counted(t.Minor[m.Exercise], m, sign); len(t.Minor[m.Exercise]) == 0 {
			delete(t.Minor, m.Exercise)
		}
	default:
		t.Major, t.Parts = t.Major+sign, counted(t.Parts, m, sign)
	}
}

// counted adds a matter's parts to the counts. It returns a new map, since other readers share a decoded record's.
func counted(before map[Kind]int, m Matter, sign int) map[Kind]int {
	after := maps.Collect(maps.All(before))
	for _, p := range m.Shown() {
		if after[p.Kind] += sign; after[p.Kind] == 0 {
			delete(after, p.Kind)
		}
	}
	return after
}

func save(store *kv.Overlay, c Change) {
	before, m := c.Before, c.After
	totals := TotalsOf(store)
	totals.count(before, -1)
	totals.count(m, +1)
	store.Save(totalsKey(), totals)
	if !before.ID.IsZero() {
		store.Delete(listKey(before))
	}
	if m.State == Ended && kv.IDAt(store, aboutKey(m.About)) == m.ID {
		store.Delete(aboutKey(m.About))
	}
	if c.Gone {
		Delete(store, m)
		return
	}
	store.Save(matterKey(m.ID), m)
	store.Set(listKey(m), m.ID[:])
}

// Delete deletes a matter that has ended.
func Delete(store *kv.Overlay, m Matter) {
	for _, p := range m.Parts {
		forgetPart(store, m.ID, p)
	}
	store.Delete(matterKey(m.ID), listKey(m))
}

func forgetPart(store *kv.Overlay, matter fusion.ID, p Part) {
	if kv.IDAt(store, partKey(p.ID)) == matter { // otherwise it has come again, in a later matter
		store.Delete(partKey(p.ID))
	}
}

// TotalsOf returns the counts of the open matters.
func TotalsOf(r kv.Source) Totals {
	t, _ := kv.Get[Totals](r, totalsKey())
	return t
}

// Get returns a matter by its own ID, or the latest one that has a part with that ID.
func Get(r kv.Source, id fusion.ID) (Matter, bool) {
	if m, there := kv.Get[Matter](r, matterKey(id)); there {
		return m, true
	}
	return kv.Get[Matter](r, matterKey(kv.IDAt(r, partKey(id))))
}

// Find is Get for a view.
func Find(v *state.View, id fusion.ID) (Matter, error) {
	m, err := kv.Ask(v.Reader(), func(r kv.Source) Matter { m, _ := Get(r, id); return m })
	if err == nil && m.ID.IsZero() {
		err = refuse.Missing("matter_unknown", "no matter %s", id)
	}
	return m, err
}

// OpenAbout returns the open matter about a person or an incident.
func OpenAbout(r kv.Source, about fusion.ID) (Matter, bool) {
	return kv.Get[Matter](r, matterKey(kv.IDAt(r, aboutKey(about))))
}

// Open lists all open matters, the minor ones last.
func Open(r kv.Source) []Matter {
	return slices.Concat(Major(r, "", kv.NoLimit), readIndex(r, minorKey(), nil, kv.Ascending, kv.NoLimit))
}

// Major lists the open matters that aren't minor, by their places. It begins after a Place, if one is given.
func Major(r kv.Source, after string, limit int) []Matter {
	return readIndex(r, majorKey(), majorKey().Text(after+"\x00"), kv.Ascending, limit)
}

// Minor lists the minor matters of an exercise, or the real ones.
func Minor(r kv.Source, exercise string, limit int) []Matter {
	return readIndex(r, minorKeyOf(exercise), nil, kv.Ascending, limit)
}

// EndedBefore lists the matters that ended before later, the latest first. If later is zero, it begins with the latest.
func EndedBefore(r kv.Source, later Matter, limit int) []Matter {
	if later.ID.IsZero() {
		return readIndex(r, table.MatterEnded.Key(), nil, kv.Descending, limit)
	}
	all := readIndex(r, table.MatterEnded.Key(), listKey(later), kv.Descending, limit+1)
	all = slices.DeleteFunc(all, func(m Matter) bool { return m.ID == later.ID })
	return all[:min(len(all), limit)]
}

func readIndex(r kv.Source, index, from kv.Key, reverse bool, limit int) (list []Matter) {
	var ids []fusion.ID
	kv.Scan(r, index, from, reverse, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return limit == kv.NoLimit || len(ids) < limit
	})
	for _, id := range ids {
		m, _ := kv.Get[Matter](r, matterKey(id))
		list = append(list, m)
	}
	return list
}
