package webrtc

import (
	"slices"
	"testing"

	"github.com/pion/srtp/v3"

	"github.com/guantong-net/guantong/fusion/voice"
)

// numberedEvents keeps the sequence numbers of the client's speech.
type numberedEvents struct {
	silentEvents
	seq []uint16
}

func (e *numberedEvents) Packet(p *voice.Packet) { e.seq = append(e.seq, p.Seq) }

func TestANewSourceOfTheClientContinuesItsStream(t *testing.T) {
	talker, heard := keyedSession(t, newTestServer(t)), &numberedEvents{}
	talker.events = heard
	out, err := srtp.CreateContext(make([]byte, 16), make([]byte, 12), srtp.ProtectionProfileAeadAes128Gcm)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		ssrc uint32
		seq  uint16
	}{{7, 9000}, {7, 9001}, {8, 1000}, {8, 1001}} {
		b := make([]byte, rtpHeaderSize+80)
		voice.PutRTPHeader(b, opusPT, false, x.seq, 960*uint32(x.seq), x.ssrc)
		data, err := out.EncryptRTP(nil, b, nil)
		if err != nil {
			t.Fatal(err)
		}
		talker.handleSRTP(new(reader), data)
	}
	if want := []uint16{9000, 9001, 9002, 9003}; !slices.Equal(heard.seq, want) {
		t.Errorf("speech is numbered %v, want %v", heard.seq, want)
	}
}
