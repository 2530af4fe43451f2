package intersite_test

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// The sites of a province. The groups' home is a township, so that speech has the longest way.
const (
	homeTown, sibling, cousin, farTown fusion.Site = 1, 2, 3, 4 // the cousin is in the next county
	county, nextCounty, farCounty      fusion.Site = 5, 6, 7
	city, farCity, centre              fusion.Site = 8, 9, 10
	outsider                           fusion.Site = 11 // not in the tree
)

type ends [2]fusion.Site

type province struct {
	t       *testing.T
	tree    tree.Tree
	sharers tree.Set
	sites   map[fusion.Site]*site
	links   map[ends]*linkEnd // the lower site first
	down    map[ends]bool
	loss    float64
}

// newProvince makes four levels of sites, of which some share the group and the conference.
func newProvince(t *testing.T, loss float64, sharers ...fusion.Site) *province {
	p := &province{t: t, loss: loss, sharers: tree.SetOf(sharers...), sites: make(map[fusion.Site]*site),
		links: make(map[ends]*linkEnd), down: make(map[ends]bool)}
	parents := []fusion.Site{homeTown: county, sibling: county, cousin: nextCounty, farTown: farCounty, county: city,
		nextCounty: city, farCounty: farCity, city: centre, farCity: centre, centre: 0}
	for _, parent := range parents {
		p.tree.Parents = binary.BigEndian.AppendUint16(p.tree.Parents, uint16(parent))
	}
	for n := centre; n >= homeTown; n-- {
		p.tree.Members.Add(n)
		p.sites[n] = newSite(t, t.Context(), n)
		if n != centre {
			p.link(n, parents[n])
		}
	}
	p.settle()
	return p
}

func (p *province) link(a, b fusion.Site) {
	p.links[ends{a, b}] = connect(p.sites[a], p.sites[b], wired(), p.loss)
}

// setCut cuts or mends links.
func (p *province) setCut(cut bool, links ...ends) {
	for _, e := range links {
		p.down[e] = cut
		p.links[e].setCut(cut)
	}
	p.settle()
}

// settle gives every site the present map, and lets it take effect.
func (p *province) settle() {
	stated := make(map[fusion.Site]*tree.Links)
	for n := range p.sites {
		stated[n] = new(tree.Links)
	}
	for e := range p.links {
		if !p.down[e] {
			stated[e[0]].Fast.Add(e[1])
			stated[e[1]].Fast.Add(e[0])
		}
	}
	for n, s := range p.sites {
		m := &branch.Map{Self: n, Tree: p.tree, Links: stated, Routes: tree.FindRoutes(&p.tree, n, stated)}
		if all := (branch.Sites{Set: p.sharers}); all.Has(n) {
			m.Groups = map[fusion.Number]branch.Definition{shared: {Sharers: all}, conference: {Sharers: all, Duplex: true}}
		}
		s.tree.Store(m)
		s.bridge.Review()
	}
	time.Sleep(5 * time.Second)
}

// users seats one user at each of some sites.
func (p *province) users(at ...fusion.Site) map[fusion.Site]*user {
	users := make(map[fusion.Site]*user)
	for _, n := range at {
		users[n] = p.sites[n].user(1)
	}
	time.Sleep(3 * time.Second)
	return users
}

const sentence = 50 // packets

// wantHeard lets a site's user talk. Exactly the users at some sites must hear it, whole and once.
func (p *province) wantHeard(users map[fusion.Site]*user, from fusion.Site, at ...fusion.Site) fusion.ID {
	p.t.Helper()
	burst := users[from].press(fusion.Routine, false)
	users[from].say(sentence)
	users[from].seat.Release()
	time.Sleep(2 * time.Second)
	for n, u := range users {
		want := 0
		if slices.Contains(at, n) {
			want = sentence
		}
		if got := len(u.heard(burst)); got != want {
			p.t.Errorf("site %d heard %d packets from site %d, want %d", n, got, from, want)
		}
	}
	return burst
}

// awake returns the lower ends of the links that carry anything in the next half minute.
func (p *province) awake() (lower tree.Set) {
	sent := func(l *linkEnd) int {
		there, _ := l.totalSent()
		back, _ := l.other.totalSent()
		return there + back
	}
	before := make(map[ends]int)
	for e, l := range p.links {
		before[e] = sent(l)
	}
	time.Sleep(30 * time.Second)
	for e, l := range p.links {
		if sent(l) != before[e] {
			lower.Add(e[0])
		}
	}
	return lower
}
