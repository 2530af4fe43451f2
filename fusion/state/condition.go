package state

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Each site reports its condition up the tree, together with those of the sites below it, so that a higher site sees
// the health of its whole subtree. Conditions travel only over fast links. A thin link to the parent carries just a
// site's open calls for help.

// Condition is a site's health: its release, its problems and its links.
type Condition struct {
	Release  string          `cbor:"1,keyasint,omitempty"`
	Problems []string        `cbor:"2,keyasint,omitempty"` // the words of its status, such as on_battery
	Links    []LinkCondition `cbor:"3,keyasint,omitempty"`
	Lines    []ProblemLine   `cbor:"4,keyasint,omitempty"`
	Calls    *OpenCalls      `cbor:"5,keyasint,omitempty"` // nil: there are none, or the site runs release 0.4

	Provisions *Provisions `cbor:"6,keyasint,omitempty"` // nil: the site runs release 0.4
}

// Provisions says what a site has ready for a bad day. A lack needn't be one of its problems: a township without a
// dispatcher still has the site above.
type Provisions struct {
	Backup   bool `cbor:"1,keyasint,omitempty"` // a recent one lies on another disk than the data
	SOSTaker bool `cbor:"2,keyasint,omitempty"` // a call for help would reach somebody at the site itself
}

// OpenCalls counts the real calls for help of a site's own people that nobody has ended. Most are never escalated, so
// the sites above wouldn't learn of them otherwise.
type OpenCalls struct {
	Count   int    `cbor:"1,keyasint"`
	Untaken int    `cbor:"2,keyasint,omitempty"`
	Since   Millis `cbor:"3,keyasint,omitempty"` // when the oldest came
	// First has the most urgent ones, so that a site above can tell which of them it lacks.
	First []OpenCall `cbor:"4,keyasint,omitempty"`
}

// OpenCall is one of a site's open calls for help.
type OpenCall struct {
	Keys    []uint32 `cbor:"1,keyasint"` // a matter at another site that has one of these is the same call
	Untaken bool     `cbor:"2,keyasint,omitempty"`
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
	Path      tree.Set    `cbor:"4,keyasint"` // the sites that have sent it on its way here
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
	MaxOpenCalls     = 100 // in OpenCalls.First
	MaxCallKeys      = 4
)

// Condition returns a site's last condition. It is zero if none has come.
func (v *View) Condition(s fusion.Site) (SiteCondition, error) {
	x, _, err := kv.Find[SiteCondition](v.r, ConditionsKey().Site(s))
	return x, err
}

// Conditions lists the last conditions of this site and the members below it, by number.
func (v *View) Conditions() ([]SiteCondition, error) {
	return kv.Ask(v.r, func(r kv.Source) []SiteCondition {
		ours := OwnSubtree(r)
		hasLeft := func(x SiteCondition) bool { return !ours.Has(x.Site) }
		return slices.DeleteFunc(kv.List[SiteCondition](r, ConditionsKey()), hasLeft)
	})
}

// OwnSubtree returns this site and the members below it.
func OwnSubtree(r kv.Source) tree.Set {
	self, _ := kv.Get[Site](r, table.Site.Key())
	t := TreeOf(r)
	return t.Subtree(self.Number, t.Members)
}

// OwedConditions names the sites whose conditions a site above is still to get.
type OwedConditions struct {
	To          fusion.Site `cbor:"1,keyasint"`
	Incarnation uint64      `cbor:"2,keyasint"` // ours
	Sites       tree.Set    `cbor:"3,keyasint"`
}

// conditionsTarget returns the nearest site above that is our neighbour and is reached by fast links, or 0.
// Routes lead only to members of the tree, so that site's release is new enough to read conditions.
func conditionsTarget(r kv.Source, self fusion.Site) fusion.Site {
	fast := RoutesOf(r).Fast
	for _, s := range TreeOf(r).Above(self) {
		if p, _ := kv.Get[Peer](r, table.Peer.OfSite(s)); p.Enrolled() && fast.Has(s) {
			return s
		}
	}
	return 0
}

