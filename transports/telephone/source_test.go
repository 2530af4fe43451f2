package telephone

import (
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// forwarder sends what one call receives to another.
type forwarder struct {
	seqRecorder
	outlet *outlet
	to     []voice.Target
}

func (x *forwarder) audio(p *voice.Packet) { x.outlet.Deliver(p, x.to) }

func TestSpeechGoesOnAfterItsSourceChanges(t *testing.T) {
	from := netip.MustParseAddrPort("127.0.0.2:4000")
	for name, c := range map[string]struct {
		ssrc uint32
		back uint16 // how far the sequence number jumps back
	}{"a new SSRC": {2, 8000}, "a new SSRC with near numbers": {2, 30}, "one source counts anew": {1, 500}} {
		for _, talker := range []session{{codec: codec.PCMA, pt: 8, recv: true}, {codec: codec.PCMU, pt: 0, recv: true}} {
			o, to := legs(t, farEnds(t, 1), false)
			m := &media{counters: &Counters{}, now: time.Now, negotiated: true, latched: true, peer: from, agreed: talker}
			m.sink = &forwarder{outlet: o, to: to}
			send50 := func(ssrc uint32, first uint16) {
				for seq := first; seq != first+50; seq++ {
					b := make([]byte, rtpHeader+160)
					voice.PutRTPHeader(b, talker.pt, false, seq, uint32(seq)*160, ssrc)
					m.handleDatagram(b, from, new(voice.Packet))
				}
			}
			send50(1, 9000)
			send50(c.ssrc, 9050-c.back)
			if sent := to[0].Sink.(*call).server.counters.PacketsOut.Load(); sent != 100 {
				t.Errorf("%s, in %v: the listener got %d of 100 packets", name, talker.codec, sent)
			}
		}
	}
}

// A node or site with an earlier release passes a new source on as it comes.
func TestAStreamThatStepsFarBackIsStillSent(t *testing.T) {
	for _, id := range []codec.ID{codec.PCMA, codec.PCMU} {
		o, to := legs(t, farEnds(t, 1), false)
		for _, seq := range []uint16{9000, 9002, 9001, 9002, 1000, 1001} { // one is late, and one repeated
			o.Deliver(&voice.Packet{Codec: id, Seq: seq, Time: 160, Payload: make([]byte, 160)}, to)
		}
		if sent := to[0].Sink.(*call).server.counters.PacketsOut.Load(); sent != 4 {
			t.Errorf("%v: %d packets were sent, want 4", id, sent)
		}
	}
}
