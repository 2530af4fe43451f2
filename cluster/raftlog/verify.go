package raftlog

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Verify reads a range of entries from the disk, except those that are trimmed or replaced meanwhile. rate is in
// octets a second; 0 is full speed.
func (l *Log) Verify(ctx context.Context, from, to uint64, rate int64) error {
	const octetsPerPause = 256 << 10
	var read int64
	for i := from; i != 0 && i <= to && ctx.Err() == nil; i++ { // an empty log begins at 0
		var entry raft.Log
		if err := l.LogStore.GetLog(i, &entry); err != nil && l.isStored(i) {
			if err := l.LogStore.GetLog(i, &entry); err != nil { // it may have been stored just now
				return fmt.Errorf("entry %d: %w", i, err)
			}
		}
		if read += int64(sizeOf(&entry)); read > octetsPerPause && rate > 0 {
			jobs.Pause(ctx, time.Duration(read*int64(time.Second)/rate))
			read = 0
		}
	}
	return ctx.Err()
}

func (l *Log) isStored(index uint64) bool {
	first, err1 := l.LogStore.FirstIndex()
	last, err2 := l.LogStore.LastIndex()
	return err1 != nil || err2 != nil || first <= index && index <= last
}

// guardedWAL is a write-ahead log whose reads fail where raft-wal would panic at damaged data.
type guardedWAL struct{ *wal.WAL }

// GetLog implements raft.LogStore.
func (w guardedWAL) GetLog(index uint64, into *raft.Log) (err error) {
	defer explainPanic(&err)
	return w.WAL.GetLog(index, into)
}

// openGuarded opens the write-ahead log. Its metadata has no checksums, and is read through a memory mapping.
func openGuarded(o Options) (_ guardedWAL, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer explainPanic(&err)
	w, err := wal.Open(o.Dir, wal.WithSegmentSize(segmentSize), wal.WithLogger(o.Logger))
	if err == nil {
		_, err = w.GetUint64([]byte(currentTerm))
	}
	return guardedWAL{w}, err
}

// explainPanic must be deferred.
func explainPanic(err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("%w: %v", ErrAltered, cause)
	}
}
