package province

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// The octets of addresses and tags in the best schedule.
const (
	bestPacketHead = 18
	bestRecordHead = 7
)

// bareWords is a saying in the best schedule, which needs no acknowledgements.
type bareWords struct {
	*saying
	ready   time.Time
	lacking map[fusion.Site]int // the packets that each reader still needs
}

// bestWaits sends the coded words by the same cards, and returns the waits for texts. Its senders know of each loss at
// once.
func (n *thinNight) bestWaits() (waits []time.Duration) {
	byCard, room := make(map[fusion.Site][]*bareWords), n.octets-bestPacketHead
	send := func(by fusion.Site, x *saying, at time.Time, readers ...fusion.Site) {
		w := &bareWords{x, at, make(map[fusion.Site]int)}
		for _, s := range readers {
			if s != by {
				w.lacking[s] = (x.octets + bestRecordHead + room - 1) / room
			}
		}
		if len(w.lacking) > 0 {
			byCard[by] = append(byCard[by], w)
		}
	}
	for _, x := range n.said {
		if x.from > thinCounty {
			send(x.from, x, x.at, thinCounty)
		} else {
			send(thinCounty, x, x.at, x.readers...)
		}
	}
	for _, s := range append(slices.Clip(n.living), thinCounty) {
		n.schedule(s, byCard[s], func(x *saying, at time.Time) {
			if x.kind.isText() {
				waits = append(waits, at.Sub(x.at))
			}
			if s != thinCounty {
				send(thinCounty, x, at, x.readers...)
			}
		})
	}
	return waits
}

// schedule fills each short message of a site's card with the most urgent words that are ready.
func (n *thinNight) schedule(card fusion.Site, all []*bareWords, arrived func(*saying, time.Time)) {
	slices.SortStableFunc(all, func(a, b *bareWords) int { return cmp.Or(a.rank-b.rank, a.ready.Compare(b.ready)) })
	for slot := (time.Time{}); len(all) > 0; slot = slot.Add(virtual.CardPeriod) {
		first := slices.MinFunc(all, func(a, b *bareWords) int { return a.ready.Compare(b.ready) })
		if first.ready.After(slot) {
			slot = first.ready
		}
		room, hears := n.octets-bestPacketHead, n.hearers(card, slot)
		for _, x := range all {
			size := min(x.octets+bestRecordHead, n.octets-bestPacketHead)
			if x.ready.After(slot) || size > room {
				continue
			}
			room -= size
			for _, s := range hears {
				if x.lacking[s]--; x.lacking[s] == 0 {
					arrived(x.saying, slot.Add(virtual.CardDelay))
				}
				if x.lacking[s] <= 0 {
					delete(x.lacking, s)
				}
			}
		}
		all = slices.DeleteFunc(all, func(x *bareWords) bool { return len(x.lacking) == 0 })
	}
}

// hearers lists the sites that get a card's short message.
func (n *thinNight) hearers(card fusion.Site, at time.Time) []fusion.Site {
	switch {
	case card == thinCounty:
		return slices.DeleteFunc(slices.Clone(n.living), func(s fusion.Site) bool { return n.loses(s, at) })
	case n.loses(card, at):
		return nil
	}
	return []fusion.Site{thinCounty}
}
