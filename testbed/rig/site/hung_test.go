package site_test

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// A site with one node has no other leader when its disk hangs. People go on talking in the same sessions,
// and writing works again when the disk answers.
func TestSingleNodeTalksWhileItsDiskHangs(t *testing.T) {
	needs.LoopDevice(t)
	needs.Programs(t, "ip")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	binary, err := peer.BuildServer(ctx, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s, err := site.Start(ctx, ctx, site.Config{Binary: binary, Dir: t.TempDir(), Nodes: 1, Apart: true, Disk: 256 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	n := s.Nodes[0]
	trust, err := s.Trust()
	if err != nil {
		t.Fatal(err)
	}
	c := sdk.New("https://"+n.HTTP, sdk.Options{TLS: trust, Dial: peer.DialPatiently})
	if _, err := c.Login(ctx, n.User, n.Pass, ""); err != nil {
		t.Fatal(err)
	}
	floor := make(chan talk.Indication, 64)
	const newEventsOnly = -1
	session, err := c.Open(ctx, newEventsOnly, sdk.Handler{Floor: func(i talk.Indication) { floor <- i }})
	if err != nil {
		t.Fatal(err)
	}
	group := fusion.GroupTalk(10001)
	if _, err := session.Join(ctx, group, false); err != nil {
		t.Fatal(err)
	}
	if err := n.Hang(); err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	limited, stop := context.WithTimeout(ctx, 5*time.Second)
	defer stop()
	if err := post(limited, n); err == nil {
		t.Error("a message was accepted by a disk that hangs")
	}
	if err := s.Await(ctx, "the log to fail", func() bool { return n.Status().Record.Fault != "" }); err != nil {
		t.Fatal(err)
	}
	for round := range 4 {
		id, err := session.Press(ctx, sdk.Press{Talks: []fusion.Talk{group}})
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		granted := func() bool {
			for len(floor) > 0 {
				if i := <-floor; i.Kind == talk.Granted && i.Request == id {
					return true
				}
			}
			return false
		}
		limited, stop := context.WithTimeout(ctx, 5*time.Second)
		err = s.Await(limited, "the floor", granted)
		stop()
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		if err := session.Release(ctx); err != nil {
			t.Fatal(err)
		}
		pause, cancelPause := context.WithTimeout(ctx, time.Second)
		<-pause.Done()
		cancelPause()
	}
	t.Logf("the node still grants the floor %v after its disk hung", time.Since(begun))
	select {
	case <-session.Done():
		t.Errorf("the session ended: %v", session.Err())
	case <-n.Done():
		t.Error("the process ended")
	default:
	}
	if err := n.Thaw(); err != nil {
		t.Fatal(err)
	}
	if err := s.Await(ctx, "a message to be accepted", func() bool { return post(ctx, n) == nil }); err != nil {
		t.Fatal(err)
	}
}
