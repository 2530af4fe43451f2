package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has what a Group (see model.go) needs beyond its definition: edits of other sites' groups, sharing between
// sites, former members, and the numbers of ended and temporary groups. Only a group's home site changes it. An edit
// elsewhere is an Overlay at the editing site, and a GroupRequest at the home site.

// Overlay is an edit that was made here of another site's group (本地修改). It applies here until the home site
// answers or changes the group itself. After such a change the home site's definition applies, and the edit
// remains a request.
type Overlay struct {
	Group   fusion.Number `json:"group"`   // the group's number
	Request fusion.ID     `json:"request"` // the ID of the request to the home site
	Wanted  Group         `json:"wanted"`  // the group as it was edited here
	Home    Group         `json:"home"`    // the home site's definition
	State   EditState     `json:"state"`   // what has become of the request
	// Overtaken: the home site has changed the group since, and its definition applies.
	Overtaken bool   `json:"overtaken,omitempty"`
	By        string `json:"by"`                  // the user who edited it
	At        Millis `json:"at"`                  // when it was edited
	Note      string `json:"note,omitempty"`      // from the user who answered
	Answered  string `json:"answered,omitempty"`  // the user who answered
	AnswerAt  Millis `json:"answer_at,omitempty"` // when it was answered
}

// EditState is the state of an edit of another site's group.
type EditState string

// The states of an edit.
const (
	EditPending   EditState = "pending"   // it waits for the home site (待所属站点确认)
	EditAccepted  EditState = "accepted"  // the home site has adopted it
	EditRefused   EditState = "refused"   // the home site's definition applies again
	EditWithdrawn EditState = "withdrawn" // the site that made the edit has withdrawn it
)

// GroupRequest is another site's edit of one of our groups, which waits for an answer.
type GroupRequest struct {
	ID       fusion.ID     `json:"id"`
	Site     fusion.Site   `json:"site"`                // the site that asks
	Group    fusion.Number `json:"group"`               // the group's number
	Wanted   Group         `json:"wanted"`              // the group as that site wants it
	Seen     Group         `json:"seen"`                // the definition that was edited
	State    EditState     `json:"state"`               // what has become of the request
	By       string        `json:"by"`                  // the user who edited it
	At       Millis        `json:"at"`                  // when it was edited
	HLC      uint64        `json:"hlc"`                 // its stamp by the hybrid logical clock
	Note     string        `json:"note,omitempty"`      // from the user who answered
	Answered string        `json:"answered,omitempty"`  // the user who answered
	AnswerAt Millis        `json:"answer_at,omitempty"` // when it was answered
}

// RequestAnswer is the home site's answer to a request.
type RequestAnswer struct {
	Site   fusion.Site   `json:"site"`
	Group  fusion.Number `json:"group"`
	ID     fusion.ID     `json:"id"` // the request that the dispatcher saw
	Accept bool          `json:"accept"`
	Note   string        `json:"note,omitempty"`
}

// OverlayEnd withdraws an edit, or removes one that was answered.
type OverlayEnd struct {
	Group fusion.Number `json:"group"`
}

// Overlays lists the edits of other sites' groups that were made here.
func (v *View) Overlays() ([]Overlay, error) {
	return all[Overlay](v, table.Edit.Named(table.OverlayTag))
}

// Overlay returns the edit of a group.
func (v *View) Overlay(group fusion.Number) (Overlay, error) {
	return one[Overlay](v, OverlayKey(group), "overlay_unknown", "overlay")
}

// GroupRequests lists other sites' requests, including answered ones: the latest of each site for each group.
func (v *View) GroupRequests() ([]GroupRequest, error) {
	return all[GroupRequest](v, table.Edit.Named(table.EditRequestTag))
}

// GroupSharing sets the sites that share one of our groups. They get its definition and everything that is
// written in it. An empty list ends the sharing.
type GroupSharing struct {
	Group fusion.Number `json:"group"` // the group's number
	Sites []fusion.Site `json:"sites"` // the sites that share it
	// Below are sites that share it together with all sites below them, also those that join later.
	Below []fusion.Site `json:"below,omitempty"`
}

// SharingChange adds a site to those that share one of our groups, or takes it away. The others stay.
type SharingChange struct {
	Group  fusion.Number `json:"group"`
	Site   fusion.Site   `json:"site,omitempty"` // 0: all sites below ours, also those that join later
	Shared bool          `json:"shared,omitempty"`
}

// ChosenSharing returns a sharing of one of our groups as it was set: Sites has only those that were named.
func ChosenSharing(r kv.Source, group fusion.Number) GroupSharing {
	if x, followsTree := kv.Get[GroupSharing](r, SubtreeSharesKey().Number(group)); followsTree {
		return x
	}
	return GroupSharing{Group: group, Sites: SharersOf(r, group)}
}

// ChosenSharing returns a sharing of one of our groups as it was set.
func (v *View) ChosenSharing(group fusion.Number) (GroupSharing, error) {
	return kv.Ask(v.r, func(r kv.Source) GroupSharing { return ChosenSharing(r, group) })
}

