package raftlog

import (
	"errors"

	"github.com/hashicorp/raft"
)

// readStored reads an entry from the disk, and remembers it if it is unreadable.
func (l *Log) readStored(index uint64, into *raft.Log) error {
	err := l.LogStore.GetLog(index, into)
	if err == nil || errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	if l.isTrimmed(index) { // the write-ahead log reads trimmed entries as long as their file exists
		return raft.ErrLogNotFound
	}
	l.unreadable.Store(index)
	return err
}

// HasUnreadable tells whether the log still holds the entry at which a read last failed. Only a snapshot gets
// another node past that entry.
func (l *Log) HasUnreadable() bool {
	index := l.unreadable.Load()
	return index != 0 && !l.isTrimmed(index)
}

func (l *Log) isTrimmed(index uint64) bool {
	first, err := l.FirstIndex()
	return err == nil && index < first
}
