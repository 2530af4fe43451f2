package raftlog

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

// A leader may send an entry to the others while its own disk still writes it, so that a commit waits for one
// fsync instead of two. StoreLogs then returns early, and the transport withholds the others'
// acknowledgements until WaitStored returns. See cluster/DESIGN.md.

// Values for the saved parameter of tail.add. The tail holds the newest entries in memory.
const (
	onDisk    = true
	notOnDisk = false
)

// GoAhead lets StoreLogs return before the entries are on the disk while allowed returns true: this node
// leads, and a majority needs other nodes, too. Configuration changes always wait. allowed is called within
// StoreLogs and GetLog.
func (l *Log) GoAhead(allowed func() bool) { l.aheadAllowed.Store(&allowed) }

func (l *Log) mayGoAhead() bool {
	allowed := l.aheadAllowed.Load()
	return allowed != nil && (*allowed)()
}

// StoreLog implements raft.LogStore.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs implements raft.LogStore.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	if err := l.Err(); err != nil || len(entries) == 0 {
		return err
	}
	if noConfigChange(entries) && l.mayGoAhead() {
		if queued := l.storeInBackground(entries); queued {
			return nil
		}
	}
	if err := l.WaitStored(entries[0].Index); err != nil { // everything before these entries
		return err
	}
	if err := l.append(func() error { return l.LogStore.StoreLogs(entries) }); err != nil {
		return err
	}
	l.tail.mu.Lock()
	defer l.tail.mu.Unlock()
	l.tail.add(entries, onDisk)
	return nil
}

func noConfigChange(entries []*raft.Log) bool {
	return !slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogConfiguration })
}

// storeInBackground queues entries for writeTail. It returns false if too many are waiting already.
func (l *Log) storeInBackground(entries []*raft.Log) bool {
	l.tail.mu.Lock()
	defer l.tail.mu.Unlock()
	if !l.tail.hasRoom(entries) {
		return false
	}
	l.tail.add(entries, notOnDisk)
	if !l.tail.writing {
		l.tail.writing = true
		go l.writeTail()
	}
	return true
}

// writeTail writes the waiting entries in batches until none are left or the log has failed.
func (l *Log) writeTail() {
	for {
		l.tail.mu.Lock()
		batch := append([]*raft.Log(nil), l.tail.pending()...)
		if len(batch) == 0 {
			l.tail.writing = false
			l.tail.mu.Unlock()
			return
		}
		l.tail.mu.Unlock()
		err := l.append(func() error { return l.LogStore.StoreLogs(batch) })
		l.tail.mu.Lock()
		if err != nil {
			l.tail.writing = false
			l.tail.wake()
			l.tail.mu.Unlock()
			return
		}
		l.tail.markSaved(batch)
		l.tail.mu.Unlock()
	}
}

// WaitStored waits until an entry and all before it are on the disk. It fails if the log does.
func (l *Log) WaitStored(index uint64) error {
	for {
		l.tail.mu.Lock()
		if !l.tail.isPending(index) {
			l.tail.mu.Unlock()
			return nil
		}
		stored := l.tail.watch()
		l.tail.mu.Unlock()
		select {
		case <-stored:
		case <-l.failed:
		}
		if err := l.Err(); err != nil {
			return err
		}
	}
}

// GetLog implements raft.LogStore. Unless this node leads, it returns only entries that are on the disk,
// because a follower acknowledges and applies what it reads.
func (l *Log) GetLog(index uint64, into *raft.Log) error {
	l.tail.mu.Lock()
	entry, pending := l.tail.at(index), l.tail.isPending(index)
	l.tail.mu.Unlock()
	if pending && !l.mayGoAhead() {
		if err := l.WaitStored(index); err != nil {
			return err
		}
	}
	if entry != nil {
		*into = *entry
		return nil
	}
	return l.readStored(index, into)
}

// Recall reads a range of the log and keeps it in memory, up to a limit, until Forget. Raft reads the end of
// its log several times when it starts.
func (l *Log) Recall(from, to uint64) error {
	l.tail.mu.Lock()
	l.tail.recall = true
	l.tail.mu.Unlock()
	for i := from; i != 0 && i <= to; i++ { // an empty log begins at 0
		entry := new(raft.Log)
		if err := l.LogStore.GetLog(i, entry); err != nil {
			return fmt.Errorf("entry %d: %w", i, err)
		}
		l.tail.mu.Lock()
		l.tail.add([]*raft.Log{entry}, onDisk)
		l.tail.mu.Unlock()
	}
	return nil
}

// Forget frees what Recall keeps in memory.
func (l *Log) Forget() {
	l.tail.mu.Lock()
	defer l.tail.mu.Unlock()
	l.tail.recall = false
	l.tail.trim()
	l.tail.entries = append([]*raft.Log(nil), l.tail.entries...)
}

// LastIndex implements raft.LogStore.
func (l *Log) LastIndex() (uint64, error) {
	l.tail.mu.Lock()
	p := l.tail.pending()
	l.tail.mu.Unlock()
	if len(p) > 0 {
		return p[len(p)-1].Index, nil
	}
	return l.LogStore.LastIndex()
}

// DeleteRange implements raft.LogStore.
func (l *Log) DeleteRange(from, to uint64) error {
	if err := l.WaitStored(to); err != nil {
		return err
	}
	l.tail.drop(from, to)
	return l.write(func() error { return l.LogStore.DeleteRange(from, to) })
}
