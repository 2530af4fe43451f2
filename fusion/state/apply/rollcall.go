package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// RollCallSubject declares roll-calls (点名) and orders. Both are a RollCall: a list of people, with who has answered. A
// node does the calling, and stores its progress here. The files order*.go have what only orders need.
func RollCallSubject() Subject {
	return Subject{
		Commands: Commands{
			command.RollCallSet: OnCommand[state.RollCall]{
				Run:     (*Change).setRollCall,
				Reserve: reserveIf(state.RollCall.IsOrder),
				UsesNew: rollCallUsesNew, Class: Holdable,
			},
			command.OrderCallOff: OnCommand[state.OrderCallOff]{
				Run: (*Change).callOffOrder, Audit: "order.call_off", Reserve: UseWholeReserve,
				Class: Holdable,
			},
			command.OrderConfirm: OnCommand[state.OrderConfirmation]{
				Run: (*Change).confirmStandingOrder, Class: Holdable, Reserve: UseWholeReserve,
				UsesNew: confirmationUsesNew,
			},
		},
		Events: Events{"roll_call": EventOf[state.RollCall]},
		Ops: Ops{
			op.OrderChanged: OnOp[orderOp]{
				Claim: orderOp.claim, FromSite: (*Change).takeOrder, FromHome: (*Change).orderFromHome, Vital: true,
			},
		},
		Again: Resenders{
			"order": (*Change).orderAgain,
		},
		Lifetimes: orderUpkeep(),
		Retention: RetainBy(MessageAge, (*Change).retainRollCalls, rollCallsBefore),
	}
}

func rollCallUsesNew(r state.RollCall) bool {
	return r.Came != 0 || slices.ContainsFunc(r.Called, hasCount)
}

// setRollCall stores a new roll-call or order, or its progress. After its end it can't change.
func (c *Change) setRollCall(r state.RollCall) error {
	c.Target = r.ID.String()
	badLines := r.Lines < 1 || r.Lines > state.MaxRollLines // how many people are called at once
	maxUnits := state.MaxRolled
	if r.IsOrder() {
		maxUnits = state.MaxOrdered
	}
	badUnits := len(r.Called) == 0 || len(r.Called) > maxUnits
	if r.ID.IsZero() || r.Start <= 0 || badLines || badUnits {
		return refuse.Bad("bad_roll_call", "a roll-call has a start, 1 to %d lines, and 1 to %d units",
			state.MaxRollLines, maxUnits)
	}
	if len(r.Groups) > state.MaxRecipients {
		return refuse.Bad("too_many_groups", "an order goes to at most %d groups", state.MaxRecipients)
	}
	if err := state.CheckText(r.Order); err != nil {
		return err
	}
	labels := []string{r.By, r.Node, string(r.Cause)}
	for _, e := range r.Called {
		labels = append(labels, e.Name, e.Net, e.How)
	}
	for _, label := range labels {
		if err := state.CheckLabel("label of a roll-call", label); err != nil {
			return err
		}
	}
	k := table.RollCall.At(int64(r.Start), r.ID)
	old, there := kv.Get[state.RollCall](c, k)
	if there && old.End != 0 {
		return refuse.Conflict("roll_call_over", "the roll-call has ended")
	}
	r.Exercise, r.Site, r.Came = old.Exercise, old.Site, old.Came // only the record sets these, and the next three
	r.UntilCalledOff, r.CalledOff, r.CalledOffBy = old.UntilCalledOff, 0, ""
	if !there {
		r.Exercise, r.UntilCalledOff = c.markOfOrder(), c.willBeCalledOff(r)
		if r.ID != c.Cmd.ID {
			return refuse.Bad("bad_id", "a new roll-call's ID is its request ID")
		}
		for _, n := range r.To() {
			if !kv.Has(c, table.Group.Of(n)) {
				return refuse.Missing("group_unknown", "no group %s", n)
			}
		}
	}
	if r.IsOrder() { // the caller's list may be outdated: two entries may be one person by now, or have confirmed
		merged := state.MergedNumbers(c, slices.Concat(r.Called, old.Called))
		stored := old
		stored.Called = slices.Clone(old.Called)
		stored.FollowMerges(merged)
		r.FollowMerges(merged)
		keepConfirmations(&r, stored)
		r.Message = cmp.Or(r.Message, old.Message)
		state.TickOffSigned(c, r.Called, r.Message)
	}
	if !there {
		c.FileFromUser(r.By, state.OrderItem, r.ID) // under the incident that its giver works on
		c.prolongGroupsOf(r)
	}
	c.SaveRollCall(r)
	c.shareOrder(old, r)
	isNews := r.Message != old.Message || old.Node == "" // another site's order comes without a node
	if isNews && !r.Message.IsZero() {
		c.retellCallLists()
	}
	return nil
}

// willBeCalledOff reports whether a new order stands until its call-off, instead of lapsing. Another site's order
// lapses if it is part of an exercise, since we never hear of that exercise's end.
func (c *Change) willBeCalledOff(r state.RollCall) bool {
	if !r.IsOrder() {
		return false
	}
	return r.GivenHere() || (r.Exercise == "" && (state.IsUpgraded(c) || !state.MayRun03(c, r.Site)))
}

// retellCallLists makes clients read the open call lists of orders again, since their texts have changed.
func (c *Change) retellCallLists() {
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID())); state.OrderOf(c, n).IsOrder() {
			c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID})
		}
	}
}

// SaveRollCall stores a list, with its event and its indexes.
func (c *Change) SaveRollCall(r state.RollCall) {
	c.tickOffCallLists(r)
	c.Save(table.RollCall.At(int64(r.Start), r.ID), r)
	c.Emit("roll_call", r.ID.String(), r)
	c.keepUnlisted(r)
	c.IndexRollCall(r)
}
