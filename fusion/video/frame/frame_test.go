package frame

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

const sliceHeader, idrHeader, spsHeader, ppsHeader = 0x41, 0x65, 0x67, 0x68 // of H.264 NAL units

// picture makes a byte stream of units: a key frame with its parameter sets, or another picture.
func picture(random *rand.Rand, key bool, octets int) []byte {
	body := make([]byte, octets)
	for i := range body {
		body[i] = byte(random.IntN(255) + 1)
	}
	if !key {
		return nalUnit([]byte{sliceHeader}, body)
	}
	return append(append(nalUnit([]byte{spsHeader}, []byte{0x42, 0xc0, 0x1f, 0xd9}),
		nalUnit([]byte{ppsHeader}, []byte{0xce, 0x3c, 0x80})...), nalUnit([]byte{idrHeader}, body)...)
}

func nalUnit(head, body []byte) []byte {
	return append(append([]byte{0, 0, 0, 1}, head...), body...)
}

func TestPicturesSurviveTheirPackets(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pack, join := NewPacker(video.H264), NewJoiner(video.H264)
	for i := range 200 {
		pic := Picture{Time: uint32(i * 3600), Key: i%50 == 0, Data: picture(random, i%50 == 0, 1+random.IntN(9000))}
		var got Picture
		n := 0
		pack.Pack(0, pic, func(p *video.Packet) {
			if len(p.Payload) > packetSize {
				t.Fatalf("a packet of %d octets", len(p.Payload))
			}
			if out, ok := join.Push(p); ok {
				got, n = out, n+1
			}
		})
		if n != 1 || got.Time != pic.Time || got.Key != pic.Key {
			t.Fatalf("picture %d: %d came, time %d, key %t", i, n, got.Time, got.Key)
		}
		if !equalUnits(got.Data, pic.Data) {
			t.Fatalf("picture %d has changed", i)
		}
	}
}

func equalUnits(a, b []byte) bool {
	var left, right [][]byte
	for u := range Units(a) {
		left = append(left, u)
	}
	for u := range Units(b) {
		right = append(right, u)
	}
	return bytes.Equal(bytes.Join(left, []byte{0, 0, 1}), bytes.Join(right, []byte{0, 0, 1}))
}

// A picture that lost a packet is left out, and the next one is returned.
func TestAPictureWithAHoleIsLeftOut(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	pack, join := NewPacker(video.H264), NewJoiner(video.H264)
	var whole []uint32
	for i := range 60 {
		var packets []video.Packet
		pack.Pack(0, Picture{Time: uint32(i), Data: picture(random, i == 0, 5000)}, func(p *video.Packet) {
			c := *p
			c.Payload = bytes.Clone(p.Payload)
			packets = append(packets, c)
		})
		lost := -1
		if i%3 == 1 {
			lost = random.IntN(len(packets))
		}
		for n := range packets {
			if n == lost {
				continue
			}
			if pic, ok := join.Push(&packets[n]); ok {
				whole = append(whole, pic.Time)
			}
		}
	}
	if len(whole) != 40 {
		t.Fatalf("%d of 40 came: %v", len(whole), whole)
	}
	for _, at := range whole {
		if at%3 == 1 {
			t.Errorf("picture %d was returned although it lost a packet", at)
		}
	}
}

func FuzzJoiner(f *testing.F) {
	f.Add([]byte{0x41, 1, 2, 3}, uint16(1), true)
	f.Add([]byte{0x7c, 0x85, 1, 2, 3}, uint16(2), false)
	f.Add([]byte{0x18, 0, 2, 0x67, 1, 0, 9}, uint16(2), true)
	f.Fuzz(func(_ *testing.T, payload []byte, seq uint16, marker bool) {
		for _, c := range []video.Codec{video.H264, video.H265, video.VP8, 0} {
			j := NewJoiner(c)
			for i := range 3 {
				j.Push(&video.Packet{Seq: seq + uint16(i), Marker: marker, Payload: payload})
			}
		}
	})
}
