package overview

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"math/bits"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
)

const (
	contactsEvery    = time.Second
	routeTimeout     = 400 * time.Millisecond // for another node to answer a question about a message's route
	keepDown         = 7 * 24 * time.Hour     // how long a lost bearer is still shown
	maxOpenQuestions = 64                     // questions of other nodes that are answered at the same time
)

// SitesDeps are what Sites need.
type SitesDeps struct {
	Node   *cluster.Node
	Open   gossip.Open
	Peers  func() []live.PeerStatus // the other nodes that this one has contact with
	Relay  *relay.Relay             // nil: this node has no port for other sites
	Bridge *intersite.Bridge        // nil if Relay is nil
	Gap    Gap
	Errors *LinkErrors // nil: none are shown
	Log    *slog.Logger
	// Terminal marks a field terminal's unit as online, until leave is called.
	Terminal func(fusion.Number) (leave func())
}

// Gap is this node's one-way directory: bundles written there cross an air gap (网闸) to another site.
type Gap interface {
	Contacts(list []relay.Contact) []relay.Contact // adds the sites that the directory leads to
	Amend(to fusion.Site, w *relay.Way)            // adds that a message was written into the directory
}

// Sites shares the nodes' links to other sites, so that every node can answer for the whole site.
type Sites struct {
	deps        SitesDeps
	self        string
	table       *gossip.Table[contact] // the other nodes' contacts, by the site's number
	topic       gossip.Topic           // for questions between nodes about a message's route
	answerSlots chan struct{}          // semaphore for maxOpenQuestions

	stalls stalls // finds sites that acknowledge nothing although a link is up

	mu           sync.Mutex
	own          map[fusion.Site]contact // this node's contacts
	lastQuestion uint64
	questions    map[uint64]chan routeAnswer // questions that wait for answers
}

// contact is what one node has with a neighbour: its links, and when it last heard that site.
type contact struct {
	Heard state.Millis    `json:"heard,omitempty"`
	Links []wire.SiteLink `json:"links,omitempty"` // including those that are down
}

func (x *contact) up() bool { return slices.ContainsFunc(x.Links, usable) }

// linkUp reports whether the other end has answered, and the link hasn't broken since. Down is when it broke.
func linkUp(l wire.SiteLink) bool { return l.Ready && l.Down == 0 }

// usable reports whether a link is up, direct and two-way. Others marks a link that leads to a foreign node.
func usable(l wire.SiteLink) bool { return linkUp(l) && !l.Others && !l.OneWay }

// oneWay reports whether a link sends directly to the site, although nothing comes back on it.
func oneWay(l wire.SiteLink) bool { return l.OneWay && linkUp(l) && !l.Others }

// viaForeignNode reports whether a foreign node brings bundles to the site, and the site answers them.
func viaForeignNode(l wire.SiteLink) bool {
	return l.Others && linkUp(l) && l.Trouble == ""
}

// NewSites starts sharing the nodes' links to other sites. self is this node's name.
func NewSites(self string, d SitesDeps) *Sites {
	c := &Sites{deps: d, self: self, answerSlots: make(chan struct{}, maxOpenQuestions), own: make(map[fusion.Site]contact),
		questions: make(map[uint64]chan routeAnswer)}
	c.table = gossip.NewTable[contact](gossip.TableConfig{Open: d.Open, Name: "sites", Limit: int(fusion.MaxSite), Log: d.Log})
	c.topic = d.Open("ways", c)
	return c
}

// Run sends changes to the other nodes, once a second.
func (c *Sites) Run(ctx context.Context) error {
	terminals := linkedTerminals{enter: c.deps.Terminal}
	defer terminals.update(nil)
	for now := range jobs.NowAndEvery(ctx, contactsEvery) {
		contacts := c.deps.Relay.Contacts()
		terminals.update(contacts)
		c.publishAll(now, c.deps.Gap.Contacts(contacts))
		c.recordFound(ctx)
	}
	return nil
}

// recordFound records that a lost site (失联) is back once this node has a link to it. If the site is heard in
// other ways, the record notices that itself.
func (c *Sites) recordFound(ctx context.Context) {
	lost, _ := state.Look(c.deps.Node, (*state.View).Lost)
	for _, l := range lost {
		c.mu.Lock()
		here := c.own[l.Site]
		c.mu.Unlock()
		// The site must have been heard since it was declared lost: a link may stay up and deliver nothing.
		stillLost, heardSinceLoss := l.Open(), here.Heard > l.At
		if !stillLost || !here.up() || !heardSinceLoss {
			continue
		}
		writeCtx, cancel := context.WithTimeout(ctx, contactsEvery)
		err := c.deps.Node.Write(writeCtx, command.SiteFound, fusion.ID{}, state.PeerKey{Site: l.Site})
		cancel()
		// Another node may have recorded it first; other errors are retried.
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			c.deps.Log.Warn("a lost site is there again, and it cannot be written down", "site", l.Site, "error", err)
		}
	}
}

