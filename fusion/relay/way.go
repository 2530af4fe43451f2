package relay

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// Contact is a neighbour as this node sees it.
type Contact struct {
	Site  fusion.Site
	Links []LinkStatus
	Seen  state.Millis // when this node last heard from it directly; 0: never
}

// Contacts lists the neighbours that this node has links to or has heard, by number.
func (r *Relay) Contacts() []Contact {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Contact
	contactOf := func(s fusion.Site) *Contact {
		i := slices.IndexFunc(out, func(c Contact) bool { return c.Site == s })
		if i < 0 {
			i = len(out)
			out = append(out, Contact{Site: s})
		}
		return &out[i]
	}
	for s, at := range r.letters.Machine().Heard() {
		if !bearer.IsForeign(s) {
			contactOf(s).Seen = state.MillisOf(at)
		}
	}
	for _, l := range r.letters.Machine().Links() {
		c := r.links[l.Link]
		switch {
		case c == nil: // the link has ended
		case bearer.IsForeign(l.Neighbour):
			for _, to := range l.Carries {
				x := contactOf(to)
				x.Links = append(x.Links, r.linkStatus(l, c, to))
			}
		default:
			x := contactOf(l.Neighbour)
			x.Links = append(x.Links, r.linkStatus(l, c, l.Neighbour))
		}
	}
	slices.SortFunc(out, func(a, b Contact) int { return int(a.Site) - int(b.Site) })
	return out
}

// The troubles of a link that is up.
const (
	Unanswered = "unanswered" // the site that it leads to takes no letters
	NoEcho     = "no_echo"    // it is idle, and its daily probe has failed; letters still try it
)

// linkStatus describes a link that leads to a site. The caller holds mu.
func (r *Relay) linkStatus(l queue.LinkState, c *openLink, to fusion.Site) LinkStatus {
	bundles, _ := c.anyLink.(*bundleLink)
	s := LinkStatus{Bearer: l.Bearer, Remote: c.Remote(), Since: state.MillisOf(l.Since), Ready: l.Ready, Rate: l.Rate, Queue: l.Queue[:],
		Drain: l.Drained.Milliseconds(), Others: l.Neighbour != to, OneWay: l.OneWay,
		Bundles: bundles != nil, Clear: bundles != nil && bundles.Clear(), Thin: l.Thin, Lowest: l.Lowest}
	for _, t := range l.Drains {
		s.Drains = append(s.Drains, t.Milliseconds())
	}
	s.Relays, s.Alone = l.Relays, l.Alone
	viaForeignNode := s.Others
	if l.Unanswered || (viaForeignNode && !r.letters.Machine().Answers(to)) {
		s.Trouble = Unanswered
	} else if c.probes.noEcho.Load() {
		s.Trouble = NoEcho
	}
	return s
}

// Hop is a bearer by which a message goes, or that it waits for.
type Hop struct {
	Site    fusion.Site // the site at its other end: the destination, or one on the way
	Bearer  string
	Up      bool         // false: the message waits for it
	Ahead   int64        // octets that are sent first
	Place   int          // in the line of a thin link, from 1; 0: none
	Arrives state.Millis // approximate time of arrival
}

// Way says how a message gets from this node to a site, as things stand now.
type Way struct {
	Key queue.Key `json:"-"` // the letter's key
	// The neighbour that has it in its record: the destination, or a site that forwards it; 0: none yet.
	Handed    fusion.Site
	Hops      []Hop        // empty and not handed: it waits, because no bearer is up
	Passed    []Hop        // bearers that would be slower
	NeedsFast bool         // links are up, but none of them may carry it
	Explained string       // the reason in one line
	Reports   []NodeReport // status reports of foreign nodes

	Thin *queue.ThinWay // set if only thin links are up for it
}

// Way returns how a message gets to a site. It returns false if the message isn't on its way there.
func (r *Relay) Way(message fusion.ID, to fusion.Site) (Way, bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	x, err := state.Look(r.cfg.Record, func(v *state.View) (op.Op, error) { return v.Op(message) })
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		return Way{}, false, nil
	}
	if err != nil {
		return Way{}, false, err
	}
	k := queue.Key{Dest: to, Kind: op.OpLetter, Author: r.cfg.Self, Incarnation: x.Incarnation, Seq: x.SequenceAt(to)}
	estimate, ok := r.letters.Machine().Expect(k)
	if !ok {
		return Way{}, false, nil
	}
	w := Way{Key: k, Handed: estimate.Handed, Reports: r.reported.get(queue.BundleID(&x, to))}
	if thin, only := r.letters.Machine().ThinWay(k); only {
		w.Thin = &thin
	}
	now := r.cfg.Now()
	w.Hops = hops(now, estimate.Chosen)
	if decision, ok := r.letters.Machine().Explain(k); ok {
		w.Explained, w.NeedsFast = decision.String(), decision.Held != ""
		if len(w.Hops) > 0 {
			w.Passed = hops(now, decision.Others)
		}
	}
	return w, true, nil
}

func hops(now time.Time, choices []queue.Choice) (out []Hop) {
	for _, c := range choices {
		at := now.Add(c.Expected.Round(time.Millisecond))
		out = append(out, Hop{Site: c.Neighbour, Bearer: c.Bearer, Up: c.Link != 0, Ahead: c.Ahead, Place: c.Place,
			Arrives: state.MillisOf(at)})
	}
	return out
}
