package situation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/duty/toll"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

const (
	maxItems      = 50 // items of one kind
	maxNames      = 12 // names in one item
	maxTextLength = 80 // characters of a text that a screen has room for
)

// Live is the state that is kept in memory, not in the record.
type Live struct {
	Sites     []wire.SiteState
	Nodes     []wire.NodeState // including the status of the node that serves the request
	Gateways  []wire.GatewayState
	Calls     []wire.CallInfo
	Talks     []wire.TalkState  // groups in which somebody talks
	Seen      []state.Seen      // when units were last online, as this node knows it
	Alerts    []state.Alert     // those that sound, and aren't recorded yet
	Problems  []problem.Problem // only they tell every node of the links to partners
	Reach     delivery.Live
	LoggedOut map[string]bool // users who left on purpose
	Sources   []video.Info    // in an order that is the same at every node
}

// collector gathers the items of a situation screen, the overview for commanders, into out.
type collector struct {
	Live
	view   *state.View
	out    *wire.Situation
	reader *delivery.Reader
	self   fusion.Site
	tree   []wire.NetworkSite // all sites, depth first
	far    []wire.NetworkSite // see surveyFarSites
	tolls  []incidentToll

	statuses map[fusion.Number]state.PersonStatus // see readStatuses
	queue    []queue.QueueItem
}

// Gather fills a Situation with the present items. The caller has set out.Time.
func Gather(v *state.View, live Live, out *wire.Situation) error {
	site, err := v.Site()
	if err != nil {
		return err
	}
	out.Site, out.Exercise = site.Name, site.Exercise
	out.Items, out.Counts = []wire.SituationItem{}, map[string]int{}
	g := &collector{Live: live, view: v, out: out, self: site.Number, reader: delivery.NewReader(v, live.Reach)}
	g.reader.Names = maxNames
	if err := cmp.Or(g.surveyFarSites(), g.readStatuses(out.Time)); err != nil {
		return err
	}
	g.activities()
	g.neighbours()
	g.sites()
	g.nodes()
	g.gateways()
	g.add("duty_phone", LostDutyPhones(v, live.Reach.Presence))
	for _, part := range []func() error{g.waiting, g.incidents, g.orders, g.calls,
		g.reports, g.warnings, g.steps, g.requests, g.unsigned, g.unopened, g.people, g.talks,
		g.warningLevels, g.leadersTable, g.responseLevels, g.pictures} {
		if err := part(); err != nil {
			return err
		}
	}
	return g.markExercises()
}

// add adds the items of a kind, which are sorted by urgency. It counts all, but adds only the first ones.
func (g *collector) add(kind string, items []wire.SituationItem) {
	if len(items) == 0 {
		return
	}
	g.out.Counts[kind] = len(items)
	for _, x := range items[:min(len(items), maxItems)] {
		x.Kind = kind
		if kind != "order" { // an order often says only at its end what to do
			x.What = shortened(x.What)
		}
		x.Names = x.Names[:min(len(x.Names), maxNames)]
		g.out.Items = append(g.out.Items, x)
	}
}

// shortened gives the beginning of a text in one line. Nobody reads whole messages on a situation screen.
func shortened(text string) string {
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) <= maxTextLength {
		return string(runes)
	}
	return string(runes[:maxTextLength-1]) + "…"
}

// name gives the name of a unit, group or position, or its number if it is unknown here.
func (g *collector) name(n fusion.Number) string {
	if n == 0 {
		return ""
	}
	if u, err := g.view.Unit(n); err == nil {
		return u.Label()
	}
	if name, _ := g.view.NameOf(n); name != "" {
		return name
	}
	if p, err := g.view.Position(n); err == nil {
		return p.Name
	}
	return n.String()
}

// nameWithSite puts the site's name before that of another site's person, who may have a namesake here.
func (g *collector) nameWithSite(n fusion.Number) string {
	if p, err := g.view.Peer(n.Site()); err == nil {
		return p.Name + " " + g.name(n)
	}
	return g.name(n)
}

func (g *collector) names(list []fusion.Number) string {
	var out []string
	for _, n := range list {
		out = append(out, g.name(n))
	}
	return strings.Join(out, "、")
}

// The names of alerts that no person has raised.
const (
	zoneName    = "危险区告警" // "danger zone alert"
	carrierName = "超时告警"  // "overdue alert"
)

func (g *collector) alertName(a state.Alert) string {
	if a.OfZone() {
		return zoneName
	}
	if a.Carries != "" {
		return carrierName
	}
	return g.nameWithSite(a.Unit)
}

