package sipradio

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

const (
	checkEvery = 250 * time.Millisecond
	// Packets must be rejected for rejectedFor, since a gateway may open its port only after it has answered.
	rejectedFor = 500 * time.Millisecond
	// rejectionLife is longer than a machine takes to find that its neighbour is off.
	rejectionLife = 5 * time.Second
	// A new call may get a port that works. Radios aren't heard while it is made, so it is made seldom.
	callAgainEvery = 30 * time.Second
	// A gateway with squelch: level sends all the time, so it is faulty when no sound has come for soundTimeout.
	soundTimeout  = 10 * time.Second
	noSoundAdvice = "check the firewall and telephone.announce; if the gateway suppresses silence, set squelch: packets"
)

// soundPath is what is known of the sound's way to and from the gateway. It outlasts a call, so that a new one doesn't
// hide a fault.
type soundPath struct {
	ear transports.Ear

	mu                          sync.Mutex
	firstRejected, lastRejected time.Time
	calledAgainAt               time.Time
	withoutSound                time.Duration // our own transmissions don't count: a half-duplex gateway may pause
}

// watch checks a call's sound path until ctx ends.
func (p *soundPath) watch(ctx context.Context, s *session, call transports.CheckedCall) {
	for range jobs.NowAndEvery(ctx, checkEvery) {
		found, channel := call.CheckPath(), s.channel.State()
		hadSound := s.receiver.hadSound.Swap(false)
		if hadSound {
			p.ear.Understood()
		} else if found.Unreadable {
			p.ear.Hear(nil)
		}
		rejected := p.note(found.Rejected, hadSound, channel.Sends != "")
		s.channel.Reaches(!rejected)
		if radioTalks := channel.Heard != "" && !channel.Stuck; rejected && !radioTalks && p.mayCallAgain() {
			call.Hang()
		}
	}
}

// note takes the result of a check, and reports whether the gateway's port counts as dead.
func (p *soundPath) note(rejected, hadSound, transmits bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if hadSound {
		p.withoutSound = 0
	} else if !transmits {
		p.withoutSound += checkEvery
	}
	if rejected {
		if time.Since(p.lastRejected) > rejectionLife {
			p.firstRejected = time.Now()
		}
		p.lastRejected = time.Now()
	}
	return p.isRejected()
}

// isRejected needs p.mu.
func (p *soundPath) isRejected() bool {
	return p.lastRejected.Sub(p.firstRejected) >= rejectedFor && time.Since(p.lastRejected) <= rejectionLife
}

func (p *soundPath) mayCallAgain() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.calledAgainAt) < callAgainEvery {
		return false
	}
	p.calledAgainAt = time.Now()
	return true
}

// show adds the path's fault to the state of a gateway that has a call.
func (p *soundPath) show(st *transports.GatewayState, squelch Keying) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if squelch == ByLevel && p.withoutSound > soundTimeout {
		st.Fault, st.Why = transports.FaultNoAnswer, "no sound comes from the radio gateway: "+noSoundAdvice
	}
	p.ear.ShowSound(st, "set the radio gateway to G.711, and check that both ends use SRTP or neither")
	if p.isRejected() {
		st.Up, st.Since, st.Fault = false, p.firstRejected, transports.FaultNoAnswer
		st.Why = "the radio gateway answers the call, but its RTP port refuses our sound: restart it, and check the firewall"
	}
}
