package dmr

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/transports/trunk370/dmr/fec"
)

// TestBitsOnTheAir compares bursts with pinned bits. The idle message is from the standard. The others were
// made by this code, after it had read recordings of real radios without a wrong bit and had written the same
// bits again.
func TestBitsOnTheAir(t *testing.T) {
	w := NewWriter(Base, 1, Call{Source: 2001, Destination: 1001}, "")
	w.Voice([3]Frame{})
	b, _ := w.Voice([3]Frame{{1}, {2}, {3}})
	text, err := Text{Address{Source: 2001, Destination: 1001, Group: true}, Standard, "OK"}.Packet(1)
	if err != nil {
		t.Fatal(err)
	}
	data, err := text.Bursts(Mobile.Data(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, want string
		got        Burst
	}{
		{"idle", "53c25eaba8671dc7383bd936025dff57d75df5d4b7f6e465171b48ca6d4fc610b4", NewIdle(0)},
		{"header", "01a60b0c00843ad86840fe40c46dff57d75df5de304803f8441093c104c3448091", w.Header()},
		{"voice B", "010000000000000000020000000130a030a0391000000000030000000000000000", b},
		{"terminator", "01c90bd800343aa06830fee0c4adff57d75df5d9655c00c043709f810cc35d80a2", w.End()},
		{"preamble", "40ce43458df40f242a89d03084cd5d7f77fd757acbc664e8e358422499150b936c", data[0]},
		{"data header", "0b5d84282422412295758d62058d5d7f77fd757338180508131c02a540009201f6", data[1]},
		{"data", "0049a159029410ac0480d84205ed5d7f77fd757095200184409001421ac5090003", data[2]},
	} {
		if got := hex.EncodeToString(c.got[:]); got != c.want {
			t.Errorf("%s is\n%s, want\n%s", c.name, got, c.want)
		}
	}
}

func TestCallGoesThrough(t *testing.T) {
	for _, side := range []Side{Base, Mobile} {
		call := Call{Source: 0xABCDEF, Destination: 1001, Unit: side == Mobile, Options: Emergency | 2}
		w := NewWriter(side, 7, call, "指挥一号")
		header := w.Header()
		typ, ok := header.SlotType()
		if !ok || typ != (SlotType{7, VoiceHeader}) {
			t.Fatal(typ, ok)
		}
		lc, ok := header.VoiceLC(VoiceHeader)
		if got, isCall := lc.Call(); !ok || !isCall || got != call {
			t.Fatal(got, ok)
		}
		var collector Collector
		var names Namer
		name, calls := "", 0
		for i := range 8 * Superframe {
			frames := [3]Frame{{byte(i), 1, 2, 3, 0xA5, 5, 6, 7, 8}, {0xFF}, {8: byte(i)}}
			b, index := w.Voice(frames)
			if b.Frames() != frames || index != i%Superframe {
				t.Fatal("speech was changed")
			}
			sync, synced := b.Sync()
			if synced != (index == 0) || synced && !sync.Voice() {
				t.Fatal(index, sync, synced)
			}
			if index == 0 {
				continue
			}
			emb, fragment, ok := b.Embedded()
			if !ok || emb.Colour != 7 {
				t.Fatal(emb, ok)
			}
			if lc, ok := collector.Add(emb, fragment); ok {
				if got, isCall := lc.Call(); isCall && got == call {
					calls++
				}
				if n, whole := names.Add(lc); whole {
					name = n
				}
			}
		}
		if calls < 4 || name != "指挥一号" || !w.Whole() {
			t.Errorf("the speech carries the call %d times, and the alias %q", calls, name)
		}
		end := w.End()
		if lc, ok := end.VoiceLC(Terminator); !ok || lc != call.LC() {
			t.Error(lc, ok)
		}
		if _, ok := end.VoiceLC(VoiceHeader); ok {
			t.Error("a terminator is taken for a header")
		}
	}
}

func TestCollectorWantsAllPartsInOrder(t *testing.T) {
	w := NewWriter(Base, 1, Call{Source: 1, Destination: 2}, "")
	var bursts []Burst
	for range 2 * Superframe {
		b, _ := w.Voice([3]Frame{})
		bursts = append(bursts, b)
	}
	for name, c := range map[string]struct {
		order []int
		want  bool
	}{
		"whole":             {[]int{1, 2, 3, 4}, true},
		"from the middle":   {[]int{3, 4, 5, 7, 8, 9, 10}, true},
		"without its first": {[]int{2, 3, 4}, false},
		"one is missing":    {[]int{1, 2, 4}, false},
		"two firsts":        {[]int{1, 1, 2, 3, 4}, true},
	} {
		var collector Collector
		got := false
		for _, i := range c.order {
			emb, fragment, _ := bursts[i].Embedded()
			_, ok := collector.Add(emb, fragment)
			got = got || ok
		}
		if got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAliasIsCutToWhatFits(t *testing.T) {
	for name, want := range map[string]string{
		"":                              "",
		"Zhang San":                     "Zhang San",
		"岩坦镇应急办":                        "岩坦镇应急办",
		strings.Repeat("0123456789", 4): "0123456789012345678901234567890",
		strings.Repeat("永嘉县岩坦镇山早村", 2):         "永嘉县岩坦镇山早村永嘉县岩",
		strings.Repeat("一", 12) + "\U0001F6A8": strings.Repeat("一", 12),
		"4602002 hb3/1 · Ｋ１":                   "4602002 hb3/1 . K1",
		"José–Ø":                               "Jose-?",
		"买买提·吐尔逊":                              "买买提.吐尔逊", // sent as UTF-16, where U+00B7 crashes MMDVMHost
	} {
		var namer Namer
		got := ""
		for _, lc := range Alias(name) {
			if n, ok := namer.Add(lc); ok {
				got = n
			}
		}
		if got != want {
			t.Errorf("%q became %q, want %q", name, got, want)
		}
	}
}

func TestPositionIsReadAsItWasWritten(t *testing.T) {
	for _, want := range []Place{{28.0235, 120.5012, 20}, {-33.9, -151.2, 2}, {0.5, -0.5, 0}} {
		got, ok := want.LC().Place()
		if !ok || math.Abs(got.Latitude-want.Latitude) > 2e-5 || math.Abs(got.Longitude-want.Longitude) > 2e-5 || got.Accuracy != want.Accuracy {
			t.Errorf("%+v became %+v, %v", want, got, ok)
		}
	}
	for what, lc := range map[string]LC{"no fix": {0: 8, 2: 14}, "somewhere on earth": {0: 8, 2: 6 << 1, 3: 1, 6: 1}, "a call": {0: 0, 3: 1, 6: 1}} {
		if got, ok := lc.Place(); ok {
			t.Errorf("%s: %+v", what, got)
		}
	}
}

func TestTextsGoThroughInEveryDialect(t *testing.T) {
	for _, dialect := range []Dialect{Standard, Motorola, Hytera} {
		for _, body := range []string{"撤离到学校", "Evacuate now", "第3组: 水位 2.4 m", strings.Repeat("水", MaxText)} {
			sent := Text{Address{Source: 2001, Destination: 1001, Group: true}, dialect, body}
			p, err := sent.Packet(3)
			if err != nil {
				t.Fatal(err)
			}
			bursts, err := p.Bursts(BaseData, 1, 3)
			if err != nil {
				t.Fatal(err)
			}
			got, ok := assemble(bursts)
			if !ok {
				t.Fatalf("dialect %d: no packet", dialect)
			}
			if text, ok := ReadText(got); !ok || text != sent {
				t.Errorf("dialect %d: %+v, %v", dialect, text, ok)
			}
		}
	}
	if _, err := (Text{Body: strings.Repeat("水", MaxText+1)}).Packet(0); err == nil {
		t.Error("a text that is too long was taken")
	}
}

func assemble(bursts []Burst) (p Packet, ok bool) {
	var a Assembler
	for i := range bursts {
		typ, _ := bursts[i].SlotType()
		if got, whole := a.Add(typ.Type, &bursts[i]); whole {
			p, ok = got, true
		}
	}
	return p, ok
}

func TestConfirmedPacketIsCompletedByItsRepetition(t *testing.T) {
	sent := Packet{Address: Address{Source: 5, Destination: 6}, Format: Confirmed, Service: IP, Sequence: 5, Wanted: true, Body: []byte(strings.Repeat("confirmed ", 5))}
	bursts, err := sent.Bursts(MobileData, 2, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got, ok := assemble(bursts); !ok || string(got.Body) != string(sent.Body) || got.Sequence != 5 || !got.Wanted {
		t.Fatalf("%+v %v", got, ok)
	}
	// The packet is sent twice, each time with another block damaged.
	first, second := append([]Burst(nil), bursts...), append([]Burst(nil), bursts...)
	for i := range 12 {
		first[2][i], second[4][i] = 0xA5, 0x5A
	}
	if _, ok := assemble(first); ok {
		t.Error("a packet with a hole was taken")
	}
	if got, ok := assemble(append(first, second...)); !ok || string(got.Body) != string(sent.Body) {
		t.Errorf("%+v %v", got, ok)
	}
}

func TestPacketAtRate34IsRead(t *testing.T) {
	body := []byte(strings.Repeat("three quarters, ", 3))
	for _, format := range []Format{Unconfirmed, Confirmed} {
		p := Packet{Address: Address{Source: 5, Destination: 6}, Format: format, Service: IP}
		size := p.blockSize(Rate34)
		whole := make([]byte, 4*size)
		copy(whole, body)
		binary.LittleEndian.PutUint32(whole[len(whole)-4:], fec.CRC32(whole[:len(whole)-4]))
		bursts := []Burst{NewControl(MobileData, SlotType{1, DataHeader}, p.header(4, len(whole)-4-len(body)))}
		for i := range 4 {
			part := whole[i*size : (i+1)*size]
			var block [18]byte
			if copy(block[18-size:], part); format == Confirmed {
				binary.BigEndian.PutUint16(block[:], uint16(i)<<9|fec.CRC9(part, byte(i))^fec.MaskRate34)
			}
			bursts = append(bursts, data(MobileData, SlotType{1, Rate34}, fec.EncodeTrellis(block)))
		}
		if got, ok := assemble(bursts); !ok || string(got.Body) != string(body) {
			t.Errorf("format %d: %q %v", format, got.Body, ok)
		}
	}
}

func TestOrdinaryPacketWithABrokenBlockIsRefused(t *testing.T) {
	p, _ := Text{Address: Address{Source: 1, Destination: 2}, Body: "水位上涨"}.Packet(1)
	bursts, _ := p.Bursts(BaseData, 1, 0)
	bursts[2] = bursts[3]
	if _, ok := assemble(bursts); ok {
		t.Error("a wrong block was taken")
	}
	if _, ok := assemble(bursts[1:]); ok {
		t.Error("blocks without a header were taken")
	}
}

func FuzzBurst(f *testing.F) {
	f.Add(make([]byte, 33), byte(0))
	idle := NewIdle(1)
	f.Add(idle[:], byte(Idle))
	p, _ := Text{Address: Address{Source: 1, Destination: 2}, Body: "a"}.Packet(1)
	bursts, _ := p.Bursts(BaseData, 1, 1)
	var all []byte
	for _, b := range bursts {
		all = append(all, b[:]...)
	}
	f.Add(all, byte(DataHeader))
	f.Fuzz(func(t *testing.T, octets []byte, kind byte) {
		var a Assembler
		var c Collector
		var n Namer
		for ; len(octets) >= len(Burst{}); octets = octets[len(Burst{}):] {
			b := Burst(octets[:len(Burst{})])
			b.Sync()
			typ, ok := b.SlotType()
			if !ok {
				typ.Type = DataType(kind)
			}
			if p, ok := a.Add(typ.Type, &b); ok {
				ReadText(p)
			}
			b.VoiceLC(typ.Type)
			emb, fragment, _ := b.Embedded()
			if lc, ok := c.Add(emb, fragment); ok {
				n.Add(lc)
			}
			n.Add(LC(b[:9]))
			frames := b.Frames()
			before := b
			if b.SetFrames(frames); b != before {
				t.Fatal("SetFrames(Frames()) changes the burst")
			}
		}
	})
}

func FuzzText(f *testing.F) {
	for _, dialect := range []Dialect{Standard, Motorola, Hytera} {
		p, _ := Text{Dialect: dialect, Body: "到达 OK"}.Packet(1)
		f.Add(byte(p.Format), byte(p.Service), p.Coding, p.Body)
	}
	f.Fuzz(func(t *testing.T, format, service, coding byte, body []byte) {
		ReadText(Packet{Format: Format(format), Service: Service(service), Coding: coding, Body: body})
	})
}
