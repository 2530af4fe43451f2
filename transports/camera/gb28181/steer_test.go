package gb28181

import (
	"context"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// A camera turns and stops while its device is busy with another request.
func TestSteeringPassesWhatElseIsAsked(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password}, 1)
	d := x.registered(gbcamera.Config{Name: "坝顶"})
	c := x.video.Origin(x.waitForSources(1)[0].ID).(*camera)
	answered := make(chan struct{})
	defer close(answered)
	if !c.device.enqueue(func(context.Context) { <-answered }) {
		t.Fatal("the task wasn't queued: the device is offline")
	}
	for _, s := range []video.Steer{{Pan: 0.5}, {}} {
		done := make(chan error, 1)
		c.Steer(s, func(err error) { done <- err })
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	}
	if list := d.Orders(); len(list) != 2 {
		t.Errorf("%q", list)
	}
}

// A stop command doesn't wait for the answer to the movement before it, which is no longer repeated.
func TestAStopPassesAMovementThatIsNotAnswered(t *testing.T) {
	x := newSite(t, Config{Secret: password}, 1)
	x.registered(gbcamera.Config{})
	c := x.video.Origin(x.waitForSources(1)[0].ID).(*camera)
	sent, results := make(chan struct{}), make(chan error, 2)
	c.move(func(ctx context.Context) error {
		close(sent)
		<-ctx.Done()
		return ctx.Err()
	}, func(err error) { results <- err })
	<-sent
	c.move(func(context.Context) error { return nil }, func(err error) { results <- err })
	for range 2 {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
}

func TestACameraThatRefusesToTurn(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password}, 1)
	x.registered(gbcamera.Config{Quirks: gbcamera.Quirks{Refuses: "DeviceControl"}})
	c := x.video.Origin(x.waitForSources(1)[0].ID).(*camera)
	done := make(chan error, 1)
	c.Steer(video.Steer{Pan: 1}, func(err error) { done <- err })
	if err := <-done; fusion.ReasonOf(err) != "camera_cannot" {
		t.Error(err)
	}
}
