package telephone

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtcp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/watching"
)

// Payloads of H.264.
var (
	sequenceSet = []byte{0x67, 66, 0xc0, 31, 1}
	pictureSet  = []byte{0x68, 1}
	keySlice    = []byte{0x65, 0x88, 2, 3}
	otherSlice  = []byte{0x41, 0x9a, 2, 3}
)

var livePlan = switchboard.VideoPlan{Allowed: true, Live: true, Name: "市局"}

// videoRig is a server with a video switch, and a terminal whose messages and packets the test writes.
type videoRig struct {
	*testing.T
	server  *Server
	sw      *video.Switch
	board   *fakeSwitchboard
	far     *farEnd
	socket  *net.UDPConn // the terminal's, for video and its RTCP
	ours    netip.AddrPort
	line    *call
	seq     uint16
	changes atomic.Int32
}

// newVideoRig makes the terminal an extension. Its calls get the plan before they are answered.
func newVideoRig(t *testing.T, cfg Config, plan switchboard.VideoPlan) *videoRig {
	r := &videoRig{T: t, sw: video.New(video.Deps{}), board: newSwitchboard(t), socket: listenAt(t, "127.0.0.1")}
	leaks.New(t).Run(r.sw.Run)
	r.board.onIncoming = func(l switchboard.Line, _ string) {
		l.(switchboard.VideoLine).PlanVideo(plan)
		go func() {
			if l.Answer(context.Background()) == nil {
				r.board.sit(l)
			}
		}()
	}
	cfg.UDP = "127.0.0.1:0"
	r.server = serveWith(t, cfg, Deps{Accounts: accountList{extension(11001, "1001")}, Incoming: r.board, Events: r.board,
		Video: r.sw, VideoChanged: func(switchboard.Line) { r.changes.Add(1) }})
	r.far = newFarEnd(t, "udp", r.server.Addr("udp").String(), "127.0.0.1")
	r.far.to = "<sip:2000@127.0.0.1>"
	hangUpOnCleanup(t, r.server)
	return r
}

func listenAt(t *testing.T, host string) *net.UDPConn {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(host)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	return socket
}

// description returns the terminal's offer or answer, with further attributes of its video.
func (r *videoRig) description(attributes string) string {
	port := r.socket.LocalAddr().(*net.UDPAddr).Port
	return sdpAt("127.0.0.1", 9) + fmt.Sprintf("m=video %d RTP/AVP 97\r\na=rtpmap:97 H264/90000\r\n"+
		"a=fmtp:97 profile-level-id=42e01f;packetization-mode=1\r\na=rtcp-mux\r\n%s", port, attributes)
}

// callIn calls us, and returns our answer.
func (r *videoRig) callIn(offer string) string {
	r.far.send("INVITE", 1, "", offer)
	r.far.send("INVITE", 2, r.far.login("INVITE"), offer)
	answer := r.far.awaitOKAndAck(2).Body()
	r.board.wait("the seat", r.board.has("seated"))
	r.line = r.board.lines[0].(*call)
	if d, err := parseSDP(answer); err == nil && len(d.video) > 0 {
		r.ours = d.video[0].addr
	}
	return string(answer)
}

func (r *videoRig) write(from *net.UDPConn, b []byte) {
	if _, err := from.WriteToUDPAddrPort(b, r.ours); err != nil {
		r.Fatal(err)
	}
}

// film sends one picture.
func (r *videoRig) film(from *net.UDPConn, payloads ...[]byte) {
	stamp := 3000 * uint32(r.seq)
	for i, payload := range payloads {
		b := append(make([]byte, rtpHeader), payload...)
		r.seq++
		voice.PutRTPHeader(b, 97, i == len(payloads)-1, r.seq, stamp, 77)
		r.write(from, b)
	}
}

// goLive sends key frames until the call's picture is a source.
func (r *videoRig) goLive() *video.Source {
	watching.Await(r.T, "the picture", func() bool {
		r.film(r.socket, sequenceSet, pictureSet, keySlice)
		return r.line.Video().State == switchboard.VideoOn
	})
	return r.sw.Source(r.line.Video().Source)
}

// read returns the next datagram that passes a test.
func (r *videoRig) read(wanted func([]byte) bool) []byte {
	r.Helper()
	_ = r.socket.SetReadDeadline(time.Now().Add(20 * time.Second))
	for {
		b := make([]byte, rtpMax)
		n, err := r.socket.Read(b)
		if err != nil {
			r.Fatal(err)
		}
		if wanted(b[:n]) {
			return b[:n]
		}
	}
}

func (r *videoRig) readPicture() rtpPacket {
	r.Helper()
	p, _ := parseRTP(r.read(func(b []byte) bool { return !isRTCP(b) }))
	return p
}

