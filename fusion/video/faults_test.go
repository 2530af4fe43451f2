package video_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// pushingCamera sends unasked, and notes requests for a key frame.
type pushingCamera struct{ asked bool }

func (c *pushingCamera) Brought()           {}
func (c *pushingCamera) Start()             {}
func (c *pushingCamera) Stop()              {}
func (c *pushingCamera) KeyFrame(uint8)     { c.asked = true }
func (c *pushingCamera) Rate(uint8, uint64) {}

func addCamera(t *testing.T, sw *video.Switch, name string, kind video.Kind, o video.Origin) *video.Source {
	t.Helper()
	s, err := sw.Add(video.Info{ID: fusion.ID{name[0]}, Name: name, Kind: kind, Codec: video.H264, Online: true}, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func faultsOf(sw *video.Switch) (list string) {
	for _, f := range sw.Faults() {
		list += fmt.Sprintf("%s:%s ", f.Name, f.Flaw)
	}
	return list
}

func TestEachFaultyCameraIsNamedForFiveMinutes(t *testing.T) {
	now := time.Unix(1e9, 0)
	sw := video.New(video.Deps{Now: func() time.Time { return now }})
	after := func(d time.Duration, want string) {
		t.Helper()
		now = now.Add(d)
		if sw.Tick(); faultsOf(sw) != want {
			t.Errorf("got %q, want %q", faultsOf(sw), want)
		}
	}
	stalled := addCamera(t, sw, "stalled", video.Drone, &pushingCamera{})
	addCamera(t, sw, "landed", video.Drone, &pushingCamera{}).Remove()
	addCamera(t, sw, "call", video.Call, &pushingCamera{}) // its card tells of it
	after(0, "")
	after(9*time.Second, "stalled:no_stream ")
	stalled.Remove()
	after(time.Minute, "stalled:no_stream ")
	sw.NoteEnd(video.Info{ID: fusion.ID{'r'}, Name: "refused"}, video.BadCodec)
	after(4*time.Minute, "stalled:no_stream refused:bad_codec ")
	after(time.Second, "refused:bad_codec ")
	addCamera(t, sw, "refused", video.Drone, &pushingCamera{}).Push(&video.Packet{Marker: true, Payload: []byte{0x65, 0x88}})
	after(0, "")
}

func TestACameraThatIgnoresRequestsIsMarkedAfterTwentySeconds(t *testing.T) {
	for answers, want := range map[bool]string{true: "", false: "drone:no_key_frame "} {
		now := time.Unix(1e9, 0)
		sw, camera := video.New(video.Deps{Now: func() time.Time { return now }}), &pushingCamera{}
		s := addCamera(t, sw, "drone", video.Drone, camera)
		for n := range uint16(21 * time.Second / video.Beat) {
			slice := byte(0x41)
			if n == 0 || (answers && camera.asked) {
				slice, camera.asked = 0x65, false
			}
			s.Push(&video.Packet{Seq: n, Time: uint32(n) * 22500, Marker: true, Payload: []byte{slice, 0x88}})
			now = now.Add(video.Beat)
			sw.Tick()
		}
		if got := faultsOf(sw); got != want {
			t.Errorf("it answers: %v; got %q", answers, got)
		}
	}
}
