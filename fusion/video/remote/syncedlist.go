package remote

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// syncedList holds what one side tells the other: one entry for each key, repeated until it is acknowledged. A
// later entry replaces an earlier one, so a lost datagram costs only time. The caller gives it the time.
type syncedList struct {
	entries  map[fusion.ID]listEntry
	order    []revision // the entries in the order in which they were set; for each key only the last one counts
	head     uint64     // revision of the last entry
	acked    uint64     // the other side has acknowledged everything up to here
	sent     uint64     // everything up to here has been sent
	resendAt time.Time
	maxBody  int    // longest body of an entry, in octets
	tooLong  uint64 // entries that were too long to be sent
}

type listEntry struct {
	rev  uint64
	body []byte // nil: the key was removed
}

type revision struct {
	rev uint64
	key fusion.ID
}

// page is a part of a syncedList: all valid entries between two revisions.
type page struct {
	After uint64 `cbor:"1,keyasint,omitempty"`
	Upto  uint64 `cbor:"2,keyasint"`
	Head  uint64 `cbor:"3,keyasint"` // the last revision of the whole list
	Items []item `cbor:"4,keyasint,omitempty"`
}

type item struct {
	Key  fusion.ID `cbor:"1,keyasint"`
	Body []byte    `cbor:"2,keyasint,omitempty"`
}

// itemOverhead is the size of an item without its body.
const itemOverhead = 24

// The longest body of an entry, in octets. With everything around it, it must fit into one datagram. A longer
// one would be lost each time, and all later entries would wait for ever.
const (
	maxEntryToNode = 800
	maxEntryToSite = 320 // a satellite's datagrams may be as short as 400 octets
)

func newSyncedList(limit int) syncedList {
	return syncedList{entries: make(map[fusion.ID]listEntry), maxBody: limit}
}

// set sets the entry of a key; nil removes it.
func (l *syncedList) set(key fusion.ID, body []byte) {
	if len(body) > l.maxBody {
		l.tooLong++
		body = nil
	}
	old := l.entries[key] // an unknown key has a nil body, like a removed one
	samePresence := (old.body == nil) == (body == nil)
	if samePresence && bytes.Equal(old.body, body) {
		return // no change
	}
	l.head++
	l.entries[key] = listEntry{l.head, body}
	l.order = append(l.order, revision{l.head, key})
}

// next returns the next page to send, of about the given size, or nil.
func (l *syncedList) next(now time.Time, octets int, ackTimeout time.Duration) *page {
	if l.sent > l.acked && !now.Before(l.resendAt) {
		l.sent = l.acked // the acknowledgement is overdue: repeat from there
	}
	if l.sent == l.head {
		return nil
	}
	p := &page{After: l.sent, Head: l.head, Upto: l.head}
	from, _ := slices.BinarySearchFunc(l.order, l.sent+1, func(change revision, rev uint64) int {
		return cmp.Compare(change.rev, rev)
	})
	for _, change := range l.order[from:] {
		entry, ok := l.entries[change.key]
		if !ok || entry.rev != change.rev {
			continue
		}
		octets -= itemOverhead + len(entry.body)
		if octets < 0 && len(p.Items) > 0 {
			p.Upto = change.rev - 1
			break
		}
		p.Items = append(p.Items, item{change.key, entry.body})
	}
	l.sent, l.resendAt = p.Upto, now.Add(ackTimeout)
	return p
}

// acknowledge takes an acknowledgement of everything up to a revision.
func (l *syncedList) acknowledge(rev uint64, now time.Time, ackTimeout time.Duration) {
	if rev == 0 && l.acked > 0 { // it has heard another node of our site meanwhile, and started again
		l.resendAll()
	}
	if rev <= l.acked || rev > l.head {
		return
	}
	l.acked, l.sent, l.resendAt = rev, max(l.sent, rev), now.Add(ackTimeout)
	n := 0
	for n < len(l.order) && l.order[n].rev <= rev {
		if entry, ok := l.entries[l.order[n].key]; ok && entry.body == nil && entry.rev <= rev {
			delete(l.entries, l.order[n].key)
		}
		n++
	}
	l.order = slices.Delete(l.order, 0, n)
}

// resendAll sends everything again, since the other side has forgotten it.
func (l *syncedList) resendAll() {
	l.order = l.order[:0]
	for key, entry := range l.entries {
		l.order = append(l.order, revision{entry.rev, key})
	}
	slices.SortFunc(l.order, func(a, b revision) int { return cmp.Compare(a.rev, b.rev) })
	l.acked, l.sent = 0, 0
	l.head = max(l.head, 1) // so that the other side also learns of an empty syncedList
}

// replica is the other side's syncedList as received here.
type replica struct {
	entries    map[fusion.ID]replicaEntry
	received   uint64 // everything up to this revision has been applied
	generation int    // incremented by restart
	maxEntries int
}

type replicaEntry struct {
	body       []byte
	generation int
}

func newReplica(limit int) replica {
	return replica{entries: make(map[fusion.ID]replicaEntry), maxEntries: limit}
}

// restart starts again with the other side's first entry. Entries that it doesn't repeat are removed once it
// has sent all.
func (r *replica) restart() { r.received, r.generation = 0, r.generation+1 }

// apply applies a page and returns the items that are changed, or repeated after a restart. An item without a body
// was removed.
func (r *replica) apply(p *page) (changed []item) {
	if p.After > r.received || p.Upto <= r.received || p.Head < p.Upto {
		return nil // an earlier page is missing, or this one is a duplicate or malformed
	}
	r.received = p.Upto
	for _, i := range p.Items {
		old, known := r.entries[i.Key]
		switch {
		case i.Key.IsZero() || (!known && len(r.entries) >= r.maxEntries):
			continue
		case len(i.Body) == 0:
			delete(r.entries, i.Key)
		default:
			r.entries[i.Key] = replicaEntry{i.Body, r.generation}
		}
		if !bytes.Equal(old.body, i.Body) || (known && old.generation != r.generation) {
			changed = append(changed, i)
		}
	}
	if r.received == p.Head {
		for key, entry := range r.entries {
			if entry.generation != r.generation {
				delete(r.entries, key)
				changed = append(changed, item{Key: key})
			}
		}
	}
	return changed
}
