package raftlog

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// DefaultDeadline is the limit for one write.
const DefaultDeadline = time.Second

// ErrFailed means that the log has failed and must be opened again.
var ErrFailed = errors.New("raftlog: failed, to be opened again")

// ErrDeadline is the cause if a write missed its deadline.
var ErrDeadline = errors.New("raftlog: the disk did not answer in time")

// Log puts a deadline around the writes of a LogStore and a StableStore, and keeps the newest entries in memory.
type Log struct {
	raft.LogStore
	stable        raft.StableStore
	deadline      time.Duration
	window        window                          // durations of recent writes
	tail          tail                            // the newest entries
	aheadAllowed  atomic.Pointer[func() bool]     // whether StoreLogs may return before the disk has written
	holdTermUntil atomic.Pointer[<-chan struct{}] // set by HoldTerm
	abstains      atomic.Pointer[func() bool]     // set by Abstain
	unreadable    atomic.Uint64                   // the entry at which a read last failed; 0 if none

	mu     sync.Mutex
	err    error
	failed chan struct{}
}

// Wrap puts a deadline around a LogStore and a StableStore.
func Wrap(log raft.LogStore, stable raft.StableStore, deadline time.Duration) *Log {
	return &Log{LogStore: log, stable: stable, deadline: deadline, failed: make(chan struct{})}
}

// Failed is closed when the log has failed.
func (l *Log) Failed() <-chan struct{} { return l.failed }

// Err returns why the log failed, or nil.
func (l *Log) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

func (l *Log) fail(cause error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = fmt.Errorf("%w: %w", ErrFailed, cause)
		close(l.failed)
	}
	return l.err
}

// write runs a write with the deadline. A write that hangs keeps its goroutine until the disk answers. There
// is never a second one, because the log has failed by then.
func (l *Log) write(f func() error) error {
	if err := l.Err(); err != nil {
		return err
	}
	done := make(chan error, 1)
	step, left := l.deadline/deadlineSteps, newPatience()
	timer := time.NewTimer(step)
	defer timer.Stop()
	go func() { done <- f() }()
	for {
		begun := time.Now()
		select {
		case err := <-done:
			if err != nil {
				return l.fail(err)
			}
			return l.Err()
		case <-timer.C:
		}
		if left.spend(step, time.Since(begun)) && len(done) == 0 {
			return l.fail(ErrDeadline)
		}
		timer.Reset(step)
	}
}

// append runs a write that ends with an fsync, and records how long it took.
func (l *Log) append(f func() error) error {
	begun := time.Now()
	err := l.write(f)
	l.window.note(begun, time.Since(begun))
	return err
}

// IsMonotonic implements raft.MonotonicLogStore. It is true for the write-ahead log, which accepts no gaps.
func (l *Log) IsMonotonic() bool {
	m, ok := l.LogStore.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

// Set implements raft.StableStore.
func (l *Log) Set(key, value []byte) error {
	return l.write(func() error { return l.stable.Set(key, value) })
}

// currentTerm is the key under which Raft stores its term.
const currentTerm = "CurrentTerm"

// HoldTerm makes SetUint64 block when a new term can't be stored, until the channel is closed. Raft would
// panic on the error, and must not use a term that isn't on the disk. Call it once Raft runs. See
// cluster/DESIGN.md.
func (l *Log) HoldTerm(until <-chan struct{}) { l.holdTermUntil.Store(&until) }

// lastVoteTerm is the key under which Raft stores the term of its last vote.
const lastVoteTerm = "LastVoteTerm"

var errAbstains = errors.New("raftlog: this node has lost entries, and doesn't vote until it has them again")

// Abstain refuses to store a vote while the function returns true. Raft then votes neither for others nor for itself.
func (l *Log) Abstain(while func() bool) { l.abstains.Store(&while) }

// SetUint64 implements raft.StableStore.
func (l *Log) SetUint64(key []byte, value uint64) error {
	if abstains := l.abstains.Load(); abstains != nil && string(key) == lastVoteTerm && (*abstains)() {
		return errAbstains
	}
	err := l.write(func() error { return l.stable.SetUint64(key, value) })
	until := l.holdTermUntil.Load()
	if err == nil || until == nil || string(key) != currentTerm {
		return err
	}
	<-*until
	// Returning the error would make Raft panic, so Raft's goroutine ends here. Its deferred calls still run:
	// they answer a pending request with the old term, and let Raft's shutdown finish.
	runtime.Goexit()
	return err
}

// Get implements raft.StableStore.
func (l *Log) Get(key []byte) ([]byte, error) { return l.stable.Get(key) }

// GetUint64 implements raft.StableStore.
func (l *Log) GetUint64(key []byte) (uint64, error) { return l.stable.GetUint64(key) }
