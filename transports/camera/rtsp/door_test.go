package rtsp

import (
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

// idleOrigin is a camera that sends nothing.
type idleOrigin struct{}

func (idleOrigin) Start()             {}
func (idleOrigin) Stop()              {}
func (idleOrigin) KeyFrame(uint8)     {}
func (idleOrigin) Rate(uint8, uint64) {}

// TestWhoLosesTheRightSeesNoMore checks that a player's session ends when it loses the right to watch, and
// that it can't return.
func TestWhoLosesTheRightSeesNoMore(t *testing.T) {
	serverSwitch, clientSwitch := newSwitch(t), newSwitch(t)
	if _, err := serverSwitch.Add(video.Info{ID: fusion.ID{9}, Codec: video.H264, Online: true}, idleOrigin{}); err != nil {
		t.Fatal(err)
	}
	var revoked atomic.Bool
	s := newTestServer(serverSwitch, func(fusion.Number, video.Info) bool { return !revoked.Load() })
	address := serve(t, s)
	gw, err := New(Config{PullConfig: camera.PullConfig{Name: "dam", Info: video.Info{ID: fusion.ID{1}}}, Address: "rtsp://" + address + "/" + fusion.ID{9}.String(), User: "10801", Password: password, Transport: "tcp"}, clientSwitch)
	if err != nil {
		t.Fatal(err)
	}
	run(t, gw)
	waitForSource(t, clientSwitch, fusion.ID{1}, true)
	if _, err := clientSwitch.Watch(fusion.ID{1}, newViewer(video.H264)); err != nil {
		t.Fatal(err)
	}
	waitForViews := func(n int) {
		t.Helper()
		for range 6000 {
			if serverSwitch.Stats().Views == n {
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
		t.Fatalf("not %d views within a minute", n)
	}
	waitForViews(1)
	s.checkRights(s.checkRights(nil))
	if s.State().Bad["refused"] != 0 {
		t.Error("an authorised player was disconnected")
	}
	revoked.Store(true)
	denied := s.checkRights(nil)
	if len(denied) != 1 || s.State().Bad["refused"] != 0 {
		t.Error("the first failed check should mark the session, but not end it")
	}
	s.checkRights(denied)
	waitForViews(0)
}

// dialSilently opens connections that send nothing, and reports each one that is closed.
func dialSilently(t *testing.T, address string, n int) <-chan struct{} {
	closed := make(chan struct{}, n)
	for range n {
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		go func() {
			_, _ = c.Read(make([]byte, 1))
			closed <- struct{}{}
		}()
	}
	return closed
}

// TestSilentConnectionsDoNotStay checks that they are limited both in time and in number.
func TestSilentConnectionsDoNotStay(t *testing.T) {
	s := newTestServer(newSwitch(t), nil)
	s.loginTimeout = time.Millisecond
	await(t, "the end of a connection", dialSilently(t, serve(t, s), 1))
	s = newTestServer(newSwitch(t), nil)
	s.loginTimeout = time.Hour
	closed := dialSilently(t, serve(t, s), camera.LobbySize+2)
	await(t, "the end of one too many", closed)
	await(t, "the end of the other", closed)
}

// TestAPlayerThatOnlyHears sets up only the track with sound. The library panics on pictures for a track that
// wasn't set up, so none may be sent.
func TestAPlayerThatOnlyHears(t *testing.T) {
	sw := newSwitch(t)
	src, err := sw.Add(video.Info{ID: fusion.ID{9}, Codec: video.H264, Online: true, Powers: video.Sounds}, idleOrigin{})
	if err != nil {
		t.Fatal(err)
	}
	u, err := base.ParseURL("rtsp://10801:a%20long%20one@" + serve(t, newTestServer(sw, func(fusion.Number, video.Info) bool { return true })) + "/" + fusion.ID{9}.String())
	if err != nil {
		t.Fatal(err)
	}
	tcp := gortsplib.ProtocolTCP
	c := gortsplib.Client{Scheme: u.Scheme, Host: u.Host, Protocol: &tcp}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	d, _, err := c.Describe(u)
	if err != nil || len(d.Medias) != 2 {
		t.Fatal(d, err)
	}
	if _, err = c.Setup(d.BaseURL, d.Medias[1], 0, 0); err != nil {
		t.Fatal(err)
	}
	heard := make(chan struct{}, 64)
	c.OnPacketRTPAny(func(*description.Media, format.Format, *rtp.Packet) { heard <- struct{}{} })
	if _, err = c.Play(nil); err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		src.Push(&video.Packet{Seq: uint16(i), Time: uint32(i) * 3600, Marker: true, Codec: video.H264, Payload: []byte{0x65, 0x88, 0x84}})
		src.Hear(&video.Sound{Seq: uint16(i), Time: uint32(i) * 960, Payload: []byte{0xf8, 0xff, 0xfe}})
	}
	await(t, "its microphone", heard)
}
