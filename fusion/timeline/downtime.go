package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// The states of a site's server.
const (
	serverDown = "server_down"
	serverUp   = "server_up"
)

// downtimes adds when this site's server went down, and when it came back.
func (p *reading) downtimes() error {
	if !p.filter.wants(Link) {
		return nil
	}
	list, err := p.view.Downtimes(p.from-1, p.until)
	for _, d := range list {
		if d.Until <= p.Reader.from {
			continue
		}
		x := Item{Key: fmt.Sprint("down ", d.Until), Of: "server", Kind: Link, What: serverDown,
			At: max(d.From, p.Reader.from), Until: d.Until, Known: d.Until, Who: p.self.Name, Urgent: true}
		p.addOwn(x)
		x.Key, x.What, x.At, x.Until, x.Urgent = fmt.Sprint("up ", d.Until), serverUp, d.Until, 0, false
		p.addOwn(x)
	}
	return err
}

// maxDowntimeGaps leaves room for the other gaps in an answer to a site above.
const maxDowntimeGaps = 8

// downtimeGaps names the spans in which nothing was recorded. If there are too many, the last gap covers the rest.
func (r *Reader) downtimeGaps(v *state.View) (gaps []state.TimelineGap, err error) {
	list, err := v.Downtimes(r.from, r.to)
	for _, d := range list {
		if len(gaps) < maxDowntimeGaps {
			gaps = append(gaps, state.TimelineGap{Reason: serverDown, From: max(d.From, r.from)})
		} else {
			gaps[len(gaps)-1].Reason = "often_down"
		}
		gaps[len(gaps)-1].To = min(d.Until, r.to)
	}
	return gaps, err
}

// explainCuts tells each spell of a link for how long a server at one of its ends was down.
func explainCuts(spells []*Spell) {
	down := make(map[string][]*Spell) // by linkName
	for _, s := range spells {
		if s.What == serverDown {
			down[linkName(s.Site)] = append(down[linkName(s.Site)], s)
		}
	}
	for _, s := range spells {
		if s.To == "" {
			continue
		}
		ends := slices.Concat(down[linkName(s.Site)], down[s.of])
		slices.SortFunc(ends, func(a, b *Spell) int { return cmp.Compare(a.From, b.From) })
		counted := s.From
		for _, d := range ends {
			if from, until := max(d.From, counted), min(d.Until, s.Until); from < until {
				s.ServerDown, counted = s.ServerDown+until-from, until
			}
		}
	}
}
