package virtual

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Delay is how long a frame takes on a link.
const Delay = 20 * time.Millisecond

// Connect brings up a link between two sites, unless they have one.
func (s *Site) Connect(other *Site) { s.connect(other, bearer.Profile{Name: "internet", Frame: 4096}) }

// ConnectByBundles is Connect for a link that carries whole bundles, and none of our frames.
func (s *Site) ConnectByBundles(other *Site) {
	s.connect(other, bearer.Profile{Name: "tcpcl", Frame: 1 << 20, Bundles: true})
}

func (s *Site) connect(other *Site, p bearer.Profile) {
	if s.linkTo(other) != 0 {
		return
	}
	s.net.lastLink++
	id := s.net.lastLink
	s.links[id], other.links[id] = other, s
	p.Rate, p.Delay, p.Lowest = 10_000_000, Delay, fusion.Routine
	for _, end := range []*Site{s, other} {
		end.handle(queue.LinkUp{Link: id, Neighbour: end.links[id].Number, Profile: p})
		end.handle(queue.Room{Link: id})
	}
}

func (s *Site) linkTo(other *Site) queue.LinkID {
	for id, end := range s.links {
		if end == other {
			return id
		}
	}
	return 0
}

// Disconnect cuts the link between two sites. Both notice it at once.
func (s *Site) Disconnect(other *Site) {
	id := s.linkTo(other)
	for _, end := range []*Site{s, other} {
		delete(end.links, id)
		end.handle(queue.LinkDown{Link: id})
	}
}

// Isolate cuts all links of a site, and returns the sites at their other ends.
func (s *Site) Isolate() (neighbours []*Site) {
	for _, id := range slices.Sorted(maps.Keys(s.links)) {
		neighbours = append(neighbours, s.links[id])
		s.Disconnect(s.links[id])
	}
	return neighbours
}

func (s *Site) carryOut(out []queue.Output) {
	for _, c := range s.cards {
		c.wake(s.net.Now)
	}
	for _, x := range out {
		if s.uplink != nil {
			s.uplink.carryOut(x)
		}
		for _, c := range s.cards {
			c.carryOut(x)
		}
		switch x := x.(type) {
		case queue.Send:
			s.Sent += len(x.Data) + len(x.Bundle.Data)
			arrival := queue.Received{Link: x.Link, Data: x.Data, Bundle: x.Bundle}
			s.ifStillUp(x.Link, 0, func(*Site) { s.handle(queue.Room{Link: x.Link}) })
			s.ifStillUp(x.Link, Delay, func(other *Site) { other.handle(arrival) })
		case queue.Break:
			s.ifStillUp(x.Link, 0, s.Disconnect)
		}
	}
}

func (s *Site) ifStillUp(id queue.LinkID, after time.Duration, do func(other *Site)) {
	s.net.After(after, func() {
		if other := s.links[id]; other != nil {
			do(other)
		}
	})
}
