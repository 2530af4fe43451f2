package queue

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// Live is what a node knows besides the record.
type Live struct {
	Now    state.Millis
	Alerts []state.Alert // those that sound, and aren't recorded yet
	Dark   []Silence
}

// Silence is a site that can't be reached.
type Silence struct {
	Site  fusion.Site
	Name  string
	Since state.Millis // 0: not known
}

// reader looks up what the queue shows.
type reader struct {
	Live
	view     *state.View
	source   *kv.Overlay // reads the view, and keeps the first error
	site     state.Site
	began    state.Millis              // when this site began to raise carriers
	followed map[fusion.ID]state.Alert // see latest
	names    map[fusion.Number]string
	parts    []QueuePart // those of no matter
}

func newReader(v *state.View, live Live) (*reader, error) {
	v, err := matter.Current(v, live.Now, live.Alerts)
	if err != nil {
		return nil, err
	}
	r := &reader{Live: live, view: v, source: kv.NewOverlay(v.Reader()), names: map[fusion.Number]string{},
		followed: map[fusion.ID]state.Alert{}}
	var errs [2]error
	r.site, errs[0] = v.Site()
	r.began, errs[1] = v.CarryingBegan()
	return r, cmp.Or(errs[:]...)
}

// otherParts reads the things that keep their own accounts and aren't matters, by what they are about.
func (r *reader) otherParts() map[fusion.ID][]QueuePart {
	for _, read := range []func() error{r.orders, r.heldWarnings, r.signoffs, r.notices, r.deadlines, r.darkSites} {
		r.source.Fail(read())
	}
	parts := map[fusion.ID][]QueuePart{}
	for _, p := range r.parts {
		parts[p.about] = append(parts[p.about], p)
	}
	return parts
}

func (r *reader) add(p QueuePart) {
	if p.about.IsZero() {
		p.about = matter.About(p.Object, p.Key, p.Exercise)
	}
	r.parts = append(r.parts, p)
}

// nameOf names a unit. Another site's has that site's name before its own, since it may have a namesake here.
func (r *reader) nameOf(n fusion.Number) string {
	if name, known := r.names[n]; known || n == 0 {
		return name
	}
	site, _ := r.view.Peer(n.Site())
	name, _ := r.view.NameOf(n)
	if u, err := r.view.Unit(n); err == nil {
		name = u.Label()
	} else if name == "" && n != state.DutyRoom(n) {
		name = n.String()
	}
	r.names[n] = strings.TrimSpace(site.Name + " " + name)
	return r.names[n]
}

func (r *reader) darkSites() error {
	for _, x := range r.Dark {
		r.add(QueuePart{Kind: DarkSite, Object: SiteObject, Key: strconv.Itoa(int(x.Site)), Who: x.Name,
			Since: x.Since})
	}
	return nil
}

func (r *reader) deadlines() error {
	chains, err := r.view.ReportChains()
	for _, ch := range chains {
		add := func(step string, due state.Millis) {
			r.add(QueuePart{Kind: Deadline, Object: IncidentObject, Key: ch.Incident.String(), Since: ch.Began,
				Incident: ch.Incident, Words: ch.Title, Step: step, Due: due, Exercise: ch.Exercise,
				about: matter.AboutIncident(ch.Incident)})
		}
		if ch.PhoneDue != 0 {
			add("phone", ch.PhoneDue)
		}
		if drafted := !ch.Draft.IsZero() && !ch.Closed; drafted {
			add("unsigned", ch.Due)
		} else if ch.Due != 0 {
			add("written", ch.Due)
		}
		if ch.ReceiptDue != 0 {
			add("receipt", ch.ReceiptDue)
		}
	}
	return err
}
