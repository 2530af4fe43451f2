package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// lookupSubject declares the search for people at the sites below: see "Lookups" in DESIGN.md.
func lookupSubject() subject {
	return subject{
		commands: commands{
			command.LookupBegin: onCommand[LookupText]{
				run: (*change).beginLookup, audit: "contact.lookup", reserve: reserveShare,
			},
			command.LookupAdopt: onCommand[LookupUnit]{
				run: (*change).adoptFound, audit: "unit.adopt", reserve: reserveShare,
			},
		},
		ops: ops{
			op.LookupAsked:    onOp[lookupQuestion]{thin: op.Words, fromSite: (*change).takeLookupQuestion},
			op.LookupAnswered: onOp[lookupAnswer]{thin: op.Words, fromSite: (*change).takeLookupAnswer},
		},
		lifetimes: retainBy(currentTime, (*change).forgetLookups, endedLookups),
	}
}

// Limits of lookups. Their numbers count those that are still kept.
const (
	lookupLife         = Millis(10 * 60_000)
	maxLookupsOfUser   = 40
	maxLookupsOfSite   = 200
	maxLookupsOfAsker  = 2 * maxLookupsOfSite // at a site below, which may get them late and so keep them longer
	maxLookupQuestions = 8                    // how often a site answers one lookup
	maxFoundAtSite     = 5
	maxFound           = 30
)

// LookupText is what a dispatcher has typed, such as "古市镇 镇长".
type LookupText struct {
	Text string `json:"text"` // the words to search for
}

// LookupUnit names a person whom a lookup has found.
type LookupUnit struct {
	Lookup fusion.ID     `json:"lookup"`
	Unit   fusion.Number `json:"unit"`
}

// heldLookup is a lookup that this site has begun, or answers.
type heldLookup struct {
	ID        fusion.ID     `cbor:"1,keyasint"`
	AnswerTo  fusion.Site   `cbor:"2,keyasint,omitempty"` // 0 for our own
	Asked     tree.Set      `cbor:"3,keyasint"`
	Pending   tree.Set      `cbor:"4,keyasint"` // those that haven't answered
	Untold    tree.Set      `cbor:"5,keyasint"` // those whose answers we haven't passed on
	People    []FoundPerson `cbor:"6,keyasint,omitempty"`
	Passed    int           `cbor:"7,keyasint,omitempty"` // counts the people who were passed on, and forgotten
	More      bool          `cbor:"8,keyasint,omitempty"`
	Questions int           `cbor:"9,keyasint,omitempty"` // how often we were asked
}

// lookupOwner is the part of a lookup that limits and retention read.
type lookupOwner struct {
	By   string `cbor:"1,keyasint"`
	Came Millis `cbor:"2,keyasint"`
}

func lookupKey(id fusion.ID) kv.Key { return tLookup.Named("l").ID(id) } // heldLookup
func lookupOwnersKey() kv.Key       { return tLookup.Named("o") }        // asking site, ID → lookupOwner
func untoldLookupsKey() kv.Key      { return tLookup.Named("u") }        // ID → since when answers wait here
func openLookupsKey() kv.Key        { return tLookup.Named("q") }        // ID → openLookup
func reaskingKey() kv.Key           { return tLookup.Named("r") }        // present after a change of the tree

