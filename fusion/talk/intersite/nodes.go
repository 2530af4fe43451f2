package intersite

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A site may have several links to a neighbour, at different nodes. This file tells the other nodes about our links,
// and ranks all of them. A link is on standby while another one carries the speech. It is suspect while the neighbour
// is late on it, or doesn't hear us.

// Nodes receives what other nodes of this site say about their links, so that one link to each neighbour
// carries speech. Its methods are called one at a time, in order.
type Nodes struct{ bridge *Bridge }

// Nodes returns the receiver for the other nodes' messages. This node's own go out by Config.Tell.
func (b *Bridge) Nodes() Nodes { return Nodes{b} }

// linkInfo is a link on which a neighbour answers, as its node tells the others. An entry for our own site
// has that node's listeners as its interests, its silent neighbours, and the sites whose cameras it asks for.
type linkInfo struct {
	Site      fusion.Site   `cbor:"1,keyasint"`
	Delay     time.Duration `cbor:"2,keyasint"`
	Bearer    string        `cbor:"3,keyasint"`
	Away      []absentSites `cbor:"4,keyasint,omitempty"`
	InTree    bool          `cbor:"5,keyasint,omitempty"`
	Interests interests     `cbor:"6,keyasint,omitempty"`
	Standby   bool          `cbor:"7,keyasint,omitempty"`
	Silent    []fusion.Site `cbor:"8,keyasint,omitempty"`
	TooThin   bool          `cbor:"9,keyasint,omitempty"`
	Watched   tree.Set      `cbor:"10,keyasint,omitzero"`

	node    string
	number  uint64 // its number at that node
	suspect bool   // other nodes aren't told of such a link
}

// before orders the links to a neighbour: the shortest delay first, then by bearer and node, then the newest.
func (link linkInfo) before(other linkInfo) bool { return link.compare(other) < 0 }

func (link linkInfo) compare(other linkInfo) int {
	return cmp.Or(
		cmp.Compare(link.Delay, other.Delay),
		cmp.Compare(link.Bearer, other.Bearer),
		cmp.Compare(link.node, other.node),
		cmp.Compare(other.number, link.number),
	)
}

// turn ranks a link by how soon it would carry speech, the lowest first. It isn't a turn in a conference.
func (link linkInfo) turn() int {
	switch {
	case link.suspect:
		return 2
	case link.Standby:
		return 1
	}
	return 0
}

func byTurn(a, b linkInfo) int { return cmp.Or(a.turn()-b.turn(), a.compare(b)) }

// maxNodeLinks limits the links that another node may list.
const maxNodeLinks = 4096

// Up tells a new node about our links.
func (n Nodes) Up(string) { n.bridge.announceLinks() }

// Down forgets the links of a node that is gone.
func (n Nodes) Down(node string) { n.bridge.setNodeLinks(node, nil) }

// Hear handles a node's list of links.
func (n Nodes) Hear(node string, message []byte) {
	var list []linkInfo
	if err := command.UnmarshalLoose(message, &list); err != nil || len(list) > maxNodeLinks {
		n.bridge.cfg.Log.Warn("what another node says of its links cannot be read", "node", node, "error", err)
		return
	}
	for i := range list {
		list[i].node = node
	}
	n.bridge.setNodeLinks(node, list)
}

func (b *Bridge) setNodeLinks(node string, list []linkInfo) {
	b.mu.Lock()
	b.nodeLinks[node] = list
	if len(list) == 0 {
		delete(b.nodeLinks, node)
	}
	b.mu.Unlock()
	b.replan()
	for _, l := range b.allSessions() {
		l.post(event{}) // wakes the session, which checks which link is best
	}
}

// announceLinks tells the other nodes on which of our links neighbours answer.
func (b *Bridge) announceLinks() {
	if b.cfg.Tell == nil {
		return
	}
	b.announceMu.Lock()
	defer b.announceMu.Unlock()
	message, err := command.Marshal(b.ownLinks((*session).usable))
	if err != nil {
		b.cfg.Log.Error("what is said of the links cannot be written", "error", err)
		return
	}
	b.cfg.Tell(message)
}

// ownLinks describes the links of this node that include accepts, and adds the entry for our own site (see linkInfo).
func (b *Bridge) ownLinks(include func(*session) bool) []linkInfo {
	list := []linkInfo{}
	for _, l := range b.allSessions() {
		if include(l) {
			link := l.info()
			l.publishedMu.Lock()
			link.InTree, link.Interests = l.inTree.Load(), maps.Clone(l.published)
			l.publishedMu.Unlock()
			list = append(list, link)
		}
	}
	own := linkInfo{Site: b.cfg.Self, Interests: *b.audience.Load(), Silent: b.silentHere().List(), Watched: *b.watched.Load()}
	if len(own.Interests) > 0 || len(own.Silent) > 0 || !own.Watched.Empty() {
		list = append(list, own)
	}
	return list
}

// siteLinks describes the links and listeners of all nodes. Links that carry speech come first.
func (b *Bridge) siteLinks() []linkInfo {
	list := b.ownLinks(func(l *session) bool { return l.answers.Load() })
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, links := range b.nodeLinks {
		list = append(list, links...)
	}
	slices.SortFunc(list, byTurn)
	return list
}

// tooThin returns the neighbours whose best link has no room for speech. links must be sorted, the best first.
func tooThin(links []linkInfo) (sites tree.Set) {
	var seen tree.Set
	for _, link := range links {
		if link.TooThin && !seen.Has(link.Site) {
			sites.Add(link.Site)
		}
		seen.Add(link.Site)
	}
	return sites
}

// converses reports whether a neighbour answers on a link with room for speech.
func (b *Bridge) converses(s fusion.Site) bool { return b.Hears(s) && !b.plan.Load().TooThin.Has(s) }

// hasBetterLink reports whether this site has a better link to the same neighbour.
func (b *Bridge) hasBetterLink(l *session) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	mine := l.info()
	for other := range b.sessions {
		if other != l && other.site == l.site && other.usable() && other.info().before(mine) {
			return true
		}
	}
	for list := range maps.Values(b.nodeLinks) {
		if slices.ContainsFunc(list, func(link linkInfo) bool { return link.Site == l.site && link.before(mine) }) {
			return true
		}
	}
	return false
}

// Hears reports whether a neighbour answers on any link of this site.
func (b *Bridge) Hears(s fusion.Site) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for l := range b.sessions {
		if l.site == s && l.answers.Load() {
			return true
		}
	}
	for list := range maps.Values(b.nodeLinks) {
		if slices.ContainsFunc(list, func(link linkInfo) bool { return link.Site == s }) {
			return true
		}
	}
	return false
}

// linkChanged makes the other links to a neighbour, here and at other nodes, check whether they should carry
// speech now.
func (b *Bridge) linkChanged(l *session) {
	for _, other := range b.allSessions() {
		if other != l && other.site == l.site {
			other.post(event{})
		}
	}
	b.replan()
	b.announceLinks()
}

func (l *session) info() linkInfo {
	return linkInfo{Site: l.site, Delay: l.delay, Bearer: l.bearer, Away: *l.away.Load(), node: l.bridge.cfg.Node,
		number: l.number, Standby: l.standby.Load(), TooThin: l.tooThin.Load(), suspect: l.suspect.Load()}
}

// usable reports whether speech may use a link: the neighbour answers, and hasn't been silent lately.
func (l *session) usable() bool { return l.answers.Load() && !l.suspect.Load() }
