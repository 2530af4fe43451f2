package raftlog

import (
	"math"
	"sync"

	"github.com/hashicorp/raft"
)

const (
	// maxCached is how many of the newest entries stay in memory, if they fit into maxCachedOctets. Raft
	// reads them again to send and apply them.
	maxCached       = 512
	maxCachedOctets = 1 << 20
	// maxRecallOctets replaces both limits while Raft starts (between Log.Recall and Log.Forget).
	maxRecallOctets = 32 << 20
	// maxWaiting is how many entries StoreLogs may be ahead of the disk.
	maxWaiting       = 1024
	maxWaitingOctets = 4 << 20
)

// tail holds the newest entries of the log. The last ones may still be waiting for the disk.
type tail struct {
	mu            sync.Mutex
	entries       []*raft.Log // consecutive
	octets        int
	waiting       int           // number of entries at the end that aren't on the disk yet
	waitingOctets int           // their octets
	writing       bool          // a goroutine is writing the waiting entries
	stored        chan struct{} // closed when entries were stored; nil while nobody waits
	recall        bool          // maxRecallOctets applies
}

// entryOverhead estimates the memory that a raft.Log takes besides its data, in octets.
const entryOverhead = 128

func sizeOf(l *raft.Log) int { return len(l.Data) + len(l.Extensions) + entryOverhead }

// add appends entries. saved tells whether they are on the disk already.
func (t *tail) add(entries []*raft.Log, saved bool) {
	// Start over after a gap, because the entries must be consecutive.
	if n := len(t.entries); n > 0 && t.entries[n-1].Index+1 != entries[0].Index && t.waiting == 0 {
		t.entries, t.octets = nil, 0
	}
	for _, l := range entries {
		copied := *l
		t.entries = append(t.entries, &copied)
		t.octets += sizeOf(l)
		if !saved {
			t.waiting++
			t.waitingOctets += sizeOf(l)
		}
	}
	t.trim()
}

// trim drops the oldest entries that are on the disk.
func (t *tail) trim() {
	drop, maxEntries, maxOctets := 0, maxCached, maxCachedOctets
	if t.recall {
		maxEntries, maxOctets = math.MaxInt, maxRecallOctets
	}
	saved := len(t.entries) - t.waiting
	tooBig := func() bool { return len(t.entries)-drop > maxEntries || t.octets > maxOctets }
	for ; drop < saved && tooBig(); drop++ {
		t.octets -= sizeOf(t.entries[drop])
	}
	if drop > 0 {
		clear(t.entries[:drop])
		t.entries = t.entries[drop:]
	}
}

// hasRoom tells whether more entries may wait for the disk.
func (t *tail) hasRoom(entries []*raft.Log) bool {
	n := 0
	for _, l := range entries {
		n += sizeOf(l)
	}
	return t.waiting+len(entries) <= maxWaiting && t.waitingOctets+n <= maxWaitingOctets
}

// at returns the entry with an index, or nil if it isn't in memory.
func (t *tail) at(index uint64) *raft.Log {
	if len(t.entries) == 0 || index < t.entries[0].Index || index-t.entries[0].Index >= uint64(len(t.entries)) {
		return nil
	}
	return t.entries[index-t.entries[0].Index]
}

// pending returns the entries that aren't on the disk yet.
func (t *tail) pending() []*raft.Log { return t.entries[len(t.entries)-t.waiting:] }

// isPending tells whether an entry isn't on the disk yet.
func (t *tail) isPending(index uint64) bool {
	p := t.pending()
	return len(p) > 0 && index >= p[0].Index
}

// markSaved records that the oldest waiting entries are on the disk now.
func (t *tail) markSaved(written []*raft.Log) {
	for _, l := range written {
		t.waiting--
		t.waitingOctets -= sizeOf(l)
	}
	t.trim()
	t.wake()
}

// wake wakes everybody who waits for the disk. The caller holds mu.
func (t *tail) wake() {
	if t.stored != nil {
		close(t.stored)
		t.stored = nil
	}
}

// watch returns a channel that is closed when entries were stored. The caller holds mu.
func (t *tail) watch() <-chan struct{} {
	if t.stored == nil {
		t.stored = make(chan struct{})
	}
	return t.stored
}

// drop forgets a deleted range. The entries must stay consecutive, so only those on one side of the range are
// kept.
func (t *tail) drop(from, to uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := uint64(len(t.entries))
	if n == 0 || to < t.entries[0].Index || from > t.entries[n-1].Index {
		return
	}
	first := t.entries[0].Index
	keep := t.entries[min(to-first+1, n):]
	if from > first {
		keep = t.entries[:from-first]
	}
	t.entries, t.octets = append([]*raft.Log(nil), keep...), 0
	for _, l := range t.entries {
		t.octets += sizeOf(l)
	}
}
