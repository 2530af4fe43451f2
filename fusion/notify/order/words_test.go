package order_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// announcer takes 8 s for a text, and keeps those that it has finished.
type announcer struct {
	mu   sync.Mutex
	said []string
}

func (a *announcer) Announce(ctx context.Context, _ fusion.ID, _ fusion.Number, s notify.Speech) ([]fusion.Number, error) {
	if !jobs.Pause(ctx, 8*time.Second) {
		return nil, ctx.Err()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.said = append(a.said, s.Text)
	return nil, nil
}

func (a *announcer) wantAfter(t *testing.T, wait time.Duration, want ...string) {
	t.Helper()
	time.Sleep(wait)
	a.mu.Lock()
	defer a.mu.Unlock()
	if !slices.Equal(a.said, want) {
		t.Errorf("the group has heard %q, want %q", a.said, want)
	}
	a.said = nil
}

func speakingSite(t *testing.T) (_ *site, give func(fusion.ID, string)) {
	s := &site{lists: make(map[fusion.ID]state.RollCall)}
	sw := voice.New(voice.Config{}, voice.Deps{})
	t.Cleanup(func() { sw.Close() })
	s.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: s.newID,
		Log: slog.New(slog.DiscardHandler), Exercise: func() string { return "" },
		Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Note:   func(e talk.FloorEvent) { s.giver.Pressed(e) }})
	t.Cleanup(func() { s.exchange.Close() })
	t.Cleanup(s.run(t))
	return s, func(id fusion.ID, text string) {
		if _, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, text); err != nil {
			t.Fatal(err)
		}
	}
}

func TestATelephoneHearsAnOrdersWordsAndItsCallOffOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, give := speakingSite(t)
		s.join(t, group, talk.JoinOptions{Name: "电话", Via: "phone"}, 10002)
		give(fusion.ID{7}, "撤到中学")
		s.announcer.wantAfter(t, 70*time.Second, "撤离令。撤到中学。") // in spite of two reminders

		s.join(t, group, talk.JoinOptions{Name: "来迟的", Via: "phone"}, 10004)
		s.announcer.wantAfter(t, 20*time.Second, "撤离令。撤到中学。")

		r := s.list(fusion.ID{7})
		r.CalledOff, r.CalledOffBy = state.MillisOf(time.Now()), "chief"
		s.giver.Changed(r)
		time.Sleep(10 * time.Second)
		s.giver.Changed(r)
		s.announcer.wantAfter(t, 10*time.Second, notify.CallOffText(r))
	})
}

func TestAGroupHearsOnlyItsLatestOrdersWords(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, give := speakingSite(t)
		s.join(t, group, talk.JoinOptions{Name: "电台", Via: "radio", Net: "dmr/1"}, 0)
		give(fusion.ID{7}, "撤到中学")
		time.Sleep(9 * time.Second)
		give(fusion.ID{8}, "改去广场")
		s.announcer.wantAfter(t, 70*time.Second, "撤离令。改去广场。")
	})
}

func TestPagesAloneAreNotReadAnOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, give := speakingSite(t)
		s.join(t, group, talk.JoinOptions{Name: "手机", Via: "console"}, 10002)
		give(fusion.ID{7}, "撤到中学")
		s.announcer.wantAfter(t, 20*time.Second)
	})
}
