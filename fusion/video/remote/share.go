package remote

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

const (
	allocateEvery      = 250 * time.Millisecond // how often the limits of the streams are updated
	maxStandingBacklog = 300 * time.Millisecond // a stream with a longer permanent backlog gets a lower limit
	hysteresisPct      = 6                      // a limit stays if the new one differs by less than this, in percent
	headroom           = 1.2                    // a satisfied stream is assumed to need this multiple of its measured rate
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
		o.rate.update(now)
	}
	for _, o := range p.outbound {
		bps := p.fairShare(len(p.outbound), o)
		if o.standingBacklog > maxStandingBacklog {
			bps -= bps / 4 // until the backlog has gone
		}
		differs := bps*100 < o.limit*(100-hysteresisPct) || bps*100 > o.limit*(100+hysteresisPct)
		refused := o.views[0] == nil
		if o.perLayer {
			o.limit = bps // the receiver sets the limits of the layers
		} else if !refused && (bps == 0 || differs) {
			o.limit = bps
			changes = append(changes, change{o.views[0], bps})
		}
	}
	p.mu.Unlock()
	for _, c := range changes {
		c.view.Limit(c.bps)
	}
}

// fairShare returns the payload rate in bit/s that o may use as one of n streams. Satisfied streams that need
// less than an equal share leave the rest to the others. p.mu is held.
func (p *peer) fairShare(n int, o *outbound) uint64 {
	if p.room.Rate <= 0 || p.room.Size <= pictureHeaderSize {
		return 0
	}
	left, sharing := float64(p.room.Rate), n
	needs := make([]float64, 0, n)
	for _, other := range p.outbound {
		if other != o && other.isSatisfied() {
			needs = append(needs, float64(other.rate.bps)*headroom)
		}
	}
	slices.Sort(needs)
	for _, need := range needs {
		if need > left/float64(sharing) {
			break
		}
		left, sharing = left-need, sharing-1
	}
	payloadFraction := float64(p.room.Size-pictureHeaderSize) / float64(p.room.Size+p.room.Overhead)
	if p.longDelay { // such a link also carries repair datagrams for each block of picture datagrams
		averageBlock := maxBlock / 2
		payloadFraction *= float64(averageBlock) / float64(averageBlock+repairCount(averageBlock, o.request.Loss))
	}
	bps := uint64(left / float64(sharing) * payloadFraction)
	if o.request.Rate > 0 && !o.perLayer {
		bps = min(bps, o.request.Rate)
	}
	return bps
}

// isSatisfied reports whether a stream's viewers get all that they want, so that its rate won't grow.
func (o *outbound) isSatisfied() bool { return o.satisfied && o.rate.bps > 0 }
