package queue

import (
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/locations"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Units' locations cross fast links in batches, apart from letters and without acknowledgements. Package locations
// makes and reads the batches; this file cuts them into frames and chooses their links.

// locationsPause is the shortest time between two looks at the feed of locations.
const locationsPause = 200 * time.Millisecond

// linkLocations is a link's part in the exchange of locations.
type linkLocations struct {
	sender   *locations.Sender // nil until the neighbour is known as a member of the tree
	unsent   []byte            // the rest of our batch
	received []byte            // the beginning of the neighbour's
}

// locationsArrived is a neighbour's whole batch.
type locationsArrived struct {
	link  *link
	batch []byte
}

func (locationsArrived) output() {}

// WatchLocations is the input that says that somebody at this site looks at locations.
type WatchLocations struct{}

func (WatchLocations) apply(*Machine) {}

func (l *link) carriesLocations() bool { return !l.profile.dataOnly() && !l.profile.Bundles }

func (l *link) nextLocationsFrame() *frame {
	rest := l.locations.unsent
	n := min(len(rest), l.profile.Frame-frameOverhead)
	l.locations.unsent = rest[n:]
	return &frame{kind: locationsFrame, last: n == len(rest), data: rest[:n]}
}

func (m *Machine) handleLocations(l *link, f frame) {
	batch := append(l.locations.received, f.data...)
	l.locations.received = nil
	switch {
	case len(batch) > locations.MaxBatch:
		m.breakLink(l, locations.ErrMalformed.Error())
	case f.last:
		m.emit(locationsArrived{l, batch})
	default:
		l.locations.received = batch
	}
}

// takeLocations drops a batch if the record can't be read. Sync reports that.
func (q *Letters) takeLocations(x locationsArrived) {
	err := q.cfg.Record.View(func(v *state.View) error {
		return q.locations.Receive(q.now, v, x.link.neighbour, x.batch)
	})
	if errors.Is(err, locations.ErrMalformed) {
		q.machine.brokenLinks++
		q.out = append(q.out, Break{Link: x.link.id, Reason: err.Error()})
	}
}

// syncLocations sends the batches that are due.
func (q *Letters) syncLocations() error {
	if !q.inTree() || q.now.Sub(q.locationsReadAt) < locationsPause {
		return nil
	}
	q.locationsReadAt = q.now
	err := q.cfg.Record.View(q.readLocations)
	q.feed(Tick{})
	return err
}

func (q *Letters) inTree() bool { return q.machine.routes.Tree.Fast.Has(q.cfg.Self) }

func (q *Letters) readLocations(v *state.View) error {
	plan, err := locations.NewPlan(q.now, v, q.cfg.Self, q.cfg.Key)
	if err != nil {
		return err
	}
	var framed tree.Set // the neighbours that get batches from this node
	for s, l := range q.machine.locationLinks(plan.Tree.Members) {
		if l.locations.sender == nil {
			key, err := v.MemberKey(plan.Tree, s)
			if err != nil {
				return err
			}
			if key == nil { // the neighbour isn't the member with that number, and may not know the frame
				continue
			}
			l.locations.sender = locations.NewSender(s)
		}
		framed.Add(s)
		if len(l.locations.unsent) == 0 {
			if l.locations.unsent, err = l.locations.sender.Next(plan, l.profile.Rate); err != nil {
				return err
			}
		}
	}
	q.locations.SetLinks(framed.Minus(plan.Framed), q.machine.withoutFrames(plan.Framed.Minus(framed)))
	return q.locations.Review(plan)
}

// locationLinks returns the fastest link for batches to each of some sites.
func (m *Machine) locationLinks(sites tree.Set) map[fusion.Site]*link {
	best := make(map[fusion.Site]*link)
	for _, l := range m.links {
		other := best[l.neighbour]
		fastest := other == nil || l.routingProfile.Rate >= other.routingProfile.Rate
		if fastest && l.ready && l.carriesLocations() && sites.Has(l.neighbour) {
			best[l.neighbour] = l
		}
	}
	return best
}

// withoutFrames returns the sites in among that can't get batches: this node has a fast link there that doesn't carry
// locationsFrames, and no other node has a fast link there.
func (m *Machine) withoutFrames(among tree.Set) (sites tree.Set) {
	for s := range among.All() {
		reaches := func(l *link) bool {
			return l.profile.isFast() && !l.carriesLocations() && (l.neighbour == s || slices.Contains(l.carries, s))
		}
		if !m.reachedElsewhere[s] && slices.ContainsFunc(m.links, reaches) {
			sites.Add(s)
		}
	}
	return sites
}
