package compact_test

import (
	"bytes"
	"crypto/ecdh"
	"crypto/sha256"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	village            fusion.Site = 1676
	county             fusion.Site = 12
	villageIncarnation             = 3<<32 | 0xdeadbeef
	countyIncarnation              = 7<<32 | 0x12345678
)

var now = time.Date(2026, 8, 1, 5, 30, 0, 0, time.UTC)

// message has the same CBOR keys as package state's payload.
type message struct {
	From     fusion.Number   `cbor:"1,keyasint"`
	Position fusion.Number   `cbor:"2,keyasint,omitempty"`
	To       []fusion.Number `cbor:"3,keyasint"`
	Text     string          `cbor:"4,keyasint,omitempty"`
	Files    []string        `cbor:"5,keyasint,omitempty"`
	Sign     bool            `cbor:"6,keyasint,omitempty"`
}

func key(t testing.TB, seed byte) *ecdh.PrivateKey {
	t.Helper()
	k, err := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{seed}, 32))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// pair holds both ends of the direction from the village to the county.
type pair struct {
	ctx    compact.Context
	coder  *text.Coder
	sealer *compact.Sealer
}

func newPair(t testing.TB, shortTag bool) *pair {
	t.Helper()
	out, _, err := compact.Keys(village, key(t, 1), county, key(t, 2).PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	p := &pair{coder: text.NewCoder(), ctx: compact.Context{From: village, To: county, Incarnation: villageIncarnation, Key: out, ShortTag: shortTag,
		Station: fusion.NewNumber(village, 1), Desk: fusion.NewNumber(county, 100), By: "field"}}
	p.sealer = compact.NewSealer(p.ctx, p.coder)
	return p
}

func (p *pair) opener(taken op.Ranges) *compact.Opener {
	return compact.NewOpener(p.ctx, countyIncarnation, p.coder, taken)
}

// thinMessageOp returns a message that was written for a thin bearer.
func thinMessageOp(t testing.TB, seq uint64, m message, level fusion.Precedence) *op.Op {
	t.Helper()
	payload, err := command.Marshal(&m)
	if err != nil {
		t.Fatal(err)
	}
	at := now.Add(-time.Minute).UnixMilli()
	o := &op.Op{ID: compact.ThinID(village, villageIncarnation, county, seq), Origin: village, Incarnation: villageIncarnation, HLC: uint64(clock.At(at)), At: at, Type: op.MessageSent, Version: 1,
		Precedence: uint8(level), Audience: []op.Sequence{{Site: county, Seq: seq}}, By: "field", Payload: payload}
	if level <= fusion.Flash {
		o.Lifetime = 72 * 3600
	}
	return o
}

func TestBothEndsHaveTheSameKeys(t *testing.T) {
	a, b := key(t, 1), key(t, 2)
	out, in, err := compact.Keys(village, a, county, b.PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	out2, in2, err := compact.Keys(county, b, village, a.PublicKey().Bytes())
	if err != nil || !bytes.Equal(out, in2) || !bytes.Equal(in, out2) || bytes.Equal(in, out) {
		t.Fatal("the two ends' keys don't match, or both directions have the same", err)
	}
	if _, _, err := compact.Keys(village, a, county, make([]byte, 32)); err == nil {
		t.Error("a key of small order was accepted")
	}
	if _, _, err := compact.Keys(village, a, county, []byte("short")); err == nil {
		t.Error("a key that is too short was accepted")
	}
}

func TestFramesAreSmall(t *testing.T) {
	hundred := bytes.Repeat([]byte("x"), 100)
	for _, c := range []struct {
		name        string
		shortTag    bool
		maxOverhead int
		frame       func(t *testing.T, p *pair) (frame []byte, payloadSize int)
	}{
		{"a message between two numbers", false, 17, func(t *testing.T, p *pair) ([]byte, int) { return p.roundTrip(t, 1676*10000+77, 12*10000+345) }},
		{"with a tag of 4 octets", true, 13, func(t *testing.T, p *pair) ([]byte, int) { return p.roundTrip(t, 1676*10000+77, 12*10000+345) }},
		{"a message of the station", false, 14, func(t *testing.T, p *pair) ([]byte, int) { return p.roundTrip(t, 1676*10000+1, 12*10000+100) }},
		{"a bundle of 100 octets", false, 17, func(t *testing.T, p *pair) ([]byte, int) {
			b := bundle.New(bundle.Primary{CRC: bundle.CRC32C, Destination: bundle.IPN(uint32(county), 1), Source: bundle.Site(village),
				Created: bundle.Timestamp{Time: bundle.DTNTimeOf(now), Seq: 3}, Lifetime: 72 * 3600 * 1000}, hundred)
			b.SetPrecedence(fusion.Flash)
			frame, err := p.sealer.Bundle(now, b)
			if err != nil {
				t.Fatal(err)
			}
			got, err := p.opener(nil).Open(now, frame)
			if err != nil || !same(t, got.Bundle, b) {
				t.Fatal(got, err)
			}
			return frame, 100
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			frame, payloadSize := c.frame(t, newPair(t, c.shortTag))
			t.Logf("%d octets of overhead for a payload of %d", len(frame)-payloadSize, payloadSize)
			if got := len(frame) - payloadSize; got > c.maxOverhead {
				t.Errorf("%d octets of overhead, want at most %d", got, c.maxOverhead)
			}
		})
	}
}

func same(t testing.TB, a, b *bundle.Bundle) bool {
	t.Helper()
	x, err := a.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	y, err := b.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	return bytes.Equal(x, y)
}

// roundTrip seals a flash message and checks that it can be opened.
func (p *pair) roundTrip(t *testing.T, from, to fusion.Number) (frame []byte, payloadSize int) {
	t.Helper()
	words := "请求增派救援力量"
	o := thinMessageOp(t, 500, message{From: from, To: []fusion.Number{to}, Text: words}, fusion.Flash)
	frame, err := p.sealer.Op(now, o, 480)
	if err != nil {
		t.Fatal(err)
	}
	got, err := p.opener(op.Span(1, 490)).Open(now.Add(time.Hour), frame)
	if err != nil || !reflect.DeepEqual(got.Op, o) {
		t.Fatalf("%+v, %v", got.Op, err)
	}
	code, err := p.coder.Encode(words)
	if err != nil {
		t.Fatal(err)
	}
	return frame, len(code)
}

func TestAnyOpIsExpandedWithoutLoss(t *testing.T) {
	p := newPair(t, false)
	rapid.Check(t, func(t *rapid.T) {
		ackedTo := rapid.Uint64Range(0, 1<<20).Draw(t, "whole")
		seq := ackedTo + rapid.Uint64Range(1, 5000).Draw(t, "seq")
		o := &op.Op{Origin: village, Incarnation: villageIncarnation, Type: op.MessageSent, Version: 1, Audience: []op.Sequence{{Site: county, Seq: seq}}, By: "field"}
		o.At = (now.Unix() - rapid.Int64Range(-1000, 400000).Draw(t, "age")) * 1000
		o.HLC = uint64(clock.At(o.At))
		o.ID = compact.ThinID(village, villageIncarnation, county, seq)
		o.Precedence = uint8(rapid.IntRange(0, 4).Draw(t, "level"))
		o.Lifetime = rapid.SampledFrom([]uint32{0, 72 * 3600, 24 * 3600, 77}).Draw(t, "lifetime")
		m := message{From: fusion.NewNumber(village, rapid.Uint16Range(0, 9999).Draw(t, "from")), To: []fusion.Number{fusion.NewNumber(county, rapid.Uint16Range(0, 9999).Draw(t, "to"))},
			Text: rapid.SampledFrom([]string{"收到", "hello", strings.Repeat("水", 200), ""}).Draw(t, "text"), Sign: rapid.Bool().Draw(t, "sign")}
		for range rapid.IntRange(0, 3).Draw(t, "oddities") {
			addIrregularity(t, o, &m)
		}
		payload, err := command.Marshal(&m)
		if err != nil {
			t.Fatal(err)
		}
		o.Payload = payload
		frame, err := p.sealer.Op(now, o, ackedTo)
		if err != nil {
			t.Fatal(err)
		}
		skew := time.Duration(rapid.Int64Range(-86400, 86400).Draw(t, "skew")) * time.Second
		got, err := p.opener(op.Span(1, ackedTo+rapid.Uint64Range(0, min(seq-ackedTo-1, 2000)).Draw(t, "here"))).Open(now.Add(skew), frame)
		if err != nil {
			t.Fatal(err)
		}
		a, _ := command.Marshal(got.Op)
		if b, _ := command.Marshal(o); !bytes.Equal(a, b) {
			t.Fatalf("%+v\n%+v", got.Op, o)
		}
	})
}

// addIrregularity changes something that the short rules leave out.
func addIrregularity(t *rapid.T, o *op.Op, m *message) {
	switch rapid.IntRange(0, 10).Draw(t, "odd") {
	case 0:
		o.ID = fusion.ID{9}
	case 1:
		o.At++
	case 2:
		o.HLC += 77
	case 3:
		o.By = "张"
	case 4:
		o.Exercise = "演练"
	case 5:
		o.Flags = 3
	case 6:
		m.Position = 120000
	case 7:
		m.To = append(m.To, 50001)
	case 8:
		m.Files = []string{"x"}
	case 9:
		o.Audience = append(o.Audience, op.Sequence{Site: county + 1, Seq: 4})
	case 10:
		o.Version = 2
	}
}

func TestAcknowledgementsAndVoidsAreExpandedWithoutLoss(t *testing.T) {
	p := newPair(t, false)
	rapid.Check(t, func(t *rapid.T) {
		var r op.Ranges
		for _, n := range rapid.SliceOfN(rapid.Uint64Range(1, 300), 1, 20).Draw(t, "numbers") {
			r = r.Add(n)
		}
		a := &op.Ack{By: village, ByIncarnation: villageIncarnation, Origin: county, Incarnation: countyIncarnation, Numbers: r}
		frame, err := p.sealer.Ack(a)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := p.opener(nil).Open(now, frame); err != nil || !reflect.DeepEqual(got.Ack, a) {
			t.Fatal(got.Ack, err)
		}
		v := &op.Void{Origin: village, Incarnation: villageIncarnation, Dest: county, Numbers: r}
		if frame, err = p.sealer.Void(v); err != nil {
			t.Fatal(err)
		}
		if got, err := p.opener(nil).Open(now, frame); err != nil || !reflect.DeepEqual(got.Void, v) {
			t.Fatal(got.Void, err)
		}
	})
}

func TestAnyBundleIsExpandedWithoutLoss(t *testing.T) {
	p := newPair(t, false)
	rapid.Check(t, func(t *rapid.T) {
		b := bundle.New(bundle.Primary{CRC: bundle.CRCType(rapid.IntRange(0, 2).Draw(t, "crc")), Destination: bundle.IPN(rapid.SampledFrom([]uint32{uint32(county), 5}).Draw(t, "to"), rapid.Uint64Range(0, 8).Draw(t, "service")),
			Source: bundle.IPN(uint32(village), rapid.Uint64Range(0, 8).Draw(t, "from")), ReportTo: rapid.SampledFrom([]bundle.EID{{}, bundle.Site(village), bundle.Site(county)}).Draw(t, "report"),
			Created:  bundle.Timestamp{Time: bundle.DTNTimeOf(now.Add(time.Duration(rapid.Int64Range(-1e6, 1e6).Draw(t, "age")) * time.Second)), Seq: rapid.Uint64Range(0, 5000).Draw(t, "seq")},
			Lifetime: rapid.SampledFrom([]uint64{0, 1, 72 * 3600 * 1000, 86400000, 366 * 24 * 3600 * 1000}).Draw(t, "lifetime")}, rapid.SliceOf(rapid.Byte()).Draw(t, "payload"))
		b.SetPrecedence(fusion.Precedence(rapid.IntRange(0, 4).Draw(t, "level")))
		if rapid.Bool().Draw(t, "hops") {
			b.SetHops(30, 1)
		}
		frame, err := p.sealer.Bundle(now, b)
		if err != nil {
			t.Fatal(err)
		}
		got, err := p.opener(nil).Open(now, frame)
		if err != nil {
			t.Fatal(err)
		}
		x, _ := got.Bundle.Append(nil)
		if y, _ := b.Append(nil); !bytes.Equal(x, y) {
			t.Fatalf("%x, not %x", x, y)
		}
	})
}

// TestAMessageToATerminalIsSmall uses an op as package state makes it for a message that was written at the
// terminal's home site: both ends can compute its ID.
func TestAMessageToATerminalIsSmall(t *testing.T) {
	home, terminal := fusion.Site(12), fusion.NewNumber(12, 811).Terminal()
	out, _, err := compact.Keys(home, key(t, 1), terminal, key(t, 2).PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	ctx, coder := compact.Context{From: home, To: terminal, Incarnation: countyIncarnation, Key: out}, text.NewCoder()
	id := fusion.ID{1, 2, 3}
	sum := sha256.Sum256(append(append([]byte("op\x00"), id[:]...), "mail "+id.String()+" to "+terminal.Unit().String()...))
	payload, err := command.Marshal(map[int]any{1: id, 2: fusion.NewNumber(12, 1), 4: []fusion.Number{terminal.Unit()}, 5: "收到，坚守待援"})
	if err != nil {
		t.Fatal(err)
	}
	at := now.UnixMilli() - 1234
	o := &op.Op{ID: fusion.ID(sum[:16]), Origin: home, Incarnation: countyIncarnation, HLC: uint64(clock.At(at)) + 3, At: at, Type: op.MailSent, Version: 1, Precedence: uint8(fusion.Flash), Lifetime: 72 * 3600,
		Audience: []op.Sequence{{Site: terminal, Seq: 9}}, By: "wang", Payload: payload}
	frame, err := compact.NewSealer(ctx, coder).Op(now, o, 3)
	if err != nil {
		t.Fatal(err)
	}
	got, err := compact.NewOpener(ctx, 1, coder, op.Span(1, 8)).Open(now, frame)
	if err != nil || !reflect.DeepEqual(got.Op, o) {
		t.Fatalf("%+v, %v", got.Op, err)
	}
	code, _ := coder.Encode("收到，坚守待援")
	if overhead := len(frame) - len(code); overhead > 45 {
		t.Errorf("%d octets are around the text", overhead)
	}
}