// incidents lists open incidents, the gravest first. Level 1 is the gravest, and 0 means unrated.
func (g *collector) incidents() error {
	open, err := g.view.OpenIncidents()
	// Level is unsigned, so subtracting 1 turns 0 into the largest value: unrated incidents come last.
	slices.SortStableFunc(open, func(a, b state.Incident) int { return cmp.Compare(a.Level-1, b.Level-1) })
	var items []wire.SituationItem
	for _, x := range open {
		item := wire.SituationItem{ID: x.ID.String(), Who: x.Title, Where: x.Place, By: g.name(x.Position), Since: x.Began}
		if x.Level != 0 {
			item.State = strconv.Itoa(int(x.Level))
		}
		figures, err := g.noteToll(x)
		if err != nil {
			return err
		}
		item.Figures = figures
		items = append(items, item)
	}
	g.add("incident", items)
	return err
}

// isFollowed asks the inboxes of an order's groups whether something may have overtaken it.
func (g *collector) isFollowed(order state.RollCall, inboxes map[fusion.Number][]inbox.Item) bool {
	return slices.ContainsFunc(order.To(), func(group fusion.Number) bool {
		if _, read := inboxes[group]; !read && group != 0 {
			inboxes[group], _ = inbox.OpenIn(g.view, group, g.out.Time) // the order is shown in any case
		}
		return slices.ContainsFunc(inboxes[group], func(it inbox.Item) bool {
			return it.Order == order.ID && len(it.Later) > 0
		})
	})
}

// orders lists the orders that are open or stand, with the people who haven't confirmed.
func (g *collector) orders() error {
	all, err := state.Collect(g.view.CurrentRollCalls(g.out.Time))
	inboxes := map[fusion.Number][]inbox.Item{}
	var items []wire.SituationItem
	for _, r := range all {
		if !r.IsOrder() || (r.IsPartners() && r.End != 0) { // a partner's has no people to count
			continue
		}
		r, err := g.view.Account(r)
		if err != nil {
			return err
		}
		x := wire.SituationItem{ID: r.ID.String(), State: "waiting", What: r.Order, Where: g.names(r.To()),
			By: g.view.NameOfUser(r.By), Since: r.Start, Of: r.Totals.Meant, Count: r.Totals.Unconfirmed()}
		if r.Totals.Reporters > 0 {
			x.Figures = map[string]int{toll.Moved: r.Totals.Moved}
		}
		x.Followed = len(items) < maxItems && g.isFollowed(r, inboxes)
		for _, e := range r.Called {
			if e.State == state.RollSilent {
				x.State = "late"
			}
			if e.State != state.RollAnswered {
				x.Names = append(x.Names, cmp.Or(e.Name, g.nameWithSite(e.Unit)))
			}
		}
		if err := g.addDelivery(&x, r); err != nil {
			return err
		}
		items = append(items, x)
	}
	g.add("order", items)
	return err
}

// talks lists who is talking. Patched groups are one conversation.
func (g *collector) talks() error {
	var items []wire.SituationItem
	for _, st := range g.Talks {
		group := g.name(st.Talk.Group)
		if i := slices.IndexFunc(items, func(o wire.SituationItem) bool { return o.ID == st.Burst.String() }); i >= 0 {
			items[i].Where += "、" + group
			continue
		}
		x := wire.SituationItem{ID: st.Burst.String(), Who: cmp.Or(st.Name, g.name(st.Talker)), Where: group,
			Since: st.Since, Exercise: st.Exercise}
		if st.Emergency {
			x.State = "emergency"
		}
		items = append(items, x)
	}
	// Emergencies come first: State is "emergency" or empty, and is sorted in reverse.
	slices.SortStableFunc(items, func(a, b wire.SituationItem) int {
		return cmp.Or(-cmp.Compare(a.State, b.State), cmp.Compare(a.Since, b.Since))
	})
	g.add("talk", items)
	return nil
}

// requests lists other sites' requests to edit our groups that a dispatcher must still answer.
func (g *collector) requests() error {
	all, err := g.view.GroupRequests()
	var items []wire.SituationItem
	for _, r := range all {
		if r.State != state.EditPending {
			continue
		}
		x := wire.SituationItem{ID: r.ID.String(), Where: g.name(r.Group), Since: r.At}
		if p, err := g.view.Peer(r.Site); err == nil {
			x.Who = p.Name
		}
		items = append(items, x)
	}
	g.add("request", oldestFirst(items))
	return err
}

// unsigned counts the messages that each position must still sign for.
func (g *collector) unsigned() error {
	desks, err := g.view.Positions()
	if err != nil {
		return err
	}
	var items []wire.SituationItem
	for _, p := range desks {
		waiting, err := g.view.Unsigned(p.Number)
		if err != nil {
			return err
		}
		if len(waiting) > 0 {
			items = append(items, wire.SituationItem{ID: p.Number.String(), Who: g.name(waiting[0].From), Where: p.Name, Since: waiting[0].At, Count: len(waiting)})
		}
	}
	g.add("unsigned", oldestFirst(items))
	return nil
}
