package delivery

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Carriages says how far a message or burst has come on its way to each site. Unlike View.Carriages, it
// includes the sites that should get ours, but aren't enrolled.
func Carriages(v *state.View, id fusion.ID, from fusion.Number, to []fusion.Number, at state.Millis) ([]state.Carriage, error) {
	r := NewReader(v, Live{Now: at})
	list := r.carriages(id, from, to, at)
	return list, r.firstErr
}

func (r *Reader) carriages(id fusion.ID, from fusion.Number, to []fusion.Number, at state.Millis) []state.Carriage {
	list, err := r.view.Carriages(id)
	r.keepError(err)
	if r.foreign(from) {
		return list
	}
	older := tree.SetOf(r.olderSharers(to)...)
	for _, s := range r.sitesWithout(list, to) {
		if older.Has(s) || !r.enrolled(s, at) {
			list = append(list, state.Carriage{Message: id, Site: s, State: state.NotEnrolled, At: at})
		}
	}
	return list
}

// sitesWithout lists the other sites that share or own the numbers, but have no entry in carried.
func (r *Reader) sitesWithout(carried []state.Carriage, numbers []fusion.Number) []fusion.Site {
	listed := make(map[fusion.Site]bool, len(carried))
	for _, c := range carried {
		listed[c.Site] = true
	}
	return slices.DeleteFunc(r.sitesOf(numbers), func(s fusion.Site) bool { return listed[s] })
}

// sitesOf lists the other sites that share or own some numbers.
func (r *Reader) sitesOf(numbers []fusion.Number) (sites []fusion.Site) {
	for _, n := range numbers {
		sites = append(sites, r.sharersOf(n)...)
		if r.foreign(n) {
			sites = append(sites, n.Site())
		}
	}
	sites = append(sites, r.olderSharers(numbers)...)
	slices.Sort(sites)
	return slices.Compact(sites)
}

// olderSharers lists the sites that should share the groups, but need an upgrade or a new server first.
func (r *Reader) olderSharers(numbers []fusion.Number) (sites []fusion.Site) {
	for _, n := range numbers {
		some, known := r.older[n]
		if !known {
			var err error
			some, err = r.view.OlderSharers(n)
			r.keepError(err)
			r.older[n] = some
		}
		sites = append(sites, some...)
	}
	return slices.DeleteFunc(sites, func(s fusion.Site) bool {
		counts, cutOut := r.cutOutSites()[s]
		return cutOut && !counts
	})
}

// cutOutSites has a key for each revoked site. The value says whether the site still counts as a recipient.
func (r *Reader) cutOutSites() map[fusion.Site]bool {
	if r.cutOut == nil {
		var err error
		r.cutOut, err = r.view.CutOutSites(r.live.Now)
		r.keepError(err)
	}
	return r.cutOut
}

func (r *Reader) sharersOf(group fusion.Number) []fusion.Site {
	list, known := r.sharers[group]
	if !known {
		var err error
		list, err = r.view.Sharers(group)
		r.keepError(err)
		r.sharers[group] = list
	}
	return list
}

// isCutOut reports whether a site was cut out of the network.
func isCutOut(p state.Peer) bool { return p.Cut != 0 }

// enrolled reports whether a site is a member of the tree, or has been enrolled here since a time.
func (r *Reader) enrolled(s fusion.Site, since state.Millis) bool {
	if r.isFar(s) {
		return true
	}
	p, err := r.view.Peer(s)
	return r.found(err) && !isCutOut(p) && p.Since <= since
}

// carriageProgress tells how far something has come on its way to a site.
func (r *Reader) carriageProgress(c state.Carriage) progress {
	if r.cutOutSites()[c.Site] { // only what it had acknowledged before counts
		if cut, err := r.view.CutAt(c.Site); r.found(err) && (c.State != state.Arrived || c.At >= cut) {
			return unreachable(CutOut)
		}
	}
	switch c.State {
	case state.Arrived:
		return progress{state: Delivered}
	case state.Unreadable:
		return unreachable(OldRelease)
	case state.NotEnrolled:
		return unreachable(NotEnrolled)
	case state.ExpiredThere:
		return unreachable(Expired)
	case state.RefusedThere:
		return unreachable(RefusedThere)
	case state.GivenUp:
		return unreachable(StoreFull)
	}
	if r.isOverdue(c) && !r.isCutOff(c.Site) {
		return unreachable(NoReceipt)
	}
	p := r.sentAt(c.At, c.Message, c.Site)
	state.SetIf(&p.state, Waiting, p.state == Sent && r.isUntold(c))
	return p
}

// inTransit is the progress of something that waits for a site's acknowledgement.
func (r *Reader) inTransit(item fusion.ID, s fusion.Site) progress {
	const anyTime = math.MaxInt64
	switch enrolled := r.enrolled(s, anyTime); {
	case !enrolled && r.cutOutSites()[s]:
		return unreachable(CutOut)
	case !enrolled && r.farSites().orphans.Has(s):
		return unreachable(Orphaned)
	case !enrolled:
		return unreachable(NotEnrolled)
	case r.stageOf(item, s) == Held:
		return unreachable(NeedsFast)
	case r.stageOf(item, s) == Postponed:
		return progress{Waiting, NeedsFast}
	case r.isCutOff(s):
		return unreachable(LinkDown)
	case r.stageOf(item, s) == InLine:
		return progress{state: Waiting}
	}
	return progress{state: Sent}
}

// newServerAt returns when we learned that a site's server was replaced, or 0.
func (r *Reader) newServerAt(s fusion.Site) state.Millis {
	if r.newServers == nil {
		var err error
		r.newServers, err = r.view.NewServers()
		r.keepError(err)
	}
	return r.newServers[s]
}

// nameNewServers names the sites that have lost a message with their server, if somebody there still needs it.
func (l *list) nameNewServers(needsConfirmation bool) {
	for s := range l.atFormerServer.All() {
		unfinished := l.sites[s].state == Sent || l.sites[s].reason == NotSigned
		for n, p := range l.people {
			if n.Site() == s && p.state != Confirmed && (needsConfirmation || p.state != Delivered) {
				l.people[n], unfinished = unreachable(NewServer), true
			}
		}
		if unfinished {
			l.sites[s] = unreachable(NewServer)
		}
	}
}
