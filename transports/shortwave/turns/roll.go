package turns

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// rollCredit is how many polls may bring nothing before a roll call ends. Each one that brings packets adds one.
const rollCredit = 3

// rollMisses is how many polls a station may miss before roll calls leave it out.
const rollMisses = 5

// rollCall polls stations that haven't asked for a turn, because their calls may have collided.
type rollCall struct {
	lead      time.Duration // how long callers go first after one has sent packets
	longest   time.Duration // for which that is prolonged
	caller    *peer         // the latest
	called    time.Time
	began     time.Time
	level     fusion.Precedence
	credit    int
	polling   bool      // the present turn or round is part of the roll call
	leadUntil time.Time // until then callers go before our packets for all, and before receipts
}

// call notes a caller. Others may be calling too if it had to try again, or if it isn't the first.
func (r *rollCall) call(now time.Time, p *peer, f *frame) {
	if f.wants == nothing && len(f.packets) == 0 {
		return
	}
	if f.wants != nothing && (f.crowded || p != r.caller && now.Sub(r.called) < r.lead/4) {
		r.crowd(now, f.wants)
	}
	r.caller, r.called = p, now
}

// beforeBroadcast looks for more callers before a caller's news is passed on, which would keep them waiting.
func (r *rollCall) beforeBroadcast(now time.Time, level fusion.Precedence) {
	if level != nothing && now.Sub(r.called) < r.lead/2 && !r.leads(now) {
		r.crowd(now, level)
	}
}

// crowd starts a roll call, or prolongs it.
func (r *rollCall) crowd(now time.Time, level fusion.Precedence) {
	if !r.leads(now) || level < r.level {
		r.began, r.level, r.credit, r.leadUntil = now, level, 0, now.Add(r.lead)
	}
	r.credit = max(r.credit, rollCredit)
}

// sample starts a roll call that ends at the first station without packets.
func (r *rollCall) sample(now time.Time, level fusion.Precedence) {
	r.began, r.level, r.credit, r.leadUntil = now, level, 1, time.Time{}
}

func (r *rollCall) leads(now time.Time) bool { return now.Before(r.leadUntil) }

func (r *rollCall) includes(p *peer) bool {
	return r.credit > 0 && p.served.Before(r.began) && p.misses < rollMisses && !p.silent
}

// claim returns the level at which a station wants a turn, or may want one.
func (r *rollCall) claim(p *peer) fusion.Precedence {
	if r.includes(p) {
		return min(p.wants, r.level)
	}
	return p.wants
}

// prolong lets callers that still go first do so for at least d more.
func (r *rollCall) prolong(now time.Time, d time.Duration) {
	if r.leads(now) && now.Sub(r.began) < r.longest {
		r.leadUntil = later(r.leadUntil, now.Add(d))
	}
}

// answered notes the end of a turn, or of a round of several.
func (r *rollCall) answered(now time.Time, withPackets bool, turns int) {
	if withPackets {
		r.prolong(now, r.lead)
	}
	switch {
	case !r.polling:
	case withPackets:
		r.credit = max(r.credit+1, rollCredit)
	default:
		r.credit -= turns
	}
	r.polling = false
}
