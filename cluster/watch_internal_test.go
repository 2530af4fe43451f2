package cluster

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestAWatcherThatHasReadAnEventBeforeItWasPostedIsWoken(t *testing.T) {
	log := newEventLog(7)
	_, _, changed := log.since(8, watchBatch)
	log.post([]state.Event{{Seq: 8}, {Seq: 9}})
	select {
	case <-changed:
	default:
		t.Error("the watcher waits for ever")
	}
}
