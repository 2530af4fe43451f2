package timeline

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ownGaps names what this site has deleted or has never kept.
func (r *Reader) ownGaps(v *state.View) (gaps []state.TimelineGap, err error) {
	lacks := func(reason string, until Millis) {
		if until > r.from {
			gaps = append(gaps, state.TimelineGap{Reason: reason, From: r.from, To: min(until, r.to)})
		}
	}
	keptFrom := func(keep time.Duration) Millis {
		if keep == 0 {
			return 0
		}
		return r.now - Millis(keep.Milliseconds())
	}
	lacks("messages", keptFrom(r.site.KeepMessages))
	lacks("recordings", keptFrom(r.site.KeepRecordings))
	tracks, tracksErr := v.TracksKeptFrom(r.now)
	lacks("tracks", tracks)
	orders, ordersErr := v.RollCallsKeptFrom()
	lacks("orders", orders)
	history, historyErr := historyFrom(v)
	peers, peersErr := v.Peers()
	if slices.ContainsFunc(peers, func(p state.Peer) bool { return !p.Site.Terminal() && p.Since < history-minute }) {
		lacks("links", history)
	}
	down, downErr := r.downtimeGaps(v)
	return append(gaps, down...), cmp.Or(tracksErr, ordersErr, historyErr, peersErr, downErr)
}

// historyFrom returns since when the record has the history of links.
func historyFrom(v *state.View) (Millis, error) {
	first := Millis(math.MaxInt64)
	err := v.EachOutage(0, func(x state.Outage) bool {
		first = x.At
		return false
	})
	return first, err
}

// gaps names the spans of a timeline without a part, and the gaps that the site has named itself. c may be nil.
func (c *siteCopy) gaps(from, to Millis, goesOn bool) (gaps []state.TimelineGap) {
	var here []state.TimelinePart
	if c != nil && c.Dropped != "" {
		return []state.TimelineGap{{Reason: c.Dropped, From: from, To: to}}
	}
	if c != nil {
		here = c.here
		for _, g := range c.Copy.Gaps {
			gaps = append(gaps, state.TimelineGap{Reason: g.Reason, From: g.From - c.ahead, To: g.To - c.ahead})
		}
		if len(here) > 0 && !c.Copy.Media {
			gaps = append(gaps, state.TimelineGap{Reason: "no_media", From: here[0].From, To: here[len(here)-1].To})
		}
	}
	for _, x := range here {
		if x.From > from {
			gaps = append(gaps, state.TimelineGap{Reason: "not_gathered", From: from, To: x.From})
		}
		from = max(from, x.To)
	}
	rest := state.TimelineGap{Reason: "not_gathered", From: from, To: to}
	if len(here) > 0 && len(here) == len(c.Copy.Parts) {
		// A timeline that goes on is always some seconds ahead of what was gathered.
		if rest.Reason = "later"; to-from < sameMoment || (goesOn && to-from < minute) {
			return gaps
		}
	}
	return append(gaps, rest)
}

// contradictsClock reports whether a site's messages came during the timeline, and a correction makes each of them
// older than the timeline, or younger than its arrival. A single fit is enough: the clock may have been set.
func (r *Reader) contradictsClock(n *names, site fusion.Site, ahead Millis) (contradicts bool) {
	scanned := 0
	n.note(n.view.EachMessageCame(r.from, func(came Millis, m state.Message) bool {
		if scanned++; came >= r.to || scanned > maxScanned {
			return false
		}
		if m.From.Site() != site {
			return true
		}
		written := m.At - ahead
		contradicts = written < r.from-minute || written > came+minute
		return contradicts
	}))
	return contradicts
}