// testCamera is a source that counts the requests for key frames.
type testCamera struct {
	*video.Source
	requests atomic.Int32
	seq      uint16
}

func (*testCamera) Brought()           {}
func (*testCamera) Start()             {}
func (*testCamera) Stop()              {}
func (*testCamera) Rate(uint8, uint64) {}
func (c *testCamera) KeyFrame(uint8)   { c.requests.Add(1) }

// addCamera adds a source that has sent one key frame, whose slice ends with id.
func (r *videoRig) addCamera(id byte, codec video.Codec, sps []byte) *testCamera {
	c := &testCamera{seq: 1000 * uint16(id)}
	var err error
	if c.Source, err = r.sw.Add(video.Info{ID: fusion.ID{id}, Codec: codec, Online: true}, c); err != nil {
		r.Fatal(err)
	}
	c.keyFrame(sps)
	return c
}

func (c *testCamera) keyFrame(sps []byte) {
	stamp := 3000 * uint32(c.seq)
	for i, payload := range [][]byte{sps, {keySlice[0], c.Info().ID[0]}} {
		c.seq++
		c.Push(&video.Packet{Seq: c.seq, Time: stamp, Marker: i == 1, Payload: payload})
	}
}

// show sends a source, and waits for what the line says about it.
func (r *videoRig) show(id byte, held bool, sending string) {
	r.Helper()
	plan := livePlan
	plan.Show, plan.Held = fusion.ID{id}, held
	r.line.PlanVideo(plan)
	watching.Await(r.T, sending, func() bool { return r.line.Video().Sending == sending })
}

func TestACallersPictureIsASourceWhileTheCallIsLive(t *testing.T) {
	r := newVideoRig(t, Config{}, switchboard.VideoPlan{Allowed: true})
	answer := r.callIn(r.description("") + "m=application 9 TCP/BFCP *\r\n")
	if !containsAll("a=rtpmap:97 H264/90000", "profile-level-id=42e01f;packetization-mode=1", "m=application 0 ")(answer) {
		t.Fatal(answer)
	}
	r.film(r.socket, sequenceSet, pictureSet, keySlice)
	watching.Await(t, "the packets", func() bool { return r.server.counters.PacketsIn.Load() == 3 })
	if list := r.sw.List(); len(list) > 0 {
		t.Fatalf("nobody has taken the call, but there is %+v", list)
	}
	plan := livePlan
	plan.Group = 10001
	r.line.PlanVideo(plan)
	info := r.goLive().Info()
	if info.Kind != video.Call || info.Name != "市局" || info.Unit != 11001 || !slices.Equal(info.Groups, []fusion.Number{10001}) {
		t.Errorf("%+v", info)
	}
	watching.Await(t, "the switchboard to be told", func() bool { return r.changes.Load() > 0 })
	watching.Await(t, "the picture to count as stopped", func() bool { return r.line.Video().State == switchboard.VideoWaiting })
	r.far.send("BYE", 3, "", "")
	watching.Await(t, "the source to go", func() bool { return len(r.sw.List()) == 0 && r.server.videoCalls.Load() == 0 })
}

func TestACallThatGetsNoVideoHasSoundAlone(t *testing.T) {
	fewPorts := Config{}
	fewPorts.RTPLow, fewPorts.RTPHigh = rtpRange(4)
	for _, x := range []struct {
		cfg   Config
		plan  switchboard.VideoPlan
		codec string
		want  switchboard.VideoState
	}{
		{Config{}, livePlan, "VP8", switchboard.VideoRefused},
		{Config{}, switchboard.VideoPlan{}, "H264", switchboard.NoVideo},
		{fewPorts, livePlan, "H264", switchboard.VideoNoRoom},
	} {
		r := newVideoRig(t, x.cfg, x.plan)
		answer := r.callIn(strings.Replace(r.description(""), "H264", x.codec, 1))
		if got := r.line.Video().State; got != x.want || !strings.Contains(answer, "m=video 0 ") || strings.Contains(answer, "m=audio 0 ") {
			t.Errorf("want %q, got %q with %s", x.want, got, answer)
		}
		watching.Await(t, "the switchboard to be told", func() bool { return r.changes.Load() > 0 })
	}
}

func TestAFarEndStrugglesWhileItKeepsAskingForKeyFrames(t *testing.T) {
	r := newVideoRig(t, Config{}, livePlan)
	r.callIn(r.description(""))
	r.addCamera(1, video.H264, sequenceSet)
	now := time.Now()
	x, err := newShowing(r.line.video.opened(), fusion.ID{1}, 0, now)
	if err != nil {
		t.Fatal(err)
	}
	defer x.view.Close()
	for _, every := range []time.Duration{time.Minute, time.Second} {
		for range strugglesFrom {
			now = now.Add(every)
			x.requestKeyFrame(now)
		}
		if x.struggles(now) != (every == time.Second) || x.struggles(now.Add(time.Minute)) {
			t.Errorf("a request every %v: %t", every, x.struggles(now))
		}
	}
}

