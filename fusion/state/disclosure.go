package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A partner is an outside organisation: a site of another tree, or an account. It sees only what a disclosure allows.
// One user asks for a disclosure, and normally a second one approves it.

// Disclosure (共享授权) lets a partner see something for a time, once it is approved. It never changes, but ends.
type Disclosure struct {
	ID fusion.ID `json:"id"`
	DisclosureScope
	By       string     `json:"by"`                 // the user who asked for it
	At       Millis     `json:"at"`                 // when it was asked for
	Approved *Signature `json:"approved,omitempty"` // who approved it
	Ended    Millis     `json:"ended,omitempty"`    // when it ended
	EndedBy  string     `json:"ended_by,omitempty"` // empty if it ended by itself
}

// DisclosureScope says what is disclosed. Incident and Groups choose units and alerts. Area and Since narrow the
// choice, and Area alone chooses everything in it.
type DisclosureScope struct {
	Partner  fusion.ID         `json:"partner"`           // the partner's ID
	Kinds    []DisclosedKind   `json:"kinds"`             // what the partner sees
	Incident fusion.ID         `json:"incident,omitzero"` // chooses this incident's units and alerts
	Groups   []fusion.Number   `json:"groups,omitempty"`  // chooses these groups' units and alerts
	Area     []AnnotationPoint `json:"area,omitempty"`    // a polygon
	Since    Millis            `json:"since,omitempty"`   // no older message or location is shown; 0: now
	Until    Millis            `json:"until"`             // when the disclosure ends
	// Write lets the partner write in the groups and, with the kind speech, talk there.
	Write bool `json:"write,omitempty"`
	// Joins names the group of a partner's site with which our one group becomes a joint group.
	Joins fusion.ID `json:"joins,omitzero"`
	// Exercises also discloses what has an exercise's mark.
	Exercises bool `json:"exercises,omitempty"`
	// EarlierOrders also discloses the groups' orders that were given before Since, and still stand.
	EarlierOrders bool `json:"earlier_orders,omitempty"`
}

// DisclosedKind is a kind of thing that a partner may be shown.
type DisclosedKind string

// The kinds that can be disclosed.
const (
	DisclosedIncident    DisclosedKind = "incident"
	DisclosedLocations   DisclosedKind = "locations"
	DisclosedAlerts      DisclosedKind = "alerts"
	DisclosedAnnotations DisclosedKind = "annotations"
	DisclosedWarnings    DisclosedKind = "warnings"
	DisclosedMessages    DisclosedKind = "messages"
	DisclosedSpeech      DisclosedKind = "speech"
)

// Limits of disclosures.
const (
	MaxDisclosures     = 100 // waiting or in force; the same number of ended ones is kept
	MaxDisclosedGroups = 16
	MaxDisclosureTime  = Millis(30 * 24 * 3600e3)
)

// Has reports whether a kind is disclosed.
func (s DisclosureScope) Has(k DisclosedKind) bool { return slices.Contains(s.Kinds, k) }

// Over reports whether a disclosure has ended, even if the record hasn't noted that yet.
func (d Disclosure) Over(now Millis) bool { return d.Ended != 0 || now >= d.Until }

// InForce reports whether the partner may see what is disclosed.
func (d Disclosure) InForce(now Millis) bool { return d.Approved != nil && !d.Over(now) }

// Chooses reports whether the scope has the incident, groups or area that a kind needs to select its objects. A kind is
// never disclosed as a whole, except for public warnings.
func (s DisclosureScope) Chooses(k DisclosedKind) bool {
	switch k {
	case DisclosedIncident:
		return !s.Incident.IsZero()
	case DisclosedLocations, DisclosedAlerts:
		return !s.Incident.IsZero() || len(s.Groups) > 0 || len(s.Area) > 0
	case DisclosedAnnotations:
		return len(s.Area) > 0
	case DisclosedMessages, DisclosedSpeech:
		return len(s.Groups) > 0
	}
	return k == DisclosedWarnings // only public ones are shown
}

// OpenDisclosures lists the disclosures whose end isn't recorded, approved or not.
func OpenDisclosures(r kv.Source) []Disclosure {
	return slices.DeleteFunc(kv.List[Disclosure](r, table.Disclosure.Key()), func(d Disclosure) bool { return d.Ended != 0 })
}

// Disclosures lists the disclosures, the newest first, including some that have ended.
func (v *View) Disclosures() ([]Disclosure, error) {
	list, err := all[Disclosure](v, table.Disclosure.Key())
	slices.SortStableFunc(list, func(a, b Disclosure) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// Disclosure returns a disclosure.
func (v *View) Disclosure(id fusion.ID) (Disclosure, error) {
	return one[Disclosure](v, table.Disclosure.OfID(id), "disclosure_unknown", "disclosure")
}

// DisclosureWait is how long a request waits for a second person, before its author may approve it with a reason.
const DisclosureWait = Millis(120e3)

// DisclosureApproval puts a disclosure in force.
type DisclosureApproval struct {
	ID   fusion.ID `json:"id"`
	Note string    `json:"note,omitempty"`
}

// HasOtherDispatcher reports whether an enabled dispatcher or commander exists besides a user.
func HasOtherDispatcher(r kv.Source, user string) bool {
	return slices.ContainsFunc(kv.List[User](r, table.User.Key()), func(u User) bool {
		dispatches := slices.Contains(u.Roles, fusion.Dispatcher) || slices.Contains(u.Roles, fusion.Commander)
		return dispatches && !u.Disabled && u.Name != user
	})
}

// IsOnlyDispatcher reports whether nobody else could approve a user's disclosures.
func (v *View) IsOnlyDispatcher(user string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return !HasOtherDispatcher(r, user) })
}

// PartnerLabel ("partner") precedes a partner's name in the duty log, so that nobody takes it for a site's name.
const PartnerLabel = "协同单位 "
