package bits_test

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

func TestFieldsAreReadAsTheyWereWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		widths := rapid.SliceOfN(rapid.IntRange(1, 64), 0, 20).Draw(t, "widths")
		tail := rapid.SliceOf(rapid.Byte()).Draw(t, "tail")
		w := &bits.Packer{}
		var values []uint64
		for _, n := range widths {
			v := rapid.Uint64().Draw(t, "value") >> (64 - n)
			values = append(values, v)
			w.Bits(&v, n)
		}
		word := rapid.String().Filter(func(s string) bool { return len(s) < 256 }).Draw(t, "word")
		w.Octets(&word)
		r := bits.Read(append(w.Data, tail...))
		for i, n := range widths {
			v := uint64(0)
			if r.Bits(&v, n); v != values[i] {
				t.Fatalf("field %d of %d bits: %x, not %x", i, n, v, values[i])
			}
		}
		got := ""
		if r.Octets(&got); got != word || !bytes.Equal(r.Rest(), tail) || r.Bad || w.Bad {
			t.Fatalf("%q, not %q", got, word)
		}
	})
}

func TestWhatDoesNotFitIsBad(t *testing.T) {
	w := &bits.Packer{}
	v := uint64(8)
	if w.Bits(&v, 3); !w.Bad {
		t.Error("writing 8 into three bits doesn't set Bad")
	}
	long := string(make([]byte, 256))
	w = &bits.Packer{}
	if w.Octets(&long); !w.Bad {
		t.Error("writing a text of 256 octets doesn't set Bad")
	}
	r := bits.Read([]byte{1})
	if r.Bits(&v, 9); !r.Bad || v != 0 {
		t.Error("reading nine bits from one octet doesn't set Bad")
	}
	r = bits.Read([]byte{0x81})
	if r.Bits(&v, 1); r.Rest() != nil || !r.Bad {
		t.Error("a padding bit of 1 doesn't set Bad")
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte{1, 2, 3}, uint8(5))
	f.Fuzz(func(t *testing.T, data []byte, n uint8) {
		r := bits.Read(data)
		v, s := uint64(0), ""
		r.Bits(&v, int(n)%65)
		r.Octets(&s)
		r.Rest()
	})
}
