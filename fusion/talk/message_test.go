package talk

import (
	"bytes"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func FuzzDecodeWord(f *testing.F) {
	for _, msg := range []nodeMessage{
		{Epoch: 3, Inventory: &inventory{Seats: []seatInfo{{ID: fusion.ID{1}, Talk: fusion.GroupTalk(10001),
			Name: "张三"}}, Pending: []floorRequest{{Kind: floor.Request}}}},
		{Floor: []floorMessage{{Type: floor.FloorTaken, To: []fusion.ID{{1}, {2}}}}},
		{States: &stateList{List: []sharedState{{State: State{Talk: fusion.GroupTalk(10001)}}}, All: true}},
		{Begin: &burstStart{Burst: fusion.ID{1}}}, {End: &burstEnd{Burst: fusion.ID{1}}},
		{Journal: &journalEntry{At: 1}}, {Refuse: true},
	} {
		b, err := encodeMessage(msg)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		msg, err := decodeMessage(b)
		if err != nil {
			return
		}
		if _, err := encodeMessage(msg); err != nil {
			t.Fatalf("a decoded message can't be encoded: %v", err)
		}
	})
}

func FuzzParseFrame(f *testing.F) {
	f.Add(appendFrame(nil, fusion.ID{1}, &voice.Packet{Codec: codec.Opus, Marker: true, Seq: 7, Time: 960, Payload: []byte{0x48}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		var p voice.Packet
		if parseFrame(b, &p) != nil {
			return
		}
		again := appendFrame(nil, fusion.ID(b[:frameBurstIDSize]), &p)
		if b[frameFlagsOffset] <= frameMarker && !bytes.Equal(again, b) { // unknown flags are dropped
			t.Fatalf("%x became %x", b, again)
		}
	})
}
