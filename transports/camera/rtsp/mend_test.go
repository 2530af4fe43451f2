package rtsp

import (
	"strings"
	"testing"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

const goodVideo = "v=0\no=- 1 1 IN IP4 127.0.0.1\ns=cam\nt=0 0\nm=video 0 RTP/AVP 96\na=rtpmap:96 H264/90000\n" +
	"a=fmtp:96 packetization-mode=1\na=control:video\n"

// describer is a camera that only describes itself.
type describer string

func (d describer) OnResponse(_ *gortsplib.ServerConn, res *base.Response) {
	res.StatusCode, res.Body = base.StatusOK, []byte(d)
	res.Header["Content-Type"] = base.HeaderValue{"application/sdp"}
}

func TestAFlawInTheDescriptionDoesNotCostThePictures(t *testing.T) {
	const audio = goodVideo + "m=audio 0 RTP/AVP 104\na=control:audio\n"
	const aac = audio + "a=rtpmap:104 mpeg4-generic/16000/1\na=fmtp:104 mode=AAC-hbr;SizeLength=13;"
	for name, text := range map[string]string{
		"no config": aac, "empty": aac + "config=", "zero": aac + "config=0000", "no rtpmap": audio,
		"LATM":        audio + "a=rtpmap:104 MP4A-LATM/16000/1\na=fmtp:104 cpresent=0",
		"hexadecimal": strings.Replace(goodVideo, "- 1 1", "- 1A2B 0x3C4D", 1),
	} {
		t.Run(name, func(t *testing.T) {
			far := &gortsplib.Server{Handler: describer(text), RTSPAddress: "127.0.0.1:0"}
			if err := far.Start(); err != nil {
				t.Fatal(err)
			}
			defer far.Close()
			sw, id := newSwitch(t), fusion.ID{1}
			gw, err := New(Config{PullConfig: camera.PullConfig{Name: "dam", Info: video.Info{ID: id}},
				Address: "rtsp://" + far.NetListener().Addr().String() + "/x"}, sw)
			if err != nil {
				t.Fatal(err)
			}
			run(t, gw)
			waitForSource(t, sw, id, true)
		})
	}
}

func FuzzAReadableDescriptionIsNotMended(f *testing.F) {
	f.Add(goodVideo)
	f.Add(goodVideo + "m=audio\nm=")
	f.Fuzz(func(t *testing.T, text string) {
		if got := mendDescription([]byte(text), func(string, uint64) {}); isReadable(text) && string(got) != text {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestAnEncoderWithBFramesIsNamed(t *testing.T) {
	s := newTestServer(newSwitch(t), func(fusion.Number, video.Info) bool { return true })
	ffmpeg(t, "-re", "-f", "lavfi", "-i", "testsrc=size=64x48:rate=50", "-c:v", "libx264", "-bf", "2", "-b_strategy", "0",
		"-f", "rtsp", "-rtsp_transport", "tcp", "rtsp://10801:a%20long%20one@"+serve(t, s)+"/north")
	for end := time.Now().Add(time.Minute); len(s.deps.Switch.Faults()) == 0; <-time.After(time.Second / 50) {
		if time.Now().After(end) {
			t.Fatalf("%+v", s.deps.Switch.List())
		}
	}
	if f := s.deps.Switch.Faults()[0]; f.Name != "/north" || f.Flaw != video.BFrames {
		t.Errorf("the camera isn't named: %+v", f)
	}
}
