package camera_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asticode/go-astits"
	"github.com/bluenviron/gortmplib"
	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	gosrt "github.com/datarhei/gosrt"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/check/watching"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/gb28181"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
	"github.com/guantong-net/guantong/transports/camera/rtmp"
	"github.com/guantong-net/guantong/transports/camera/rtsp"
	"github.com/guantong-net/guantong/transports/camera/srt"
)

// sender is the far end of a door. Its times are in ms.
type sender struct {
	pictures func(at int, stream []byte) // sends a piece of a byte stream as one message
	sound    func(at int)                // sends 20 ms
	noise    func(at int)                // sends a message that means nothing
}

// door opens a gateway, and connects a sender that announces a codec. A sender that we call waits for that at its
// first message.
type door struct {
	name      string
	cutsUnits bool // a message may end within a NAL unit
	open      func(s *site, c video.Codec) (transports.Gateway, sender)
}

var doors = []door{
	{"RTMP", false, openRTMP}, {"RTSP", false, openRTSP}, {"RTSP called", false, callRTSP},
	{"SRT", true, openSRT}, {"SRT called", true, callSRT}, {"GB", true, openGB},
}

// site is a switch whose clock the test can set ahead.
type site struct {
	*testing.T
	sw    *video.Switch
	ahead atomic.Int64
	log   lastLine
}

// lastLine keeps the last line of a log.
type lastLine struct{ atomic.Value }

func (l *lastLine) Write(b []byte) (int, error) {
	l.Store(string(b))
	return len(b), nil
}

func (s *site) awaitLog(words string) {
	s.Helper()
	s.await("the log says "+words, func() bool { line, _ := s.log.Load().(string); return strings.Contains(line, words) })
}

// fault returns the name of the fault that the site's only camera has.
func (s *site) fault() string {
	for _, f := range s.sw.Faults() {
		return f.Flaw.String()
	}
	return ""
}

// pass sets the clock ahead.
func (s *site) pass(d time.Duration) {
	s.ahead.Add(int64(d))
	s.sw.Tick()
}

var (
	quiet  = slog.New(slog.DiscardHandler)
	drone  = video.Info{ID: fusion.ID{1}, Name: "drone", Kind: video.Drone}
	opus   = []byte{0xf8, 0xff, 0xfe} // silence
	g711   = bytes.Repeat([]byte{0xd5}, 160)
	jumble = bytes.Repeat([]byte{0xff, 0xfe}, 100)
)

const secret = "quite a long one"

func newSite(t *testing.T) *site {
	s := &site{T: t}
	s.sw = video.New(video.Deps{Now: func() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) }})
	s.run(s.sw.Run)
	return s
}

// run runs a job until stop is called or the test ends.
func (s *site) run(job func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = job(ctx) })
	stop = func() { cancel(); running.Wait() }
	s.Cleanup(stop)
	return stop
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) await(what string, cond func() bool) { s.Helper(); watching.Await(s.T, what, cond) }

// source waits until the site's only source is online.
func (s *site) source() *video.Source {
	s.await("the source is online", func() bool { list := s.sw.List(); return len(list) == 1 && list[0].Online })
	return s.sw.Source(s.sw.List()[0].ID)
}

func ticks(ms int) uint32 { return uint32(ms) * 90 }

// openRTMP sends in chunks of 128 octets, and doesn't repeat an extended timestamp.
func openRTMP(s *site, c video.Codec) (transports.Gateway, sender) {
	gw := rtmp.NewServer(rtmp.Settings{Listen: "127.0.0.1:0"}, rtmp.Deps{Switch: s.sw, Log: quiet,
		Source: func(string) (video.Info, bool) { return drone, true }})
	s.run(gw.Run)
	s.await("it listens", func() bool { return gw.State().Up })
	client := &gortmplib.Client{URL: &url.URL{Scheme: "rtmp", Host: gw.State().Port, Path: "/live/key"}, Publish: true}
	s.must(client.Initialize(s.Context()))
	s.Cleanup(client.Close)
	send := func(kind byte, at int, body []byte) {
		b := []byte{0, 7} // a long ID of a chunk stream
		b = append(b, binary.BigEndian.AppendUint32(nil, uint32(min(at, 0xffffff)))[1:]...)
		b = append(append(b, binary.BigEndian.AppendUint32(nil, uint32(len(body)))[1:]...), kind, 1, 0, 0, 0)
		if at >= 0xffffff {
			b = binary.BigEndian.AppendUint32(b, uint32(at))
		}
		_, err := client.NetConn().Write(append(b, bytes.Join(slices.Collect(slices.Chunk(body, 128)), []byte{0xc0, 7})...))
		s.must(err)
	}
	const setChunkSize, audio, pictures = 1, 8, 9
	send(setChunkSize, 0, []byte{0, 0, 0, 128})
	return gw, sender{
		pictures: func(at int, stream []byte) {
			body := map[video.Codec][]byte{video.H264: {0x27, 1, 0, 0, 0}, video.H265: []byte("\xa3hvc1")}[c]
			for unit := range frame.Units(stream) {
				body = append(binary.BigEndian.AppendUint32(body, uint32(len(unit))), unit...)
			}
			send(pictures, at, body)
		},
		sound: func(at int) { send(audio, at, append([]byte{0x72}, g711...)) },
		noise: func(at int) {
			send(pictures, at, []byte{0x23, 0x44, 1, 2, 3})
			send(pictures, at, append([]byte{0x27, 1, 0, 0, 0}, jumble...))
		},
	}
}

