package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has three things about the members of groups: who may become one, members of far sites whose names haven't
// come here, and how sites merge concurrent changes to a shared group's members.

// MembersMove takes units out of one group and into another, all or none. One of the groups may be 0.
type MembersMove struct {
	Units []fusion.Number `json:"units"`
	From  fusion.Number   `json:"from,omitempty"`
	To    fusion.Number   `json:"to,omitempty"`
	// AnyGroup lets an administrator also change groups whose members dispatchers may not assign.
	AnyGroup bool `json:"any_group,omitempty"`
	// LeftOut are people who are meant for To but can't be members. Its orders go to them too.
	LeftOut []fusion.Number `json:"left_out,omitempty"`
}

// CheckNewMember refuses a unit that would get nothing of a group, even as its member.
func CheckNewMember(r kv.Source, group, unit fusion.Number) error {
	u, there := UnitOrUnnamed(r, unit)
	switch {
	case !there:
		return refuse.Missing("unit_unknown", "no unit %s", unit)
	case u.Revoked:
		return refuse.Conflict("member_revoked", "unit %s is revoked", unit)
	case isForeignUnit(r, unit) && !SharedBy(r, group, unit.Site()):
		return refuse.Conflict("member_elsewhere", "group %s isn't shared with the site of unit %s", group, unit)
	}
	return CheckReachable(unit)
}

// CanBecomeMember reports whether a MembersMove would accept a unit in a group, which needn't exist yet.
func (v *View) CanBecomeMember(group, unit fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return CheckNewMember(r, group, unit) == nil })
}

// LeftOut returns the people who were meant for a group, but aren't members, or whose site doesn't share it.
func (v *View) LeftOut(group fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number {
		units, _ := kv.Get[[]fusion.Number](r, table.LeftOut.Of(group))
		units = slices.DeleteFunc(units, func(n fusion.Number) bool { return kv.Has(r, MemberKey(group, n)) })
		return append(units, unsharedMembers(r, group)...)
	})
}

// NamesAsked lists the sites that were asked for the names of a group's members. It exists once somebody here has
// needed those names.
type NamesAsked struct {
	Sites tree.Set `cbor:"1,keyasint"`
}

// HasManySites reports whether a group is shared by so many sites that traffic must be saved: receipts may then travel
// in batches, and members' names only on request.
func HasManySites(r kv.Source, group fusion.Number) bool {
	return kv.Has(r, TreeKey()) && len(SharersOf(r, group)) >= manySites
}

// SitesOwingNames returns those of a group's sites that have members who are known here only by number.
func SitesOwingNames(r kv.Source, group fusion.Number) (sites tree.Set) {
	for _, k := range kv.Keys(r, table.Member.Of(group), kv.NoLimit) {
		if n := k.LastNumber(); !sites.Has(n.Site()) && !kv.Has(r, table.Unit.Of(n)) && SharedBy(r, group, n.Site()) {
			sites.Add(n.Site())
		}
	}
	return sites
}

// Names says what a site lacks of the names of a group's members.
type Names struct {
	Lacking bool // some members are known only by number
	Ask     bool // a NamesAsk would change something
}

// NamesOf returns what this site lacks of the names of a group's members.
func (v *View) NamesOf(group fusion.Number) (Names, error) {
	return kv.Ask(v.r, func(r kv.Source) Names {
		if !kv.Has(r, table.Copy.Of(group)) { // the group is ours, and a home site gets all names
			return Names{}
		}
		asked, everAsked := kv.Get[NamesAsked](r, NamesAskedKey(group))
		owing := SitesOwingNames(r, group)
		return Names{Lacking: !owing.Empty(),
			Ask: !owing.Minus(asked.Sites).Empty() || (!everAsked && HasManySites(r, group))}
	})
}

// GroupsLackingNames lists the groups that have members who are known here only by number.
func (v *View) GroupsLackingNames() ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (groups []fusion.Number) {
		for _, k := range kv.Keys(r, table.Group.Key(), kv.NoLimit) {
			if n := k.LastNumber(); kv.Has(r, table.Copy.Of(n)) && !SitesOwingNames(r, n).Empty() {
				groups = append(groups, n)
			}
		}
		return groups
	})
}

// IsUnnamed reports whether a member of another site is known here only by number.
func IsUnnamed(r kv.Source, n fusion.Number) bool {
	return !kv.Has(r, table.Unit.Of(n)) && kv.Any(r, table.Membership.Of(n))
}

// UnnamedUnit stands in for a member who is known only by number, so that no list or count leaves them out.
func UnnamedUnit(n fusion.Number) Unit { return Unit{Number: n, Name: n.String(), Kind: PersonUnit} }

// UnitOrUnnamed returns a unit, also if only its number is known.
func UnitOrUnnamed(r kv.Source, n fusion.Number) (Unit, bool) {
	if u, known := kv.Get[Unit](r, table.Unit.Of(n)); known || !IsUnnamed(r, n) {
		return u, known
	}
	return UnnamedUnit(n), true
}

