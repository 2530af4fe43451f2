package beidou

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
)

func TestABroadcastThatHasBegunGoesBeforeTheNextOne(t *testing.T) {
	m := post.New(post.Config{Packet: 78, Period: time.Minute})
	if err := m.SendToAll(1, fusion.Flash, make([]byte, 180)); err != nil {
		t.Fatal(err)
	}
	nextShard := func() *queued {
		packet, level := m.Next(time.Time{})
		return &queued{Message: Message{Level: level, Packet: packet, toAll: true}}
	}
	single := &queued{Message: Message{Level: fusion.Flash, Packet: []byte{1}}}
	beginning, continuation := nextShard(), nextShard()
	var o waiting
	for _, q := range []*queued{single, beginning, continuation} {
		o.add(q)
	}
	if got := slices.Collect(o.All()); !slices.Equal(got, []*queued{continuation, beginning, single}) {
		t.Errorf("the order is %x, %x, %x", got[0].Packet, got[1].Packet, got[2].Packet)
	}
}
