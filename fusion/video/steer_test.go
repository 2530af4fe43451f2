package video

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// ptzCamera is a camera that can be steered and has recordings.
type ptzCamera struct {
	*camera
	commands []string
	answer   error // its answer to commands
	clips    func(callback func([]Clip, error))
}

func (cam *ptzCamera) Steer(s Steer, callback func(error)) {
	cam.commands = append(cam.commands, fmt.Sprintf("%s %.1f %.1f %.1f %d", s.By, s.Pan, s.Tilt, s.Zoom, s.Preset))
	callback(cam.answer)
}
func (cam *ptzCamera) Presets() []Preset                                       { return []Preset{{1, "闸门"}} }
func (cam *ptzCamera) Recordings(_, _ time.Time, callback func([]Clip, error)) { cam.clips(callback) }
func (cam *ptzCamera) Replay(c Clip, callback func(fusion.ID, error))          { callback(fusion.ID{9}, nil) }
func (cam *ptzCamera) steerExpecting(t *testing.T, s Steer, want string) {
	t.Helper()
	if _, err := cam.src.Steer(s); (err != nil || want != "") && fusion.ReasonOf(err) != want {
		t.Errorf("%+v: %v, want %q", s, err, want)
	}
}

func newPTZCamera(t *testing.T) *ptzCamera {
	cam := &ptzCamera{camera: newCamera(t, 100)}
	cam.src.Remove()
	var err error
	if cam.src, err = cam.sw.Add(Info{ID: sourceID, Codec: H264, Online: true, Powers: Steers | Records}, cam); err != nil {
		t.Fatal(err)
	}
	return cam
}

func TestACameraObeysOneAtATimeAndStopsWhenNobodyHoldsTheKey(t *testing.T) {
	cam := newPTZCamera(t)
	began, err := cam.src.Steer(Steer{By: "wang", Pan: 0.5})
	if !began || err != nil || cam.src.Info().SteeredBy != "wang" {
		t.Fatalf("%v %v, steered by %q", began, err, cam.src.Info().SteeredBy)
	}
	cam.steerExpecting(t, Steer{By: "li", Pan: -1}, "steered_by_another")
	cam.steerExpecting(t, Steer{Pan: 1}, "steered_by_nobody")
	cam.run(time.Second)
	if began, _ = cam.src.Steer(Steer{By: "wang", Pan: 0.5}); began {
		t.Error("the holder's second command began a new reservation")
	}
	cam.run(LetGo + time.Second) // the page is gone: nobody repeats the movement, and nobody stops it
	if want := "[wang 0.5 0.0 0.0 0 wang 0.5 0.0 0.0 0 wang 0.0 0.0 0.0 0]"; fmt.Sprint(cam.commands) != want {
		t.Errorf("the camera was told %v, want %v", cam.commands, want)
	}
	cam.steerExpecting(t, Steer{By: "li", Pan: -1}, "steered_by_another")
	cam.run(HoldFor)
	if by := cam.src.Info().SteeredBy; by != "" {
		t.Errorf("still steered by %s", by)
	}
	cam.steerExpecting(t, Steer{By: "li", Preset: 1}, "")
	cam.run(LetGo + time.Second)
	if len(cam.commands) != 4 {
		t.Errorf("the camera was stopped on its way to a preset: %v", cam.commands)
	}
	// The camera's own node reports another holder; then the camera loses the ability to be steered.
	cam.src.Change(Info{Online: true, Powers: Steers, SteeredBy: "chen@3"})
	cam.run(HoldFor)
	cam.steerExpecting(t, Steer{By: "li", Pan: 1}, "steered_by_another")
	cam.src.Change(Info{Online: true})
	cam.steerExpecting(t, Steer{By: "li", Pan: 1}, "camera_cannot")
}

func TestWhatADeviceKeepsIsWaitedForInVainOnlySoLong(t *testing.T) {
	cam := newPTZCamera(t)
	var lateCallback func([]Clip, error)
	cam.clips = func(callback func([]Clip, error)) { lateCallback = callback }
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := cam.src.Recordings(ctx, cam.now, cam.now); !errors.Is(err, errNoAnswer) {
		t.Errorf("a silent device: %v", err)
	}
	// Late and repeated answers must not block.
	lateCallback(nil, nil)
	lateCallback(nil, nil)
	cam.clips = func(callback func([]Clip, error)) { callback([]Clip{{Name: "a"}}, nil) }
	if got, err := cam.src.Recordings(t.Context(), cam.now, cam.now); len(got) != 1 || err != nil {
		t.Errorf("%v %v", got, err)
	}
	if got, err := cam.src.Replay(t.Context(), Clip{Name: "a"}); got != (fusion.ID{9}) || err != nil {
		t.Errorf("%v %v", got, err)
	}
	if got, err := cam.src.Presets(); len(got) != 1 || err != nil {
		t.Errorf("%v %v", got, err)
	}
}

// A viewer who gets stills rarely, or nothing, can ask for one current picture.
func TestAStillOnRequest(t *testing.T) {
	c := newCamera(t, 2000)
	viewer := &fakeViewer{}
	v := c.watch(viewer)
	c.run(2 * time.Second)
	for _, limit := range []uint64{250, 100} { // a still every half minute; none at all
		v.Limit(limit)
		c.run(5 * time.Second)
		before := len(viewer.targets)
		c.run(3 * time.Second)
		if len(viewer.targets) != before {
			t.Fatalf("at %d bit/s pictures came by themselves: %+v", limit, v.Shown())
		}
		v.Still()
		c.run(time.Second)
		if len(viewer.targets) != before+4 {
			t.Errorf("at %d bit/s %d packets came of the still that was asked for: %+v", limit, len(viewer.targets)-before, v.Shown())
		}
		c.run(3 * time.Second)
		if len(viewer.targets) != before+4 {
			t.Error("more than one still came")
		}
	}
}

func TestARefusalOfTheCameraIsTold(t *testing.T) {
	cam := newPTZCamera(t)
	cam.answer = errUnsupported
	cam.steerExpecting(t, Steer{By: "wang", Pan: 0.5}, "camera_cannot")
}
