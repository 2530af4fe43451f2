package server

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/fusion/state"
)

// openUpgradedServer returns a server on old data. Its parts don't run, so a confirmation waits.
func openUpgradedServer(t *testing.T) *server {
	return openBackedUpServer(t, flatConfig{"data": unpack(t, "testdata/releases/9821d353/data.tar.gz")})
}

// answerOnce answers one command in the background.
func answerOnce(t *testing.T, s *server, accept func() (net.Conn, error)) (wait func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		if conn, err := accept(); err == nil {
			s.control.answer(t.Context(), conn)
		}
	}()
	return func() {
		select {
		case <-done:
		case <-time.After(time.Minute):
			t.Fatal("the command goes on without its operator")
		}
	}
}

func TestAnInterruptedConfirmationIsWithdrawn(t *testing.T) {
	t.Parallel()
	s := openUpgradedServer(t)
	for _, undone := range []bool{false, true} {
		if undone { // an undone upgrade doesn't finish even when its time is over
			s.upgrade.stop(t.Context())
			s.upgrade.change(func(p *upgradeProgress) { p.WaitOver = true })
		}
		wait, result := answerOnce(t, s, s.control.listener.Accept), make(chan error, 1)
		ctx, interrupt := context.WithCancel(t.Context())
		go func() {
			result <- new(Program).run(ctx, []string{"upgrade", "-config", s.cfg.Path, "confirm"}, io.Discard, io.Discard)
		}()
		(&sitetest.Site{T: t}).Until(time.Minute, "the confirmation", func() bool { return s.upgrade.progress().Confirming })
		interrupt()
		if err := <-result; err == nil || !strings.Contains(err.Error(), "guantong upgrade status") {
			t.Errorf("the operator reads: %v", err)
		}
		wait()
		if s.upgrade.decide(t.Context()); !s.upgrade.holds(s.data.SiteVersion()) || s.upgrade.haveAllWaited() {
			t.Fatalf("undone %v: the upgrade goes on: %+v", undone, s.upgrade.progress())
		}
	}
}

func TestAConfirmationThatWaitsForItsBackupEndsWithItsOperator(t *testing.T) {
	t.Parallel()
	s := openUpgradedServer(t)
	err := s.backups.schedule.WithLast(t.Context(), func(backup.Options) error { // keeps the target busy
		operator, conn := net.Pipe()
		defer answerOnce(t, s, func() (net.Conn, error) { return conn, nil })()
		_, err := io.WriteString(operator, "upgrade confirm en\n")
		return errors.Join(err, operator.Close())
	})
	s.upgrade.decide(t.Context())
	if err != nil || !s.upgrade.holds(s.data.SiteVersion()) || len(s.backups.problems()) > 0 {
		t.Errorf("%v, %+v, %v", err, s.upgrade.progress(), s.backups.problems())
	}
}

func TestAConfirmationNamesAllOldAndDeadNodes(t *testing.T) {
	old, current := &wire.Status{Version: "e2173af6"}, &wire.Status{Version: "0.4+new"}
	ready := []wire.NodeState{
		{Node: "here", Here: true},
		{Node: "removed", State: "removed", Status: old},
		{Node: "just-started", State: "serving", Status: current},
		{Node: "another-build", State: "serving", Status: &wire.Status{Version: "0.4+other"}},
		{Node: "no-report", State: "joining"},
	}
	knownAt := func(node string) uint32 { return map[string]uint32{"another-build": state.ClusterVersion}[node] }
	if err := checkUpgraded(ready, current.Version, knownAt); err != nil {
		t.Error(err)
	}
	err := checkUpgraded(append(ready,
		wire.NodeState{Node: "node-2", State: "serving", Status: old},
		wire.NodeState{Node: "node-3", State: "unreachable", Status: current}), current.Version, knownAt)
	const want = "node-2 still runs the old program e2173af6 (upgrade it), and node-3 doesn't answer"
	for _, part := range []string{want, "just-started may still run", "no-report may still run"} {
		if err == nil || !strings.Contains(err.Error(), part) || strings.Contains(err.Error(), "another-build") {
			t.Errorf("the operator reads: %v", err)
		}
	}
}
