package load

import (
	"encoding/binary"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
)

func TestStoppedStreamLosesPictures(t *testing.T) {
	k := &camera{picture: 7}
	all, some, none := &viewer{slots: make([]stream, 1)}, &viewer{slots: make([]stream, 1)}, &viewer{slots: make([]stream, 1)}
	p := &Pictures{cameras: []*camera{k}, viewers: []*viewer{all, some, none}}
	see := func(v *viewer, picture uint32) {
		for i := range 2 {
			payload := make([]byte, pictureHead)
			binary.BigEndian.PutUint32(payload[pictureNumberAt:], picture)
			binary.BigEndian.PutUint16(payload[packetIndexAt:], uint16(i))
			binary.BigEndian.PutUint16(payload[packetCountAt:], 2)
			v.see(0, &video.Packet{Payload: payload})
		}
	}
	p.Reset()
	see(all, 7) // filmed before Reset
	// Of ten more pictures, the three viewers get ten, four and none.
	for k.picture < 17 {
		k.picture++
		see(all, k.picture)
		if k.picture < 12 {
			see(some, k.picture)
		}
	}
	if got := p.Count(); got.Streams != 2 || got.Pictures != 10+4 || got.Lost != 6+10 {
		t.Errorf("%+v", got)
	}
}
