package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/search"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A lookup searches the address books of the sites below for a person. The question goes down the tree level by level,
// and each site merges the answers before it passes them up. Lookup is what the asking user sees, and HeldLookup what
// each site stores meanwhile.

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

// FoundPerson is an entry of another site's address book.
type FoundPerson struct {
	Site fusion.Site `json:"site" cbor:"1,keyasint"` // the site that has the entry
	// Unit is absent for somebody who is only in the address book.
	Unit    fusion.Number `json:"unit,omitempty" cbor:"2,keyasint,omitempty"`
	Name    string        `json:"name" cbor:"3,keyasint"`                        // the person's name
	Kind    UnitKind      `json:"kind" cbor:"4,keyasint"`                        // the kind of unit
	Org     string        `json:"org,omitempty" cbor:"5,keyasint,omitempty"`     // the organisation
	Duty    string        `json:"duty,omitempty" cbor:"6,keyasint,omitempty"`    // the duty (职务)
	Mobiles []string      `json:"mobiles,omitempty" cbor:"7,keyasint,omitempty"` // the telephone numbers
}

// Limits of the people that one lookup finds: at one site, and in all.
const (
	MaxFoundAtSite = 5
	MaxFound       = 30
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

// HeldLookup is a lookup that this site has begun, or answers.
type HeldLookup struct {
	ID        fusion.ID     `cbor:"1,keyasint"`
	AnswerTo  fusion.Site   `cbor:"2,keyasint,omitempty"` // 0 for our own
	Asked     tree.Set      `cbor:"3,keyasint"`
	Pending   tree.Set      `cbor:"4,keyasint"` // the asked sites that haven't answered
	Untold    tree.Set      `cbor:"5,keyasint"` // the sites whose answers we haven't passed up yet
	People    []FoundPerson `cbor:"6,keyasint,omitempty"`
	Passed    int           `cbor:"7,keyasint,omitempty"` // counts the people who were passed on, and forgotten
	More      bool          `cbor:"8,keyasint,omitempty"`
	Questions int           `cbor:"9,keyasint,omitempty"` // how often we were asked
}

// LookupOwner is the part of a lookup that limits and retention read.
type LookupOwner struct {
	By   string `cbor:"1,keyasint"`
	Came Millis `cbor:"2,keyasint"`
}

// OwnLookup returns a lookup that a user has begun at this site.
func OwnLookup(r kv.Source, id fusion.ID, user string) (HeldLookup, error) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	if owner, there := kv.Get[LookupOwner](r, LookupOwnersKey().Site(self.Number).ID(id)); !there || owner.By != user {
		return HeldLookup{}, refuse.Missing("lookup_unknown", "this user has no such lookup, or it has ended: ask again")
	}
	h, _ := kv.Get[HeldLookup](r, LookupKey(id))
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
		for _, x := range RevocationsAt(r, RevocationsKey()) {
			names[x.Site] = cmp.Or(names[x.Site], x.Name)
		}
		h, err := OwnLookup(r, id, user)
		r.Fail(err)
		return Lookup{ID: id, People: withTreePaths(r, h.People, names), More: h.More, Sites: h.Asked.Len(),
			Unanswered: unansweredSites(r, h.Pending, names)}
	})
}

// withTreePaths adds each person's path in the tree. It omits those whose sites are no longer below ours.
func withTreePaths(r kv.Source, people []FoundPerson, names map[fusion.Site]string) (matches []LookupMatch) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	siteTree := TreeOf(r)
	for _, p := range people {
		if !siteTree.Within(p.Site, self.Number) {
			continue
		}
		m := LookupMatch{FoundPerson: p}
		for s := p.Site; s != self.Number; s = siteTree.Parents.Get(s) {
			m.Path = slices.Insert(m.Path, 0, names[s])
		}
		matches = append(matches, m)
	}
	return matches
}

