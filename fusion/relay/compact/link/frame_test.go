package link

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

var session = checksumContext{caller: true, own: 0x11223344, other: 0x55667788}

// The checksums were computed with Python's binascii.crc_hqx.
func TestGoldenFrames(t *testing.T) {
	for name, c := range map[string]struct {
		frame frame
		want  string
	}{
		"hello": {frame{kind: hello, epoch: 0x11223344, peerEpoch: 0x55667788, wantsAnswer: true}, "031122334455667788f455"},
		"poll":  {frame{kind: poll, endsTurn: true, polled: []transferID{{3, 1}, {4, 0}}}, "501304e68e"},
		"report": {frame{kind: report,
			entries: []entry{{transferID: transferID{1, 0}, complete: true},
				{transferID: transferID{2, 1}, base: 200, bitmap: []byte{0x05}}}}, "200f91c805dfd0"},
		"data": {frame{kind: data, transferID: transferID{5, 1}, last: true, index: 1, data: []byte("end")},
			"b501656e648c9a"},
	} {
		got := c.frame.append(nil, session)
		if hex.EncodeToString(got) != c.want {
			t.Errorf("%s: %x, want %s", name, got, c.want)
		}
		if f, ok := parse(got, session); !ok || !reflect.DeepEqual(f, c.frame) {
			t.Errorf("%s: read as %+v, %t", name, f, ok)
		}
	}
}

func TestChecksumIsTheOneOfTheStandard(t *testing.T) {
	if sum := bits.CRC16(0xffff, []byte("123456789")); sum != 0x29b1 { // CRC-16/CCITT-FALSE (IBM-3740)
		t.Errorf("%#x", sum)
	}
}

func TestAnAlteredFrameOrOneOfAnotherLifeIsNoise(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := frame{kind: data, transferID: transferID{3, 0}, last: true, index: 9,
			data: rapid.SliceOfN(rapid.Byte(), 1, fragmentSize).Draw(t, "data")}
		raw := f.append(nil, session)
		for _, l := range []checksumContext{{caller: false, own: session.own, other: session.other},
			{caller: true, own: session.own + 1, other: session.other},
			{caller: true, own: session.own, other: session.other ^ 1<<31}} {
			if _, ok := parse(raw, l); ok {
				t.Fatalf("the frame is accepted in session %+v", l)
			}
		}
		bad := bytes.Clone(raw)
		bit := rapid.IntRange(0, 8*len(raw)-1).Draw(t, "bit")
		bad[bit/8] ^= 1 << (bit % 8)
		if got, ok := parse(bad, session); ok {
			t.Fatalf("the frame is accepted with bit %d altered: %+v", bit, got)
		}
	})
}

func TestFragmentsTileAMessage(t *testing.T) {
	for _, n := range []int{1, 27, 28, 29, 56, 57, MaxMessage - 1, MaxMessage} {
		if got := fragments(n); got*fragmentSize < n || (got-1)*fragmentSize >= n || got > maxFragments {
			t.Errorf("%d octets: %d fragments", n, got)
		}
	}
	f := frame{kind: data, data: make([]byte, fragmentSize)}
	if size := len(f.append(nil, session)); size != FrameSize {
		t.Fatalf("a frame of %d octets", size)
	}
}

func TestANumberIsFoundNearAnother(t *testing.T) {
	for at := range 1000 {
		for to := at - 128; to < at+128; to++ {
			if got := unwrapIndex(at, uint8(to)); got != to {
				t.Fatalf("%d near %d: %d", to, at, got)
			}
		}
	}
}