// rtpSender marks the last packet of each message.
func rtpSender(s *site, c video.Codec, write func(*description.Media, *rtp.Packet) error) (*description.Session, sender) {
	formats := map[video.Codec]format.Format{video.H264: &format.H264{PayloadTyp: 96, PacketizationMode: 1},
		video.H265: &format.H265{PayloadTyp: 96}}
	tracks := []*description.Media{{Type: description.MediaTypeVideo, Formats: []format.Format{formats[c]}},
		{Type: description.MediaTypeAudio, Formats: []format.Format{&format.G711{PayloadTyp: 8, SampleRate: 8000, ChannelCount: 1}}}}
	var seqs [2]uint16
	send := func(track int, stamp uint32, marker bool, payload []byte) {
		seqs[track]++
		s.must(write(tracks[track], &rtp.Packet{Payload: bytes.Clone(payload), Header: rtp.Header{Version: 2, Marker: marker,
			PayloadType: tracks[track].Formats[0].PayloadType(), SequenceNumber: seqs[track], Timestamp: stamp}}))
	}
	return &description.Session{Medias: tracks}, sender{
		pictures: func(at int, stream []byte) {
			frame.NewPacker(c).Pack(0, frame.Picture{Data: stream}, func(p *video.Packet) { send(0, ticks(at), p.Marker, p.Payload) })
		},
		sound: func(at int) { send(1, uint32(at)*8, false, g711) },
		noise: func(at int) { send(0, ticks(at), true, jumble) },
	}
}

func newRTSPServer(s *site) *rtsp.Server {
	gw := rtsp.NewServer(rtsp.ServerConfig{Listen: "127.0.0.1:0", Realm: "r"}, rtsp.Deps{Switch: s.sw, Rand: rand.Reader,
		Log: slog.New(slog.NewTextHandler(&s.log, nil)),
		Account: func(user string) (rtsp.Account, bool) {
			return rtsp.Account{User: user, HA1: identity.ExtensionSecret(user, "r", secret).MD5}, true
		},
		Allow: func(string, string) time.Duration { return 0 }, Success: func(string, string) {},
		Describe: func(fusion.Number, string) (video.Info, error) { return drone, nil }})
	s.run(gw.Run)
	s.await("it listens", func() bool { return gw.Addr() != nil })
	return gw
}

func publishRTSP(s *site, gw *rtsp.Server, client *gortsplib.Client, tracks *description.Session) error {
	client.Protocol, client.WriteQueueSize = new(gortsplib.ProtocolTCP), 8192
	address := url.URL{Scheme: "rtsp", User: url.UserPassword("u", secret), Host: gw.Addr().String(), Path: "/drone"}
	err := client.StartRecording(address.String(), tracks)
	if err == nil {
		s.Cleanup(client.Close)
	}
	return err
}

func openRTSP(s *site, c video.Codec) (transports.Gateway, sender) {
	gw, client := newRTSPServer(s), &gortsplib.Client{}
	tracks, far := rtpSender(s, c, client.WritePacketRTP)
	s.must(publishRTSP(s, gw, client, tracks))
	return gw, far
}

// rtspCamera answers everybody.
type rtspCamera struct {
	stream  atomic.Pointer[gortsplib.ServerStream]
	playing atomic.Bool
}

