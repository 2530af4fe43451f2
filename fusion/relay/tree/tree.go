package tree

import "github.com/guantong-net/guantong/fusion"

// MaxDepth limits the levels below the root.
const MaxDepth = 8

// Tree is the shape of a province. Names and keys are in the rolls.
type Tree struct {
	Root    Identity `cbor:"1,keyasint"`
	Parents Table    `cbor:"2,keyasint,omitempty"`
	Listed  Set      `cbor:"3,keyasint"` // all sites
	Members Set      `cbor:"4,keyasint"` // those that take part: see Entry.Version
	// Contested are the numbers that several parents have given to different keys.
	Contested Set `cbor:"5,keyasint"`
}

// Above lists the sites above a site, the nearest first.
func (t *Tree) Above(s fusion.Site) (above []fusion.Site) {
	for s = t.Parents.Get(s); s != 0; s = t.Parents.Get(s) {
		above = append(above, s)
	}
	return above
}

// Within reports whether a site is top, or lies below it.
func (t *Tree) Within(s, top fusion.Site) bool {
	for s != 0 && s != top {
		s = t.Parents.Get(s)
	}
	return s != 0
}

// Subtree returns those of some sites that are top or lie below it.
func (t *Tree) Subtree(top fusion.Site, among Set) (sites Set) {
	for s := range among.All() {
		if t.Within(s, top) {
			sites.Add(s)
		}
	}
	return sites
}

// LevelsBelow returns the members below top, level by level. It stops before a level that would exceed most sites.
func (t *Tree) LevelsBelow(top fusion.Site, most int) (sites Set) {
	for level := SetOf(top); !level.Empty(); sites = sites.Or(level) {
		above := level
		level = Set{}
		for s := range t.Members.All() {
			if above.Has(t.Parents.Get(s)) {
				level.Add(s)
			}
		}
		if sites.Len()+level.Len() > most {
			break
		}
	}
	return sites
}

// Subtrees returns some sites together with all below them.
func (t *Tree) Subtrees(tops Set) Set {
	if tops.Empty() {
		return tops
	}
	for s := range t.Listed.All() {
		for above := s; above != 0; above = t.Parents.Get(above) {
			if tops.Has(above) {
				tops.Add(s)
				break
			}
		}
	}
	return tops
}

// Rolls holds the latest roll of each site that has one.
type Rolls map[fusion.Site]*Roll

// of returns a site's roll if it was signed with that key, and else an empty one.
func (rs Rolls) of(id Identity) *Roll {
	if r := rs[id.Site]; r != nil && r.Self.Identity == id {
		return r
	}
	return &Roll{}
}

// Climb goes up from start for as long as each site's parent lists it as a child. It returns the highest site, and the
// parent that this site names, if any, but isn't listed by. If the sites form a ring, it stays at start.
func (rs Rolls) Climb(start Identity) (root, next Identity) {
	root = start
	for range MaxDepth + 1 {
		if next = rs.of(root).Parent; !rs.of(next).Lists(root) {
			return root, next
		}
		root = next
	}
	return start, Identity{}
}
