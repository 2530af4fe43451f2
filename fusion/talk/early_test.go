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

// inOrder keeps the numbers of packets, and lets something happen with the first.
type inOrder struct {
	seqs  []uint16
	first func()
}

func (o *inOrder) Packet(p *voice.Packet) {
	if o.seqs = append(o.seqs, p.Seq); len(o.seqs) == 1 {
		o.first()
	}
}

// TestAPacketDoesNotOvertakeThoseThatCameBeforeTheAnnouncement: who hears the second first takes the first for a repetition.
func TestAPacketDoesNotOvertakeThoseThatCameBeforeTheAnnouncement(t *testing.T) {
	sw := voice.New(voice.Config{}, voice.Deps{})
	defer sw.Close()
	var in incomingBursts
	burstID := fusion.ID{1}
	frame := func(seq uint16) []byte {
		return appendFrame(nil, burstID,
			&voice.Packet{Codec: codec.Opus, Seq: seq, Time: uint32(seq) * 960, Payload: []byte{0x48, 1, 2, 3}})
	}
	for seq := range uint16(3) {
		if in.findOrKeep(burstID, frame(seq), time.Now()) != nil {
			t.Fatal("the burst is known")
		}
	}
	var passing sync.WaitGroup
	var heard inOrder
	burst := &liveBurst{info: voice.Info{Burst: burstID}}
	heard.first = func() {
		passing.Go(func() { in.findOrKeep(burstID, frame(3), time.Now()).receive(frame(3), time.Now()) })
		for range 1000 { // as long as that may take
			runtime.Gosched()
		}
	}
	burst.stream = sw.Open(burst.info, codec.Opus, &heard, nil)
	burst.catchUp(&in)
	passing.Wait()
	if !slices.Equal(heard.seqs, []uint16{0, 1, 2, 3}) {
		t.Errorf("heard in the order %v", heard.seqs)
	}
}