// DueConditions returns the sites whose conditions we have yet to send up, and whether an op can go now.
func DueConditions(r kv.Source) (owed OwedConditions, due bool) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	to := conditionsTarget(r, self.Number)
	if to == 0 || ledger.Waits(r, to, ConditionsRef) {
		return owed, false
	}
	// Changes of the tree go first, since the receiver drops the conditions of sites that it doesn't know.
	owesNews := kv.Has(r, OwedStatementsKey().Site(to)) || ledger.Waits(r, to, TreeRef)
	if owesNews && LinksOf(r, self.Number).Fast.Has(to) {
		return owed, false
	}
	owed, _ = kv.Get[OwedConditions](r, OwedConditionsKey())
	if owed.To != to || owed.Incarnation != self.Incarnation { // a new receiver, or we were restored: send all
		owed = OwedConditions{To: to, Incarnation: self.Incarnation, Sites: OwnSubtree(r)}
	}
	return owed, !owed.Sites.Empty()
}

// ConditionsDue reports whether a ConditionReport would send anything.
func (v *View) ConditionsDue() (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		_, due := DueConditions(r)
		_, callsDue := DueCalls(r)
		return due || callsDue
	})
}

// ToldCalls is what a site has last sent up of its open calls for help, by any link.
type ToldCalls struct {
	To    fusion.Site `cbor:"1,keyasint"`
	Calls OpenCalls   `cbor:"2,keyasint"` // as Short returns them
	// InConditions says that only the last op with conditions has their latest change. No thin link takes that op.
	InConditions bool `cbor:"3,keyasint,omitempty"`
}

// shortOpenCalls keeps a count of calls within the smallest Beidou message, or two.
const shortOpenCalls = 3

// Short returns what crosses a thin link: the counts, and only the first few calls. n may be nil.
func (n *OpenCalls) Short() OpenCalls {
	if n == nil {
		return OpenCalls{}
	}
	return OpenCalls{Count: n.Count, Untaken: n.Untaken, Since: n.Since, First: n.First[:min(len(n.First), shortOpenCalls)]}
}

// Differs reports whether a site needs to be told of some calls.
func (t ToldCalls) Differs(to fusion.Site, calls OpenCalls) bool {
	if t.To != to {
		return calls.Count > 0
	}
	return !reflect.DeepEqual(t.Calls, calls)
}

// DueCalls returns our open calls for help, and whether our parent lacks them and only a thin link leads there.
func DueCalls(r kv.Source) (x ToldCalls, due bool) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	parent := TreeOf(r).Parents.Get(self.Number)
	if !SitesOnThinLinks(r).Has(parent) || !IsUpgraded(r) || AssumedRelease(r, parent).Version <= PreviousVersion {
		return x, false
	}
	own, _ := kv.Get[SiteCondition](r, ConditionsKey().Site(self.Number))
	told, _ := kv.Get[ToldCalls](r, ToldCallsKey())
	x = ToldCalls{To: parent, Calls: own.Condition.Calls.Short()}
	return x, told.Differs(parent, x.Calls) || (told.InConditions && ledger.Waits(r, parent, ConditionsRef))
}

// IsDate reports whether a browser can show a time. 2^47 ms is about the year 6400.
func IsDate(t Millis) bool { return t >= 0 && t < 1<<47 }

func ConditionsKey() kv.Key     { return table.Condition.Named("s") } // site → SiteCondition
func OwedConditionsKey() kv.Key { return table.Condition.Named("o") } // OwedConditions
func ToldCallsKey() kv.Key      { return table.Condition.Named("c") } // ToldCalls

// ConditionsRef names the ops with conditions in the ledger.
const ConditionsRef = "conditions"

// OpenCallsRef names the ops that have only the open calls for help.
const OpenCallsRef = "open-calls"
