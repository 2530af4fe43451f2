package srt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/watching"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// sendTestVideo makes ffmpeg send a test picture as a transport stream, in real time, to an address.
func sendTestVideo(t *testing.T, codec, to string, options ...string) {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	args := []string{"-hide_banner", "-loglevel", "error", "-nostdin", "-re", "-f", "lavfi", "-i", "testsrc=size=320x240:rate=10", "-f", "lavfi", "-i", "sine=frequency=600",
		"-c:v", codec, "-preset", "ultrafast", "-tune", "zerolatency", "-g", "10", "-f", "mpegts"}
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append(append(args, options...), to)...)
	var out strings.Builder
	cmd.Stderr = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Log(out.String())
		}
	})
}

func run(t *testing.T, f func(context.Context) error) { leaks.New(t).Run(f) }

// TestDronesComeIn lets ffmpeg call a Door with the right passphrase, from a listed address, with a wrong
// passphrase, and with an unknown stream ID.
func TestDronesComeIn(t *testing.T) {
	sw := video.New(video.Deps{})
	run(t, sw.Run)
	local := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	d, err := NewDoor(DoorConfig{Listen: "127.0.0.1:0", Ears: sound.FindHelper(), Streams: []Expected{
		{Stream: "uav-1", Passphrase: "quite a long one", Info: video.Info{ID: fusion.ID{1}, Name: "one"}},
		{Stream: "uav-2", From: local, Info: video.Info{ID: fusion.ID{2}, Name: "two"}},
		{Stream: "uav-3", Passphrase: "quite a long one", Info: video.Info{ID: fusion.ID{3}, Name: "three"}},
	}}, sw)
	if err != nil {
		t.Fatal(err)
	}
	run(t, d.Run)
	watching.Await(t, "the door listens", func() bool { return d.Addr() != nil })
	to := "srt://" + d.Addr().String() + "?pkt_size=1316"
	sendTestVideo(t, "libx264", to, "-srt_streamid", "uav-1", "-passphrase", "quite a long one", "-c:a", "aac")
	sendTestVideo(t, "libx265", to, "-srt_streamid", "#!::r=uav-2,m=publish", "-c:a", "libopus")
	sendTestVideo(t, "libx264", to, "-srt_streamid", "uav-3", "-passphrase", "another long one")
	sendTestVideo(t, "libx264", to, "-srt_streamid", "uav-4", "-passphrase", "quite a long one")
	watching.Check(t, sw, fusion.ID{1}, video.H264)
	watching.Check(t, sw, fusion.ID{2}, video.H265)
	watching.Await(t, "the wrong passphrase is refused", func() bool { return d.Streams()[2].State().Fault == transports.FaultRefused })
	watching.Await(t, "the unknown stream is refused", func() bool { return d.State().Bad["unknown_stream"] > 0 })
	for i := range 2 {
		if sw.Source(fusion.ID{byte(i + 1)}).Info().Powers&video.Sounds == 0 {
			t.Errorf("stream %d doesn't report its microphone: %+v", i+1, d.Streams()[i].State())
		}
	}
	if st := d.Streams()[0].State(); !st.Up || st.Fault != "" {
		t.Errorf("stream one: %+v", st)
	}
}

// TestASenderIsCalled calls ffmpeg, which listens.
func TestASenderIsCalled(t *testing.T) {
	sw := video.New(video.Deps{})
	run(t, sw.Run)
	port := freePort(t)
	gw, err := New(Config{PullConfig: camera.PullConfig{Name: "mast", Info: video.Info{ID: fusion.ID{1}}}, Address: fmt.Sprintf("127.0.0.1:%d", port), Passphrase: "quite a long one"}, sw)
	if err != nil {
		t.Fatal(err)
	}
	sendTestVideo(t, "libx264", fmt.Sprintf("srt://127.0.0.1:%d?mode=listener", port), "-passphrase", "quite a long one")
	gw.Start() // ffmpeg serves only one caller, so there must be no Look before
	run(t, gw.Run)
	watching.Await(t, "it streams", func() bool { return gw.State().Up })
	watching.Check(t, sw, fusion.ID{1}, video.H264)
}

func freePort(t *testing.T) int {
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	return c.LocalAddr().(*net.UDPAddr).Port
}

func newTestDemuxer(t testing.TB) *demuxer {
	sw := video.New(video.Deps{})
	source, err := sw.Add(video.Info{ID: fusion.ID{1}, Online: true}, camera.Unasked{})
	if err != nil {
		t.Fatal(err)
	}
	return newDemuxer(source, nil, func(string, uint64) {})
}

func recordTestVideo(t *testing.T, codec string) []byte {
	needs.Programs(t, "ffmpeg")
	stream, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-f", "lavfi", "-i", "testsrc2=size=320x240", "-frames:v", "30",
		"-pix_fmt", "yuv420p", "-c:v", codec, "-bf", "0", "-f", "mpegts", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

func TestALostPacketCostsItsPicture(t *testing.T) {
	stream := recordTestVideo(t, "libx264")
	middle := len(stream) / packetSize / 2 * packetSize
	for stream[middle+1] != 0x01 { // within a PES packet of PID 256
		middle += packetSize
	}
	for want, b := range map[uint64][]byte{30: stream, 29: slices.Concat(stream[:middle], stream[middle+packetSize:])} {
		d := newTestDemuxer(t)
		_ = d.demux(bytes.NewReader(b), func(camera.Found) error { return nil })
		if d.feed.Pictures() != want || d.feed.Losses() != 30-want {
			t.Errorf("%d pictures and %d losses, want %d pictures", d.feed.Pictures(), d.feed.Losses(), want)
		}
	}
}

func TestAForeignCodecIsNamed(t *testing.T) {
	d := newTestDemuxer(t)
	err := d.demux(bytes.NewReader(recordTestVideo(t, "mpeg2video")), func(camera.Found) error { return nil })
	if trouble, ok := errors.AsType[*camera.Trouble](err); !ok || !strings.HasPrefix(trouble.Why, "it codes as MPEG2") {
		t.Errorf("it ended with %v", err)
	}
}

func TestAPictureWithoutAnEndIsNotBuffered(t *testing.T) {
	var stream []byte
	for i := range 2 * frame.MaxPicture / packetSize {
		stream = append(append(stream, syncOctet, 0x01, 0, 0x10|byte(i&0x0f)), make([]byte, packetSize-4)...)
	}
	stream[1] |= 0x40 // the first packet begins it
	p := newPackets(bytes.NewReader(stream), func(uint16) {}, func() {})
	p.want(256)
	if n, _ := io.Copy(io.Discard, p); n < frame.MaxPicture || n > frame.MaxPicture*5/4 {
		t.Errorf("%d octets have passed", n)
	}
}

func FuzzPour(f *testing.F) {
	// The beginning of a program association table.
	f.Add([]byte{0x47, 0x40, 0, 0x10, 0, 0, 0xb0, 0x0d, 0, 1, 0xc1, 0, 0, 0, 1, 0xf0, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		d := newTestDemuxer(t)
		_ = d.demux(bytes.NewReader(b), func(camera.Found) error { return nil })
	})
}