func (c *rtspCamera) OnDescribe(*gortsplib.ServerHandlerOnDescribeCtx) (*base.Response, *gortsplib.ServerStream, error) {
	return &base.Response{StatusCode: base.StatusOK}, c.stream.Load(), nil
}

func (c *rtspCamera) OnSetup(*gortsplib.ServerHandlerOnSetupCtx) (*base.Response, *gortsplib.ServerStream, error) {
	return c.OnDescribe(nil)
}

func (c *rtspCamera) OnPlay(*gortsplib.ServerHandlerOnPlayCtx) (*base.Response, error) {
	return &base.Response{StatusCode: base.StatusOK}, nil
}

func (c *rtspCamera) OnResponse(_ *gortsplib.ServerConn, res *base.Response) {
	if _, answersSetup := res.Header["Transport"]; !answersSetup && len(res.Header["Session"]) > 0 {
		c.playing.Store(true)
	}
}

func callRTSP(s *site, c video.Codec) (transports.Gateway, sender) {
	cam := &rtspCamera{}
	server := &gortsplib.Server{RTSPAddress: "127.0.0.1:0", Handler: cam, WriteQueueSize: 8192}
	s.must(server.Start())
	s.Cleanup(server.Close)
	tracks, far := rtpSender(s, c, func(track *description.Media, p *rtp.Packet) error {
		s.await("the camera is called", cam.playing.Load)
		return cam.stream.Load().WritePacketRTP(track, p)
	})
	stream := &gortsplib.ServerStream{Server: server, Desc: tracks}
	s.must(stream.Initialize())
	s.Cleanup(stream.Close)
	cam.stream.Store(stream)
	gw, err := rtsp.New(rtsp.Config{PullConfig: camera.PullConfig{Info: drone}, Transport: "tcp",
		Address: "rtsp://" + server.NetListener().Addr().String() + "/main"}, s.sw)
	s.must(err)
	s.run(gw.Run)
	return gw, far
}

// tsSender lists the sound in its table only once it has some. A piece that continues a picture has no time.
func tsSender(s *site, c video.Codec, conn io.Writer) (_ sender, sendTables func()) {
	const picturePID, soundPID = 256, 257
	var buffer bytes.Buffer
	flush := func(_ int, err error) {
		s.must(err)
		for buffer.Len() > 0 {
			_, err := conn.Write(buffer.Next(7 * 188))
			s.must(err)
		}
	}
	mux := astits.NewMuxer(s.Context(), &buffer)
	s.must(mux.AddElementaryStream(astits.PMTElementaryStream{ElementaryPID: picturePID, StreamType: map[video.Codec]astits.StreamType{
		video.H264: astits.StreamTypeH264Video, video.H265: astits.StreamTypeH265Video}[c]}))
	mux.SetPCRPID(picturePID)
	last := -1
	send := func(pid uint16, stream byte, at int, data []byte) {
		head := &astits.PESOptionalHeader{MarkerBits: 2}
		if pid == soundPID || at != last {
			head.PTSDTSIndicator, head.PTS = astits.PTSDTSIndicatorOnlyPTS, &astits.ClockReference{Base: int64(at) * 90}
		}
		flush(mux.WriteData(&astits.MuxerData{PID: pid,
			PES: &astits.PESData{Header: &astits.PESHeader{StreamID: stream, OptionalHeader: head}, Data: data}}))
	}
	addSound := sync.OnceFunc(func() {
		s.must(mux.AddElementaryStream(astits.PMTElementaryStream{ElementaryPID: soundPID, StreamType: astits.StreamTypePrivateData,
			ElementaryStreamDescriptors: []*astits.Descriptor{{Length: 4, Tag: astits.DescriptorTagRegistration,
				Registration: &astits.DescriptorRegistration{FormatIdentifier: binary.BigEndian.Uint32([]byte("Opus"))}}}}))
		flush(mux.WriteTables())
	})
	return sender{
		pictures: func(at int, stream []byte) { send(picturePID, 0xe0, at, stream); last = at },
		sound: func(at int) {
			addSound()
			send(soundPID, 0xbd, at, append([]byte{0x7f, 0xe0, byte(len(opus))}, opus...))
		},
		noise: func(int) { flush(buffer.Write(jumble)) },
	}, func() { flush(mux.WriteTables()) }
}

// srtOptions drop nothing on a busy machine.
func srtOptions() gosrt.Config {
	o := gosrt.DefaultConfig()
	o.StreamId, o.PeerIdleTimeout, o.SendDropDelay = "uav", time.Minute, time.Minute
	return o
}