// Whatever a Machine receives and whatever is lost, it sends no fragment while one of a more urgent message
// is ready.
func TestOfWhatCanBeSentTheMostUrgentGoes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		now := time.Unix(0, 0)
		m := New(Config{Caller: true, Epoch: 7})
		h := frame{kind: hello, epoch: 9, peerEpoch: 7}
		m.Receive(now, h.append(nil, checksumContext{own: 9, other: 7}))
		id := uint64(0)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			if rapid.Bool().Draw(t, "say") {
				id++
				if err := m.Send(now, id, fusion.Precedence(rapid.IntRange(0, 4).Draw(t, "level")), make([]byte, rapid.IntRange(1, 300).Draw(t, "size"))); err != nil {
					t.Fatal(err)
				}
			}
			best := levels
			for _, o := range m.active {
				if _, ok := o.nextIndex(m.maxInFlight); ok {
					best = min(best, int(o.level))
				}
			}
			for level, q := range m.queue {
				if len(q) > 0 && m.hasSlot(fusion.Precedence(level)) {
					best = min(best, level)
				}
			}
			raw := m.Next(now, FrameSize)
			if len(raw) == 0 || raw[0]&dataBit == 0 {
				now = now.Add(time.Second)
				continue
			}
			at := slices.IndexFunc(m.active, func(o *outgoing) bool { return o.transfer.slot == raw[0]&slotMask })
			if got := int(m.active[at].level); got != best {
				t.Fatalf("a fragment of level %d went, one of level %d could have", got, best)
			}
			now = now.Add(m.airTime(len(raw)))
			if in := rapid.IntRange(0, 3).Draw(t, "report"); in == 0 {
				o := m.active[rapid.IntRange(0, len(m.active)-1).Draw(t, "of")]
				f := frame{kind: report,
					entries: []entry{{transferID: o.transfer,
						base: uint8(rapid.IntRange(o.firstUnconfirmed, o.firstUnsent).Draw(t, "base"))}}}
				m.Receive(now, f.append(nil, checksumContext{own: 9, other: 7}))
			}
		}
	})
}

// FuzzReceive gives octets with a valid checksum to an end that is in a session.
func FuzzReceive(f *testing.F) {
	for _, x := range []frame{{kind: poll, polled: []transferID{{3, 1}}},
		{kind: report, entries: []entry{{transferID: transferID{0, 0}, base: 2, bitmap: []byte{1}}}},
		{kind: data, index: 77, data: make([]byte, fragmentSize)}, {kind: hello, epoch: 9, peerEpoch: 7, wantsAnswer: true}} {
		raw := x.append(nil, checksumContext{own: 9, other: 7})
		f.Add(raw[:len(raw)-crcSize])
	}
	f.Fuzz(func(t *testing.T, octets []byte) {
		all := octets
		for _, halfDuplex := range []bool{false, true} {
			octets = all[:min(len(all), 1000)]
			now := time.Unix(0, 0)
			m := New(Config{Caller: true, Epoch: 7, HalfDuplex: halfDuplex})
			h := frame{kind: hello, epoch: 9, peerEpoch: 7}
			m.Receive(now, h.append(nil, checksumContext{own: 9, other: 7}))
			if err := m.Send(now, 1, fusion.Routine, make([]byte, 300)); err != nil {
				t.Fatal(err)
			}
			for len(octets) > 0 {
				n := min(len(octets), 1+int(octets[0])%(FrameSize-crcSize))
				body := octets[:n]
				octets = octets[n:]
				l := checksumContext{own: 9, other: 7}
				if body[0]>>typeShift&3 == byte(hello) && body[0]&dataBit == 0 {
					l = checksumContext{}
				}
				m.Receive(now, binary.BigEndian.AppendUint16(bytes.Clone(body), checksum(body, l)))
				now = now.Add(time.Second)
				if x := m.Next(now, FrameSize); len(x) > FrameSize {
					t.Fatalf("a frame of %d octets", len(x))
				}
				m.Due(now)
			}
			for i := range m.incoming {
				if in := &m.incoming[i]; len(in.data) > MaxMessage || len(in.arrived) > maxFragments {
					t.Fatalf("slot %d holds %d octets", i, len(in.data))
				}
			}
		}
	})
}
