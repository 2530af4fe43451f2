package frame

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestAStreamIsCutIntoItsPictures(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	var stream []byte
	var want [][]byte
	for i := range 60 {
		p := picture(random, i%20 == 0, 1+random.IntN(3000))
		for u := range Units(p) {
			if kind := u[0] & h264TypeMask; kind == h264Slice || kind == h264IDR {
				u[1] |= firstSliceBit
			}
		}
		want = append(want, p)
		if i%3 == 0 {
			stream = append(stream, 0, 0, 0, 1, h264Delimiter, 0xf0)
		}
		stream = append(stream, p...)
	}
	var got [][]byte
	var s Splitter
	for rest := stream; len(rest) > 0; {
		n := min(len(rest), 1+random.IntN(500))
		s.Push(rest[:n], func(b []byte) { got = append(got, b) })
		rest = rest[n:]
	}
	if len(got) != len(want)-1 { // the last one may not be complete
		t.Fatalf("%d pictures of %d", len(got), len(want))
	}
	for i := range got {
		if !equalUnits(got[i], want[i]) {
			t.Fatalf("picture %d has changed", i)
		}
	}
}

func FuzzSplitter(f *testing.F) {
	f.Add([]byte{0, 0, 1, 0x65, 0x80, 1, 0, 0, 0, 1, 0x41, 0x9a, 0, 0, 1, 9, 9}, 3)
	f.Fuzz(func(t *testing.T, b []byte, cut int) {
		var s, whole Splitter
		var got, want [][]byte
		cut = min(max(cut, 0), len(b))
		s.Push(b[:cut], func(p []byte) { got = append(got, p) })
		s.Push(b[cut:], func(p []byte) { got = append(got, p) })
		whole.Push(b, func(p []byte) { want = append(want, p) })
		if !bytes.Equal(bytes.Join(got, nil), bytes.Join(want, nil)) {
			t.Errorf("pushed in two parts, cut at %d: %x; pushed whole: %x", cut, got, want)
		}
	})
}
