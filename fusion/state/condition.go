package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// conditionSubject declares what sites tell those above them about their health. See clients/network/DESIGN.md.
func conditionSubject() subject {
	return subject{
		commands: commands{
			command.ConditionReport: onCommand[ConditionReport]{
				run: (*change).reportCondition, class: Housekeeping, reserve: wholeReserve,
			},
		},
		ops:   ops{op.ConditionsTold: onOp[conditionsOp]{thin: op.Later, fromSite: (*change).takeConditions, vital: true}},
		again: resenders{conditionsRef: (*change).conditionsAgain},
	}
}

// Condition is how a site and its links are.
type Condition struct {
	Release  string          `cbor:"1,keyasint,omitempty"`
	Problems []string        `cbor:"2,keyasint,omitempty"` // the words of its status, such as on_battery
	Links    []LinkCondition `cbor:"3,keyasint,omitempty"`
	Lines    []ProblemLine   `cbor:"4,keyasint,omitempty"`
}

// ProblemLine is a line of a site's list of problems, as the sites above get it.
type ProblemLine struct {
	Zh     string `cbor:"1,keyasint" json:"zh"`
	En     string `cbor:"2,keyasint" json:"en"`
	Since  Millis `cbor:"3,keyasint" json:"since"`
	Urgent bool   `cbor:"4,keyasint,omitempty" json:"urgent,omitempty"`
}

// LinkCondition is how a site reaches one neighbour.
type LinkCondition struct {
	Site    fusion.Site `cbor:"1,keyasint"`
	State   string      `cbor:"2,keyasint"`           // reachable, forwarded, one_way or cut_off
	Bearers []string    `cbor:"3,keyasint,omitempty"` // those that are up
	Broken  []string    `cbor:"4,keyasint,omitempty"` // those that are down
	Heard   Millis      `cbor:"5,keyasint,omitempty"` // the last contact, while it is cut off
	Stalled Millis      `cbor:"6,keyasint,omitempty"` // since when it acknowledges nothing on a fast link
	Waiting int         `cbor:"7,keyasint,omitempty"` // ops
	Urgent  int         `cbor:"8,keyasint,omitempty"` // those of flash precedence and above
}

// SiteCondition is the last Condition that has come from a site.
type SiteCondition struct {
	Site      fusion.Site `cbor:"1,keyasint"`
	At        Millis      `cbor:"2,keyasint"` // when it last changed, by that site's clock
	Condition Condition   `cbor:"3,keyasint"`
	Path      tree.Set    `cbor:"4,keyasint"` // the sites that it has left on its way here
}

// ConditionReport sends the changed conditions upwards.
type ConditionReport struct {
	Own *Condition `json:"own,omitempty"` // nil: ours is as it was
}

// Limits of a Condition.
const (
	MaxProblems      = 32
	MaxProblemLines  = 20
	MaxProblemLine   = 240 // octets in each language
	MaxLinkBearers   = 4   // that are up, and as many that are down
	MaxConditionWord = 32  // octets of a problem, a state or a bearer
)

func conditionsKey() kv.Key     { return tCondition.Named("s") } // site → SiteCondition
func owedConditionsKey() kv.Key { return tCondition.Named("o") } // owedConditions

func (x Condition) check() error {
	fit := func(limit int, words ...string) bool {
		unfit := func(word string) bool { return !printable(word, MaxConditionWord) }
		return len(words) <= limit && !slices.ContainsFunc(words, unfit)
	}
	ok := fit(MaxProblems, x.Problems...) && len(x.Links) <= maxPeers && len(x.Lines) <= MaxProblemLines
	for _, l := range x.Lines {
		ok = ok && printable(l.Zh, MaxProblemLine) && printable(l.En, MaxProblemLine) && isDate(l.Since)
	}
	var seen tree.Set
	for _, l := range x.Links {
		seen.Add(l.Site)
		ok = ok && fit(1, l.State) && fit(MaxLinkBearers, l.Bearers...) && fit(MaxLinkBearers, l.Broken...) &&
			min(l.Waiting, l.Urgent) >= 0 && isDate(l.Heard) && isDate(l.Stalled)
	}
	if !ok || seen.Len() != len(x.Links) {
		return bad("bad_payload", "a condition has at most %d problems, and valid links to %d different sites",
			MaxProblems, maxPeers)
	}
	return checkLabel("release", x.Release)
}

// isDate reports whether a browser can show a time.
func isDate(t Millis) bool { return t >= 0 && t < 1<<47 }

func (c *change) reportCondition(x ConditionReport) error {
	if x.Own != nil {
		if err := c.noteOutage(*x.Own); err != nil {
			return err
		}
		c.keepConditions(SiteCondition{Site: c.self().Number, At: c.at(), Condition: *x.Own})
	}
	c.sendConditions()
	return nil
}

// Condition returns a site's last condition. It is zero if none has come.
func (v *View) Condition(s fusion.Site) (SiteCondition, error) {
	x, _, err := kv.Find[SiteCondition](v.r, conditionsKey().Site(s))
	return x, err
}

// Conditions lists the last conditions of this site and the members below it, by number.
func (v *View) Conditions() ([]SiteCondition, error) {
	return kv.Ask(v.r, func(r kv.Source) []SiteCondition {
		ours := ownSubtree(r)
		hasLeft := func(x SiteCondition) bool { return !ours.Has(x.Site) }
		return slices.DeleteFunc(kv.List[SiteCondition](r, conditionsKey()), hasLeft)
	})
}

