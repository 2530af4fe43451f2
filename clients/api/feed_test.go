package api

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestPositionsWaitForOthersAndNothingElseDoes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newEventFeed(maxFixDelay)
		f.begin(0)
		<-f.wake
		began := time.Now()
		f.poke(true)
		f.poke(true)
		if <-f.wake; time.Since(began) != maxFixDelay {
			t.Errorf("positions went after %v", time.Since(began))
		}
		began = time.Now()
		f.poke(true)
		f.poke(false)
		if <-f.wake; time.Since(began) != 0 {
			t.Errorf("an event waited %v for positions", time.Since(began))
		}
		old := newEventFeed(0)
		old.begin(0)
		<-old.wake
		old.poke(true)
		if <-old.wake; time.Since(began) != 0 {
			t.Error("a client that doesn't take events together has to wait")
		}
	})
}

func TestSeveralEventsBecomeMessagesOfBoundedSize(t *testing.T) {
	large := []byte(`"` + strings.Repeat("x", maxJoinedSize) + `"`)
	got := joinFrames([][]byte{[]byte(`1`), []byte(`2`), large, []byte(`3`)})
	if len(got) != 3 || string(got[0]) != `{"t":"events","events":[1,2]}` || string(got[2]) != `3` {
		t.Fatalf("%d messages: %.99s", len(got), got)
	}
	if !json.Valid(got[0]) || len(joinFrames(nil)) != 0 {
		t.Error("not JSON, or something out of nothing")
	}
}
