package remote

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

const (
	allocateEvery      = 250 * time.Millisecond // how often the limits of the streams are updated
	maxStandingBacklog = 300 * time.Millisecond // a permanent backlog longer than this is too much
	steadyPct          = 6                      // a limit stays if the new one differs by less than this, in percent
)

// allocate sets the limit of each stream's view. All streams get the same share, and what one doesn't need
// goes to the others.
func (p *peer) allocate(now time.Time) {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	type change struct {
		view *video.View
		bps  uint64
	}
	var changes []change
	p.mu.Lock()
	for _, o := range p.outbound {
		o.rate.roll(now)
	}
	for _, o := range p.outbound {
		bps := p.fairShare(len(p.outbound), o)
		if o.standing > maxStandingBacklog {
			bps -= bps / 4 // until the backlog has gone
		}
		if o.perLayer {
			o.limit = bps // the receiver sets the limits of the layers
		} else if o.views[0] != nil && (bps == 0 || bps*100 < o.limit*(100-steadyPct) || bps*100 > o.limit*(100+steadyPct)) {
			o.limit = bps
			changes = append(changes, change{o.views[0], bps})
		}
	}
	p.mu.Unlock()
	for _, c := range changes {
		c.view.Limit(c.bps)
	}
}

// fairShare returns the share of one of n streams in bit/s of its packets. p.mu is held.
func (p *peer) fairShare(n int, o *outbound) uint64 {
	if p.room.Rate <= 0 || p.room.Size <= pictureHeaderSize {
		return 0
	}
	left, others := float64(p.room.Rate), n
	takes := make([]float64, 0, n)
	for _, x := range p.outbound {
		if x != o && x.isSatisfied() {
			takes = append(takes, float64(x.rate.bps)*1.2)
		}
	}
	slices.Sort(takes)
	for _, t := range takes {
		if t > left/float64(others) {
			break
		}
		left, others = left-t, others-1
	}
	// The share of payload in a full datagram.
	part := float64(p.room.Size-pictureHeaderSize) / float64(p.room.Size+p.room.Overhead)
	if p.longDelay {
		k := maxBlock / 2
		part *= float64(k) / float64(k+repairCount(k, o.request.Loss))
	}
	bps := uint64(left / float64(others) * part)
	if o.request.Rate > 0 && !o.perLayer {
		bps = min(bps, o.request.Rate)
	}
	return bps
}

// isSatisfied reports whether a stream's viewers get all that they want, so that its rate won't grow.
func (o *outbound) isSatisfied() bool { return o.satisfied && o.rate.bps > 0 }
