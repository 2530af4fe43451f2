package queue

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// Live is what a node knows besides the record.
type Live struct {
	Now    state.Millis
	Alerts []state.Alert // those that sound, and aren't recorded yet
	Dark   []Silence
	Reach  delivery.Live // if it is zero, every site counts as reachable and nobody as online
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
	delivery *delivery.Reader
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
	r.delivery = r.newDeliveryReader()
	for _, read := range []func() error{r.orders, r.heldWarnings, r.signoffs, r.notices, r.stuckSteps, r.deadlines,
		r.unarrivedReports, r.darkSites} {
		r.source.Fail(read())
	}
	parts := map[fusion.ID][]QueuePart{}
	for _, p := range r.parts {
		parts[p.about] = append(parts[p.about], p)
	}
	return parts
}

// namesInSummary limits what a summary names, so that a warning's long list isn't read.
const namesInSummary = 20

func (r *reader) newDeliveryReader() *delivery.Reader {
	reach := r.Reach
	if reach.Now = r.Now; reach.Presence == nil {
		reach.Presence = func(fusion.Number) presence.Entry { return presence.Entry{} }
	}
	reader := delivery.NewReader(r.view, reach)
	reader.Names = namesInSummary
	return reader
}

// firstSites names as many sites as a row has room for.
func firstSites(names []string) string {
	const named = 5
	if len(names) > named {
		return strings.Join(names[:named], "、") + "…"
	}
	return strings.Join(names, "、")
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
