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
		b := newFixture(t)
		alice, bob := newLeg(10101), newLeg(10102)
		sa, sb := b.join(t, groupA, alice, talk.JoinOptions{}), b.join(t, groupA, bob, talk.JoinOptions{MayEmergency: true})
		burst := b.newID()
		sa.Request(talk.Request{ID: burst, Precedence: fusion.Routine})
		speak(sa, 5)
		b.exchange.Warn(30 * time.Second)
		if got := alice.last(); got.Kind != talk.Expiring || got.Limit != 30 {
			t.Errorf("the talker was told %+v, want Expiring in 30 s", got)
		}
		if got := bob.last(); got.Kind != talk.Taken {
			t.Errorf("the listener was told %+v, want Taken", got)
		}
		b.exchange.Quiet(true)
		if got := alice.last(); got.Kind != talk.Revoked || got.Cause != talk.PowerLow {
			t.Errorf("the talker was told %+v, want Revoked", got)
		}
		time.Sleep(time.Second)
		if b.rec.endCause(burst) == "" {
			t.Error("the burst goes on")
		}
		sa.Request(talk.Request{ID: b.newID(), Precedence: fusion.Flash})
		if got := alice.last(); got.Kind != talk.Denied || got.Cause != talk.PowerLow {
			t.Errorf("a new request got %+v, want Denied", got)
		}
		if _, err := b.exchange.Join(context.Background(), b.exchange.OpenCall(b.newID(), false), newLeg(10103), talk.JoinOptions{}); fusion.ReasonOf(err) != talk.PowerLow {
			t.Errorf("joining a call: got %v, want power_low", err)
		}
		sb.Request(talk.Request{ID: b.newID(), Emergency: true})
		if got := bob.last(); got.Kind != talk.Granted || !got.Emergency {
			t.Errorf("an emergency call got %+v, want Granted", got)
		}
		b.exchange.Warn(time.Minute)
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("an emergency caller got the warning: %+v", got)
		}
		sb.Release()
		time.Sleep(time.Second)
		b.exchange.Quiet(false)
		sa.Leave()
		if sc := b.join(t, groupB, alice, talk.JoinOptions{}); sc != nil {
			sc.Request(talk.Request{ID: b.newID(), Precedence: fusion.Routine})
			if got := alice.last(); got.Kind != talk.Granted {
				t.Errorf("after power has returned, a request got %+v, want Granted", got)
			}
			sc.Leave()
		}
		sb.Leave()
	})
}
