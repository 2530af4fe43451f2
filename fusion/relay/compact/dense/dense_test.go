package dense_test

import (
	"bytes"
	"encoding/hex"
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/dense"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const now = 1_800_000_000_000

var known = dense.Context{At: now, Bases: [2]uint64{30000, 40000}, Known: []any{[]byte("an ID")}}

type plain struct{}

func (plain) Encode(s string) ([]byte, error) { return []byte(s), nil }
func (plain) Decode(b []byte) (string, error) { return string(b), nil }

func cbor(v any) []byte {
	data, _ := command.Marshal(v)
	return data
}

func write(t rapid.TB, data []byte) []byte {
	var p bits.Packer
	texts, err := dense.Write(&p, known, plain{}, data)
	if err != nil {
		t.Fatal(err)
	}
	return append(p.Data, texts...)
}

func values(depth int) *rapid.Generator[any] {
	kinds := []*rapid.Generator[any]{
		rapid.Uint64Max(math.MaxUint64 - 1).AsAny(), rapid.Int64().AsAny(), rapid.Float64().AsAny(),
		rapid.Int64Range(now-1e10, now+1e10).AsAny(), rapid.Int64Range(now/1000-1e7, now/1000+1e7).AsAny(),
		rapid.IntRange(29000, 60000).AsAny(), rapid.String().AsAny(), rapid.SliceOf(rapid.Byte()).AsAny(),
		rapid.SampledFrom([]any{nil, true, "救命\n", 120.123456, -0.5, []byte("an ID"), "00ff00ff00ff00ff"}),
	}
	if depth > 0 {
		inner := values(depth - 1)
		kinds = append([]*rapid.Generator[any]{rapid.SliceOfN(inner, 0, 5).AsAny(), rapid.Map(inner, cbor).AsAny(),
			rapid.MapOfN(rapid.IntRange(-1, 99), inner, 0, 5).AsAny(), rapid.MapOfN(rapid.String(), inner, 0, 5).AsAny()},
			kinds...)
	}
	return rapid.OneOf(kinds...)
}

func TestReadReturnsWhatWasWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		data := cbor(values(3).Draw(t, "value"))
		if got, err := dense.Read(bits.Read(write(t, data)), known, plain{}); err != nil || !bytes.Equal(got, data) {
			t.Fatalf("%x became %x: %v", data, got, err)
		}
	})
}

var sample = cbor(map[int]any{1: []byte("an ID"), 2: 40201, 3: "SOS", 6: 28.153219, 8: now - 20, 9: now/1000 + 60,
	10: cbor([]any{"SOS", "public", 7, -1, []byte{0xff}, "00ff00ff00ff00ff", map[string]bool{"a": true}})})

func TestTheCodeStaysAsOtherSitesKnowIt(t *testing.T) {
	const want = "9803ec9f6493def556cac1e39d21d6f95780625c303e820e23ffcc100ff00ff00ff00fff610840534f530a61"
	if got := hex.EncodeToString(write(t, sample)); got != want {
		t.Errorf("%s", got)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(write(f, sample))
	f.Fuzz(func(t *testing.T, code []byte) {
		if data, _ := dense.Read(bits.Read(code), known, plain{}); len(data) > 1<<20+len(code) {
			t.Errorf("%d octets became %d", len(code), len(data))
		}
	})
}
