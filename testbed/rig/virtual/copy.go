package virtual

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Copy returns a network whose sites have just started from copies of these sites' records. Neighbours are
// linked by Connect. That costs far less than enrolling them all again.
func (n *Network) Copy() *Network {
	c := New()
	c.Now, c.planned = n.Now, n.planned
	numbers := slices.Sorted(maps.Keys(n.Sites))
	for _, number := range numbers {
		s := n.Sites[number]
		c.Sites[number] = &Site{Number: number, Key: s.Key, Record: s.Record.Clone(), ClockAhead: s.ClockAhead,
			net: c, links: make(map[queue.LinkID]*Site), commands: s.commands, stamp: s.stamp}
		c.Sites[number].start()
	}
	for _, number := range numbers {
		links := n.Sites[number].links
		for _, id := range slices.Sorted(maps.Keys(links)) {
			c.Sites[number].Connect(c.Sites[links[id].Number])
		}
	}
	return c
}