func (c *change) beginLookup(x LookupText) error {
	words, err := lookupWords(x.Text)
	if err != nil {
		return err
	}
	c.detail = x.Text
	self, province := c.self().Number, treeOf(c)
	below := province.Subtree(self, province.Listed).Minus(tree.SetOf(self))
	below = below.Or(displacedFrom(c, tree.SetOf(self)).And(province.Listed)) // they are named as not asked
	var orphans tree.Set                                                      // they can't be asked, but the person may be there
	for _, o := range orphansWithin(c, cutSiteCountsFor) {
		if province.Within(o.Under, self) {
			orphans.Add(o.Entry.Site)
		}
	}
	for _, x := range revocationsAt(c, revocationsKey()) {
		if !province.Listed.Has(x.Site) && province.Within(x.Parent, self) && stillCounts(c, province, x, c.at()) {
			orphans.Add(x.Site)
		}
	}
	if below.Or(orphans).Empty() {
		return conflict("no_sites_below", "no site lies below this one")
	}
	if err := c.checkLookupRate(); err != nil {
		return err
	}
	sites, err := NewView(c).TreeSites()
	c.Fail(err)
	words = splitPlaces(words, sites)
	meant, named := sitesMeant(words, province, sites)
	meant = meant.And(below)
	q := lookupQuestion{ID: c.cmd.ID, Asker: self, By: c.cmd.By, Words: words,
		For: meant.Minus(behindThinLinks(c).Minus(named))}
	if named.Empty() {
		meant = meant.Or(orphans)
	}
	c.Save(lookupKey(q.ID), heldLookup{ID: q.ID, Asked: meant, Pending: meant})
	c.passLookup(q)
	return nil
}

func behindThinLinks(r kv.Source) tree.Set {
	routes := routesOf(r)
	return routes.Reachable.Minus(routes.Fast)
}

func (c *change) checkLookupRate() error {
	kept := kv.List[lookupOwner](c, lookupOwnersKey().Site(c.self().Number))
	byOthers := func(x lookupOwner) bool { return x.By != c.cmd.By }
	if len(kept) >= maxLookupsOfSite || len(slices.DeleteFunc(kept, byOthers)) >= maxLookupsOfUser {
		return conflict("too_many_lookups", "in ten minutes a user may ask %d times, and a site %d times",
			maxLookupsOfUser, maxLookupsOfSite)
	}
	return nil
}

// adoptFound makes a found person's unit known here, without duty and telephones, so that messages and groups
// can name it. Any definition from the unit's own site prevails.
func (c *change) adoptFound(x LookupUnit) error {
	c.target = x.Unit.String()
	h, err := ownLookup(c, x.Lookup, c.cmd.By)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(h.People, func(p FoundPerson) bool { return p.Unit == x.Unit })
	if i < 0 || x.Unit == 0 {
		return missing("unit_unknown", "the lookup has found no unit %s", x.Unit)
	}
	if err := checkNumberFor(c, x.Unit, "unit"); err != nil {
		return err
	}
	told, isCopy := kv.Get[copyOf](c, tCopy.Of(x.Unit))
	switch known := kv.Has(c, tUnit.Of(x.Unit)); {
	case known && !isCopy:
		return conflict("number_taken", "number %s is somebody else's at this site", x.Unit)
	case known && told != copyOf{}:
		return nil
	}
	u := h.People[i].unit()
	u.Revision = c.nextSeq()
	c.Save(tCopy.Of(u.Number), told)
	c.Save(tUnit.Of(u.Number), u)
	c.emit("unit", u.Number.String(), u)
	c.settleUnit(u.Number)
	return nil
}

// lieApart compares both ways, so that nothing stays for ever after a clock was set back.
func lieApart(a, b, atLeast Millis) bool { return max(a-b, b-a) >= atLeast }

func endedLookups(r kv.Source, now Millis, limit int) (ended []kv.Key) {
	kv.Each(r, lookupOwnersKey(), nil, ascending, func(k kv.Key, x lookupOwner) bool {
		if lieApart(x.Came, now, lookupLife) {
			ended = append(ended, slices.Clone(k))
		}
		return len(ended) < limit
	})
	return ended
}

func (c *change) forgetLookups(now Millis, limit *int) {
	for _, k := range endedLookups(c, now, min(*limit, maxLookupsOfAsker)) {
		c.Delete(k, lookupKey(k.LastID()), untoldLookupsKey().ID(k.LastID()), openLookupsKey().ID(k.LastID()))
		*limit--
	}
}

