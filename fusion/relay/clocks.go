package relay

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// How often a neighbour is asked for the time. Air time on a thin link is scarce, so there we ask only for a reason.
const (
	askEvery       = 10 * time.Minute
	thinAskPause   = 5 * time.Minute  // at least
	thinAskWrong   = 20 * time.Minute // while the clocks differ
	thinAskOddDate = 6 * time.Hour    // at least, when ops arrive that are dated far from our time
)

const (
	exactTrip   = 6 * time.Second  // up to this round trip, an answer's delay is taken to be half of it
	longestTrip = 30 * time.Minute // a later answer is ignored
)

type clockPath struct {
	link queue.LinkID
	site fusion.Site
}

// clockExchange is the comparison on one path.
type clockExchange struct {
	askedAt        time.Time
	open           map[uint64]time.Time // questions, by nonce
	next           clockNote            // the next question; its flags are kept until it is sent
	stale, differs bool                 // the last answer is out of date; it differed from our time
}

// clockComparer asks the neighbours for their time, and answers their questions, on links of every kind. It gives the
// answers to Config.Clocks, which judges whose clock is wrong.
type clockComparer struct {
	*Relay
	exchanges map[clockPath]*clockExchange
}

// AskClocksAbove has the clocks of all sites above read anew, also over thin links. It doesn't block.
func (r *Relay) AskClocksAbove() { r.clocksWanted.Store(true) }

func (r *Relay) compareClocks(ctx context.Context) {
	c := clockComparer{Relay: r}
	ticker := jobs.NewTicker(ctx, time.Second)
	for wall, ticked := r.cfg.Now().Round(0), time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case n := <-r.clockNotes:
			c.take(n)
		case <-ticker.Next():
			expected := wall.Add(time.Since(ticked))
			wall, ticked = r.cfg.Now().Round(0), time.Now()
			c.ask(wall.Sub(expected).Abs() > exactTrip) // true if our clock was set since the last tick
		}
	}
}

// ask sends the questions that are due, and tells Config.Clocks of sites to which no path is left. jumped says that our
// clock was just set.
func (c *clockComparer) ask(jumped bool) {
	paths := slices.DeleteFunc(c.Paths(), func(p Path) bool { return p.Site.Terminal() || !(p.Thin || p.Heard) })
	wanted, before := c.clocksWanted.Swap(false), c.exchanges
	c.exchanges = make(map[clockPath]*clockExchange, len(paths))
	for _, p := range paths {
		if p.Thin && slices.ContainsFunc(paths, func(x Path) bool { return x.Site == p.Site && !x.Bundles && !x.Thin }) {
			continue // a fast link to the same site does the comparison
		}
		x := before[clockPath{p.Link, p.Site}]
		if x == nil {
			x = &clockExchange{open: make(map[uint64]time.Time)}
		}
		c.exchanges[clockPath{p.Link, p.Site}] = x
		below := c.cfg.Clocks.Rank(p.Site) > 0                  // this site is below that neighbour
		x.stale = x.stale || (below != x.next.Below && !p.Thin) // only a site below is told the clocks further up
		x.next = clockNote{Nonce: rand.Uint64(), Below: below, Upward: x.next.Upward || (wanted && below),
			Jumped: x.next.Jumped || (jumped && (x.differs || !p.Thin))}
		if c.due(p, x) {
			maps.DeleteFunc(x.open, func(_ uint64, at time.Time) bool { return time.Since(at) > longestTrip })
			x.open[x.next.Nonce] = time.Now()
			c.sendClockNote(p, x.next)
			*x = clockExchange{askedAt: time.Now(), open: x.open, next: clockNote{Below: below}}
		}
	}
	for old := range before {
		if c.exchanges[old] == nil && !slices.ContainsFunc(paths, func(p Path) bool { return p.Site == old.site }) {
			c.cfg.Clocks.Lose(old.site)
		}
	}
}

func (c *clockComparer) due(p Path, x *clockExchange) bool {
	since, urgent := time.Since(x.askedAt), x.stale || x.next.Upward || x.next.Jumped
	if !p.Thin {
		return urgent || since >= askEvery
	}
	return (c.takeOddDate(p.Link) && since >= thinAskOddDate) || (urgent && since >= thinAskPause) ||
		(x.differs && since >= thinAskWrong)
}

// take handles a neighbour's note: an answer to one of our open questions, or a question of its own.
func (c *clockComparer) take(n arrivedClockNote) {
	for p, x := range c.exchanges {
		if p.site != n.site {
			continue
		}
		x.stale = x.stale || n.Jumped
		if at, open := x.open[n.Nonce]; open && n.Answer != nil && time.Since(at) <= longestTrip {
			delete(x.open, n.Nonce)
			x.differs = c.hear(n, time.Since(at))
		}
	}
	if n.Answer == nil && !n.site.Terminal() {
		c.answer(n)
	}
}

func (c *clockComparer) answer(question arrivedClockNote) {
	reading := c.cfg.Clocks.Verdict().Site
	answer := clockNote{Nonce: question.Nonce, Answer: &reading}
	if question.Below {
		answer.Above = c.cfg.Clocks.ForBelow(c.cfg.Self)
	}
	if question.Upward && c.cfg.Clocks.Rank(question.site) <= 0 {
		c.AskClocksAbove()
	}
	// Answer by the link that brought the question. Link 0 means that it came in a bundle, by an unknown link.
	for _, p := range c.Paths() {
		if p.Site == question.site && (p.Link == question.link || (question.link == 0 && p.Bundles && !p.Thin)) {
			c.sendClockNote(p, answer)
		}
	}
}

// hear gives an answer to Config.Clocks, corrected by its delay, and reports whether its time differs from ours.
func (c *clockComparer) hear(n arrivedClockNote, trip time.Duration) (differs bool) {
	reading, delay := *n.Answer, trip/2
	behind := c.cfg.Now().Sub(time.UnixMilli(reading.Time))
	if trip > exactTrip { // the delay is unknown: assume the one that fits best, so that no right clock is blamed
		delay = min(max(behind, 0), trip)
	}
	reading.Time += delay.Milliseconds()
	c.cfg.Clocks.Hear(clocks.Source{Site: n.site}, reading)
	for _, s := range n.Above {
		if c.cfg.Clocks.Rank(n.site) > 0 && s.Site != c.cfg.Self {
			c.cfg.Clocks.HearAbove(s.Later(trip/2, trip))
		}
	}
	return (behind - delay).Abs() > clocks.Tolerance
}
