package video

import "time"

// If even the smallest layer doesn't fit a viewer's link, pictures are left out: first those that no other
// picture needs, then as many as necessary at the end of the time between two key frames.

const (
	// Longest standstill before a key frame; after 2 s the console shows that the picture stands still.
	maxStandstill = 1800 * time.Millisecond
	minMovingPart = 4                // pictures move for at least 1/minMovingPart of the time between key frames
	maxGOP        = 10 * time.Second // longest time between two key frames
	slowPct       = 90               // percent of the limit to use, since the rate varies
	// Droppable pictures are worth leaving out only if they make up this percentage of a layer's rate.
	droppablePct = 20
)

// gop is a group of pictures: a layer's pictures since the last key frame. Source.mu guards it.
type gop struct {
	began       time.Time
	keyRequests int // requests for key frames at its beginning
	octets      int // size of its reference pictures
	keyOctets   int
	pictures    uint32       // pictures told apart so far, in all GOPs
	kind        payloadFlags // flags of the current picture; 0: not known yet
	time        uint32
	afterGap    bool // packets before it are missing, perhaps its own

	last          finishedGOP // the last complete GOP of a camera that makes key frames regularly
	before        finishedGOP // the GOP before last
	droppableRate meter
	seen          bool // a packet has come
	fromKeyFrame  bool // this GOP began with a key frame
}

type finishedGOP struct {
	lasted            time.Duration
	octets, keyOctets int
}

// note takes a packet that came in order.
func (g *gop) note(p *Packet, flags payloadFlags, gap bool, keyRequests int, now time.Time) {
	if !g.seen || p.Time != g.time { // a new picture begins
		g.seen = true
		g.time = p.Time
		g.kind = 0
		g.afterGap = gap
	} else if g.kind == 0 && gap {
		g.afterGap = true
	}
	if g.kind == 0 && flags&(startsKey|coded) != 0 {
		g.kind = flags | coded
		g.pictures++
		if flags&startsKey != 0 {
			g.end(keyRequests, now)
		}
	}
	if g.kind&droppable == 0 {
		g.octets += len(p.Payload)
		g.droppableRate.add(now, 0)
	} else {
		g.droppableRate.add(now, len(p.Payload))
	}
	if g.kind&startsKey != 0 {
		g.keyOctets += len(p.Payload)
	}
	if g.last.lasted > 0 && now.Sub(g.began) > 2*g.last.lasted {
		g.last, g.before = finishedGOP{}, finishedGOP{} // the camera no longer makes key frames regularly
	}
}

// end finishes a GOP. If a key frame was requested during it, its length says nothing about the next one.
func (g *gop) end(keyRequests int, now time.Time) {
	finished := finishedGOP{lasted: now.Sub(g.began), octets: g.octets, keyOctets: g.keyOctets}
	if g.fromKeyFrame && g.keyRequests == keyRequests && finished.lasted <= maxGOP {
		g.last, g.before = finished, g.last
	}
	g.fromKeyFrame = true
	g.began = now
	g.keyRequests = keyRequests
	g.octets, g.keyOctets = 0, 0
}

// steady reports whether key frames come by themselves and regularly: the last two GOPs differ in length by
// less than a quarter.
func (g *gop) steady() bool {
	a, b := g.last.lasted, g.before.lasted
	return a > 0 && b > 0 && a < b*5/4 && b < a*5/4
}

// minRate returns the lowest useful rate with pictures left out, in bit/s, or 0 if none can be left out.
func (g *gop) minRate(fullRate uint64) (bps uint64) {
	if g.droppableRate.bps < fullRate && g.droppableRate.bps > fullRate*droppablePct/100 {
		bps = fullRate - g.droppableRate.bps
	}
	if !g.steady() {
		return bps
	}
	last := g.last
	movingTime := max(last.lasted/minMovingPart, last.lasted-maxStandstill)
	octets := float64(last.keyOctets) + float64(last.octets-last.keyOctets)*movingTime.Seconds()/last.lasted.Seconds()
	truncatedRate := uint64(octets * 8 / last.lasted.Seconds())
	if bps == 0 || truncatedRate < bps {
		return max(truncatedRate, 1)
	}
	return bps
}

// spent reports whether the GOP has used up what the link can carry until the next key frame.
func (g *gop) spent(limit uint64) bool {
	return g.steady() && float64(g.octets*8) >= float64(limit)*slowPct/100*g.last.lasted.Seconds()
}

// frameDropper is the state of a viewer for whom pictures are left out.
type frameDropper struct {
	picture uint32 // the last picture that was decided on
	shown   bool   // that picture is shown
	cut     bool   // a picture that others need was left out, so nothing is shown until the next key frame
	dropped bool   // packets were left out since the last one shown
}

// drops reports whether to leave out a packet for this viewer. gop.note must have seen the packet.
func (s *frameDropper) drops(g *gop, slow bool, limit uint64) bool {
	if g.kind == 0 && (slow || s.cut) {
		return true // an SEI message or a delimiter, which browsers don't need
	}
	if s.picture != g.pictures {
		s.picture = g.pictures
		switch previousShown := s.shown; {
		case g.kind&startsKey != 0:
			s.shown, s.cut = true, false
		case s.cut:
			s.shown = false
		case !slow:
			s.shown = true
		default:
			s.shown = g.kind&droppable == 0 && !g.spent(limit)
			// Stop until the next key frame if a reference picture is left out, or if packets were lost
			// next to ones that are left out, since renumbering would hide that loss from the viewer.
			referenceLeftOut := !s.shown && g.kind&droppable == 0
			nextToLeftOut := !s.shown || !previousShown || s.dropped
			s.cut = referenceLeftOut || (g.afterGap && nextToLeftOut)
			s.shown = s.shown && !s.cut
		}
	}
	return !s.shown
}