// Sharings lists all shared groups, ours and other sites', with the other sites that share each.
func (v *View) Sharings() ([]GroupSharing, error) { return kv.Ask(v.r, Sharings) }

// SharersOf lists the other sites that share a group.
func SharersOf(r kv.Source, group fusion.Number) []fusion.Site {
	found := kv.Keys(r, table.Share.Of(group), kv.NoLimit)
	out := make([]fusion.Site, 0, len(found))
	for _, k := range found {
		out = append(out, k.LastSite())
	}
	return slices.AppendSeq(out, WideSharersOf(r, group).All())
}

// SharedBy reports whether the site s has a group too: it shares the group, or it is the group's home site and we hold
// a copy of its definition.
func SharedBy(r kv.Source, group fusion.Number, s fusion.Site) bool {
	if group.Site() == s {
		return kv.Has(r, table.Copy.Of(group))
	}
	return kv.Has(r, table.Share.Of(group).Site(s)) || WideSharersOf(r, group).Has(s)
}

// IsWide reports whether a group has more other sites than one op may address. Releases without the tree of sites allow
// no such group.
func IsWide(sites []fusion.Site) bool { return len(sites) >= op.MaxAudience }

// WideSharersOf returns the sharers that are stored as one set, because there are too many for a record each.
func WideSharersOf(r kv.Source, group fusion.Number) tree.Set {
	sites, _ := kv.Get[tree.Set](r, table.WideShare.Of(group))
	return sites
}

// OlderSharers lists the sites for which a group is meant, but which need an upgrade or a new server to get it.
func (v *View) OlderSharers(group fusion.Number) ([]fusion.Site, error) {
	sites, _, err := kv.Find[tree.Set](v.r, OlderSharersKey(group))
	return sites.List(), err
}

// FormerMember is somebody who left a group soon after an urgent message to it. They still get that message,
// and still count as its recipient. Otherwise it would be shown as delivered to all once they have left.
type FormerMember struct {
	Group    fusion.Number `cbor:"1,keyasint"`
	Unit     fusion.Number `cbor:"2,keyasint"`
	Name     string        `cbor:"3,keyasint"` // the unit may be deleted
	Left     Millis        `cbor:"4,keyasint"`
	FirstSeq uint64        `cbor:"5,keyasint"` // of the group's urgent messages until then
	LastSeq  uint64        `cbor:"6,keyasint"`
}

// FollowsLeaverFor is the age up to which an urgent message follows a member who leaves.
const FollowsLeaverFor = Millis(72 * 3600e3)

// Keys returns the two keys under which it is stored: by group, and by unit.
func (f FormerMember) Keys() []kv.Key {
	return []kv.Key{
		FormerMembersKey(f.Group).U64(f.FirstSeq).Number(f.Unit),
		FormerGroupsKey(f.Unit).U64(f.FirstSeq).Number(f.Group),
	}
}

// IsUrgent reports whether a message's sender relies on everybody getting it: it must be signed for, or its
// precedence is immediate or above.
func (m Message) IsUrgent() bool { return m.Sign || !fusion.Immediate.Above(m.Precedence) }

// IsFor reports whether a message is still meant for a former member.
func (m Message) IsFor(f FormerMember) bool {
	return m.IsUrgent() && slices.Contains(m.To, f.Group) &&
		f.FirstSeq <= m.Seq && m.Seq <= f.LastSeq && f.Left-m.HereSince() < FollowsLeaverFor
}

// FormerMembers lists the former members of a group, which may have ended.
func (v *View) FormerMembers(group fusion.Number) ([]FormerMember, error) {
	return all[FormerMember](v, FormerMembersKey(group))
}

// FormerMembershipsOf lists the groups of which a unit is a former member.
func (v *View) FormerMembershipsOf(unit fusion.Number) ([]FormerMember, error) {
	return all[FormerMember](v, FormerGroupsKey(unit))
}

// MemberSweep is the work left on a group's members, when there are too many for one command.
type MemberSweep struct {
	Next     fusion.Number `cbor:"1,keyasint,omitempty"` // the member at which the work goes on
	Ending   bool          `cbor:"2,keyasint,omitempty"` // the group is deleted after its last member
	Purge    bool          `cbor:"3,keyasint,omitempty"` // delete what the home site's full list has replaced
	Left     tree.Set      `cbor:"4,keyasint,omitempty"` // sites whose people leave
	SendTo   tree.Set      `cbor:"5,keyasint,omitempty"` // sites that get the full list
	Revision uint64        `cbor:"6,keyasint,omitempty"` // the revision at which the list for SendTo begins
}

// IsEnding reports whether a deleted group still has members to remove.
func IsEnding(r kv.Source, group fusion.Number) bool {
	x, _ := kv.Get[MemberSweep](r, SweepsKey().Number(group))
	return x.Ending
}

