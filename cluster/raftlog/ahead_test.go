package raftlog_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// leaderLog returns a log that may run ahead of its disk while leads is true.
func leaderLog(f *faulty) (l *raftlog.Log, leads *atomic.Bool) {
	l, leads = raftlog.Wrap(f, f, time.Second), new(atomic.Bool)
	leads.Store(true)
	l.GoAhead(leads.Load)
	return l, leads
}

// startCall starts a call. The function it returns tells whether the call has ended once all goroutines wait.
func startCall(call func() error) (<-chan error, func() bool) {
	done := make(chan error, 1)
	go func() { done <- call() }()
	return done, func() bool { synctest.Wait(); return len(done) == 1 }
}

func TestLeaderReadsEntriesBeforeTheyAreStored(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := &faulty{InmemStore: raft.NewInmemStore()}
		l, _ := leaderLog(f)
		f.Hang()
		for i := range uint64(20) {
			if err := l.StoreLog(entry(i + 1)); err != nil {
				t.Fatal(err)
			}
		}
		var got raft.Log
		if err := l.GetLog(20, &got); err != nil || string(got.Data) != string(entry(20).Data) {
			t.Fatalf("%+v %v", got, err)
		}
		if last, err := l.LastIndex(); last != 20 || err != nil {
			t.Fatal(last, err)
		}
		done, hasReturned := startCall(func() error { return l.WaitStored(20) })
		if hasReturned() {
			t.Fatal("WaitStored returned although the disk hangs")
		}
		f.Heal()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if last, err := f.LastIndex(); last != 20 || err != nil {
			t.Fatal("on the disk: ", last, err)
		}
	})
}

func TestFormerLeaderReadsOnlyStoredEntries(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := &faulty{InmemStore: raft.NewInmemStore()}
		l, leads := leaderLog(f)
		f.Hang()
		for i := range uint64(3) {
			if err := l.StoreLog(entry(i + 1)); err != nil {
				t.Fatal(err)
			}
		}
		leads.Store(false)
		var got raft.Log
		for what, call := range map[string]func() error{
			"read": func() error { return l.GetLog(2, &got) }, "append": func() error { return l.StoreLog(entry(4)) }, "delete": func() error { return l.DeleteRange(3, 3) },
		} {
			if _, hasReturned := startCall(call); hasReturned() {
				t.Errorf("%s did not wait for the disk", what)
			}
		}
		time.Sleep(time.Second) // in the bubble's time
		synctest.Wait()
		if err := l.GetLog(2, &got); !errors.Is(err, raftlog.ErrFailed) {
			t.Error("reading an entry that never reached the disk: want ErrFailed, got ", err)
		}
		f.Heal()
	})
}

func TestConfigurationsAndLargeEntriesWaitForTheDisk(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for what, special := range map[string]*raft.Log{
			"a configuration": {Index: 2, Term: 1, Type: raft.LogConfiguration},
			"8 MiB":           {Index: 2, Term: 1, Data: make([]byte, 8<<20)},
		} {
			f := &faulty{InmemStore: raft.NewInmemStore()}
			l, _ := leaderLog(f)
			f.Hang()
			if err := l.StoreLog(entry(1)); err != nil {
				t.Fatal(err)
			}
			done, hasReturned := startCall(func() error { return l.StoreLog(special) })
			if hasReturned() {
				t.Errorf("%s is ahead of the disk", what)
			}
			f.Heal()
			if err := <-done; err != nil {
				t.Error(err)
			}
			if last, _ := f.LastIndex(); last != 2 {
				t.Errorf("%s: %d on the disk", what, last)
			}
		}
	})
}

func TestFailedBackgroundWriteFailsTheLog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := &faulty{InmemStore: raft.NewInmemStore()}
		l, _ := leaderLog(f)
		broken := errors.New("I/O error")
		f.Fail(broken)
		if err := l.StoreLog(entry(1)); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitStored(1); !errors.Is(err, broken) {
			t.Fatal(err)
		}
		<-l.Failed()
		f.Heal()
		if err := l.StoreLog(entry(2)); !errors.Is(err, raftlog.ErrFailed) {
			t.Fatal(err)
		}
		if last, _ := f.LastIndex(); last != 0 {
			t.Errorf("entry %d was written after the log had failed", last)
		}
	})
}

func TestDeletedEntriesLeaveTheMemory(t *testing.T) {
	f := &faulty{InmemStore: raft.NewInmemStore()}
	l, _ := leaderLog(f)
	for i := range uint64(3000) {
		if err := l.StoreLog(entry(i + 1)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.DeleteRange(1, 2900); err != nil {
		t.Fatal(err)
	}
	if err := l.DeleteRange(2990, 3000); err != nil {
		t.Fatal(err)
	}
	for i := range uint64(3000) {
		var got raft.Log
		err := l.GetLog(i+1, &got)
		if kept := i+1 > 2900 && i+1 < 2990; kept != (err == nil) || kept && got.Index != i+1 {
			t.Fatalf("%d: %d %v", i+1, got.Index, err)
		}
	}
	fill(t, l, 2990, 3100)
	if err := l.WaitStored(3100); err != nil {
		t.Fatal(err)
	}
	var got raft.Log
	if err := l.GetLog(2990, &got); err != nil || got.Index != 2990 {
		t.Fatal(got.Index, err)
	}
}

// countingStore counts the reads from the disk.
type countingStore struct {
	faulty
	reads int
}

func (c *countingStore) GetLog(i uint64, l *raft.Log) error {
	c.reads++
	return c.faulty.GetLog(i, l)
}

func TestRecalledEntriesAreReadFromDiskOnce(t *testing.T) {
	c := &countingStore{faulty: faulty{InmemStore: raft.NewInmemStore()}}
	l := raftlog.Wrap(c, c, time.Second)
	fill(t, l, 1, 5000)
	l = raftlog.Wrap(c, c, time.Second)
	if err := l.Recall(1001, 5000); err != nil || c.reads != 4000 {
		t.Fatal(c.reads, err)
	}
	read := func(from, to uint64) int {
		before := c.reads
		for i := from; i <= to; i++ {
			var got raft.Log
			if err := l.GetLog(i, &got); err != nil || got.Index != i || string(got.Data) != string(entry(i).Data) {
				t.Fatal(i, got, err)
			}
		}
		return c.reads - before
	}
	if got := read(1001, 5000); got != 0 {
		t.Errorf("%d entries were read again", got)
	}
	if got := read(900, 1000); got != 101 {
		t.Errorf("%d of 101 entries before were read", got)
	}
	l.Forget()
	if got := read(1001, 5000); got < 3000 {
		t.Errorf("%d of 4000 entries are still in memory", 4000-got)
	}
	if err := l.Recall(4000, 6000); err == nil {
		t.Error("an entry that is not there was recalled")
	}
}
