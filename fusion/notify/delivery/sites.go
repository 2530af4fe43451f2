package delivery

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Carriages extends View.Carriages by the sites that should get our message or burst, but aren't enrolled.
func Carriages(v *state.View, id fusion.ID, from fusion.Number, to []fusion.Number, at state.Millis) ([]state.Carriage, error) {
	r := NewReader(v, Live{})
	list := r.carriages(id, from, to, at)
	return list, r.firstErr
}

func (r *Reader) carriages(id fusion.ID, from fusion.Number, to []fusion.Number, at state.Millis) []state.Carriage {
	list, err := r.view.Carriages(id)
	r.found(err)
	if r.foreign(from) {
		return list
	}
	for _, s := range r.sitesOf(to) {
		if !slices.ContainsFunc(list, func(c state.Carriage) bool { return c.Site == s }) && !r.enrolled(s, at) {
			list = append(list, state.Carriage{Message: id, Site: s, State: state.NotEnrolled, At: at})
		}
	}
	return list
}

// sitesOf lists the other sites that share or own some numbers.
func (r *Reader) sitesOf(numbers []fusion.Number) (sites []fusion.Site) {
	for _, n := range numbers {
		sharers, err := r.view.Sharers(n)
		r.found(err)
		if sites = append(sites, sharers...); r.foreign(n) {
			sites = append(sites, n.Site())
		}
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

// enrolled reports whether a site is enrolled, and has been since a time.
func (r *Reader) enrolled(s fusion.Site, since state.Millis) bool {
	p, err := r.view.Peer(s)
	return r.found(err) && p.Cut == 0 && p.Since <= since
}

// carriageProgress tells how far something has come on its way to a site.
func (r *Reader) carriageProgress(c state.Carriage) progress {
	switch c.State {
	case state.Arrived:
		return progress{state: Delivered}
	case state.Unreadable:
		return unreachable(OldRelease)
	case state.NotEnrolled:
		return unreachable(NotEnrolled)
	case state.ExpiredThere:
		return unreachable(Expired)
	case state.GivenUp:
		return unreachable(StoreFull)
	}
	return r.inTransit(c.Site)
}

// inTransit is the progress of something that waits for a site's acknowledgement.
func (r *Reader) inTransit(s fusion.Site) progress {
	if p, err := r.view.Peer(s); !r.found(err) || p.Cut != 0 {
		return unreachable(NotEnrolled)
	}
	if r.live.CutOff[s] {
		return unreachable(LinkDown)
	}
	return progress{state: Sent}
}

func (r *Reader) siteName(s fusion.Site) string {
	name, err := r.view.SiteName(s)
	r.found(err)
	return name
}
