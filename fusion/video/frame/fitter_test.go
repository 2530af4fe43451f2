package frame

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

// sendUnsplit sends each NAL unit as one packet, like a camera that doesn't know our size limit.
func sendUnsplit(f *Fitter, units [][]byte, seq *uint16, stamp uint32, got func(*video.Packet)) {
	for i, u := range units {
		f.Fit(*seq, stamp, i == len(units)-1, u, got)
		*seq++
	}
}

func randomUnit(random *rand.Rand, head []byte, octets int) []byte {
	b := append([]byte(nil), head...)
	for range octets {
		b = append(b, byte(random.IntN(255)+1))
	}
	return b
}

// TestStrangersPacketsFit sends units that are too large for a packet. The reassembled pictures are the same,
// with the parameter sets in each key frame.
func TestStrangersPacketsFit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		codec      video.Codec
		sets       [][]byte // parameter sets
		key, other []byte   // NAL headers of a key frame and of another picture
	}{
		{video.H264, [][]byte{{0x67, 0x42, 0xc0, 0x1f}, {0x68, 0xce, 0x3c}}, []byte{0x65}, []byte{0x41}},
		{video.H265, [][]byte{{0x40, 1, 7}, {0x42, 1, 8}, {0x44, 1, 9}}, []byte{0x26, 1}, []byte{0x02, 1}},
	} {
		fit, join := NewFitter(c.codec, c.sets...), NewJoiner(c.codec)
		seq := uint16(65500)
		for i := range 60 {
			key := i%20 == 0
			head := c.other
			if key {
				head = c.key
			}
			units := [][]byte{randomUnit(random, head, 10+random.IntN(6000)), randomUnit(random, head, 1390+random.IntN(20))}
			units[0][len(head)], units[1][len(head)] = 0xd0, 0x30 // the first slice, and a later one
			var pics []Picture
			take := func(p *video.Packet) {
				if len(p.Payload) > video.MaxPayload {
					t.Fatalf("%d octets", len(p.Payload))
				}
				if pic, ok := join.Push(p); ok {
					pics = append(pics, pic)
				}
			}
			sendUnsplit(fit, units, &seq, uint32(i*3600), take)
			fit.Flush(take)
			if len(pics) != 1 || pics[0].Key != key {
				t.Fatalf("%s, picture %d: %d came", c.codec, i, len(pics))
			}
			want := units
			if key {
				want = append(append([][]byte(nil), c.sets...), units...)
			}
			var got [][]byte
			for u := range Units(pics[0].Data) {
				got = append(got, u)
			}
			if !bytes.Equal(bytes.Join(got, []byte{0, 0, 1}), bytes.Join(want, []byte{0, 0, 1})) {
				t.Fatalf("%s, picture %d has changed: %d units, want %d", c.codec, i, len(got), len(want))
			}
		}
	}
}

// TestACameraThatBeginsAnewGoesOn restarts a camera with other sequence numbers and another clock.
func TestACameraThatBeginsAnewGoesOn(t *testing.T) {
	fit := NewFitter(video.H264, []byte{0x67, 1}, []byte{0x68, 1})
	var all []video.Packet
	keep := func(p *video.Packet) { all = append(all, *p) }
	send := func(seq uint16, stamp uint32) {
		fit.Fit(seq, stamp, true, topSlice, keep)
		fit.Flush(keep)
	}
	send(100, 5000)
	send(101, 8600)
	fit.Again(2 * time.Second)
	send(102, 90) // by chance the expected number
	send(104, 3690)
	send(103, 3690) // late
	send(40000, 4_000_000_000)
	// Each restart or loss leaves a gap of one number, and the late packet is dropped.
	want := []struct {
		seq  uint16
		time uint32
	}{{0, 5000}, {1, 8600}, {3, 188600}, {5, 192200}, {7, 195800}}
	if len(all) != len(want) {
		t.Fatalf("%d packets", len(all))
	}
	for i, w := range want {
		if all[i].Seq != w.seq || all[i].Time != w.time {
			t.Errorf("packet %d is %d at %d, want %d at %d", i, all[i].Seq, all[i].Time, w.seq, w.time)
		}
	}
}

func FuzzFitter(f *testing.F) {
	f.Add([]byte{0x65, 1, 2, 3}, uint16(1), uint32(9), 1500)
	f.Add([]byte{0x7c, 0x85, 1, 2, 3}, uint16(2), uint32(9), 3000)
	f.Add([]byte{0x18, 0, 2, 0x67, 1, 0, 9}, uint16(2), uint32(9), 0)
	f.Add([]byte{0x60, 1, 0, 3, 0x42, 1, 1}, uint16(2), uint32(9), 1400)
	f.Add([]byte{0xb0, 0xf0, 0x80}, uint16(2), uint32(9), 1400)
	f.Fuzz(func(t *testing.T, head []byte, seq uint16, stamp uint32, padding int) {
		payload := append(head, make([]byte, min(max(padding, 0), 1<<16))...)
		for _, c := range []video.Codec{video.H264, video.H265, video.VP8, 0} {
			fit := NewFitter(c, []byte{0x67, 1}, []byte{0x68, 1})
			for i := range uint16(3) {
				fit.Fit(seq*i, stamp*uint32(i), true, payload, func(p *video.Packet) {
					if len(p.Payload) > video.MaxPayload || len(p.Payload) == 0 {
						t.Fatalf("%d octets", len(p.Payload))
					}
				})
			}
		}
	})
}
