package relay

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// The transfer numbers under which a thin link sends probes and notes about clocks. They are this high so that they
// never collide with those of letters, which queue.Machine counts from 1.
const (
	probeTransfer = 1<<63 + iota
	echoTransfer
	clockQuestionTransfer
	clockAnswerTransfer
)

// maxEchoed is how many nonces are kept, so that a repeated probe costs no air time.
const maxEchoed = 1024

// A Beidou card can't tell whether its packets arrive. So a thin link between sites is probed after a silent day.
const (
	idleProbeEvery = 24 * time.Hour
	idleProbeWait  = 2 * time.Minute // besides the bearer's own time
)

// thinProbes connects Probe with the goroutine of a thin link.
type thinProbes struct {
	toSend chan uint64 // nonces
	heard  atomic.Bool // a frame with the neighbour's tag has come
	lately atomic.Bool // one has come since probeWhileIdle last looked
	noEcho atomic.Bool // none has come since a probe of probeWhileIdle failed

	clockNotes chan thinClockNote
	oddDate    atomic.Bool // see takeOddDate
}

func (p *thinProbes) noteHeard() {
	p.heard.Store(true)
	p.lately.Store(true)
	p.noEcho.Store(false)
}

// probeWhileIdle finds out that a spare link is dead before it is needed. It returns when the link ends.
func (r *Relay) probeWhileIdle(ctx context.Context, c *openLink) {
	for {
		c.probes.lately.Store(false)
		select {
		case <-time.After(idleProbeEvery):
		case <-c.Done(): // also when ctx ends
			return
		}
		if !c.probes.lately.Load() {
			err := r.Probe(ctx, Path{Link: c.id, Site: c.Neighbour(), Thin: true}, idleProbeWait)
			c.probes.noEcho.Store(errors.Is(err, ErrNoEcho) && !c.probes.lately.Load())
		}
	}
}

// thinProbeTime estimates how long a probe and its echo take, if the bearer's other links are probed too.
func (r *Relay) thinProbeTime(p bearer.Profile) time.Duration {
	const turns, bits = 8, 8 * 512 // for setting a link up, and some repetitions
	each := p.Period
	if each == 0 {
		each = turns*p.Delay + bits*time.Second/time.Duration(max(p.Rate, 1))
	}
	sharing := slices.DeleteFunc(r.Paths(), func(x Path) bool { return x.Bearer != p.Name })
	return p.Period + each*time.Duration(len(sharing))
}

// withdrawThinProbe takes back a probe that still waits for its turn.
func (r *Relay) withdrawThinProbe(c *openLink) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c.drops = append(c.drops, probeTransfer)
	jobs.Poke(c.dropsAdded)
}

func (s *thinSession) sendProbe(nonce uint64) {
	s.dropTransfers() // the withdrawal of an earlier probe must not hit this one
	s.queueProbe(probeTransfer, compact.Probe{Nonce: nonce})
}

// queueProbe puts a probe or an echo behind all messages, in place of an earlier one.
func (s *thinSession) queueProbe(transfer uint64, p compact.Probe) {
	s.sendNote(transfer, fusion.Routine, p.Seal(s.keyOut))
}

// takeProbe handles a frame if it is a probe or an echo.
func (s *thinSession) takeProbe(frame []byte) bool {
	p, ok := compact.OpenProbe(s.keyIn, frame)
	if !ok {
		return false
	}
	s.open.probes.noteHeard()
	if p.Echo {
		s.relay.mu.Lock()
		defer s.relay.mu.Unlock()
		s.relay.probeAnswered(queue.ProbeAnswered{Site: s.link.Neighbour(), Nonce: p.Nonce})
	} else if !slices.Contains(s.echoed, p.Nonce) {
		s.echoed = append(s.echoed[max(0, len(s.echoed)+1-maxEchoed):], p.Nonce)
		s.queueProbe(echoTransfer, compact.Probe{Nonce: p.Nonce, Echo: true})
	}
	return true
}