func TestVideoComesAndGoesDuringACall(t *testing.T) {
	r := newVideoRig(t, Config{}, livePlan)
	r.callIn(sdpAt("127.0.0.1", 9))
	r.far.send("INVITE", 3, "", r.description(""))
	d, err := parseSDP(r.far.awaitOKAndAck(3).Body())
	if err != nil || len(d.video) != 1 {
		t.Fatalf("%+v, %v", d, err)
	}
	r.ours = d.video[0].addr
	r.goLive()
	r.far.send("INVITE", 4, "", "") // our offer must keep the video
	if offer := r.far.awaitOKAndAck(4).Body(); !bytes.Contains(offer, fmt.Appendf(nil, "m=video %d ", r.ours.Port())) {
		t.Errorf("%s", offer)
	}
	r.far.send("INVITE", 5, "", sdpAt("127.0.0.1", 9)+"m=video 0 RTP/AVP 97\r\n")
	r.far.awaitOKAndAck(5)
	watching.Await(t, "the source to go", func() bool { return len(r.sw.List()) == 0 })
	if got := r.line.Video().State; got != switchboard.VideoRefused {
		t.Error(got)
	}
}

func TestVideoFromAnotherAddressIsDropped(t *testing.T) {
	r := newVideoRig(t, Config{}, livePlan)
	r.callIn(r.description(""))
	r.film(listenAt(t, "127.0.0.2"), sequenceSet, pictureSet, keySlice)
	watching.Await(t, "the packets", func() bool { return r.server.counters.ForeignRTP.Load() == 3 })
	if got := r.line.Video(); got.State != switchboard.VideoWaiting || r.sw.Stats().Packets > 0 {
		t.Errorf("%+v", got)
	}
}

func TestSwitchingTheSourceKeepsOneStream(t *testing.T) {
	r := newVideoRig(t, Config{}, livePlan)
	r.callIn(r.description(""))
	highProfileSet := []byte{0x67, 100, 0, 40, 1}
	r.addCamera(1, video.H264, sequenceSet)
	second := r.addCamera(2, video.H264, highProfileSet)
	r.addCamera(3, video.H265, sequenceSet)
	var last rtpPacket
	for i, id := range []byte{1, 2, 1, 2} {
		r.show(id, false, "moving")
		set, slice := r.readPicture(), r.readPicture()
		continues := set.seq == last.seq+1 && set.ssrc == last.ssrc && int32(set.time-last.time) > 0
		if (i > 0 && !continues) || slice.pt != 97 || !slice.marker || slice.payload[1] != id {
			t.Fatalf("after %+v came %+v and %+v", last, set, slice)
		}
		last = slice
		watching.Await(t, "the profile's verdict", func() bool { return r.line.Video().Exceeds == (id == 2) })
	}
	r.show(2, true, "held")
	if views := r.sw.Stats().Views; views != 0 {
		t.Errorf("%d views on hold", views)
	}
	r.show(3, false, "codec_not_taken")
	r.show(4, false, "source_unknown")
	info := second.Info()
	info.Online = false
	second.Change(info)
	r.show(2, false, "source_offline")
	info.Online = true
	second.Change(info)
	second.keyFrame(highProfileSet)
	if p := r.readPicture(); p.seq != last.seq+1 {
		t.Errorf("the source is back with %+v, after %+v", p, last)
	}
}

func TestTheFarEndAsksOurSourceForKeyFrames(t *testing.T) {
	byRTCP := func(p rtcp.Packet) func(*videoRig) {
		return func(r *videoRig) {
			b, _ := rtcp.Marshal([]rtcp.Packet{&rtcp.ReceiverReport{SSRC: 77}, p})
			r.write(r.socket, b)
		}
	}
	for name, ask := range map[string]func(*videoRig){
		"PLI": byRTCP(&rtcp.PictureLossIndication{SenderSSRC: 77}),
		"FIR": byRTCP(&rtcp.FullIntraRequest{SenderSSRC: 77, FIR: []rtcp.FIREntry{{}}}),
		"INFO": func(r *videoRig) {
			r.seq++
			r.far.send("INFO", 2+int(r.seq), "Content-Type: "+mediaControl+"\r\n", fastUpdate)
			r.far.await("SIP/2.0 200 ", "INFO")
			time.Sleep(50 * time.Millisecond) // within a telephone's rate of messages
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newVideoRig(t, Config{}, livePlan)
			r.callIn(r.description(""))
			camera := r.addCamera(1, video.H264, sequenceSet)
			r.show(1, false, "moving")
			camera.keyFrame(sequenceSet) // from now on the switch needs none for itself
			before := r.sw.Stats().Keys
			watching.Await(t, "the request", func() bool {
				ask(r)
				return uint64(camera.requests.Load()) > before
			})
		})
	}
}

