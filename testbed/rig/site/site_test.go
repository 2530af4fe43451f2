package site_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// TestMain runs the tests in separate namespaces if root can make them. Short tests need none.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		if status, done := site.Rerun(); done {
			os.Exit(status)
		}
	}
	os.Exit(m.Run())
}

// post sends one message through a node, and repeats it while the node is overloaded.
func post(ctx context.Context, n *site.Node) error {
	var id fusion.ID
	_, _ = rand.Read(id[:])
	m := wire.MessageRequest{To: []fusion.Number{10001}, Text: "演练 " + id.String(), Precedence: fusion.Routine}
	var err error
	waitErr := n.Site().Await(ctx, "an answer", func() bool {
		err = n.Admin().CallAs(ctx, id, http.MethodPost, "/messages", m, nil)
		refusal, refused := errors.AsType[*peer.Refusal](err)
		return !refused || refusal.Status != http.StatusTooManyRequests
	})
	return errors.Join(waitErr, err)
}

func TestSiteSurvivesEachFault(t *testing.T) {
	needs.LoopDevice(t)
	needs.Programs(t, "ip")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	binary, err := peer.BuildServer(ctx, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s, err := site.Start(ctx, ctx, site.Config{Binary: binary, Dir: t.TempDir(), Nodes: 3, Apart: true, Disk: 256 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	// awaitLeader waits for a leader other than old, which may be nil, and checks that a message is accepted.
	awaitLeader := func(what string, old *site.Node) *site.Node {
		t.Helper()
		var leader *site.Node
		posted := make(chan error, 1) // a hanging disk has no effect until something is written
		go func() { posted <- post(ctx, s.Others(old)[0]) }()
		if err := s.Await(ctx, "another leader "+what, func() bool { leader = s.Leader(); return leader != nil && leader != old }); err != nil {
			t.Fatal(err)
		}
		if err := <-posted; err != nil {
			t.Errorf("%s: %v", what, err)
		}
		return leader
	}
	awaitRecovery := func(what string, err error) {
		t.Helper()
		if err = errors.Join(err, s.Even(ctx, 8)); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}

	leader := awaitLeader("at all", nil)
	leader.Kill()
	awaitLeader("after kill -9", leader)
	awaitRecovery("after kill -9", nil)

	leader = awaitLeader("at all", nil)
	err = leader.Freeze()
	awaitLeader("after SIGSTOP", leader)
	awaitRecovery("after SIGCONT", err)

	leader = awaitLeader("at all", nil)
	err = leader.Hang()
	awaitLeader("while the disk hangs", leader)
	awaitRecovery("after the thaw", errors.Join(err, leader.Thaw()))

	leader = awaitLeader("at all", nil)
	follower := s.Others(leader)[0]
	if err := s.Cut(ctx, leader, follower); err != nil {
		t.Fatal(err)
	}
	if err := post(ctx, s.Others(follower)[0]); err != nil {
		t.Errorf("posting while one follower is cut from the leader: %v", err)
	}
	awaitRecovery("after the link was mended", s.Heal(ctx, leader, follower))

	leader = awaitLeader("at all", nil)
	err = s.Unplug(ctx, leader)
	awaitLeader("while its cable is out", leader)
	awaitRecovery("after the cable was put back", errors.Join(err, s.Plug(ctx, leader)))

	// A leader whose disk is full hands over, and messages through it are still accepted.
	leader = awaitLeader("at all", nil)
	if err := leader.Starve(12 << 20); err != nil { // the reserve is 16 MiB
		t.Fatal(err)
	}
	handedOver := func() bool {
		if err := post(ctx, leader); err != nil {
			t.Errorf("posting through the node whose disk is full: %v", err)
		}
		current := s.Leader()
		return current != nil && current != leader
	}
	if err := s.Await(ctx, "a leader that has room", handedOver); err != nil {
		t.Fatal(err)
	}
	// When all disks are full, messages are refused until there is space again.
	for _, n := range s.Others(leader) {
		if err := n.Starve(12 << 20); err != nil {
			t.Fatal(err)
		}
	}
	full := func() bool {
		var refusal *peer.Refusal
		return errors.As(post(ctx, leader), &refusal) && refusal.Reason == "disk_reserve"
	}
	if err := s.Await(ctx, "all disks to be full", full); err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		err = errors.Join(err, n.Feed())
	}
	awaitRecovery("after the disks have room", err)
	if err := s.Await(ctx, "room to be noticed", func() bool { return post(ctx, leader) == nil }); err != nil {
		t.Fatal(err)
	}
}
