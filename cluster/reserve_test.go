package cluster_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestOneAuthorCannotUseUpTheReserve(t *testing.T) {
	var free, now atomic.Int64
	free.Store(1 << 30)
	now.Store(1_800_000_000)
	n, err := cluster.Open(t.Context(), cluster.Config{
		Dir: t.TempDir(), Reserve: 1 << 20, WriteDeadline: longWriteDeadline,
		Free: func() (uint64, error) { return uint64(free.Load()), nil },
		Now:  func() time.Time { return time.Unix(now.Add(1), 0) },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	addFixtures(t, n)
	free.Store(1 << 19) // half the reserve
	raise := func(by string) error {
		cmd, err := n.Command(command.AlertRaise, fusion.ID{}, by, state.Alert{Unit: 10001, Group: 10100})
		if err == nil {
			_, err = n.Propose(t.Context(), cmd)
		}
		return err
	}
	accepted := 0
	for ; accepted < 300; accepted++ {
		if err = raise("zhang"); err != nil {
			break
		}
	}
	if accepted < 100 || !errors.Is(err, &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}) {
		t.Errorf("after %d alerts: got %v, want disk_reserve after at least 100", accepted, err)
	}
	if err := errors.Join(raise("li"), raise("system")); err != nil {
		t.Errorf("other authors' alerts were refused: %v", err)
	}
}
