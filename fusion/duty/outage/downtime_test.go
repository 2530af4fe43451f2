package outage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// watchedNode is a node whose site the test leads and stops.
type watchedNode struct {
	*Downtimes
	t           *testing.T
	second      int64
	known, here bool
	refusal     error
	written     [][2]state.Millis // in seconds
}

func newWatchedNode(t *testing.T) *watchedNode {
	n := &watchedNode{t: t, second: 1000, Downtimes: &Downtimes{File: filepath.Join(t.TempDir(), "note")}}
	n.restartAfter(0)
	return n
}

// restartAfter saves nothing, as in a crash.
func (n *watchedNode) restartAfter(seconds int64) {
	n.second += seconds
	n.Downtimes = &Downtimes{File: n.File, Log: slog.New(slog.DiscardHandler),
		Leader: func() (bool, bool) { return n.known, n.here },
		Now:    func() time.Time { return time.Unix(n.second, 0) },
		Write: func(_ context.Context, x state.Downtime) error {
			if n.refusal == nil {
				n.written = append(n.written, [2]state.Millis{x.From / 1000, x.Until / 1000})
			}
			return n.refusal
		}}
	n.load(n.t.Context())
}

func (n *watchedNode) run(seconds int, known, here bool) {
	n.known, n.here = known, here
	for range seconds {
		n.check(n.t.Context())
		n.second++
	}
}

func (n *watchedNode) want(spans string) {
	n.t.Helper()
	if got := fmt.Sprint(n.written); got != spans {
		n.t.Fatalf("the downtimes are %s, want %s", got, spans)
	}
}

func TestAServerThatWasDownSaysSoOnce(t *testing.T) {
	n := newWatchedNode(t)
	n.run(25, true, true)
	n.want("[]")
	n.restartAfter(100)
	n.run(25, true, true)
	n.want("[[1020 1125]]")
	n.save(t.Context()) // an orderly stop
	n.restartAfter(50)
	n.run(25, true, true)
	n.want("[[1020 1125] [1149 1200]]")
}

func TestASiteIsDownOnlyWhileNoNodeLeads(t *testing.T) {
	n := newWatchedNode(t)
	n.run(25, true, false)
	n.restartAfter(100) // the others went on
	n.run(5, true, false)
	n.run(3, false, false) // an election
	n.run(7, true, true)
	n.want("[]")
	n.run(60, false, false) // no quorum
	n.refusal = errors.New("busy")
	n.run(1, true, true)
	n.refusal = nil
	n.run(15, true, true)
	n.want("[[1139 1200]]")
}