// Lookup is how far a search in the address books of the sites below has come.
type Lookup struct {
	ID     fusion.ID     `json:"id"`
	People []LookupMatch `json:"people,omitempty"` // in the order of their arrival
	More   bool          `json:"more,omitempty"`   // others may match too
	Sites  int           `json:"sites"`            // how many sites are meant
	// Unanswered are the sites whose answer isn't here, the highest first.
	Unanswered []UnansweredSite `json:"unanswered,omitempty"`
}

// LookupMatch is a found person with their place in the tree.
type LookupMatch struct {
	FoundPerson
	Path []string `json:"path,omitempty"` // the names of the sites below ours, down to the person's
}

// UnansweredSite is a site that hasn't answered a lookup.
type UnansweredSite struct {
	Site   fusion.Site `json:"site"`   // the site's number
	Name   string      `json:"name"`   // the site's name
	Reason string      `json:"reason"` // one of: waiting, cut_off, thin_link, old_release, moved, out_of_tree
}

func ownLookup(r kv.Source, id fusion.ID, user string) (heldLookup, error) {
	self, _ := kv.Get[Site](r, tSite.Key())
	if owner, there := kv.Get[lookupOwner](r, lookupOwnersKey().Site(self.Number).ID(id)); !there || owner.By != user {
		return heldLookup{}, missing("lookup_unknown", "this user has no such lookup, or it has ended: ask again")
	}
	h, _ := kv.Get[heldLookup](r, lookupKey(id))
	return h, nil
}

// Lookup returns one of a user's lookups.
func (v *View) Lookup(id fusion.ID, user string) (Lookup, error) {
	sites, err := v.TreeSites()
	orphans, orphansErr := v.Orphans()
	if err := cmp.Or(err, orphansErr); err != nil {
		return Lookup{}, err
	}
	names := make(map[fusion.Site]string, len(sites))
	for _, e := range append(orphans, sites...) {
		names[e.Site] = e.Name
	}
	return kv.Ask(v.r, func(r kv.Source) Lookup {
		for _, x := range revocationsAt(r, revocationsKey()) {
			names[x.Site] = cmp.Or(names[x.Site], x.Name)
		}
		h, err := ownLookup(r, id, user)
		r.Fail(err)
		return Lookup{ID: id, People: placeFound(r, h.People, names), More: h.More, Sites: h.Asked.Len(),
			Unanswered: unansweredSites(r, h.Pending, names)}
	})
}

// placeFound leaves out the people of sites that were cut out since they answered.
func placeFound(r kv.Source, people []FoundPerson, names map[fusion.Site]string) (matches []LookupMatch) {
	self, _ := kv.Get[Site](r, tSite.Key())
	province := treeOf(r)
	for _, p := range people {
		if !province.Within(p.Site, self.Number) {
			continue
		}
		m := LookupMatch{FoundPerson: p}
		for s := p.Site; s != self.Number; s = province.Parents.Get(s) {
			m.Path = slices.Insert(m.Path, 0, names[s])
		}
		matches = append(matches, m)
	}
	return matches
}

func unansweredSites(r kv.Source, pending tree.Set, names map[fusion.Site]string) (list []UnansweredSite) {
	self, _ := kv.Get[Site](r, tSite.Key())
	province, routes := treeOf(r), routesOf(r)
	for s := range pending.All() {
		x := UnansweredSite{Site: s, Name: cmp.Or(names[s], siteName(s)), Reason: "waiting"}
		switch {
		case !province.Listed.Has(s):
			x.Reason = "out_of_tree"
		case !province.Within(s, self.Number):
			x.Reason = "moved"
		case !province.Members.Has(s):
			x.Reason = "old_release"
		case !routes.Reachable.Has(s):
			x.Reason = "cut_off"
		case !routes.Fast.Has(s):
			x.Reason = "thin_link"
		}
		list = append(list, x)
	}
	slices.SortStableFunc(list, func(a, b UnansweredSite) int {
		return len(province.Above(a.Site)) - len(province.Above(b.Site))
	})
	return list
}