const srtLatency = 500 * time.Millisecond

func openSRT(s *site, c video.Codec) (transports.Gateway, sender) {
	gw, conn := dialSRT(s, func(transports.GatewayState) {})
	far, _ := tsSender(s, c, conn)
	return gw, far
}

func dialSRT(s *site, before func(transports.GatewayState)) (transports.Gateway, gosrt.Conn) {
	d, err := srt.NewDoor(srt.DoorConfig{Listen: "127.0.0.1:0", Latency: srtLatency, Streams: []srt.Expected{
		{Stream: "uav", From: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}, Info: drone}}}, s.sw)
	s.must(err)
	s.run(d.Run)
	s.await("it listens", func() bool { return d.Addr() != nil })
	before(d.Streams()[0].State())
	conn, err := gosrt.Dial("srt", d.Addr().String(), srtOptions())
	s.must(err)
	s.Cleanup(func() { _ = conn.Close() })
	return d.Streams()[0], conn
}

func callSRT(s *site, c video.Codec) (transports.Gateway, sender) {
	l, err := gosrt.Listen("srt", "127.0.0.1:0", srtOptions())
	s.must(err)
	s.Cleanup(l.Close)
	gw, err := srt.New(srt.Config{PullConfig: camera.PullConfig{Info: drone}, Address: l.Addr().String(), Latency: srtLatency}, s.sw)
	s.must(err)
	gw.Start() // so that the first call is for pictures
	s.run(gw.Run)
	request, err := l.Accept2()
	s.must(err)
	conn, err := request.Accept()
	s.must(err)
	far, sendTables := tsSender(s, c, conn)
	// A real sender repeats its tables too. The caller misses a packet that overtakes the end of the handshake.
	s.await("the tables arrive", func() bool {
		sendTables()
		return s.sw.List()[0].Online
	})
	return gw, far
}

// openGB sends a program stream over TCP, and marks the last packet of each message.
func openGB(s *site, c video.Codec) (transports.Gateway, sender) {
	const serverID, deviceID = "34020000002000000001", "34020000001320000001"
	gw, err := gb28181.New(gb28181.Config{Name: "gb", ID: serverID, Listen: "127.0.0.1:0", Low: 43000, High: 44999,
		Secret: secret, Media: gb28181.TCPPassive}, gb28181.Deps{Video: s.sw, Log: quiet})
	s.must(err)
	stop := s.run(gw.Run)
	s.await("it listens", func() bool { return gw.Addr() != "" })
	var write atomic.Pointer[gbcamera.Write]
	device, err := gbcamera.Start(gbcamera.Config{ID: deviceID, Server: gw.Addr(), Platform: serverID, Password: secret,
		Called: func(w gbcamera.Write) { write.Store(&w) }})
	s.must(err)
	s.Cleanup(func() { stop(); device.Close() })
	s.must(device.Register(s.Context(), time.Hour))
	send := func(at int, b []byte) {
		s.await("the camera is called", func() bool { return write.Load() != nil })
		for len(b) > 0 {
			n := min(len(b), 1400)
			if err := (*write.Load())(ticks(at), n == len(b), b[:n]); !errors.Is(err, net.ErrClosed) {
				s.must(err)
			}
			b = b[n:]
		}
	}
	w := ps.Writer{Video: map[video.Codec]byte{video.H264: ps.H264, video.H265: ps.H265}[c], Sound: ps.G711A}
	const withMap = true
	var once sync.Once
	sendMap := func() { once.Do(func() { send(0, w.Picture(nil, nil, 0, withMap)) }) }
	return gw, sender{
		pictures: func(at int, stream []byte) { sendMap(); send(at, w.Picture(nil, stream, uint64(at)*90, !withMap)) },
		sound:    func(at int) { sendMap(); send(at, w.Speech(nil, g711, uint64(at)*90)) },
		noise:    func(at int) { send(at, jumble) },
	}
}

