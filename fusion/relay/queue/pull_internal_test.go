package queue

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

func TestOnlyTheSiteThatIsAskedSendsPiecesOfAContent(t *testing.T) {
	m, now := New(Config{Self: 1, WriteFileMessage: func(fusion.Site, FileMessage) ([]byte, error) { return []byte{1}, nil }}), time.Unix(1e9, 0)
	m.Handle(now, LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Rate: 1_000_000, Frame: 1 << 20, Lowest: fusion.Routine, OneWay: true, Bundles: true}})
	m.Handle(now, Wants{[]Want{{Hash: Hash{1}, Size: 10, From: 2, Precedence: fusion.Routine}}})
	for _, test := range []struct {
		from  fusion.Site
		taken bool
	}{{3, false}, {2, true}} {
		out := m.Handle(now, FileMessageIn{From: test.from, Message: FileMessage{Kind: FileChunk, Hash: Hash{1}, Size: 10, Level: fusion.Routine, Data: []byte("12345")}})
		taken := slices.ContainsFunc(out, func(o Output) bool { _, is := o.(Piece); return is })
		if taken != test.taken {
			t.Errorf("a piece of site %d is taken: %t", test.from, taken)
		}
	}
}
