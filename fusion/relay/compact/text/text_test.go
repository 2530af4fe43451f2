package text

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/fnv"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/testbed/fault/thin"
)

func TestEmergencyMessagesAreSmall(t *testing.T) {
	c := NewCoder()
	total, plainTotal := 0, 0
	list := thin.Messages()
	for _, m := range list {
		out, err := c.Encode(m)
		if err != nil {
			t.Fatal(err)
		}
		gb := len(c.charset.append(nil, m))
		total, plainTotal = total+len(out), plainTotal+gb
		if len(out) > gb+1 {
			t.Errorf("%d octets, %d in GB 18030: %s", len(out), gb, m)
		}
		if back, err := c.Decode(out); err != nil || back != m {
			t.Errorf("%s: read as %q, %v", m, back, err)
		}
	}
	t.Logf("mean of %d messages: %.2f octets; GB 18030 %.2f", len(list), float64(total)/float64(len(list)), float64(plainTotal)/float64(len(list)))
	if len(list) != 30 || total > 24*len(list) {
		t.Errorf("%d messages, %d octets", len(list), total)
	}
}

func TestAnyTextIsReadAsItWasWritten(t *testing.T) {
	c, list := NewCoder(), thin.Messages()
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringMatching(`[一-龥0-9A-Z，。.]{0,80}`), rapid.SampledFrom(list)).Draw(t, "text")
		out, err := c.Encode(text)
		if err != nil {
			t.Fatal(err)
		}
		if gb := len(c.charset.append(nil, text)); len(out) > gb+1 {
			t.Fatalf("%d octets, %d in GB 18030", len(out), gb)
		}
		if back, err := c.Decode(out); err != nil || back != text {
			t.Fatalf("%x: %q, %v", out, back, err)
		}
		again, err := c.Encode(text)
		if err != nil || !bytes.Equal(again, out) {
			t.Fatalf("a second Encode gives %x, not %x", again, out)
		}
	})
}

func TestATextLeavesNothingBehind(t *testing.T) {
	c := NewCoder()
	before := c.model.sum()
	for _, m := range thin.Messages() {
		if _, err := c.Encode(m); err != nil {
			t.Fatal(err)
		}
	}
	for _, junk := range []string{"20", "2f0102030405060708", "3fffffffffffffffffffff"} {
		raw, _ := hex.DecodeString(junk)
		_, _ = c.Decode(raw)
	}
	if c.model.sum() != before {
		t.Error("encoding or decoding has changed the model")
	}
}

// sum is a checksum of everything that decides the model's predictions.
func (m *model) sum() uint64 {
	h := fnv.New64a()
	if err := errors.Join(binary.Write(h, binary.BigEndian, m.squash[:]), binary.Write(h, binary.BigEndian, m.stretch[:]), binary.Write(h, binary.BigEndian, &m.learnt)); err != nil {
		panic(err)
	}
	var b [10]byte
	for i, s := range m.table {
		if s.state != 0 {
			binary.BigEndian.PutUint32(b[:], uint32(i))
			binary.BigEndian.PutUint32(b[4:], s.key)
			binary.BigEndian.PutUint16(b[8:], s.state)
			h.Write(b[:])
		}
	}
	return h.Sum64()
}

const goldenModel = 0x3de79db49253c8f4

var golden = []struct{ text, code string }{
	{"", "00"}, {"收到", "2ddc8e"}, {"测试", "3c400c31"}, {"hello, world", "0068656c6c6f2c20776f726c64"}, {"请求增派救援力量，坐标28.4515N 119.7221E", "30516a703cb3f475675e80"}, {"丽水市莲都区老竹镇道路中断，被困12人", "323002159d3ed45ffaf0216c33f3584b69e448"}, {"😀é", "009439fc36a8a6"},
}

// goldenForeign was made by other software: the plain text with Python's codec, the deflated one with its
// zlib (wbits -15, zdict).
var goldenForeign = map[string]string{"00b2e2cad4": "测试", "4023aa5d0100": "水位超警戒0.8米，正在上涨，请加强巡查"}

