package telephone

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A radio gateway stops sending when its squelch closes, so no silence follows the speech.
func TestVoiceActivationEndsItsBurstWhenPacketsStop(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := &call{account: Account{VAD: true}, keysAsEvents: true, format: codec.Params{ID: codec.PCMA}}
		e := &recordingSeat{}
		c.Sit(e, false)
		var seq uint16
		for burst := 1; burst <= 3; burst++ {
			speak(t, c, &seq, synthesize([]note{{0, 100}, {350, 400}}))
			time.Sleep(packetPause / 2) // packets that are merely late end nothing
			speak(t, c, &seq, synthesize([]note{{350, 400}}))
			time.Sleep(time.Second)
			synctest.Wait()
			if e.requests != burst || e.releases != burst {
				t.Fatalf("after burst %d: %d requests and %d releases", burst, e.requests, e.releases)
			}
		}
		if want := 3 * 800 * codec.PCMRate / 1000; len(e.pcm) < want {
			t.Errorf("%d samples were heard, want at least %d", len(e.pcm), want)
		}
	})
}

func TestAConferenceSystemTalksWithoutAKeyAndAsksAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := &call{trunk: &trunk{}, keysAsEvents: true, format: codec.Params{ID: codec.PCMA}}
		c.trunk.cfg.Conference = true
		e := &recordingSeat{}
		c.Sit(e, false)
		var seq uint16
		speak(t, c, &seq, synthesize([]note{{0, 100}, {350, 2000}}))
		heard := len(e.pcm)
		if e.requests != 1 || heard < 2*codec.PCMRate {
			t.Fatalf("%d requests, %d samples", e.requests, heard)
		}
		c.Indicate(talk.Indication{Kind: talk.Revoked})
		speak(t, c, &seq, synthesize([]note{{350, 3000}}))
		if e.requests != 2 || len(e.pcm) < heard+2*codec.PCMRate || c.player != nil {
			t.Errorf("%d requests, %d samples, tone %v", e.requests, len(e.pcm)-heard, c.player)
		}
	})
}
