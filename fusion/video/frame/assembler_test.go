package frame

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

// receiver joins what a fitter of H.264 gives.
type receiver struct {
	*Fitter
	join     *Joiner
	pictures []Picture
}

func newReceiver() *receiver {
	return &receiver{Fitter: NewFitter(video.H264, []byte{spsHeader, 0x42, 0xc0}, []byte{ppsHeader, 0xce}), join: NewJoiner(video.H264)}
}

func (r *receiver) take(p *video.Packet) {
	if pic, ok := r.join.Push(p); ok {
		r.pictures = append(r.pictures, pic)
	}
}

func (r *receiver) message(n int, units ...[]byte) {
	for _, unit := range units {
		r.Write(uint32(n*3600), AppendUnit(nil, unit), r.take)
	}
	r.End(r.take)
}

var (
	keySlice   = []byte{idrHeader, 0x88, 1}
	topSlice   = []byte{sliceHeader, 0x9a, 2}
	lowerSlice = []byte{sliceHeader, 0x39, 3}
)

func TestAStreamIsCutIntoItsPictures(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	var want [][]byte
	for i := range 60 {
		p := picture(random, i%20 == 0, 2+random.IntN(3000))
		for u := range Units(p) {
			if u[0] == sliceHeader || u[0] == idrHeader {
				u[1] = topSlice[1]
			}
		}
		want = append(want, p)
	}
	r := newReceiver()
	for rest := bytes.Join(want, []byte{0, 0, 1, h264Delimiter, 0xf0}); len(rest) > 0; {
		n := min(len(rest), 1+random.IntN(50))
		r.Write(0, rest[:n], r.take)
		rest = rest[n:]
	}
	if !slices.EqualFunc(r.pictures, want[:59], func(p Picture, b []byte) bool { return equalUnits(p.Data, b) }) {
		t.Errorf("%d pictures, or they have changed", len(r.pictures))
	}
}

func TestAPictureWaitsOnlyIfItsSenderCutsPictures(t *testing.T) {
	r := newReceiver()
	r.message(0, keySlice)
	for n := 1; n <= provenEnds; n++ {
		if len(r.pictures) != n-1 {
			t.Fatalf("%d pictures of %d have passed", len(r.pictures), n)
		}
		r.message(n, topSlice, lowerSlice)
	}
	if len(r.pictures) != provenEnds+1 {
		t.Fatal("the picture of a proven sender waits")
	}
	for n := 20; n < 60; n++ { // the sender changes its ways, which costs one picture
		r.message(n, topSlice)
		r.message(n, lowerSlice)
	}
	r.Flush(r.take)
	whole := slices.DeleteFunc(r.pictures[provenEnds+1:], func(p Picture) bool { return !bytes.HasSuffix(p.Data, lowerSlice) })
	if len(whole) != 39 {
		t.Errorf("%d whole pictures", len(whole))
	}
}

func TestAPictureWithAMissingPacketNeverPasses(t *testing.T) {
	long := append(bytes.Clone(topSlice), bytes.Repeat([]byte{0x9a}, 3*packetSize)...)
	parts := payloads(video.H264, AppendUnit(AppendUnit(nil, long), lowerSlice))
	for lost := range parts {
		r := newReceiver()
		for n := range 20 {
			for i, part := range parts {
				if n != 10 || i != lost {
					r.Fit(uint16(n*len(parts)+i), uint32(n*3600), i == len(parts)-1, part, r.take)
				}
			}
		}
		r.Flush(r.take)
		if slices.ContainsFunc(r.pictures, func(p Picture) bool { return p.Time == 10*3600 }) || len(r.pictures) < 18 || r.Losses() != 1 {
			t.Errorf("without packet %d: %d pictures, %d losses", lost, len(r.pictures), r.Losses())
		}
	}
}

func TestARecoveryPointIsFoundBehindOtherMessages(t *testing.T) {
	for unit, want := range map[string]video.Recovery{
		"\x06\x05\x04\x00\x00\x03\x01\x06\x06\x01\x84\x80": video.Immediate,
		"\x06\x06\x02\x2c\x40\x80":                         video.Gradual,
		"\x06\x05\x03\x06\x01\x84\x80":                     video.NoRecovery,
		"\x06\xff\xff":                                     video.NoRecovery,
	} {
		if got := video.H264.Recovery([]byte(unit)); got != want {
			t.Errorf("%x: %d, want %d", unit, got, want)
		}
	}
}

func FuzzAssembler(f *testing.F) {
	f.Add([]byte{0, 0, 1, 0x65, 0x80, 1, 0, 0, 0, 1, 0x41, 0x9a, 0, 0, 1, 9, 9, 0, 0, 1, 0x41, 0x9a, 1}, 3)
	f.Fuzz(func(t *testing.T, b []byte, cut int) {
		parts, whole := newReceiver(), newReceiver()
		cut = min(max(cut, 0), len(b))
		parts.Write(0, b[:cut], parts.take)
		parts.End(parts.take)
		parts.Write(0, b[cut:], parts.take)
		whole.Write(0, b, whole.take)
		if !slices.EqualFunc(parts.pictures, whole.pictures, func(a, b Picture) bool { return bytes.Equal(a.Data, b.Data) }) && parts.Losses() == 0 && len(whole.pictures) < provenEnds {
			t.Errorf("cut at %d: %v; whole: %v", cut, parts.pictures, whole.pictures)
		}
		h265 := NewFitter(video.H265, []byte{0x40, 1, 7}, []byte{0x42, 1, 8}, []byte{0x44, 1, 0xc1})
		h265.Write(0, b, func(*video.Packet) {})
	})
}