// isForeignUnit reports whether a unit belongs to another site.
func isForeignUnit(r kv.Source, n fusion.Number) bool {
	return kv.Has(r, table.Copy.Of(n)) || IsUnnamed(r, n)
}

// UnitsWithUnnamed is Units together with the far members who are known only by number.
func (v *View) UnitsWithUnnamed() ([]Unit, error) {
	units, err := v.Units()
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) []Unit {
		if !kv.Has(r, TreeKey()) {
			return units
		}
		listed := make(map[fusion.Number]bool, len(units))
		for _, u := range units {
			listed[u.Number] = true
		}
		for _, k := range kv.Keys(r, table.Member.Key(), kv.NoLimit) {
			if n := k.LastNumber(); !listed[n] {
				listed[n], units = true, append(units, UnnamedUnit(n))
			}
		}
		slices.SortFunc(units, func(a, b Unit) int { return cmp.Compare(a.Number, b.Number) })
		return units
	})
}

// Any site may change a shared group's members, even while it is cut off. So each addition has a unique tag,
// and a removal names tags (an observed-remove set). A unit is a member while it has an addition left.

// MemberAdd is one addition of a unit to a shared group. A removal lists the additions that it saw, so an
// addition that it didn't see remains: add wins.
type MemberAdd struct {
	Tag      fusion.ID `cbor:"1,keyasint"`
	HLC      uint64    `cbor:"2,keyasint"`
	Talk     bool      `cbor:"3,keyasint,omitempty"`
	Priority uint8     `cbor:"4,keyasint,omitempty"`
	// From is the stamp of the home site's op that brought it. It is zero at the home site, and for our own
	// additions until the home site repeats them.
	From  Stamp `cbor:"5,keyasint"`
	Early bool  `cbor:"6,keyasint,omitempty"` // it came directly from another sharer: see takeEarlyMembers
}

// Stamp orders the home site's ops about a group's members. It is a position in their sequence, not a time.
type Stamp struct {
	_           struct{} `cbor:",toarray"`
	Incarnation uint64
	Revision    uint64
}

// Before puts the zero stamp first, then orders by the incarnation's counter (its upper 32 bits), then by
// revision.
func (s Stamp) Before(t Stamp) bool {
	zeroFirst := s == (Stamp{}) && t != s
	sameCounter := s.Incarnation>>32 == t.Incarnation>>32
	return zeroFirst || ledger.Newer(t.Incarnation, s.Incarnation) || (sameCounter && s.Revision < t.Revision)
}

// MemberSet holds the additions and removals of one unit in one shared group. Gone lists removed additions
// that may still arrive. The home site gets each addition once; other sites may get it again with the full
// list of a group's members.
type MemberSet struct {
	Adds []MemberAdd     `cbor:"1,keyasint,omitempty"`
	Gone []MemberRemoval `cbor:"2,keyasint,omitempty"`
}

// MemberRemoval is a removed addition, known by its tag.
type MemberRemoval struct {
	_    struct{} `cbor:",toarray"`
	Tag  fusion.ID
	From Stamp
}

// AddOp is one addition as it travels between sites.
type AddOp struct {
	_        struct{} `cbor:",toarray"`
	Unit     fusion.Number
	Tag      fusion.ID
	HLC      uint64
	Talk     bool
	Priority uint8
}

// awaitHomeFor is how long a site waits for a group's home site to repeat (echo) its addition of a member. Then it
// tells the other sites itself, or their orders would look fully confirmed without that person. Removals can wait.
const awaitHomeFor = Millis(10_000)

// OverdueEchoes lists the groups whose home site hasn't repeated our addition within awaitHomeFor.
func OverdueEchoes(r kv.Source, now Millis) (groups []fusion.Number) {
	kv.Each(r, UnechoedKey(), nil, kv.Ascending, func(k kv.Key, added Millis) bool {
		if max(now-added, added-now) >= awaitHomeFor { // the clock may have been set back
			groups = append(groups, k.LastNumber())
		}
		return true
	})
	return groups
}

func MemberSetsKey(group fusion.Number) kv.Key {
	return table.Edit.Named(table.MemberSetTag).Number(group)
}

func MemberBatchesKey() kv.Key { return table.Tree.Named("J") } // group → batch[AddOp]

// unsharedMembers lists the members of one of our groups whose sites don't have it.
func unsharedMembers(r kv.Source, group fusion.Number) (units []fusion.Number) {
	if kv.Has(r, table.Copy.Of(group)) {
		return nil
	}
	var site fusion.Site
	lacksIt := false
	for _, k := range kv.Keys(r, table.Member.Of(group), kv.NoLimit) {
		n := k.LastNumber()
		if n.Site() != site {
			site = n.Site()
			lacksIt = site != group.Site() && !SharedBy(r, group, site) && PeerOf(r, site).Enrolled()
		}
		if lacksIt {
			units = append(units, n)
		}
	}
	return units
}

func NamesAskedKey(group fusion.Number) kv.Key { return table.Tree.Named("W").Number(group) } // NamesAsked

func UnechoedKey() kv.Key { return table.Tree.Named("U") } // group → when we added a member
