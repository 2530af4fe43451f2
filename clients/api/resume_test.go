package api_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// A client whose connection keeps breaking gets every event that it may see, in order and once.
func TestEventsComeWithoutGapOrRepeatThroughBrokenConnections(t *testing.T) {
	const total = 300
	h := apitest.New(t, apitest.Options{Config: api.Config{RatePerSource: 1e6, Burst: 1e6}})
	alice, carol := login(t, h, "alice"), login(t, h, "carol")
	reader := login(t, h, "bob")
	rnd := rand.New(rand.NewPCG(1, 2))
	first := must[*sdk.Session](t)(reader.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	after := int64(first.Welcome.Seq)
	if err := first.Close(); err != nil {
		t.Log(err)
	}
	posted := make(chan string, total)
	go func() {
		defer close(posted)
		for range total {
			m, err := alice.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{group1}, Text: "x"})
			if err != nil {
				t.Error(err)
				return
			}
			posted <- m.ID.String()
			if _, err := carol.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{group2}, Text: "秘密"}); err != nil {
				t.Error(err)
				return
			}
		}
	}()
	var got []string
	deadline := time.Now().Add(60 * time.Second)
	for len(got) < total && time.Now().Before(deadline) {
		eventsUntilBreak := 1 + rnd.IntN(40)
		events := make(chan sdk.Event)
		done := make(chan struct{})
		s := must[*sdk.Session](t)(reader.Open(t.Context(), after, sdk.Handler{Event: func(e sdk.Event) {
			select {
			case events <- e:
			case <-done:
			}
		}}))
		for range eventsUntilBreak {
			select {
			case e := <-events:
				if int64(e.Seq) <= after {
					t.Fatalf("event %d came again after %d", e.Seq, after)
				}
				after = int64(e.Seq)
				if e.Type == "message" {
					got = append(got, e.Key)
				}
			case <-time.After(2 * time.Second):
			}
			if len(got) == total {
				break
			}
		}
		close(done)
		_ = s.Close()
	}
	var want []string
	for id := range posted {
		want = append(want, id)
	}
	if !slices.Equal(got, want) {
		t.Errorf("saw %d events of %d, or in another order", len(got), len(want))
	}
}

func TestFramesThatMakeNoSenseAreRefused(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice := login(t, h, "alice")
	s := must[*sdk.Session](t)(alice.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	_, err := s.Join(t.Context(), fusion.GroupTalk(group2), false)
	wantReason(t, err, "not_a_member")
	_, err = s.Join(t.Context(), fusion.GroupTalk(group1), true)
	wantReason(t, err, "right_missing")
	_, err = s.Join(t.Context(), fusion.CallTalk(sdk.NewID()), false)
	wantReason(t, err, "call_unknown")
	_, err = s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(group1)}})
	wantReason(t, err, "not_joined")
	must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(group1), false))
	flash := fusion.Flash
	_, err = s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(group1)}, Precedence: &flash})
	wantReason(t, err, "precedence")
	_, err = s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(group1)}, BreakIn: true})
	wantReason(t, err, "right_missing")
	wantReason(t, s.ForceClear(t.Context(), fusion.GroupTalk(group1)), "right_missing")
	_, err = s.Offer(t.Context(), "v=0")
	wantReason(t, err, "no_media")
	// A client without this site's incarnation can't know later events. With it, it may come from a node that
	// is ahead.
	_, err = login(t, h, "alice").Open(t.Context(), 1<<40, sdk.Handler{})
	wantReason(t, err, "events_ahead")
}