// ownSubtree returns this site and the members below it.
func ownSubtree(r kv.Source) tree.Set {
	self, _ := kv.Get[Site](r, tSite.Key())
	t := treeOf(r)
	return t.Subtree(self.Number, t.Members)
}

// conditionsOp carries conditions to a site above.
type conditionsOp struct {
	Sites []SiteCondition `cbor:"1,keyasint"`
}

// owedConditions names the sites whose conditions a site above is still to get.
type owedConditions struct {
	To          fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"` // ours
	Sites       tree.Set    `cbor:"3,keyasint"`
}

const (
	conditionsRef   = "conditions"
	conditionsInOp  = 200
	conditionOctets = 32 << 10 // an op takes no further condition beyond this
	maxExtraLinks   = 16       // that are kept of another site, besides its links of the tree
)

func (c *change) takeConditions(x conditionsOp, o *op.Op, _ uint64) error {
	if len(x.Sites) > conditionsInOp {
		return bad("bad_payload", "an op has at most %d conditions", conditionsInOp)
	}
	t := treeOf(c)
	if c.fromCopy(o) || !t.Within(o.Origin, c.self().Number) {
		return nil
	}
	var believed []SiteCondition
	for _, s := range x.Sites {
		if err := s.Condition.check(); err != nil {
			return err
		}
		if t.Within(s.Site, o.Origin) && isDate(s.At) {
			s.Path = s.Path.Or(tree.SetOf(s.Site, o.Origin))
			s.Condition.Links = limitExtraLinks(t, s)
			believed = append(believed, s)
		}
	}
	c.keepConditions(believed...)
	return nil
}

// limitExtraLinks keeps the sum of all conditions linear in the number of sites.
func limitExtraLinks(t *tree.Tree, s SiteCondition) []LinkCondition {
	extra := 0
	return slices.DeleteFunc(s.Condition.Links, func(l LinkCondition) bool {
		if t.Parents.Get(l.Site) == s.Site || t.Parents.Get(s.Site) == l.Site {
			return false
		}
		extra++
		return extra > maxExtraLinks
	})
}

func (c *change) keepConditions(list ...SiteCondition) {
	owed, _ := kv.Get[owedConditions](c, owedConditionsKey())
	for _, x := range list {
		c.Save(conditionsKey().Site(x.Site), x)
		owed.Sites.Add(x.Site)
	}
	c.Save(owedConditionsKey(), owed)
}

func (c *change) conditionsAgain(dest fusion.Site, _ string) {
	if owed, _ := kv.Get[owedConditions](c, owedConditionsKey()); owed.To == dest {
		owed.Sites = ownSubtree(c)
		c.Save(owedConditionsKey(), owed)
	}
}

// conditionsTarget returns the nearest site above that is our neighbour and is reached by fast links, or 0.
// Routes lead only to members, so it is never an older release.
func conditionsTarget(r kv.Source, self fusion.Site) fusion.Site {
	fast := routesOf(r).Fast
	for _, s := range treeOf(r).Above(self) {
		if p, _ := kv.Get[Peer](r, tPeer.OfSite(s)); p.enrolled() && fast.Has(s) {
			return s
		}
	}
	return 0
}

// dueConditions returns what is owed, and whether an op can go now.
func dueConditions(r kv.Source) (owed owedConditions, due bool) {
	self, _ := kv.Get[Site](r, tSite.Key())
	to := conditionsTarget(r, self.Number)
	if to == 0 || ledger.Waits(r, to, conditionsRef) {
		return owed, false
	}
	// The tree's news goes first, since the receiver drops the conditions of sites that it doesn't know.
	owesNews := kv.Has(r, owedStatementsKey().Site(to)) || ledger.Waits(r, to, treeRef)
	if owesNews && linksOf(r, self.Number).Fast.Has(to) {
		return owed, false
	}
	owed, _ = kv.Get[owedConditions](r, owedConditionsKey())
	if owed.To != to || owed.Incarnation != self.Incarnation {
		owed = owedConditions{To: to, Incarnation: self.Incarnation, Sites: ownSubtree(r)}
	}
	return owed, !owed.Sites.Empty()
}

// ConditionsDue reports whether a ConditionReport would send anything.
func (v *View) ConditionsDue() (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { _, due := dueConditions(r); return due })
}

func (c *change) sendConditions() {
	owed, due := dueConditions(c)
	if !due {
		return
	}
	if before, _ := kv.Get[owedConditions](c, owedConditionsKey()); before.To != owed.To {
		c.ledger().Withdraw(before.To, conditionsRef) // it could arrive after newer ones
	}
	var x conditionsOp
	left := owed.Sites.List()
	for octets := 0; len(left) > 0 && len(x.Sites) < conditionsInOp && octets < conditionOctets; left = left[1:] {
		if s, there := kv.Get[SiteCondition](c, conditionsKey().Site(left[0])); there {
			x.Sites, octets = append(x.Sites, s), octets+len(c.Encode(s))
		}
	}
	owed.Sites = tree.SetOf(left...)
	c.Save(owedConditionsKey(), owed)
	if len(x.Sites) > 0 {
		o := op.Op{ID: c.ownOpID(conditionsRef, owed.To), Type: op.ConditionsTold, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: conditionsRef, Stays: true}, x, []fusion.Site{owed.To})
	}
}
