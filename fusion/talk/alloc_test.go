package talk_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// directLink hands frames straight to the other exchange, and messages in order.
type directLink struct {
	from     string
	to       *talk.Exchange
	messages chan []byte
}

func (w *directLink) Send(_ string, m []byte)  { w.messages <- m }
func (w *directLink) Broadcast(m []byte)       { w.messages <- m }
func (w *directLink) Frame(_ string, f []byte) { w.to.Frame(w.from, f) }

// BenchmarkFrameToAnotherNode measures one packet from a talker to a leg at another node. It shouldn't
// allocate.
func BenchmarkFrameToAnotherNode(b *testing.B) {
	one, two := &directLink{from: "n1", messages: make(chan []byte, 64)},
		&directLink{from: "n2", messages: make(chan []byte, 64)}
	x1, x2 := benchExchange(b, "n1", one), benchExchange(b, "n2", two)
	one.to, two.to = x2, x1
	for _, w := range []*directLink{one, two} {
		go func() {
			for m := range w.messages {
				w.to.Hear(w.from, m)
			}
		}()
	}
	for x, other := range map[*talk.Exchange]string{x1: "n2", x2: "n1"} {
		x.Up(other)
		x.Arbitrate(talk.Arbiter{Node: "n1", Term: 1})
	}
	time.Sleep(300 * time.Millisecond) // a new arbiter first waits for the other nodes' inventories
	alice, bob := newLeg(10101), newLeg(10102)
	sa, err := x1.Join(b.Context(), fusion.GroupTalk(groupA), alice, talk.JoinOptions{MayTalk: true})
	if err != nil {
		b.Fatal(err)
	}
	if _, err := x2.Join(b.Context(), fusion.GroupTalk(groupA), bob, talk.JoinOptions{}); err != nil {
		b.Fatal(err)
	}
	burst := fusion.ID{1}
	sa.Request(talk.Request{ID: burst, Precedence: fusion.Routine})
	p := voice.Packet{Codec: codec.Opus, Payload: []byte{opusTOC, 1, 2, 3}, Arrived: time.Now()}
	for bob.heard(burst) == 0 {
		sa.Push(&p)
	}
	b.ReportAllocs()
	for b.Loop() {
		p.Seq++
		p.Time += samplesPerPacket
		sa.Push(&p)
	}
}

func benchExchange(b *testing.B, self string, n talk.Nodes) *talk.Exchange {
	f := &fixture{rec: &recorder{ended: make(map[fusion.ID]string), count: make(map[fusion.ID]int)}}
	f.ids.Store(uint32(self[1]) << 16) // the digit of its name gives each node its own IDs
	f.voiceSwitch = voice.New(voice.Config{}, voice.Deps{})
	b.Cleanup(f.voiceSwitch.Close)
	d := f.deps()
	d.Self, d.Nodes = self, n
	x := talk.New(d)
	b.Cleanup(x.Close)
	return x
}