func (c *Sites) publishAll(now time.Time, contacts []relay.Contact) {
	c.mu.Lock()
	defer c.mu.Unlock()
	present := make(map[fusion.Site]bool, len(contacts))
	for _, x := range contacts {
		present[x.Site] = true
		c.publish(x.Site, contact{Heard: x.Seen,
			Links: linksNow(c.self, c.own[x.Site].Links, x.Links, state.Millis(now.UnixMilli()))})
	}
	for s := range c.own {
		if !present[s] {
			c.publish(s, contact{})
		}
	}
}

// publish sends this node's contact with one neighbour, if it has changed. The caller holds mu.
func (c *Sites) publish(s fusion.Site, current contact) {
	was, known := c.own[s]
	if known && sameJSON(was, current) {
		return
	}
	key := strconv.Itoa(int(s))
	if current.Heard == 0 && len(current.Links) == 0 {
		delete(c.own, s)
		c.table.Drop(key)
		return
	}
	c.own[s] = current
	c.table.Set(key, current)
}

// linksNow returns the present links, and after them each earlier bearer that has no link any more (链路中断).
func linksNow(node string, before []wire.SiteLink, links []relay.LinkStatus, now state.Millis) []wire.SiteLink {
	var out []wire.SiteLink
	for _, l := range links {
		out = append(out, siteLink(node, l))
	}
	for _, old := range before {
		if slices.ContainsFunc(out, func(l wire.SiteLink) bool { return l.Bearer == old.Bearer }) {
			continue
		}
		if old.Down == 0 { // it has just broken
			old.Down, old.Ready = now, false
			old.Drain, old.Queue = 0, []wire.SiteQueue{}
		}
		if now-old.Down < state.Millis(keepDown.Milliseconds()) {
			out = append(out, old)
		}
	}
	return out
}

func siteLink(node string, l relay.LinkStatus) wire.SiteLink {
	out := wire.SiteLink{
		Node: node, Bearer: l.Bearer, Remote: l.Remote, Since: l.Since, Ready: l.Ready, Rate: l.Rate, Queue: siteQueues(l.Queue), Drain: l.Drain,
		Others: l.Others, OneWay: l.OneWay, Clear: l.Clear, Trouble: l.Trouble, Thin: l.Thin, Relays: l.Relays,
		Frames: l.CarriesFrames(), Alone: l.Alone,
	}
	if l.Thin {
		out.Lowest = &l.Lowest
	}
	for i := range out.Queue {
		out.Queue[i].Drain = l.Drains[i]
	}
	return out
}

func siteQueues(queues []queue.Queue) []wire.SiteQueue {
	out := make([]wire.SiteQueue, len(queues))
	for i, q := range queues {
		out[i] = wire.SiteQueue{Count: q.Count, Octets: q.Octets}
	}
	return out
}

// FetchedElsewhere returns the sites whose files another node of this site fetches. Only one node asks each
// site, because otherwise a satellite would carry each photo once per node.
func (c *Sites) FetchedElsewhere() []fusion.Site {
	c.mu.Lock()
	own := maps.Clone(c.own)
	c.mu.Unlock()
	return c.sitesAtOtherNodes(func(node string, site fusion.Site, x contact) bool {
		return fetchesFirst(node, x.Links, c.self, own[site].Links)
	})
}

// fastRate is a rate that no thin bearer reaches, in bit/s.
const fastRate = 64_000

func isFast(l wire.SiteLink) bool { return usable(l) && l.Rate >= fastRate }

// FastElsewhere returns the sites to which other nodes of this site have fast links. Those nodes send what
// waits for them.
func (c *Sites) FastElsewhere() []fusion.Site {
	return c.sitesAtOtherNodes(func(_ string, _ fusion.Site, x contact) bool {
		return slices.ContainsFunc(x.Links, isFast)
	})
}

// sitesAtOtherNodes returns the sites for which match accepts the contact of another reachable node.
func (c *Sites) sitesAtOtherNodes(match func(node string, site fusion.Site, x contact) bool) (out []fusion.Site) {
	c.table.All(func(node, key string, x contact, up bool) {
		if n, err := strconv.ParseUint(key, 10, 32); err == nil && up && match(node, fusion.Site(n), x) {
			out = append(out, fusion.Site(n))
		}
	})
	return out
}

// fetchesFirst reports whether one node rather than another fetches a site's files: the one with the faster
// link, or the first by name. Rates are compared by powers of four, because they change with the weather.
func fetchesFirst(node string, links []wire.SiteLink, other string, otherLinks []wire.SiteLink) bool {
	speedClass := func(links []wire.SiteLink) (most int) {
		for _, l := range links {
			if usable(l) {
				most = max(most, 1+bits.Len64(uint64(l.Rate))/2)
			}
		}
		return most
	}
	speed, otherSpeed := speedClass(links), speedClass(otherLinks)
	hasLink := speed > 0
	winsTie := speed == otherSpeed && node < other
	return hasLink && (speed > otherSpeed || winsTie)
}