func unansweredSites(r kv.Source, pending tree.Set, names map[fusion.Site]string) (list []UnansweredSite) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	siteTree, routes := TreeOf(r), RoutesOf(r)
	for s := range pending.All() {
		x := UnansweredSite{Site: s, Name: cmp.Or(names[s], SiteName(s)), Reason: "waiting"}
		switch {
		case !siteTree.Listed.Has(s):
			x.Reason = "out_of_tree"
		case !siteTree.Within(s, self.Number):
			x.Reason = "moved"
		case !siteTree.Members.Has(s):
			x.Reason = "old_release"
		case !routes.Reachable.Has(s):
			x.Reason = "cut_off"
		case !routes.Fast.Has(s):
			x.Reason = "thin_link"
		}
		list = append(list, x)
	}
	slices.SortStableFunc(list, func(a, b UnansweredSite) int {
		return len(siteTree.Above(a.Site)) - len(siteTree.Above(b.Site))
	})
	return list
}

func (p FoundPerson) AsUnit() Unit {
	return Unit{Number: p.Unit, Name: p.Name, Kind: p.Kind, Org: p.Org}
}

// Closeness scores how well a person matches the words of a search, and is 0 if a word is missing. A whole name
// or duty scores 3, a part of one 2, and a deputy's title (副) 1. So 镇长 (mayor) comes before 副镇长.
func (p FoundPerson) Closeness(words []string) int {
	own, score := search.Fold(p.Name+" "+p.Duty), 1
	whole := strings.FieldsFunc(own, func(r rune) bool { return strings.ContainsRune(" ,;/()、兼", r) })
	for _, word := range words {
		switch {
		case slices.Contains(whole, word):
			score += 3
		case strings.Contains(own, "副"+word):
			score++
		case strings.Contains(own, word):
			score += 2
		case !strings.Contains(search.Fold(p.Org), word): // a word of the organisation matches, but scores nothing
			return 0
		}
	}
	return score
}

// lookupDelay is how long a site gathers answers that found nobody before it passes them up, unless all have come.
const lookupDelay = Millis(2000)

// LookupAnswer has the complete answers of some sites.
type LookupAnswer struct {
	ID     fusion.ID     `cbor:"1,keyasint"`
	Sites  tree.Set      `cbor:"2,keyasint"`
	People []FoundPerson `cbor:"3,keyasint,omitempty"`
	More   bool          `cbor:"4,keyasint,omitempty"`
}

// Add merges an answer into the lookup. People beyond the limits only set More.
func (h *HeldLookup) Add(x LookupAnswer) {
	h.Pending, h.Untold, h.More = h.Pending.Minus(x.Sites), h.Untold.Or(x.Sites), h.More || x.More
	taken := make(map[fusion.Site]int)
	for _, p := range x.People {
		switch {
		case !x.Sites.Has(p.Site): // ignored: an answer speaks only for the sites that it names
		case taken[p.Site] == MaxFoundAtSite || h.Passed+len(h.People) == MaxFound:
			h.More = true
		default:
			taken[p.Site]++
			h.People = append(h.People, p)
		}
	}
}

// DueLookups lists the lookups whose answers have waited for lookupDelay, and are to be passed up now.
func DueLookups(r kv.Source, now Millis) (due []fusion.ID) {
	kv.Each(r, UntoldLookupsKey(), nil, kv.Ascending, func(k kv.Key, since Millis) bool {
		if LieApart(since, now, lookupDelay) {
			due = append(due, k.LastID())
		}
		return true
	})
	return due
}

// LookupsDue reports whether an empty RelayTaking command would pass on answers that have waited long enough, or
// look for questions to repeat.
func (v *View) LookupsDue(now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return len(DueLookups(r, now)) > 0 || kv.Has(r, ReaskingKey()) })
}

func LookupKey(id fusion.ID) kv.Key { return table.Lookup.Named("l").ID(id) } // HeldLookup
func LookupOwnersKey() kv.Key       { return table.Lookup.Named("o") }        // asking site, ID → LookupOwner
func UntoldLookupsKey() kv.Key      { return table.Lookup.Named("u") }        // ID → since when answers wait here
func ReaskingKey() kv.Key           { return table.Lookup.Named("r") }        // present after a change of the tree

// LieApart reports whether two times differ by at least a duration. It compares both ways, so that nothing waits for
// ever after a clock was set back.
func LieApart(a, b, atLeast Millis) bool { return max(a-b, b-a) >= atLeast }
