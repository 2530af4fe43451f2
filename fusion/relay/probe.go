package relay

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Errors of Probe.
var (
	ErrLinkEnded = fusion.E(fusion.CutOff, "link_ended", "the link has ended")
	ErrNoEcho    = fusion.E(fusion.CutOff, "no_echo", "the other end didn't answer the probe")
)

// probeTries is how often a probe is sent on a link that may lose it.
const probeTries = 3

// Path is one of this node's links, as the way to one site or field terminal.
type Path struct {
	Link           queue.LinkID
	Site           fusion.Site
	Bearer, Remote string
	Through        fusion.Site // the foreign node that it leads to; 0: none
	Thin, Bundles  bool
	Heard          bool // the other end has proved itself on this link
}

// awaitedProbe is a probe that waits for its answer. A probe tests a link, like a ping.
type awaitedProbe struct {
	site     fusion.Site
	answered chan struct{}
}

// Paths lists the links that are up.
func (r *Relay) Paths() (list []Path) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.letters.Machine().Links() {
		c := r.links[l.Link]
		if c == nil {
			continue
		}
		p := Path{Link: l.Link, Site: l.Neighbour, Bearer: l.Bearer, Remote: c.Remote(), Heard: l.Ready,
			Bundles: c.profile.Bundles}
		if _, p.Thin = c.anyLink.(ThinLink); p.Thin {
			p.Heard = c.probes.heard.Load()
		}
		if !bearer.IsForeign(l.Neighbour) {
			list = append(list, p)
			continue
		}
		for _, site := range l.Carries {
			p.Site, p.Through, p.Heard = site, l.Neighbour, !r.letters.Machine().Seen(site).IsZero()
			list = append(list, p)
		}
	}
	return list
}

// Probe returns nil once the other end has answered a probe that went by this path. It gives up after wait, plus
// the time that a slow bearer needs.
func (r *Relay) Probe(ctx context.Context, p Path, wait time.Duration) error {
	r.mu.Lock()
	c := r.links[p.Link]
	r.mu.Unlock()
	if c == nil {
		return ErrLinkEnded
	}
	profile, tries := c.Profile(), 1
	if profile.Period > 0 || profile.Bundles { // Beidou cards and links of bundles may lose the probe
		tries = probeTries
	}
	wait = wait/time.Duration(tries) + 2*profile.Delay
	if p.Thin {
		wait += r.thinProbeTime(profile)
		defer r.withdrawThinProbe(c)
	}
	awaited := awaitedProbe{p.Site, make(chan struct{}, 1)}
	for range tries {
		defer r.sendProbe(c, p, awaited)() // a late answer to an earlier try counts too
		select {
		case <-awaited.answered:
			return nil
		case <-c.Done():
			return ErrLinkEnded
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
	}
	return ErrNoEcho
}

func (r *Relay) sendProbe(c *openLink, p Path, awaited awaitedProbe) (forget func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	nonce := rand.Uint64()
	r.probes[nonce] = awaited
	if p.Thin {
		select {
		case c.probes.toSend <- nonce:
		default: // the last one hasn't been taken yet
		}
	} else {
		r.handleLocked(queue.Probe{Link: p.Link, Site: p.Site, Nonce: nonce})
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.probes, nonce)
	}
}

// probeAnswered wakes the sender of a probe. The caller holds mu.
func (r *Relay) probeAnswered(x queue.ProbeAnswered) {
	if p, ok := r.probes[x.Nonce]; ok && p.site == x.Site {
		jobs.Poke(p.answered)
	}
}

func (r *Relay) linkFailed(c *openLink, err error) {
	if r.cfg.Failed != nil && !bearer.IsForeign(c.Neighbour()) {
		r.cfg.Failed(c.Neighbour(), c.Profile().Name, err)
	}
}
