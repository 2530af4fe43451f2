package rtmp

import (
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/bluenviron/gortmplib"
	"github.com/bluenviron/gortmplib/pkg/amf0"
	"github.com/bluenviron/gortmplib/pkg/message"
	"github.com/bluenviron/gortmplib/pkg/rawmessage"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/watching"
	"github.com/guantong-net/guantong/transports"
)

// site is a server whose keys are "a" and "b".
type site struct {
	*Server
	t             *testing.T
	plain, secure string
	revoked       sync.Map
}

func idOf(key string) fusion.ID { return fusion.ID{key[0]} }

func newSite(t *testing.T) *site {
	s, sw := &site{t: t}, video.New(video.Deps{})
	web := httptest.NewTLSServer(nil) // only for its certificate
	web.Close()
	s.Server = NewServer(Settings{Listen: "127.0.0.1:0", ListenTLS: "127.0.0.1:0"}, Deps{
		Switch: sw, Ears: sound.FindHelper(), Log: slog.New(slog.DiscardHandler),
		Certificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &web.TLS.Certificates[0], nil },
		Source: func(key string) (video.Info, bool) {
			_, revoked := s.revoked.Load(key)
			return video.Info{ID: idOf(key), Name: key}, !revoked && (key == "a" || key == "b")
		},
	})
	leaks.New(t).Run(sw.Run)
	leaks.New(t).Run(s.Run)
	watching.Await(t, "the server listens", func() bool { return s.State().Up })
	plain, secure, _ := strings.Cut(s.State().Port, " ")
	s.plain, s.secure = "rtmp://"+plain+"/live/", "rtmps://"+secure+"/live/"
	return s
}

// ffmpeg sends a test picture with sound. The returned function waits for its end, and gives what it has printed.
func (s *site) ffmpeg(to string, codecs ...string) func() string {
	needs.Programs(s.t, "ffmpeg")
	cmd := exec.CommandContext(s.t.Context(), "ffmpeg", slices.Concat([]string{"-v", "error", "-nostdin", "-re",
		"-f", "lavfi", "-i", "testsrc=size=320x240:rate=10", "-f", "lavfi", "-i", "sine", "-t", "60", "-g", "10"},
		codecs, []string{"-f", "flv", to})...)
	var said bytes.Buffer
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	wait := sync.OnceValue(func() string { _ = cmd.Wait(); return said.String() })
	s.t.Cleanup(func() { wait() })
	return wait
}

func withH264(sound string) []string {
	return []string{"-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-c:a", sound}
}

func (s *site) check(key string) { watching.Check(s.t, s.deps.Switch, idOf(key), video.H264) }

func wantSaid(t *testing.T, said, words string) {
	t.Helper()
	if !strings.Contains(said, words) {
		t.Errorf("the sender wasn't told %q, but: %s", words, said)
	}
}

func TestFFmpegIsWatchedUntilItsKeyIsRevoked(t *testing.T) {
	s := newSite(t)
	ended := s.ffmpeg(s.plain+"a", withH264("aac")...)
	s.ffmpeg(s.secure+"b", withH264("nellymoser")...) // sound that nobody decodes costs no pictures
	s.check("a")
	s.check("b")
	watching.Await(t, "AAC is heard", func() bool { return s.deps.Switch.Source(idOf("a")).Info().Powers&video.Sounds != 0 })
	s.check("a")
	s.revoked.Store("a", true)
	ended()
	if st := s.State(); s.deps.Switch.Source(idOf("a")) != nil || st.Bad["wrong_key"] != 1 || st.Fault != "" {
		t.Errorf("after the revocation: %+v", st)
	}
}

func TestASenderThatReturnsReplacesItself(t *testing.T) {
	s := newSite(t)
	first := s.ffmpeg(s.plain+"a", withH264("aac")...)
	s.check("a")
	s.ffmpeg(s.plain+"a", withH264("aac")...)
	first()
	s.check("a")
	if n := s.State().Bad["replaced"]; n != 1 {
		t.Errorf("%d were replaced", n)
	}
}

