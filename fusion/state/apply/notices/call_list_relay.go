package notices

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A call list's groups may have members at other sites. Only their own site has their telephone numbers, so it is
// asked to call them. It keeps a list under the same ID, and sends its evidence back as for a warning. Notice.Below
// lists the sites that were asked, wherever they are in the tree.

// askSitesToCall sends a new call list to the sites of its members. Sites of release 0.4 are left out: they would
// keep the op unread, and ring their people only after their upgrade.
func askSitesToCall(c *apply.Change, n *state.Notice) {
	if n.Kind != state.CallList || len(n.Audience.Groups) == 0 || !state.IsUpgraded(c) {
		return
	}
	members := membersBySite(c, *n)
	for _, s := range c.EnrolledPeers(slices.Collect(maps.Keys(members))) {
		if !s.Terminal() && !apply.MayRun04(c, s) && c.Roomy() {
			n.Below = append(n.Below, s)
			sendCallList(c, *n, s, members[s])
		}
	}
}

func membersBySite(c *apply.Change, n state.Notice) map[fusion.Site][]fusion.Number {
	members := make(map[fusion.Site][]fusion.Number)
	for _, u := range state.MembersElsewhere(c, n) {
		if s := u.Number.Site(); len(members[s]) < state.MaxNamed {
			members[s] = append(members[s], u.Number)
		}
	}
	return members
}

// endCallsElsewhere tells the asked sites that a call list has ended. That replaces a request which still waits for a
// link.
func endCallsElsewhere(c *apply.Change, n state.Notice) {
	if n.Kind == state.CallList {
		for _, s := range n.Below {
			sendCallList(c, n, s, nil)
		}
	}
}

func sendCallList(c *apply.Change, n state.Notice, to fusion.Site, units []fusion.Number) {
	request := &state.CallRequest{Ended: n.Cause}
	x := state.NoticeOp{Kind: n.Kind, ID: n.ID, Title: n.Title, Call: request}
	if n.Open() {
		x.Text, x.Recording, request.Units = n.Text, n.Recording, units
	}
	about := noticeRef(n.ID) + "/call" // the parent may also be shown the list, by another op
	o := op.Op{ID: c.OwnOpID(about, to), Type: op.NoticeSent, Precedence: uint8(n.Level()), Exercise: n.Exercise}
	if len(n.By) <= op.MaxText {
		o.By = n.By
	}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{to})
}

// takeCallList begins or ends the calls that another site has asked for. If the end arrives before the request, the
// list is stored as ended, so that the request starts no calls.
func takeCallList(c *apply.Change, n, old state.Notice, x state.CallRequest, from fusion.Site) error {
	isValid := n.Kind == state.CallList && !n.ID.IsZero() && len(x.Units) <= state.MaxNamed
	if !isValid || (x.Ended != "" && !x.Ended.Valid()) {
		return refuse.Bad("bad_notice", "only a call list of up to %d people asks for calls", state.MaxNamed)
	}
	isSendersList := old.Watched == from || (len(old.Above) > 0 && old.Above[0] == from)
	if !old.ID.IsZero() && (old.Kind != state.CallList || !isSendersList) {
		return fusion.E(fusion.NotAllowed, "not_its_own", "call list %s isn't that of site %d", n.ID, from)
	}
	switch {
	case x.Ended != "" && old.ID.IsZero():
		n.Above, n.Ended, n.Cause = []fusion.Site{from}, c.At(), state.NoticeStopped
		BeginNotice(c, n, old)
	case x.Ended != "":
		StopNotices(c, []fusion.ID{n.ID})
	default:
		mayNot := func(unit fusion.Number) bool { return !mayAskToCall(c, from, unit) }
		n.Audience = state.Audience{Units: slices.DeleteFunc(x.Units, mayNot), NamedOnly: true}
		takeFromAbove(c, n, old, from)
	}
	return nil
}

// mayAskToCall reports whether a site may ask us to call one of our people. It may if it is above us, or owns or
// shares one of the person's groups: it can then warn the person, or give them an order.
func mayAskToCall(c *apply.Change, by fusion.Site, unit fusion.Number) bool {
	if !kv.Has(c, table.Unit.Of(unit)) || !warnsHere(c, unit) {
		return false
	}
	sharesGroup := func(k kv.Key) bool { return k.LastNumber().Site() == by || c.SharedWith(k.LastNumber(), by) }
	return slices.Contains(state.SitesAbove(c, c.Self().Number), by) ||
		slices.ContainsFunc(kv.Keys(c, table.Membership.Of(unit), kv.NoLimit), sharesGroup)
}
