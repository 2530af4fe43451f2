package webrtc

import (
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// rawClient has a video session with keys, and encrypts any packet for it, as a misbehaving client could.
type rawClient struct {
	video  *VideoSession
	out    *srtp.Context
	reader *reader
	got    []video.Packet
}

func newRawClient(t testing.TB) *rawClient {
	t.Helper()
	s := newTestServer(t)
	o, err := parseVideoOffer(VideoOffer{SDP: goldenVideo, Screens: 1, Tracks: 1})
	if err != nil {
		t.Fatal(err)
	}
	v, err := s.newVideoSession(o, newVideoRecorder())
	if err != nil {
		t.Fatal(err)
	}
	key, salt := make([]byte, 16), make([]byte, 12)
	newContext := func() *srtp.Context {
		c, err := srtp.CreateContext(key, salt, srtp.ProtectionProfileAeadAes128Gcm)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	l := &rawClient{video: v, out: newContext(), reader: new(reader)}
	v.session.inCtx, v.session.outCtx = newContext(), newContext()
	v.Film(0, func(p *video.Packet) { l.got = append(l.got, *p) })
	return l
}

// send sends one packet. Unless rid is empty, header extensions name its m-line and layer.
func (l *rawClient) send(t testing.TB, ssrc uint32, seq uint16, rid string, payload ...byte) {
	t.Helper()
	const h264PT, midID, ridID = 108, 9, 10 // as in goldenVideo
	h := rtp.Header{Version: 2, PayloadType: h264PT, SSRC: ssrc, SequenceNumber: seq}
	if rid != "" {
		_ = h.SetExtension(midID, []byte("1"))
		_ = h.SetExtension(ridID, []byte(rid))
	}
	plain, err := (&rtp.Packet{Header: h, Payload: payload}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	l.sendRaw(t, plain)
}

func (l *rawClient) sendRaw(t testing.TB, plain []byte) {
	t.Helper()
	if data, err := l.out.EncryptRTP(nil, plain, nil); err == nil && len(data) <= datagramMax {
		l.video.handleSRTP(l.reader, data)
	}
}

// Streams that weren't negotiated are dropped, however many there are. The negotiated one continues.
func TestStreamsOutOfNowhereReachNobody(t *testing.T) {
	l := newRawClient(t)
	l.send(t, 1, 1, "0", nalIDR, 1)
	for i := range uint32(100) {
		l.send(t, 1000+i, 1, "", nalIDR, 2)  // no layer
		l.send(t, 2000+i, 1, "7", nalIDR, 2) // an unknown layer
	}
	l.send(t, 1, 2, "", nalSlice, 3)
	if len(l.got) != 2 || l.got[1].Seq != 2 {
		t.Errorf("%+v", l.got)
	}
	if n := len(l.video.session.ssrcs); n > maxVideoSSRCs {
		t.Errorf("%d sources are remembered", n)
	}
}

// Padding packets use up sequence numbers. The gaps are closed, so that no viewer takes them for losses.
func TestPaddingLeavesNoGap(t *testing.T) {
	l := newRawClient(t)
	seq := uint16(65530)
	for range 20 {
		l.send(t, 1, seq, "0", nalSlice, byte(seq))
		l.send(t, 1, seq+1, "")
		l.send(t, 1, seq+2, "")
		seq += 3
	}
	for i := 1; i < len(l.got); i++ {
		if l.got[i].Seq != l.got[i-1].Seq+1 {
			t.Fatalf("%d after %d", l.got[i].Seq, l.got[i-1].Seq)
		}
	}
	if len(l.got) != 20 || len(l.video.tracks[0].layers[0].missing) != 0 {
		t.Errorf("%d packets", len(l.got))
	}
}

func FuzzFilmedPacket(f *testing.F) {
	// Seeds: a packet with mid and rid, and a retransmission.
	f.Add([]byte{0x90, 108, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1, 0xBE, 0xDE, 0, 1, 0x90, '1', 0xA0, '0', 0x65, 1, 2})
	f.Add([]byte{0x90, 109, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0xBE, 0xDE, 0, 1, 0x90, '1', 0xB0, '0', 0, 1, 2})
	l := newRawClient(f)
	f.Fuzz(func(t *testing.T, plain []byte) { l.sendRaw(t, plain) })
}

func FuzzVideoReport(f *testing.F) {
	l := newRawClient(f)
	sw := video.New(video.Deps{})
	src, err := sw.Add(video.Info{ID: fusion.ID{1}, Codec: video.H264, Online: true}, &fakeOrigin{})
	if err != nil {
		f.Fatal(err)
	}
	screen := l.video.Screen(0, newVideoRecorder())
	view, err := sw.Watch(fusion.ID{1}, screen)
	if err != nil {
		f.Fatal(err)
	}
	screen.Attach(view)
	l.video.session.ready = true
	l.video.session.connected.Store(true)
	for i := range uint16(50) {
		src.Push(&video.Packet{Seq: i, Marker: true, Payload: []byte{nalIDR, 1}})
	}
	ssrc := l.video.panes[0].ssrc
	for _, p := range []rtcp.Packet{
		&rtcp.TransportLayerNack{
			MediaSSRC: ssrc, Nacks: rtcp.NackPairsFromSequenceNumbers([]uint16{l.video.panes[0].highestSeq,
				l.video.panes[0].highestSeq - 3}),
		},
		&rtcp.PictureLossIndication{MediaSSRC: ssrc}, &rtcp.FullIntraRequest{FIR: []rtcp.FIREntry{{SSRC: ssrc}}},
		&rtcp.ReceiverReport{Reports: []rtcp.ReceptionReport{{SSRC: ssrc, FractionLost: 200}}},
	} {
		b, err := p.Marshal()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(_ *testing.T, plain []byte) {
		if len(plain) > 1200 {
			return
		}
		if data, err := l.out.EncryptRTCP(nil, plain, nil); err == nil {
			l.video.handleSRTCP(l.reader, data)
		}
	})
}

// A source of another site may name any codec: the slot refuses what was not agreed upon.
func TestASlotRefusesACodecThatNobodyKnows(t *testing.T) {
	v := &VideoSession{session: &Session{}, panes: make([]pane, 1)}
	for _, c := range []video.Codec{video.H265, video.VP8 + 1, 255} {
		if v.Screen(0, newVideoRecorder()).Takes(c) {
			t.Errorf("codec %d is taken", c)
		}
	}
}

// After one padding packet at the beginning, every packet is forwarded, also when the numbers wrap around.
func TestOnePaddingPacketHidesNothing(t *testing.T) {
	var l inbound
	if _, ok := l.renumber(99, true); ok {
		t.Error("a padding packet is forwarded")
	}
	for n := range 200_000 {
		seq := uint16(100 + n)
		if got, ok := l.renumber(seq, false); !ok || got != seq-1 {
			t.Fatalf("packet %d is %d, %t", n, got, ok)
		}
	}
}