// WorksElsewhere reports whether another living node has a working link to a site by a bearer.
func (c *Sites) WorksElsewhere(s fusion.Site, bearer string) (linked bool) {
	works := func(l wire.SiteLink) bool { return l.Bearer == bearer && usable(l) && l.Trouble == "" }
	c.table.Each(strconv.Itoa(int(s)), func(_ string, x contact, nodeUp bool) {
		linked = linked || (nodeUp && slices.ContainsFunc(x.Links, works))
	})
	return linked
}

// contactWith returns the contact that all nodes together have with a site. A bearer isn't down while any
// node has it.
func (c *Sites) contactWith(s fusion.Site) contact {
	c.mu.Lock()
	all := c.own[s]
	all.Links = slices.Clone(all.Links)
	c.mu.Unlock()
	c.table.Each(strconv.Itoa(int(s)), func(_ string, x contact, nodeUp bool) {
		all.Heard = max(all.Heard, x.Heard)
		if nodeUp {
			all.Links = append(all.Links, x.Links...)
		}
	})
	all.Links = mergeLinks(all.Links)
	return all
}

// mergeLinks sorts the links of several nodes, and drops those that are down. If all links of a bearer are
// down, it keeps the one that went down last.
func mergeLinks(links []wire.SiteLink) []wire.SiteLink {
	slices.SortStableFunc(links, func(a, b wire.SiteLink) int {
		return cmp.Or(cmp.Compare(a.Bearer, b.Bearer), compareBool(a.Down != 0, b.Down != 0), cmp.Compare(b.Down, a.Down),
			cmp.Compare(a.Node, b.Node))
	})
	shown := make(map[string]bool)
	return slices.DeleteFunc(links, func(l wire.SiteLink) bool {
		redundant := l.Down != 0 && shown[l.Bearer]
		shown[l.Bearer] = true
		return redundant
	})
}

// compareBool sorts false before true.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// All returns the state of all other sites.
func (c *Sites) All() ([]wire.SiteState, error) {
	if c.deps.Relay == nil {
		return nil, nil
	}
	list, err := c.deps.Relay.Status()
	if err != nil {
		return nil, err
	}
	routes, err := state.Look(c.deps.Node, (*state.View).Routes)
	far, farErr := state.Look(c.deps.Node, (*state.View).FarSites)
	if err = cmp.Or(err, farErr); err != nil {
		return nil, err
	}
	speechStatus := make(map[fusion.Site]intersite.Status)
	for _, x := range c.deps.Bridge.Status() {
		if !speechStatus[x.Site].Live { // of several links to a site, prefer one with live speech
			speechStatus[x.Site] = x
		}
	}
	contacts := make(map[fusion.Site]contact, len(list))
	for _, x := range list {
		here := c.contactWith(x.Site)
		at, _ := state.Find(c.deps.Node, (*state.View).Heard, x.Site)
		here.Heard = max(here.Heard, at)
		contacts[x.Site] = here
	}
	out := make([]wire.SiteState, 0, len(list))
	for _, x := range list {
		if x.Site.Terminal() {
			continue // the relay addresses field terminals like sites
		}
		x.Via = forwarders(x, routes)
		here, speech := contacts[x.Site], speechStatus[x.Site]
		condition := siteCondition(x, contacts)
		if far.Has(x.Site) && (condition == "cut_off" || len(here.Links) == 0) {
			continue // it isn't ours to watch, and the tree shows it
		}
		peer, _ := state.Find(c.deps.Node, (*state.View).Peer, x.Site)
		here.Links = withLostFibre(peer, routes, here.Links)
		out = append(out, wire.SiteState{
			Site: x.Site, Name: x.Name, Code: x.Code, Parent: x.Parent, State: condition, Via: x.Via,
			Links: append([]wire.SiteLink{}, here.Links...), Heard: here.Heard, Expelled: x.Cut,
			Waiting: x.Waiting, Octets: x.Octets, Queue: siteQueues(x.Queue), Acked: x.Acked, Taken: x.Taken, Blocked: x.Blocked, OnTheWay: x.OnTheWay,
			Explained: x.Explained, Live: speech.Live, LiveGroups: speech.Groups, LiveBursts: speech.Sends, LiveRoom: speech.Room,
			LinkErrors: c.deps.Errors.Of(x.Site), Silence: when(condition == "cut_off", silence(here.Links)),
			Thin: onlyThinWays(x, contacts),
		})
	}
	c.stalls.mark(out, state.MillisOf(time.Now()))
	// A lineage is a site's incarnations as they were heard here.
	return out, c.deps.Node.View(func(v *state.View) error { return cmp.Or(c.addLineages(v, out), addCarried(v, out)) })
}

// siteCondition describes in one word how a site is reached: the first that applies.
func siteCondition(x relay.SiteStatus, contacts map[fusion.Site]contact) string {
	direct := contacts[x.Site]
	forwarded := slices.ContainsFunc(x.Via, func(via fusion.Site) bool { c := contacts[via]; return c.up() })
	return cmp.Or(
		when(x.Cut != 0, "expelled"),
		when(direct.up(), "reachable"),
		when(forwarded || slices.ContainsFunc(direct.Links, viaForeignNode), "forwarded"),
		when(slices.ContainsFunc(direct.Links, oneWay), "one_way"),
		"cut_off")
}
