package talk_test

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestANodeThatSavesItsBatteryCarriesEmergenciesOnly(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := newBench(t)
		alice, bob := newLeg(10101), newLeg(10102)
		sa, sb := b.join(t, groupA, alice, talk.JoinOptions{}), b.join(t, groupA, bob, talk.JoinOptions{MayEmergency: true})
		burst := b.id()
		sa.Request(talk.Request{ID: burst, Precedence: fusion.Routine})
		speak(sa, 5)
		b.x.Warn(30 * time.Second)
		if got := alice.last(); got.Kind != talk.Expiring || got.Limit != 30 {
			t.Errorf("who talks was told %+v", got)
		}
		if got := bob.last(); got.Kind != talk.Taken {
			t.Errorf("who listens was told %+v", got)
		}
		b.x.Quiet(true)
		if got := alice.last(); got.Kind != talk.Revoked || got.Cause != talk.PowerLow {
			t.Errorf("who talked was told %+v", got)
		}
		time.Sleep(time.Second)
		if b.rec.end(burst) == "" {
			t.Error("the burst goes on")
		}
		sa.Request(talk.Request{ID: b.id(), Precedence: fusion.Flash})
		if got := alice.last(); got.Kind != talk.Denied || got.Cause != talk.PowerLow {
			t.Errorf("who asks was told %+v", got)
		}
		if _, err := b.x.Join(context.Background(), b.x.OpenCall(b.id(), false), newLeg(10103), talk.JoinOptions{}); fusion.ReasonOf(err) != talk.PowerLow {
			t.Errorf("a call: %v", err)
		}
		sb.Request(talk.Request{ID: b.id(), Emergency: true})
		if got := bob.last(); got.Kind != talk.Granted || !got.Emergency {
			t.Errorf("an emergency was told %+v", got)
		}
		b.x.Warn(time.Minute)
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("an emergency is warned off: %+v", got)
		}
		sb.Release()
		time.Sleep(time.Second)
		b.x.Quiet(false)
		sa.Leave()
		if sc := b.join(t, groupB, alice, talk.JoinOptions{}); sc != nil {
			sc.Request(talk.Request{ID: b.id(), Precedence: fusion.Routine})
			if got := alice.last(); got.Kind != talk.Granted {
				t.Errorf("with mains back: %+v", got)
			}
			sc.Leave()
		}
		sb.Leave()
	})
}
