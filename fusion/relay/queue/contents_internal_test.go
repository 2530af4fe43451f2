package queue

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

func TestRecordingsLeaveMostOfALinkToOthers(t *testing.T) {
	const rate, size = 80_000, 200_000
	for _, recording := range []bool{true, false} {
		m, now := New(Config{Self: 1}), time.Unix(1e9, 0)
		began := now
		m.Handle(now, LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Name: "vsat", Rate: rate, Frame: 500, Lowest: fusion.Routine}})
		m.Handle(now, Received{Link: 1, Data: (&frame{kind: helloFrame, site: 2}).append(nil)})
		m.Handle(now, Received{Link: 1,
			Data: (&frame{kind: requestFrame, transfer: 7, total: size, level: uint8(fusion.Routine),
				site: 1}).append(nil)})
		sent := 0
		for steps := 0; sent < size && steps < 10_000; steps++ {
			out := slices.Clone(m.Handle(now, Room{Link: 1}))
			for len(out) > 0 {
				x := out[0]
				out = out[1:]
				switch x := x.(type) {
				case Send:
					if f, ok := parseFrame(x.Data); ok && f.kind == chunkFrame {
						sent += len(f.data)
					}
					now = now.Add(time.Duration(len(x.Data)) * 8 * time.Second / rate) // the link is busy with it
				case Read:
					out = append(out, m.Handle(now, Octets{Link: 1, Ask: x.Ask, Data: make([]byte, x.Length), Recording: recording})...)
				}
			}
			if at := m.Wake(); now.Before(at) {
				now = at
			}
		}
		share := float64(sent) * 8 / rate / now.Sub(began).Seconds()
		if sent != size || recording && (share < 0.2 || share > recordingShare) || !recording && share < 0.9 {
			t.Errorf("recording %v: sent %d octets with %.2f of the link's rate", recording, sent, share)
		}
	}
}
