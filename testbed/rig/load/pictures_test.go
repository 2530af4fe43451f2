package load

import (
	"encoding/binary"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

func TestStoppedStreamLosesPictures(t *testing.T) {
	k := &camera{lastPicture: 7}
	all, some, none := &viewer{slots: make([]stream, 1)}, &viewer{slots: make([]stream, 1)}, &viewer{slots: make([]stream, 1)}
	p := &Pictures{cameras: []*camera{k}, viewers: []*viewer{all, some, none}}
	see := func(v *viewer, picture uint32) {
		for i := range 2 {
			payload := make([]byte, pictureHead)
			binary.BigEndian.PutUint32(payload[pictureNumberAt:], picture)
			binary.BigEndian.PutUint16(payload[packetIndexAt:], uint16(i))
			binary.BigEndian.PutUint16(payload[packetCountAt:], 2)
			v.countPacket(0, &video.Packet{Payload: payload})
		}
	}
	p.Reset()
	see(all, 7) // filmed before Reset
	// Of ten more pictures, the three viewers get ten, four and none.
	for k.lastPicture < 17 {
		k.lastPicture++
		see(all, k.lastPicture)
		if k.lastPicture < 12 {
			see(some, k.lastPicture)
		}
	}
	if got := p.Count(); got.Streams != 2 || got.Pictures != 10+4 || got.Lost != 6+10 {
		t.Errorf("%+v", got)
	}
}
