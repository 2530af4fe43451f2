package inbox_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// spoolNode has a spool's file, and the texts that its record has taken.
type spoolNode struct {
	file sealed.JSON[[]inbox.Spooled]

	mu    sync.Mutex
	taken []string
}

func newSpoolNode(t *testing.T) *spoolNode {
	return &spoolNode{file: sealed.JSON[[]inbox.Spooled]{Name: filepath.Join(t.TempDir(), "spool.json")}}
}

func (n *spoolNode) open() *inbox.Spool {
	return inbox.OpenSpool(n.file, n.taker("orphan "), slog.New(slog.DiscardHandler))
}

// start opens the spool, and runs it until the test ends.
func (n *spoolNode) start(t *testing.T) *inbox.Spool {
	s := n.open()
	var running sync.WaitGroup
	running.Go(func() { _ = s.Run(t.Context()) })
	running.Go(func() { _ = s.Keep(t.Context()) })
	t.Cleanup(running.Wait)
	return s
}

func (n *spoolNode) taker(prefix string) inbox.TakeSpooled {
	return func(_ context.Context, x inbox.Spooled) error {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.taken = append(n.taken, prefix+x.Text)
		return nil
	}
}

func (n *spoolNode) wantTaken(t *testing.T, texts ...string) {
	t.Helper()
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Equal(n.taken, texts) {
		t.Errorf("the record has %q, want %q", n.taken, texts)
	}
}

func refuseText(context.Context, inbox.Spooled) error {
	return errors.New("the disk is at its reserve")
}

func spooled(from, text string) inbox.Spooled {
	return inbox.Spooled{Gateway: "beidou", From: from, Text: text, At: time.Now()}
}

func TestSpooledTextsOutlastACrashAndAnyWait(t *testing.T) {
	hang := func(ctx context.Context, _ inbox.Spooled) error { <-ctx.Done(); return ctx.Err() }
	for _, record := range []inbox.TakeSpooled{refuseText, hang} {
		bubble.Test(t, func(t *testing.T) {
			n := newSpoolNode(t)
			crashed := n.start(t)
			crashed.Serve("beidou", record)
			for _, text := range []string{"水位正常", "三人被困", "SOS"} {
				crashed.Add(spooled("242407", text), nil)
				synctest.Wait()
			}
			if got := n.open().Len(); got != 3 {
				t.Fatalf("%d texts are on the disk at once", got)
			}
			time.Sleep(25 * time.Hour)
			n.start(t).Serve("beidou", n.taker(""))
			n.wantTaken(t, "SOS", "三人被困", "水位正常")
			if left := n.open().Len(); left > 0 {
				t.Errorf("%d texts stay on the disk", left)
			}
		})
	}
}

func TestATextCountsAsKeptOnlyOnADisk(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newSpoolNode(t)
		dir := filepath.Dir(n.file.Name)
		if err := os.Remove(dir); err != nil {
			t.Fatal(err)
		}
		var kept atomic.Int32
		s := n.start(t)
		s.Serve("beidou", refuseText)
		s.Add(spooled("242407", "水位正常"), func() { kept.Add(1) })
		if time.Sleep(time.Minute); kept.Load() != 0 {
			t.Error("it counts as kept, and nothing can be written")
		}
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if time.Sleep(time.Minute); kept.Load() != 1 || n.open().Len() != 1 {
			t.Errorf("it was kept %d times", kept.Load())
		}
	})
}

func TestTheTextsOfARemovedGatewayAreStillTaken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newSpoolNode(t)
		if err := n.file.Save([]inbox.Spooled{spooled("242407", "水位正常")}); err != nil {
			t.Fatal(err)
		}
		n.start(t)
		n.wantTaken(t)
		time.Sleep(2 * time.Minute)
		n.wantTaken(t, "orphan 水位正常")
	})
}

func TestADamagedSpoolIsSetAsideAndStopsNoNewText(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newSpoolNode(t)
		if err := os.WriteFile(n.file.Name, []byte(`[{"text":"水位`), 0o600); err != nil {
			t.Fatal(err)
		}
		s := n.start(t)
		s.Serve("beidou", n.taker(""))
		s.Add(spooled("242407", "SOS"), nil)
		n.wantTaken(t, "SOS")
		if _, err := os.Stat(n.file.Name + ".damaged"); err != nil {
			t.Error(err)
		}
	})
}

func TestAFloodOfSendersPushesNoCallForHelpOutOfTheSpool(t *testing.T) {
	const limit = 10_000
	n := newSpoolNode(t)
	s := n.open()
	s.Serve("beidou", n.taker(""))
	s.Add(spooled("242407", "三人被困"), nil)
	for i := range limit {
		s.Add(spooled(fmt.Sprint(i), fmt.Sprint("水位", i)), nil)
	}
	if err := s.Flush(t.Context(), "beidou"); err != nil || len(n.taken) != limit || n.taken[0] != "三人被困" || n.taken[1] != "水位1" {
		t.Errorf("%d texts, first %q: %v", len(n.taken), n.taken[:min(len(n.taken), 2)], err)
	}
}
