package frame

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

const h265IDR = 19

// A unit without an end takes no more memory than a picture may, whether or not the sender marks the ends of
// pictures.
func TestAUnitWithoutAnEndIsForgotten(t *testing.T) {
	for name, head := range map[string][]byte{
		"H.264": {h264MaxRefIDC | h264FUA, h264IDR},
		"H.265": {h265FU << 1, 1, h265IDR},
	} {
		for _, marks := range []bool{true, false} {
			codec := video.H264
			if len(head) == 3 {
				codec = video.H265
			}
			join := NewJoiner(codec)
			before := heapInUse()
			for i := range 20_000 {
				payload := make([]byte, 1000)
				copy(payload, head)
				if i == 0 {
					payload[len(head)-1] |= fuStart
				}
				p := video.Packet{Seq: uint16(i), Marker: marks && i%10 == 9, Payload: payload}
				if marks {
					p.Time = uint32(i / 10 * 3600)
				}
				join.Push(&p)
			}
			if grown := heapInUse() - before; grown > 3*MaxPicture {
				t.Errorf("%s, marks %t: %d MB are kept", name, marks, grown>>20)
			}
			runtime.KeepAlive(join)
		}
	}
}

func heapInUse() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// A sender may reuse a packet's memory as soon as Push returns. Sockets and the recorder do so.
func TestPacketsAreNotKept(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	unit := []byte{0, 0, 0, 1, h265IDR << 1, 1}
	for range 9000 {
		unit = append(unit, byte(random.IntN(255)+1))
	}
	pack, join := NewPacker(video.H265), NewJoiner(video.H265)
	var got Picture
	pack.Pack(0, Picture{Data: unit}, func(p *video.Packet) {
		c := *p
		c.Payload = bytes.Clone(p.Payload)
		if pic, ok := join.Push(&c); ok {
			got = pic
		}
		clear(c.Payload)
	})
	if !got.Key || !bytes.Equal(got.Data, unit) {
		t.Errorf("%d octets came of %d, key frame %t", len(got.Data), len(unit), got.Key)
	}
}
