package turns

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Unanswered turns in a row.
const (
	silentAfter = 3
	giveUpAfter = 6 // its unconfirmed packets are dropped; it is silent even if we hear it talk to others
)

// peer is what we know of a listed station.
type peer struct {
	address Address
	inbox   inbox
	release release

	heard      time.Time
	heardUs    time.Time             // when it last showed that it hears us
	hears      map[Address]time.Time // listed stations only
	heardSince bool                  // since we last addressed it

	wants     fusion.Precedence // it has asked us for a turn
	offered   time.Time         // when we last gave it a turn
	served    time.Time         // when it last finished such a turn
	frames    int               // heard of its present turn
	fullSlots int               // slots in a row after which it had more to send
	misses    int               // turns that it left unused since we last heard it
	unheard   int               // our turns about packets for it since heardUs
	silent    bool
	restUntil time.Time
}

func (p *peer) rests(now time.Time) bool { return p.silent && now.Before(p.restUntil) }

func (p *peer) hearsUs(now time.Time) { p.heardUs, p.unheard, p.silent = now, 0, false }

// missed notes that a station hasn't used its turn, or hasn't finished it.
func (s *Station) missed(now time.Time, p *peer) {
	if p.frames == 0 {
		p.misses++
	}
	p.frames = 0
	if p.misses > silentAfter {
		p.wants = nothing
	}
	if min(p.misses, p.unheard) >= silentAfter {
		s.fallSilent(now, p)
	}
}

// addressed notes that a turn of ours has ended with a frame to the station.
func (s *Station) addressed(now time.Time, p *peer) {
	p.heardSince = false
	if s.outbox.levelFor(p) == nothing {
		return
	}
	if p.unheard++; p.unheard > giveUpAfter {
		s.fallSilent(now, p)
	}
}

func (s *Station) fallSilent(now time.Time, p *peer) {
	p.silent = true
	p.restUntil = now.Add(s.cfg.frames(min(firstRest<<min(p.unheard-silentAfter, 4), longestRest)))
	s.outbox.settle(p, func(packet *Packet) bool {
		return packet.To == All && p.unheard > silentAfter || p.misses >= giveUpAfter || p.unheard >= 2*giveUpAfter
	})
}
