package timeline

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Overview is all of a timeline but its items.
type Overview struct {
	Timeline state.Timeline `json:"timeline"`           // the timeline itself
	Site     fusion.Site    `json:"site"`               // this site's number
	SiteName string         `json:"site_name"`          // this site's name
	From     Millis         `json:"from"`               // the beginning of its span
	To       Millis         `json:"to"`                 // its end
	GoesOn   bool           `json:"goes_on,omitempty"`  // To is now
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real

	Below  []Share  `json:"below"`  // the shares of the sites below
	Gaps   []Gap    `json:"gaps"`   // the spans in which something is missing
	Marks  []Mark   `json:"marks"`  // the notes
	Groups []string `json:"groups"` // for the filter
	// Annotations are as they are now. Only an evacuated area is also there as it was before the call-off.
	Annotations []state.Annotation `json:"annotations"`
	Videos      []Item             `json:"videos"` // the recordings of this site's cameras
	Signer      string             `json:"signer"` // the fingerprint of the key that signs this site's exports
}

// Mark is a note on a moment, with its writer's name.
type Mark struct {
	state.TimelineMark
	Who string `json:"who"` // the writer's name
}

// Share tells how far a site below has come with its share of the timeline.
type Share struct {
	Site  fusion.Site `json:"site"`            // the site's number
	Name  string      `json:"name"`            // the site's name
	Child bool        `json:"child,omitempty"` // it is directly below
	// State is one of: not_asked, older, asked, packing, arriving, complete, failed, dropped.
	State  string `json:"state"`
	Reason string `json:"reason,omitempty"`
	Asked  Millis `json:"asked,omitempty"` // when it was asked
	Came   Millis `json:"came,omitempty"`  // when its share arrived
	// Ahead is by how much its times were put back, and Doubt how wrong that may be.
	Ahead Millis `json:"ahead,omitempty"`
	Doubt Millis `json:"doubt,omitempty"`
	// Entered is set if a dispatcher has entered Ahead. Doubt is then 0, since it isn't known.
	Entered *EnteredClock `json:"entered,omitempty"`
	Have    int64         `json:"have,omitempty"` // octets
	Size    int64         `json:"size,omitempty"` // bytes
}

// EnteredClock says who has corrected a site's clock by hand, and what comparing the clocks had given.
type EnteredClock struct {
	Who      string `json:"who"`      // who corrected it
	At       Millis `json:"at"`       // when that was
	Measured Millis `json:"measured"` // what comparing the clocks had given
}

// Gap names a span in which the timeline lacks something of a site.
type Gap struct {
	Site fusion.Site `json:"site"` // the site's number
	Name string      `json:"name"` // the site's name
	state.TimelineGap
}

// Overview returns the overview without videos and signer, which are in no record.
func (r *Reader) Overview() (Overview, error) {
	o := Overview{Timeline: r.timeline, Site: r.self.Number, SiteName: r.self.Name, From: r.from, To: r.to,
		GoesOn: r.goesOn, Exercise: r.subject.Exercise, Below: []Share{}, Gaps: []Gap{}, Marks: []Mark{},
		Groups: []string{}, Annotations: []state.Annotation{}, Videos: []Item{}}
	return o, r.site.Record.View(func(v *state.View) error {
		n := newNames(v)
		own, err := r.ownGaps(v)
		o.addGaps(r.self.Number, r.self.Name, own)
		return cmp.Or(err, r.addShares(&o, &n), o.addObjects(&n), n.err)
	})
}

func (o *Overview) addObjects(n *names) error {
	marks, err := n.view.TimelineMarks(o.Timeline.ID)
	for _, m := range marks {
		o.Marks = append(o.Marks, Mark{m, n.person(m.By, m.Written)})
	}
	groups, groupsErr := n.view.Groups()
	for _, g := range groups {
		o.Groups = append(o.Groups, g.Name)
	}
	drawn, drawnErr := n.view.Annotations()
	drawn = append(areasBeforeCallOff(n, drawn), drawn...)
	isLater := func(a state.Annotation) bool { return a.At >= o.To }
	o.Annotations = append(o.Annotations, slices.DeleteFunc(drawn, isLater)...)
	return cmp.Or(err, groupsErr, drawnErr)
}

// areasBeforeCallOff returns evacuated areas as they were while their orders stood. An area has its order's ID.
func areasBeforeCallOff(n *names, drawn []state.Annotation) (before []state.Annotation) {
	for _, a := range drawn {
		order, _, err := n.view.RollCall(a.ID)
		if n.note(err); order.CalledOff != 0 && a.At >= order.CalledOff {
			a.At, a.Text, a.Colour = order.Start, order.Order, "orange"
			before = append(before, a)
		}
	}
	return before
}

func (o *Overview) addGaps(site fusion.Site, name string, list []state.TimelineGap) {
	for _, g := range list {
		if g.From, g.To = max(g.From, o.From), min(g.To, o.To); g.From < g.To {
			o.Gaps = append(o.Gaps, Gap{site, name, g})
		}
	}
}

func (r *Reader) addShares(o *Overview, n *names) error {
	t, err := n.view.Tree()
	peers, peersErr := n.view.Peers()
	if err = cmp.Or(err, peersErr); err != nil {
		return err
	}
	self := r.self.Number
	var children tree.Set
	for _, p := range peers {
		if p.Parent == self && !p.Site.Terminal() {
			children.Add(p.Site)
		}
	}
	below := t.Subtree(self, t.Listed).Or(children).Minus(tree.SetOf(self))
	for site := range r.copies {
		below.Add(site)
	}
	for site := range below.All() {
		s := Share{Site: site, Name: n.siteName(site), Child: children.Has(site), State: "not_asked"}
		c := r.copies[site]
		if c != nil {
			c.describe(&s, n)
		} else if !t.Members.Has(site) {
			s.State = "older"
		}
		o.Below = append(o.Below, s)
		gaps := c.gaps(r.from, r.to, r.goesOn)
		if c == nil && len(r.copies) >= state.MaxGathered {
			gaps[0].Reason = "beyond_limit"
		}
		if s.Entered != nil && r.contradictsClock(n, site, s.Ahead) {
			gaps = append(gaps, state.TimelineGap{Reason: "doubtful_clock", From: r.from, To: r.to})
		}
		o.addGaps(site, s.Name, gaps)
	}
	return nil
}

func (c *siteCopy) describe(s *Share, n *names) {
	s.Asked, s.Came, s.Ahead, s.Doubt, s.Have = c.Asked, c.Copy.Came, c.ahead, c.Copy.Clock.Doubt(), c.have
	for _, x := range c.Copy.Parts {
		s.Size += x.Size
	}
	if e := c.Entered; e != nil {
		s.Doubt, s.Entered = 0, &EnteredClock{n.person(e.By, e.At), e.At, c.Copy.Clock.Ahead()}
	}
	switch {
	case c.Dropped != "" && c.Answered && c.Failure == "":
		s.State, s.Reason = "dropped", c.Dropped
	case c.Failure != "":
		s.State, s.Reason = "failed", c.Failure
	case c.Probes == 0:
		s.State = "asked"
	case !c.Answered:
		s.State = "packing"
	case c.lost:
		s.State, s.Reason = "failed", "gone"
	case len(c.here) < len(c.Copy.Parts):
		s.State = "arriving"
	default:
		s.State = "complete"
	}
}