func TestWeAskForAKeyFrameAfterALoss(t *testing.T) {
	for attribute, want := range map[string]rtcp.Packet{
		"a=rtcp-fb:* nack pli\r\n": &rtcp.PictureLossIndication{},
		"a=rtcp-fb:97 ccm fir\r\n": &rtcp.FullIntraRequest{},
		"":                         nil,
	} {
		r := newVideoRig(t, Config{}, livePlan)
		r.callIn(r.description(attribute))
		r.goLive()
		lose := func() {
			r.seq++
			r.film(r.socket, otherSlice)
		}
		lose()
		if want != nil {
			packets, err := rtcp.Unmarshal(r.read(func(b []byte) bool { return isRTCP(b) && hasKeyRequest(b) }))
			if got := packets[len(packets)-1]; err != nil || fmt.Sprintf("%T", got) != fmt.Sprintf("%T", want) || got.DestinationSSRC()[0] != 77 {
				t.Errorf("%q: %v, %v", attribute, packets, err)
			}
		}
		watching.Await(t, "an INFO, since no key frame comes", func() bool {
			lose()
			select {
			case m := <-r.far.received:
				return containsAll("INFO sip:", mediaControl, "<picture_fast_update/>")(m.String())
			default:
				return false
			}
		})
	}
}

func TestAnExchangeThatRefusesVideoIsCalledAgainWithout(t *testing.T) {
	r := newVideoRig(t, Config{}, livePlan)
	r.far.manual = true
	r.far.to = "<sip:1001@127.0.0.1>"
	r.far.send("REGISTER", 1, "", "")
	r.far.send("REGISTER", 2, r.far.login("REGISTER"), "")
	r.far.await("SIP/2.0 200 ", "REGISTER")
	line, err := r.server.Dial(t.Context(), switchboard.Target{Unit: 11001, From: "1000", Video: true})
	if err != nil {
		t.Fatal(err)
	}
	answer := func(invite sip.Message, code int, body string) {
		res := sip.NewResponseFromRequest(invite.(*sip.Request), code, "", nil)
		if body != "" {
			setSDP(res, []byte(body))
		}
		if _, err := r.far.conn.Write([]byte(res.String())); err != nil {
			t.Fatal(err)
		}
	}
	answer(r.far.await("INVITE sip:", "m=video ", "nack pli", "ccm fir"), 488, "")
	second := r.far.await("INVITE sip:", "CSeq: 2 ")
	if strings.Contains(second.String(), "m=video") {
		t.Error(second)
	}
	answer(second, 200, sdpAt("127.0.0.1", 9))
	r.board.wait("the answer", r.board.has("answered"))
	if got := line.(switchboard.VideoLine).Video().State; got != switchboard.VideoRefused {
		t.Error(got)
	}
}

func TestVideoAboveTheLimitIsDropped(t *testing.T) {
	var in pictureIntake
	in.init()
	now, payload := time.Unix(1e9, 0), make([]byte, 1000)
	for seq := range uint16(2000) {
		in.take(rtpPacket{seq: seq, payload: payload}, now)
	}
	if want := uint16(maxVideoRate / 8 / len(payload)); in.next != want {
		t.Errorf("%d packets have passed, not %d", in.next, want)
	}
	if _, broken := in.take(rtpPacket{seq: 2000, payload: payload}, now.Add(time.Second)); !broken {
		t.Error("the gap asks for no key frame")
	}
}

func TestAConferenceSystemWithoutAnOfferIsOfferedVideo(t *testing.T) {
	for _, conference := range []bool{true, false} {
		exchange := Trunk{Name: "city", Hosts: []string{listenAt(t, "127.0.0.1").LocalAddr().String()}, Conference: conference}
		r := newVideoRig(t, Config{Trunks: []Trunk{exchange}}, livePlan)
		r.far.user = "8000"
		r.far.send("INVITE", 1, "", "")
		res := r.far.await("SIP/2.0 200 ", "INVITE").(*sip.Response)
		d, err := parseSDP(res.Body())
		if err != nil || (len(d.video) == 1) != conference {
			t.Fatalf("%v: %s", err, res.Body())
		}
		r.far.toTag, _ = res.To().Params.Get("tag")
		if !conference {
			r.far.send("ACK", 1, "", sdpAt("127.0.0.1", 9))
			continue
		}
		r.far.send("ACK", 1, "", r.description(""))
		r.board.wait("the seat", r.board.has("seated"))
		r.line, r.ours = r.board.lines[0].(*call), d.video[0].addr
		r.goLive()
	}
}
