package outage

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// house simulates nodes that fail, and a log.
type house struct {
	leads  bool
	failed []Thing
	gone   []Thing // taken out of use
	log    []state.Entry
	refuse error
	now    time.Time
}

func (h *house) watch() *Watch {
	things := func() (map[Thing]bool, error) {
		all := map[Thing]bool{{Name: "b"}: false, {Link: true, Name: "乙县"}: false}
		for _, t := range h.gone {
			delete(all, t)
		}
		for _, t := range h.failed {
			all[t] = true
		}
		return all, nil
	}
	return newWatch(deps{leads: func() bool { return h.leads }, things: things, logged: func() ([]state.Entry, error) { return h.log, nil },
		now: func() time.Time { return h.now }, log: slog.New(slog.DiscardHandler), write: func(_ context.Context, e state.Entry) error {
			if h.refuse == nil {
				h.log = slices.Insert(h.log, 0, e)
			}
			return h.refuse
		}})
}

// goes lets time pass, with a check every five seconds.
func (h *house) goes(t *testing.T, w *Watch, d time.Duration) {
	for range d / every {
		h.now = h.now.Add(every)
		if err := w.round(t.Context()); err != nil && !errors.Is(err, h.refuse) {
			t.Fatal(err)
		}
	}
}

func (h *house) told() (out []string) {
	for _, e := range slices.Backward(h.log) {
		out = append(out, string(e.Kind)+" "+e.Text)
	}
	return out
}

func TestAnOutageAndItsEndAreWrittenOnce(t *testing.T) {
	h := &house{leads: true}
	w := h.watch()
	h.goes(t, w, time.Minute)
	h.failed = []Thing{{Name: "b"}}
	h.goes(t, w, time.Minute)
	h.failed = []Thing{{Link: true, Name: "乙县"}}
	h.goes(t, w, time.Minute)
	if want := []string{"node_down b", "node_up b", "link_down 乙县"}; !slices.Equal(slices.Sorted(slices.Values(h.told())), slices.Sorted(slices.Values(want))) || h.told()[0] != want[0] {
		t.Errorf("%q", h.told())
	}
}

func TestWhatWasTakenAwayDoesNotWorkAgain(t *testing.T) {
	h := &house{leads: true, failed: []Thing{{Name: "b"}}}
	w := h.watch()
	h.goes(t, w, time.Minute)
	h.failed, h.gone = nil, []Thing{{Name: "b"}}
	h.goes(t, w, time.Minute)
	if want := []string{"node_down b"}; !slices.Equal(h.told(), want) {
		t.Errorf("%q", h.told())
	}
}

func TestALinkThatFlapsDoesNotFillTheLog(t *testing.T) {
	h := &house{leads: true}
	w := h.watch()
	for range 20 {
		h.failed = []Thing{{Link: true, Name: "乙县"}}
		h.goes(t, w, 10*time.Second)
		h.failed = nil
		h.goes(t, w, 5*time.Second)
	}
	if len(h.log) != 0 {
		t.Errorf("%q", h.told())
	}
}

func TestANewLeaderGoesOnWithWhatTheLogSays(t *testing.T) {
	h := &house{leads: true, failed: []Thing{{Name: "b"}}}
	h.goes(t, h.watch(), time.Minute)
	next := h.watch()
	h.goes(t, next, time.Minute)
	if len(h.log) != 1 {
		t.Errorf("written again: %q", h.told())
	}
	h.failed = nil
	h.goes(t, next, time.Minute)
	if len(h.log) != 2 || h.log[0].Kind != state.NodeUpEntry {
		t.Errorf("%q", h.told())
	}
}

func TestWhatCouldNotBeWrittenIsTriedAgain(t *testing.T) {
	h := &house{leads: true, failed: []Thing{{Name: "b"}}, refuse: errors.New("no quorum")}
	w := h.watch()
	h.goes(t, w, time.Minute)
	h.refuse = nil
	h.goes(t, w, every)
	if len(h.log) != 1 {
		t.Errorf("%q", h.told())
	}
	h.leads, h.failed = false, nil
	h.goes(t, w, time.Minute)
	if len(h.log) != 1 {
		t.Error("a follower writes")
	}
}
