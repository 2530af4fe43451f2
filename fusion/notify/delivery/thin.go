package delivery

import (
	"cmp"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// A thin link, such as Beidou, is so slow that a message may queue for many minutes although nothing is wrong.
// This file tells such waiting from a failure.

// Letter is a message, a warning or a report on its way to a neighbour.
type Letter struct {
	Item      fusion.ID
	Neighbour fusion.Site
}

// Stage is how far a Letter has come on a thin link.
type Stage uint8

// The stages, the worst first.
const (
	Held      Stage = iota + 1 // no thin link takes it
	Postponed                  // a dispatcher has left it for a fast link
	InLine
	Left
)

// Departures remembers the letters that have left by a thin link. A queue may take a letter back to repeat it, but
// its sender must not see it change from "sent" back to "waiting". The zero value is ready for use.
type Departures struct {
	mu            sync.Mutex
	recent, older map[Letter]bool
}

// maxDepartures is more than a thin link carries in a day.
const maxDepartures = 4096

// Forward remembers the letters that have left, and sets the stage of each remembered one to Left, in place.
func (d *Departures) Forward(stages map[Letter]Stage) map[Letter]Stage {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.recent == nil || len(d.recent) >= maxDepartures {
		d.recent, d.older = make(map[Letter]bool), d.recent
	}
	for letter, stage := range stages {
		if stage == Left || d.recent[letter] || d.older[letter] {
			stages[letter], d.recent[letter] = Left, true
		}
	}
	return stages
}

// HasLeft reports whether a letter was seen to leave, even if no queue tells of it now.
func (d *Departures) HasLeft(letter Letter) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.recent[letter] || d.older[letter]
}

// isUntold reports whether a message waits for a neighbour behind a thin link, and nothing says that it has left. The
// node with the card may be out of reach, or its line too long to list.
func (r *Reader) isUntold(c state.Carriage) bool {
	isNeighbour := cmp.Or(r.farSites().routes.Next.Get(c.Site), c.Site) == c.Site
	hasLeft := r.live.HasLeft != nil && r.live.HasLeft(Letter{c.Message, c.Site})
	return isNeighbour && r.isBehindThinLink(c.Site) && r.stageOf(c.Message, c.Site) == 0 && !hasLeft
}

// queueDelay is how long a new item may take to stand in a thin link's queue.
const queueDelay = state.Millis(3000)

// sentAt is inTransit for an item that may be too new for the queue of the only link, a thin one, to know of it.
func (r *Reader) sentAt(at state.Millis, item fusion.ID, s fusion.Site) progress {
	p, next := r.inTransit(item, s), cmp.Or(r.farSites().routes.Next.Get(s), s)
	if p.state == Sent && r.live.Thin[next] && r.live.Now-at < queueDelay && r.stageOf(item, s) == 0 {
		p.state = Waiting
	}
	return p
}

// thinReceiptTimeout is receiptTimeout for a site beyond a thin link, where we don't hear of a broken link. A Beidou
// terminal may send its count of receipts only once in ten minutes.
const thinReceiptTimeout = state.Millis(15 * 60_000)

// thinSignatureTimeout lets a message cross, and the second count of its signatures come back.
const thinSignatureTimeout = state.Millis(5 * 60_000)

// stageOf is 0 if an item depends on none of our thin links.
func (r *Reader) stageOf(item fusion.ID, s fusion.Site) Stage {
	if len(r.live.Stages) == 0 {
		return 0
	}
	return cmp.Or(r.live.Stages[Letter{item, s}], r.live.Stages[Letter{item, r.farSites().routes.Next.Get(s)}])
}

// isBehindThinLink reports whether a message may take many minutes to a site, although nothing is wrong.
func (r *Reader) isBehindThinLink(s fusion.Site) bool {
	routes := &r.farSites().routes
	return (r.live.Thin[cmp.Or(routes.Next.Get(s), s)] || r.far.hasWayTo(s)) && !routes.Fast.Has(s)
}

// isOverdue reports whether a site's receipt should have come. A route that looks sound proves nothing: a site at
// the bottom of the tree isn't told of distant broken links, and the other site may be unable to show the message.
func (r *Reader) isOverdue(c state.Carriage) bool {
	age := r.live.Now - c.At
	if r.farSites().routes.Fast.Has(c.Site) {
		return age >= receiptTimeout
	}
	return age >= thinReceiptTimeout && r.isBehindThinLink(c.Site) && r.stageOf(c.Message, c.Site) == 0
}

// Awaited is a site of which we can't know more yet, although nothing is wrong.
type Awaited struct {
	Site    fusion.Site `json:"site"`              // the site's number
	Name    string      `json:"name"`              // the site's name
	Arrived bool        `json:"arrived,omitempty"` // the site has it, and only its people's receipts are missing
	// Postponed says that a dispatcher has left it for a fast link.
	Postponed bool `json:"postponed,omitempty"`
	// LacksFiles says that the site has the message, but of some attachment not even a small form.
	LacksFiles bool `json:"lacks_files,omitempty"`
}

// awaitFiles keeps a message from counting as delivered at a site that has only the names of its attachments.
func (l *list) awaitFiles(m state.Message) {
	ways, err := l.view.SketchWays(m)
	l.keepError(err)
	for _, w := range ways {
		if w.State != state.Arrived && l.sites[w.Site].state == Delivered {
			l.sites[w.Site] = progress{state: Sent}
			l.lackFiles.Add(w.Site)
		}
	}
}

// maxAwaited covers a county's townships. The summary's counts include the rest.
const maxAwaited = 32

func (l *list) awaited() (all []Awaited) {
	var open tree.Set
	for n, p := range l.people {
		if p.state == Sent && l.sites[n.Site()].state == Delivered {
			open.Add(n.Site())
		}
	}
	for s, p := range l.sites {
		if p.state == Waiting || p.state == Sent {
			open.Add(s)
		}
	}
	for s := range open.All() {
		postponed := l.sites[s].reason == NeedsFast
		if len(all) < maxAwaited && (postponed || l.lackFiles.Has(s) || l.isBehindThinLink(s)) {
			all = append(all, Awaited{s, l.siteName(s), l.sites[s].state == Delivered, postponed, l.lackFiles.Has(s)})
		}
	}
	return all
}
