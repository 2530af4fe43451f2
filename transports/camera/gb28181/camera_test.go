package gb28181

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

// TestACameraIsDescribedWhileItIsAsked checks the lock order: with a wrong one, concurrent calls of info and
// Presets deadlock.
func TestACameraIsDescribedWhileItIsAsked(t *testing.T) {
	var minutes atomic.Int64
	now := func() time.Time { return time.Unix(0, 0).Add(time.Duration(minutes.Add(1)) * time.Minute) }
	s, err := New(Config{Name: "gb", ID: serverID, Listen: "127.0.0.1:0", Low: 41000, High: 42999}, Deps{Video: video.New(video.Deps{}), Now: now})
	if err != nil {
		t.Fatal(err)
	}
	c := newCamera(&device{server: s, id: deviceID, tasks: taskQueue{server: s}}, deviceID)
	var both sync.WaitGroup
	both.Go(func() {
		for range 50_000 {
			c.info()
		}
	})
	both.Go(func() {
		for range 50_000 {
			c.Presets()
		}
	})
	both.Wait()
}