// GroupEnding is IsEnding for a view. Retention and empty RelayTaking commands remove the remaining members.
func (v *View) GroupEnding(group fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return IsEnding(r, group) })
}

// cutVehicleCountsFor replaces CutSiteCountsFor for a site without a division, such as a command vehicle. It is
// shorter, since no residents depend on such a site.
const cutVehicleCountsFor = Millis(24 * 3600e3)

// StillCounts reports whether a site that was cut out of the tree (revoked) still counts as a recipient. It does for a
// while, since its people still need what is sent, unless another site has taken over its division.
func StillCounts(r kv.Source, t *tree.Tree, x tree.Revocation, now Millis) bool {
	if x.Code == "" {
		return now-Millis(x.At) < cutVehicleCountsFor
	}
	tookItsPlace := func(e tree.Entry) bool { return e.Code == x.Code && t.Listed.Has(e.Site) }
	return now-Millis(x.At) < CutSiteCountsFor && !slices.ContainsFunc(RollOf(r, x.Parent).Children, tookItsPlace)
}

// CutOutSites returns the revoked sites that aren't back in the tree, and whether each still counts as a recipient.
func (v *View) CutOutSites(now Millis) (map[fusion.Site]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Site]bool {
		t, sites := TreeOf(r), make(map[fusion.Site]bool)
		for _, x := range RevocationsAt(r, RevocationsKey()) {
			if !t.Listed.Has(x.Site) {
				sites[x.Site] = sites[x.Site] || StillCounts(r, t, x, now)
			}
		}
		return sites
	})
}

// EmptiedSites lists the sites whose people were lately removed from a group, because the site was revoked.
func (v *View) EmptiedSites(group fusion.Number, now Millis) ([]fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) (sites []fusion.Site) {
		kv.Each(r, EmptiedSitesKey(group), nil, kv.Ascending, func(k kv.Key, at Millis) bool {
			if now-at < CutSiteCountsFor {
				sites = append(sites, k.LastSite())
			}
			return true
		})
		return sites
	})
}

// FormerNameOf returns the name of the last group with a number, unless the number is in use again.
func FormerNameOf(r kv.Source, n fusion.Number) string {
	if KindOf(r, n) != "" {
		return ""
	}
	name, _ := kv.Get[string](r, table.EndedGroup.Of(n))
	return name
}

// NameOf returns the name of a unit or a group, also of one that has ended. It is "" for other numbers.
func (v *View) NameOf(n fusion.Number) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		if u, there := kv.Get[Unit](r, table.Unit.Of(n)); there {
			return u.Label()
		}
		if g, there := kv.Get[Group](r, table.Group.Of(n)); there {
			return g.Name
		}
		return cmp.Or(FormerNameOf(r, n), deletedName(r, n))
	})
}

// NumberWasOfGroup reports whether a group with this number has ended. Its messages are filed under the number.
func (v *View) NumberWasOfGroup(n fusion.Number) (bool, error) { return v.has(table.EndedGroup.Of(n)) }

// FirstTemporary is the lowest local number of a temporary group.
const FirstTemporary = 9000

// An order to an area needs a temporary group, also without a quorum. The numbers from FirstStandIn on are reserved for
// that, and divided among the nodes. So two nodes that are cut off from each other never choose the same.

const (
	FirstStandIn = 9880
	// LastTemporary is the highest local number of a temporary group.
	LastTemporary = 9999
)

// TemporaryNumbers returns a test for the local numbers that a node may give to a new temporary group now.
func (v *View) TemporaryNumbers(node string) (may func(local uint16) bool, _ error) {
	n, err := v.counters()
	if err != nil || n.Provisional.Incarnation == 0 { // 0: the record isn't provisional, so the node has a quorum
		return func(local uint16) bool { return local < FirstStandIn }, err
	}
	nodes, err := v.Nodes()
	own := max(slices.IndexFunc(nodes, func(n Node) bool { return n.ID == node }), 0)
	return func(local uint16) bool { return local >= FirstStandIn && int(local)%max(len(nodes), 1) == own }, err
}

// IsForDesks reports whether a dispatcher here has made a group to reach the dispatchers of all sites in a subtree.
func (v *View) IsForDesks(group fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		g, _ := kv.Get[Group](r, table.Group.Of(group))
		return g.Kind == TemporaryGroup && kv.Has(r, SubtreeSharesKey().Number(group))
	})
}

func OverlayKey(group fusion.Number) kv.Key { return table.Edit.Named(table.OverlayTag).Number(group) }

func FormerMembersKey(group fusion.Number) kv.Key { return table.FormerMember.Named("g").Number(group) }
func FormerGroupsKey(unit fusion.Number) kv.Key   { return table.FormerMember.Named("u").Number(unit) }

func SweepsKey() kv.Key { return table.Edit.Named("W") }

func EmptiedSitesKey(group fusion.Number) kv.Key { return table.Edit.Named("E").Number(group) } // site → when

func OlderSharersKey(group fusion.Number) kv.Key { return table.Tree.Named("l").Number(group) }
