package talk

import (
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// seqRecorder records the sequence numbers of packets, and calls onFirst at the first packet.
type seqRecorder struct {
	seqs    []uint16
	onFirst func()
}

func (o *seqRecorder) Packet(p *voice.Packet) {
	if o.seqs = append(o.seqs, p.Seq); len(o.seqs) == 1 {
		o.onFirst()
	}
}

// If a later packet came first, listeners would drop the earlier ones as duplicates.
func TestAPacketDoesNotOvertakeThoseThatCameBeforeTheAnnouncement(t *testing.T) {
	sw := voice.New(voice.Config{}, voice.Deps{})
	defer sw.Close()
	var in incomingBursts
	burstID := fusion.ID{1}
	frame := func(seq uint16) []byte {
		const opusTOC, samplesPerPacket = 0x48, 960 // one frame of 20 ms
		return appendFrame(nil, burstID, &voice.Packet{Codec: codec.Opus, Seq: seq,
			Time: uint32(seq) * samplesPerPacket, Payload: []byte{opusTOC, 1, 2, 3}})
	}
	for seq := range uint16(3) {
		if in.findOrKeep(burstID, frame(seq), time.Now()) != nil {
			t.Fatal("the burst was found before its announcement")
		}
	}
	var overtaker sync.WaitGroup
	var heard seqRecorder
	burst := &liveBurst{info: voice.Info{Burst: burstID}}
	heard.onFirst = func() {
		overtaker.Go(func() { in.findOrKeep(burstID, frame(3), time.Now()).receive(frame(3), time.Now()) })
		for range 1000 { // give packet 3 the chance to overtake
			runtime.Gosched()
		}
	}
	burst.stream = sw.Open(burst.info, codec.Opus, &heard, nil)
	burst.catchUp(&in)
	overtaker.Wait()
	if !slices.Equal(heard.seqs, []uint16{0, 1, 2, 3}) {
		t.Errorf("heard in the order %v", heard.seqs)
	}
}
