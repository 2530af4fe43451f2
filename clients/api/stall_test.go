package api

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestOnlyADeskWhoseBrowserAnswersMayStall(t *testing.T) {
	for name, x := range map[string]struct {
		desk, browserAnswers, talks bool
		kept                        time.Duration
	}{
		"a stalled desk":    {desk: true, browserAnswers: true, kept: 30 * time.Second},
		"a dead desk":       {desk: true, kept: 5 * time.Second},
		"a stalled talker":  {desk: true, browserAnswers: true, talks: true, kept: 5 * time.Second},
		"any other program": {browserAnswers: true, kept: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				c, client := socketPair(t)
				c.hub.now, c.stall.talks = time.Now, func() bool { return x.talks }
				c.stall.excused.Store(x.desk)
				if !x.browserAnswers {
					client.SetPingHandler(func(string) error { return nil })
				}
				go func() {
					for err := error(nil); err == nil; {
						_, _, err = client.ReadMessage()
					}
				}()
				begun, kept := time.Now(), make(chan time.Duration, 1)
				go func() {
					c.read(t.Context())
					kept <- time.Since(begun)
					c.socket.abort()
				}()
				for every := c.hub.heartbeat; len(kept) == 0; time.Sleep(every) {
					c.beat([]byte(ping), paceOf(every, true))
				}
				if got := <-kept; got != x.kept {
					t.Errorf("the link was kept for %v, want %v", got, x.kept)
				}
			})
		})
	}
}