func TestFFmpegIsToldWhyItIsRefused(t *testing.T) {
	s := newSite(t)
	wantSaid(t, s.ffmpeg(s.plain+"c", withH264("aac")...)(), "unknown or revoked")
	if st := s.State(); st.Fault != "" || len(s.deps.Switch.Faults()) > 0 {
		t.Errorf("a stranger has caused a fault: %+v", st)
	}
	s.ffmpeg(s.plain+"a", "-c:v", "flv1", "-an")()
	if faults := s.deps.Switch.Faults(); len(faults) != 1 || faults[0].Flaw.String() != transports.FaultBadCodec {
		t.Errorf("after a stream in Sorenson's codec: %+v", faults)
	}
	s.ffmpeg(s.plain+"a", withH264("aac")...)
	watching.Await(t, "the fault ends", func() bool { return len(s.deps.Switch.Faults()) == 0 })
}

func TestALargeMessageIsRefusedUnparsed(t *testing.T) {
	for name, m := range map[string]message.Message{
		"picture": &message.Video{ChunkStreamID: 6, Codec: message.CodecH264, PacketType: message.VideoPacketTypeAU, AU: make([]byte, maxPicture)},
		"command": &message.CommandAMF0{ChunkStreamID: 3, Name: strings.Repeat("x", maxOther)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			address, _ := url.Parse(s.plain + "a")
			c := &gortmplib.Client{URL: address, Publish: true}
			if err := c.Initialize(t.Context()); err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			_ = c.Write(m) // the client may miss our acknowledgements first
			for {
				answer, err := c.Read()
				if err != nil {
					t.Fatal(err)
				}
				if status, is := answer.(*message.CommandAMF0); is {
					said, _ := status.Arguments[1].(amf0.Object).GetString("description")
					wantSaid(t, said, "too large")
					return
				}
			}
		})
	}
}

// TestHeadersAndPicturesComeInAggregates sends ffmpeg's FLV tags as a relay does, with repeated extended timestamps.
func TestHeadersAndPicturesComeInAggregates(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	flv, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-f", "lavfi", "-i", "testsrc=size=64x64:rate=10",
		"-frames:v", "20", "-c:v", "libx264", "-preset", "ultrafast", "-f", "flv", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	s := newSite(t)
	address, _ := url.Parse(s.plain + "a")
	c := &gortmplib.Client{URL: address, Publish: true}
	if err := c.Initialize(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	w := &rawmessage.Writer{BW: c.NetConn()}
	w.Initialize()
	const fileHeader = 13
	for _, m := range []*rawmessage.Message{
		{ChunkStreamID: 2, Type: byte(message.TypeSetChunkSize), Body: []byte{0, 0, 0, firstChunkSize}},
		{ChunkStreamID: 7, Type: byte(message.TypeDataAMF0), Body: make([]byte, 2*maxOther)},
		{ChunkStreamID: 8, Type: typeAggregate, Timestamp: 5 * time.Hour, Body: flv[fileHeader:]},
	} {
		if err := w.Write(m); err != nil {
			t.Fatal(err)
		}
	}
	s.check("a")
}

func TestAddresses(t *testing.T) {
	c := Settings{Listen: "[::]:1935", ListenTLS: ":1936"}
	if got := c.Addresses("fd00::1"); !slices.Equal(got, []string{"rtmp://[fd00::1]:1935/live/", "rtmps://[fd00::1]:1936/live/"}) {
		t.Error(got)
	}
	if c.Announce = "county.example:1935"; len(c.Check()) != 1 {
		t.Error("a port is accepted in announce")
	}
}

func FuzzSieve(f *testing.F) {
	f.Add([]byte{2, 0, 0, 0, 0, 0, 4, byte(message.TypeSetChunkSize), 0, 0, 0, 0, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		s := newSieve(bytes.NewBuffer(append(make([]byte, handshakeSize), b...)), func() {})
		if _, _ = io.Copy(io.Discard, s); s.err == nil {
			t.Error("the end isn't noted")
		}
	})
}