func TestIdleConnectionsKeepNoSenderOut(t *testing.T) {
	crowd := func(s *site, gw transports.Gateway, address string) {
		for range camera.LobbySize + 1 {
			conn, err := net.Dial("tcp", address)
			s.must(err)
			s.Cleanup(func() { _ = conn.Close() })
		}
		s.await("the oldest is turned out", func() bool { return gw.State().Bad["too_many"] > 0 })
	}
	t.Run("RTMP", func(t *testing.T) {
		s := newSite(t)
		gw, _ := openRTMP(s, video.H264)
		first := s.source()
		crowd(s, gw, gw.State().Port)
		if !s.sw.Holds(first) {
			t.Error("a sender with a key was turned out")
		}
		client := &gortmplib.Client{URL: &url.URL{Scheme: "rtmp", Host: gw.State().Port, Path: "/live/key"}, Publish: true}
		s.must(client.Initialize(t.Context()))
		client.Close()
	})
	t.Run("RTSP", func(t *testing.T) {
		s := newSite(t)
		gw := newRTSPServer(s)
		crowd(s, gw, gw.Addr().String())
		tracks, _ := rtpSender(s, video.H264, nil)
		s.must(publishRTSP(s, gw, &gortsplib.Client{}, tracks))
	})
}

func TestARefusedRTSPSenderIsNamed(t *testing.T) {
	for _, c := range []struct {
		kind       description.MediaType
		format     format.Format
		fault, why string
	}{
		{description.MediaTypeVideo, &format.MJPEG{}, transports.FaultBadCodec, "JPEG; set it to H.264"},
		{description.MediaTypeVideo, &format.MPEG1Video{}, transports.FaultBadCodec, "it codes as MPEG-1/2 Video;"},
		{description.MediaTypeAudio, &format.MPEG1Audio{}, transports.FaultOnlySound, "it sends only sound"},
	} {
		s := newSite(t)
		tracks := &description.Session{Medias: []*description.Media{{Type: c.kind, Formats: []format.Format{c.format}}}}
		if err := publishRTSP(s, newRTSPServer(s), &gortsplib.Client{}, tracks); err == nil || s.fault() != c.fault {
			t.Errorf("%s: %v, %q", c.why, err, s.fault())
		}
		s.awaitLog(c.why)
	}
}

func TestAnRTSPConnectionEndsWithItsReason(t *testing.T) {
	for quietFor, why := range map[time.Duration]string{0: "the connection has ended", 9 * time.Second: "nothing comes"} {
		s := newSite(t)
		var conn net.Conn
		client := &gortsplib.Client{DialContext: func(_ context.Context, network, address string) (_ net.Conn, err error) {
			conn, err = net.Dial(network, address)
			return conn, err
		}}
		tracks, _ := rtpSender(s, video.H264, nil)
		s.must(publishRTSP(s, newRTSPServer(s), client, tracks))
		s.pass(0)
		s.pass(quietFor)
		s.must(conn.Close())
		s.awaitLog(why)
		if isFault := s.fault() == transports.FaultNoStream; isFault != (quietFor > 0) {
			t.Errorf("%s: the fault is %q", why, s.fault())
		}
	}
}

func TestAnSRTDroneIsAFaultOnlyIfItsStreamEndsBadly(t *testing.T) {
	for _, fault := range []string{"", transports.FaultNoStream, transports.FaultBadCodec, transports.FaultOnlySound} {
		s := newSite(t)
		gw, conn := dialSRT(s, func(idle transports.GatewayState) {
			if !idle.Up || !idle.Idle || idle.Fault != "" {
				t.Errorf("before its first flight it is %+v", idle)
			}
		})
		source := s.source()
		track, hasTrack := map[string]astits.StreamType{transports.FaultBadCodec: astits.StreamTypeMPEG2Video,
			transports.FaultOnlySound: astits.StreamTypeAACAudio}[fault]
		var tables bytes.Buffer
		mux := astits.NewMuxer(t.Context(), &tables)
		s.must(mux.AddElementaryStream(astits.PMTElementaryStream{ElementaryPID: 256, StreamType: track}))
		mux.SetPCRPID(256)
		s.await(fault, func() bool {
			if hasTrack {
				_, _ = mux.WriteTables()
				_, _ = tables.WriteTo(conn) // it fails once the stream is refused
			}
			if fault == transports.FaultNoStream || fault == transports.FaultOnlySound {
				s.pass(100 * time.Millisecond)
			}
			return s.fault() == fault
		})
		_ = conn.Close()
		s.await("it is offline", func() bool { return !source.Info().Online })
		if st := gw.State(); st.Fault != fault || st.Idle != (fault == "") || source.Info().Flaw.String() != fault {
			t.Errorf("want %q, but the source has %q, and its gateway is %+v", fault, source.Info().Flaw, st)
		}
	}
}