// Version 1 is frozen, so these must never change.
func TestGoldenTexts(t *testing.T) {
	c := NewCoder()
	if sum := c.model.sum(); sum != goldenModel {
		t.Errorf("the primed model is %#x, not %#x", sum, uint64(goldenModel))
	}
	for _, v := range golden {
		out, err := c.Encode(v.text)
		if err != nil || hex.EncodeToString(out) != v.code {
			t.Errorf("%q: %x, %v, want %s", v.text, out, err, v.code)
		}
	}
	for code, text := range goldenForeign {
		raw, _ := hex.DecodeString(code)
		if got, err := c.Decode(raw); err != nil || got != text {
			t.Errorf("%s: %q, %v, want %q", code, got, err, text)
		}
	}
}

func TestDeflateIsRead(t *testing.T) {
	c := NewCoder()
	text := strings.Repeat("坐标28.4515N 119.7221E；", 600)
	out, err := c.Encode(text)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d octets by coder %d", len(out), out[0]>>methodShift)
	raw, err := c.deflate(c.charset.append(nil, text))
	if err != nil {
		t.Fatal(err)
	}
	if back, err := c.Decode(raw); err != nil || back != text {
		t.Errorf("%d octets, %v", len(back), err)
	}
	if _, err := c.Decode(raw[:len(raw)-1]); err == nil {
		t.Error("a truncated text is accepted")
	}
}

func TestWhatIsNoTextIsRefused(t *testing.T) {
	c := NewCoder()
	if _, err := c.Encode("\xff"); !errors.Is(err, ErrNotText) {
		t.Error(err)
	}
	if _, err := c.Encode(strings.Repeat("a", MaxText+1)); !errors.Is(err, ErrTooLarge) {
		t.Error(err)
	}
	for code, want := range map[string]error{"": ErrMalformed, "01": ErrMalformed, "00ff": ErrMalformed, "00b2": ErrMalformed, "60": ErrVersion, "e1": ErrVersion, "4100": ErrMalformed} {
		raw, _ := hex.DecodeString(code)
		if got, err := c.Decode(raw); !errors.Is(err, want) {
			t.Errorf("%s: %q, %v, want %v", code, got, err, want)
		}
	}
	out, err := c.Encode(thin.Messages()[0])
	if err != nil {
		t.Fatal(err)
	}
	if got, err := c.Decode(append(out, 1, 2, 3, 4, 5, 6)); err == nil {
		t.Errorf("a text with trailing octets is accepted: %q", got)
	}
	if _, err := c.Decode(make([]byte, MaxEncoded+1)); !errors.Is(err, ErrTooLarge) {
		t.Error(err)
	}
}

func TestTheLongestTextIsReadAsItWasWritten(t *testing.T) {
	c := NewCoder()
	var b strings.Builder
	for r := rune(0x4e00); b.Len()+3 <= MaxText; r++ {
		b.WriteRune(r)
	}
	out, err := c.Encode(b.String())
	if err != nil {
		t.Fatal(err)
	}
	if back, err := c.Decode(out); err != nil || back != b.String() {
		t.Fatal(len(back), err)
	}
}

// Floating-point operations may be fused on one machine and not on another.
func TestTheCoderComputesWithIntegersOnly(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil || len(files) < 4 {
		t.Fatal(files, err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		set := token.NewFileSet()
		f, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch x := n.(type) {
			case *ast.BasicLit:
				if x.Kind == token.FLOAT || x.Kind == token.IMAG || x.Kind == token.STRING && x.Value == `"math"` {
					t.Errorf("%s: %s", set.Position(x.Pos()), x.Value)
				}
			case *ast.Ident:
				if x.Name == "float32" || x.Name == "float64" || x.Name == "complex128" {
					t.Errorf("%s: %s", set.Position(x.Pos()), x.Name)
				}
			}
			return true
		})
	}
}

func FuzzDecode(f *testing.F) {
	c := NewCoder()
	for _, m := range append(thin.Messages()[:3], "", "hello", strings.Repeat("水位上涨", 30)) {
		out, err := c.Encode(m)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(out)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := c.Decode(data)
		if err != nil || len(text) > MaxText {
			return
		}
		out, err := c.Encode(text)
		if err != nil {
			t.Fatal(err)
		}
		if back, err := c.Decode(out); err != nil || back != text {
			t.Fatalf("%q, then %q, %v", text, back, err)
		}
	})
}

func BenchmarkEncode(b *testing.B) {
	c := NewCoder()
	m := thin.Messages()[0]
	for b.Loop() {
		if _, err := c.Encode(m); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkNewCoder(b *testing.B) {
	for b.Loop() {
		NewCoder()
	}
}
