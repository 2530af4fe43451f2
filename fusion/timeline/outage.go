package timeline

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The states of links and power, besides those of a state.LinkCondition.
const (
	cutOff   = "cut_off"
	fallback = "fallback" // only bearers other than the IP network work
	restored = "restored"
	battery  = "battery"
	mains    = "mains"
)

// outages adds each change of a link or of the power. A lack from before the timeline stands at its start.
func (p *reading) outages() error {
	if !p.filter.wants(Link) {
		return nil
	}
	var last state.Outage
	return p.view.EachOutage(p.Reader.from, func(x state.Outage) bool {
		at := max(x.At, p.Reader.from)
		x.Links = slices.DeleteFunc(x.Links, func(l state.LinkCondition) bool { return p.isJoining(l, x.At) })
		for _, l := range x.Links {
			p.addLinkChange(l, last, at)
		}
		for _, l := range last.Links {
			if linkTo(x, l.Site).Site == 0 {
				p.addOwn(p.linkItem(l.Site, restored, at))
			}
		}
		if x.OnBattery != last.OnBattery {
			what := map[bool]string{true: battery, false: mains}[x.OnBattery]
			p.addOwn(Item{Key: fmt.Sprint("power ", at), Of: "power", Kind: Link, What: what, At: at, Who: p.self.Name})
		}
		last = x
		return x.At < p.until+minute
	})
}

// isJoining reports whether a site was just enrolled and hasn't been heard yet, which is no cut.
func (p *reading) isJoining(l state.LinkCondition, at Millis) bool {
	if l.State != cutOff || l.Heard != 0 {
		return false
	}
	peer, err := p.view.Peer(l.Site)
	p.note(err)
	return at < peer.Since+minute
}

func linkTo(x state.Outage, site fusion.Site) (l state.LinkCondition) {
	if i := slices.IndexFunc(x.Links, func(l state.LinkCondition) bool { return l.Site == site }); i >= 0 {
		l = x.Links[i]
	}
	return l
}

func (p *reading) addLinkChange(l state.LinkCondition, last state.Outage, at Millis) {
	if before := linkTo(last, l.Site); before.State == l.State && slices.Equal(before.Bearers, l.Bearers) {
		return
	}
	x := p.linkItem(l.Site, l.State, at)
	if x.Bearers = l.Bearers; l.State == "reachable" {
		x.What = fallback
	}
	// A cut is noticed some seconds after the last contact.
	if l.State == cutOff && l.Heard > max(at-minute, last.At, p.Reader.from) && l.Heard < at {
		x.At = l.Heard
	}
	p.addOwn(x)
}

// linkName is the Of of a link's items.
func linkName(to fusion.Site) string { return fmt.Sprint("link ", to) }

func (p *reading) linkItem(to fusion.Site, what string, at Millis) Item {
	return Item{Key: fmt.Sprint("link ", to, " ", at), Of: linkName(to), Kind: Link, What: what, At: at,
		Known: at, Who: p.self.Name, To: []string{p.siteName(to)}, Urgent: what == cutOff}
}
