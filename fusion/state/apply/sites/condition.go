package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A condition says how a site and its links are. Each site sends its own up the tree, and passes on those of the
// sites below. OwedConditions lists the sites whose latest condition is still to be sent.

// reportCondition stores our own condition if it has changed, and sends those that are owed.
func reportCondition(c *apply.Change, x state.ConditionReport) error {
	if x.Own != nil {
		if err := c.Rules.On.ConditionReported.Run(c, *x.Own); err != nil {
			return err
		}
		keepConditions(c, state.SiteCondition{Site: c.Self().Number, At: c.At(), Condition: *x.Own})
	}
	sendConditions(c)
	sendCalls(c)
	return nil
}

// isNew reports whether a condition has a field that release 0.4 lacks.
func isNew(x state.Condition) bool { return x.Calls != nil || x.Provisions != nil }

// conditionsOp carries conditions to a site above.
type conditionsOp struct {
	Sites []state.SiteCondition `cbor:"1,keyasint"`
}

const (
	conditionsInOp  = 200
	conditionOctets = 32 << 10 // an op takes no further condition beyond this
	maxCalls        = 1 << 20  // open calls for help: far more than any site has, but a province's sum can't overflow
	maxExtraLinks   = 16       // links that are kept of another site, besides those to its parent and children
)

// takeConditions stores conditions from below. A site is believed only about its own subtree.
func takeConditions(c *apply.Change, x conditionsOp, o *op.Op, seq uint64) error {
	if len(x.Sites) > conditionsInOp {
		return refuse.Bad("bad_payload", "an op has at most %d conditions", conditionsInOp)
	}
	hasNew := func(s state.SiteCondition) bool { return isNew(s.Condition) }
	if !state.IsUpgraded(c) && slices.ContainsFunc(x.Sites, hasNew) {
		return state.ErrNeedsUpgrade
	}
	t := state.TreeOf(c)
	if c.FromCopy(o) || !t.Within(o.Origin, c.Self().Number) { // from a second server with that name, or not from below
		return nil
	}
	var believed []state.SiteCondition
	for _, s := range x.Sites {
		if err := CheckCondition(s.Condition); err != nil {
			return err
		}
		if t.Within(s.Site, o.Origin) && state.IsDate(s.At) {
			s.Path = s.Path.Or(tree.SetOf(s.Site, o.Origin))
			s.Condition.Links = limitExtraLinks(t, s)
			if s.Site == o.Origin && state.IsUpgraded(c) && !takesNewestCalls(c, o, seq) {
				stored, _ := kv.Get[state.SiteCondition](c, state.ConditionsKey().Site(s.Site))
				s.Condition.Calls = stored.Condition.Calls // a thin link has brought newer ones while this op waited
			}
			believed = append(believed, s)
		}
	}
	keepConditions(c, believed...)
	return nil
}

// limitExtraLinks returns a site's links to its parent and children, and a few of its others. So the size of all
// conditions stays linear in the number of sites.
func limitExtraLinks(t *tree.Tree, s state.SiteCondition) []state.LinkCondition {
	extra := 0
	return slices.DeleteFunc(s.Condition.Links, func(l state.LinkCondition) bool {
		if t.Parents.Get(l.Site) == s.Site || t.Parents.Get(s.Site) == l.Site {
			return false
		}
		extra++
		return extra > maxExtraLinks
	})
}

func keepConditions(c *apply.Change, list ...state.SiteCondition) {
	owed, _ := kv.Get[state.OwedConditions](c, state.OwedConditionsKey())
	for _, x := range list {
		c.Save(state.ConditionsKey().Site(x.Site), x)
		owed.Sites.Add(x.Site)
	}
	c.Save(state.OwedConditionsKey(), owed)
}

// conditionsAgain makes all conditions owed again, for a site above that has lost them.
func conditionsAgain(c *apply.Change, dest fusion.Site, _ string) {
	if owed, _ := kv.Get[state.OwedConditions](c, state.OwedConditionsKey()); owed.To == dest {
		owed.Sites = state.OwnSubtree(c)
		c.Save(state.OwedConditionsKey(), owed)
	}
}

func sendConditions(c *apply.Change) {
	owed, due := state.DueConditions(c)
	if !due {
		return
	}
	if before, _ := kv.Get[state.OwedConditions](c, state.OwedConditionsKey()); before.To != owed.To {
		c.Ledger().Withdraw(before.To, state.ConditionsRef) // the op to the former recipient could arrive after newer ones
	}
	var x conditionsOp
	left := owed.Sites.List()
	for octets := 0; len(left) > 0 && len(x.Sites) < conditionsInOp && octets < conditionOctets; left = left[1:] {
		if s, there := kv.Get[state.SiteCondition](c, state.ConditionsKey().Site(left[0])); there {
			if apply.MayRun04(c, owed.To) {
				s.Condition.Calls, s.Condition.Provisions = nil, nil
			}
			if s.Site == c.Self().Number && state.IsUpgraded(c) {
				noteCallsInConditions(c, owed.To, s.Condition.Calls.Short())
			}
			x.Sites, octets = append(x.Sites, s), octets+len(c.Encode(s))
		}
	}
	owed.Sites = tree.SetOf(left...)
	c.Save(state.OwedConditionsKey(), owed)
	if len(x.Sites) > 0 {
		o := op.Op{ID: c.OwnOpID(state.ConditionsRef, owed.To), Type: op.ConditionsTold, Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: state.ConditionsRef, Stays: true}, x, []fusion.Site{owed.To})
	}
}

// CheckCondition refuses a condition that is too large, or has invalid texts or times.
func CheckCondition(x state.Condition) error {
	fit := func(limit int, words ...string) bool {
		unfit := func(word string) bool { return !state.Printable(word, state.MaxConditionWord) }
		return len(words) <= limit && !slices.ContainsFunc(words, unfit)
	}
	ok := fit(state.MaxProblems, x.Problems...) && len(x.Links) <= apply.MaxPeers && len(x.Lines) <= state.MaxProblemLines
	for _, l := range x.Lines {
		ok = ok && state.Printable(l.Zh, state.MaxProblemLine) && state.Printable(l.En, state.MaxProblemLine) &&
			state.IsDate(l.Since)
	}
	if n := x.Calls; n != nil {
		ok = ok && n.Untaken >= 0 && n.Untaken <= n.Count && n.Count <= maxCalls && state.IsDate(n.Since) &&
			len(n.First) <= min(n.Count, state.MaxOpenCalls) &&
			!slices.ContainsFunc(n.First, func(call state.OpenCall) bool { return len(call.Keys) > state.MaxCallKeys })
	}
	var seen tree.Set
	for _, l := range x.Links {
		seen.Add(l.Site)
		ok = ok && fit(1, l.State) && fit(state.MaxLinkBearers, l.Bearers...) && fit(state.MaxLinkBearers, l.Broken...) &&
			min(l.Waiting, l.Urgent) >= 0 && state.IsDate(l.Heard) && state.IsDate(l.Stalled)
	}
	if !ok || seen.Len() != len(x.Links) {
		return refuse.Bad("bad_payload", "a condition has at most %d problems, and valid links to %d different sites",
			state.MaxProblems, apply.MaxPeers)
	}
	return state.CheckLabel("release", x.Release)
}
