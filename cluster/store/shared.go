package store

import "sync/atomic"

// sharedRead is one reading transaction of badger for all readers between two commits. Beginning and ending one
// wakes a goroutine of badger, which costs more than most reads.
type sharedRead struct {
	committed
	users atomic.Int64 // its readers, plus one while it is the latest
}

func (r *sharedRead) release() {
	if r.users.Add(-1) == 0 {
		r.txn.Discard()
	}
}

// read returns the latest state, which the caller must release.
func (d *database) read() *sharedRead {
	d.readMu.Lock()
	defer d.readMu.Unlock()
	if d.latest == nil {
		d.latest = &sharedRead{committed: d.begin(false)}
		d.latest.users.Store(1)
	}
	d.latest.users.Add(1)
	return d.latest
}

// outdateRead makes the next reader begin a new transaction.
func (d *database) outdateRead() {
	d.readMu.Lock()
	defer d.readMu.Unlock()
	if d.latest != nil {
		d.latest.release()
		d.latest = nil
	}
}
