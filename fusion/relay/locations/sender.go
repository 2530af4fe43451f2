package locations

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	batchEvery = 3 * time.Second // unless more units wait than one batch takes
	renewEvery = time.Minute     // of a watch
	linkShare  = 10              // batches take one part in so many of a link's rate
	fixBits    = 110 * 8         // the usual size of a fix
	maxReads   = 2000            // entries or fixes that are read for one batch
)

// Sender makes the batches for one link. It reads the feed, the record's table of each unit's newest fix, and lines up
// the units to send. Not safe for concurrent use.
type Sender struct {
	neighbour       fusion.Site
	cursor          uint64 // in the feed
	urgent, routine line
	isUplink        bool     // the neighbour is our way up the tree, and gets every fix
	isExtra         bool     // it is neither our parent nor our child
	watchers        tree.Set // the sites for which the neighbour asks
	asked           tree.Set // the sites for which we have asked it
	askedAt         time.Time
	pausedUntil     time.Time
}

// NewSender makes the Sender of a new link.
func NewSender(neighbour fusion.Site) *Sender { return &Sender{neighbour: neighbour} }

// Next returns the batch that is due, or nil. The link's rate is in bit/s.
func (s *Sender) Next(p *Plan, rate int64) ([]byte, error) {
	if p.now.Before(s.pausedUntil) || rate < linkShare {
		return nil, nil
	}
	if err := s.readFeed(p); err != nil {
		return nil, err
	}
	share := rate / linkShare
	room := share * int64(batchEvery/time.Second) / fixBits
	fixes, err := s.take(p, int(min(max(room, 1), state.MaxFixes)))
	if err != nil {
		s.cursor = 0 // so the units that have left the line return to it
		return nil, err
	}
	watchers := s.dueWatch(p)
	if len(fixes) == 0 && watchers == nil {
		return nil, nil
	}
	data, err := encode(watchers, fixes)
	pause := time.Duration(8*len(data)) * time.Second / time.Duration(share)
	if s.urgent.empty() && s.routine.empty() {
		pause = max(pause, batchEvery)
	}
	s.pausedUntil = p.now.Add(pause)
	return data, err
}

// readFeed lines up the units that have moved, or all if the neighbour needs more than before.
func (s *Sender) readFeed(p *Plan) error {
	isUplink, watchers := s.neighbour == p.uplink, p.behind(s.neighbour, p.Watches[s.neighbour])
	isExtra := p.isExtraLink(s.neighbour)
	if (isUplink && !s.isUplink) || (isExtra && !s.isExtra) || !watchers.Minus(s.watchers).Empty() {
		s.cursor = 0
	}
	s.isUplink, s.isExtra, s.watchers = isUplink, isExtra, watchers
	entries, err := p.view.FixFeed(s.cursor, maxReads)
	for _, e := range entries {
		s.cursor = e.Serial
		if e.Urgent {
			s.urgent.add(e.Unit)
		} else if isUplink || !watchers.Empty() || (isExtra && e.Unit.Site() == p.self) {
			s.routine.add(e.Unit)
		}
	}
	return err
}

// take returns the present fixes of the first units in line, signed.
func (s *Sender) take(p *Plan, limit int) (fixes []state.SharedFix, _ error) {
	for _, l := range []*line{&s.urgent, &s.routine} {
		for reads := 0; reads < maxReads && len(fixes) < limit && !l.empty(); reads++ {
			x, found, err := p.view.SharedFix(l.pop())
			if err != nil {
				return nil, err
			}
			if !found || !s.needs(p, x) {
				continue
			}
			if x.From == 0 { // our own fix: the record has no key, so it is signed here
				x.Signature = p.key.Sign(signedText(x))
			}
			fixes = append(fixes, x)
		}
	}
	return fixes, nil
}

// needs reports whether the neighbour gets a fix. The uplink gets all that didn't come from it. Others get the fixes
// that a site behind them may show, if that site has its map open or the unit has an open alert (Urgent).
func (s *Sender) needs(p *Plan, x state.SharedFix) bool {
	if s.neighbour == x.From || s.neighbour == x.Fix.Unit.Site() {
		return false
	}
	if s.isExtra && x.Fix.Unit.Site() == p.self && x.Audience.Has(s.neighbour) {
		return true // send it directly: we can't see whether batches reach that site along the tree
	}
	return s.isUplink || !x.Audience.And(s.watchers).Empty() || (x.Urgent && !p.behind(s.neighbour, x.Audience).Empty())
}

// dueWatch returns the sites for which to ask the neighbour for fixes, and notes that as done. It returns nil if they
// are unchanged and the request needs no renewal yet.
func (s *Sender) dueWatch(p *Plan) *tree.Set {
	sites := p.watchersFor(s.neighbour)
	if sites == s.asked && (sites.Empty() || p.now.Sub(s.askedAt) < renewEvery) {
		return nil
	}
	s.asked, s.askedAt = sites, p.now
	return &sites
}
