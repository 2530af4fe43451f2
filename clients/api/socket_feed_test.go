package api

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestPositionsWaitForOthersAndNothingElseDoes(t *testing.T) {
	const onlyFixes, otherEvent = true, false
	bubble.Test(t, func(t *testing.T) {
		f := newEventFeed(maxFixDelay)
		f.begin(0, true)
		<-f.wake
		began := time.Now()
		f.poke(onlyFixes)
		f.poke(onlyFixes)
		if <-f.wake; time.Since(began) != maxFixDelay {
			t.Errorf("fixes were sent after %v", time.Since(began))
		}
		began = time.Now()
		f.poke(onlyFixes)
		f.poke(otherEvent)
		if <-f.wake; time.Since(began) != 0 {
			t.Errorf("another event was delayed by %v", time.Since(began))
		}
		unbatched := newEventFeed(0)
		unbatched.begin(0, true)
		<-unbatched.wake
		unbatched.poke(onlyFixes)
		if <-unbatched.wake; time.Since(began) != 0 {
			t.Error("fixes are delayed for a client that didn't ask for batches")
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
		t.Error("the joined message isn't valid JSON, or no input gives a message")
	}
}
