package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
	MaxDisclosures     = 100 // that wait or are in force; as many ended ones are kept
	MaxDisclosedGroups = 16
	MaxDisclosureTime  = Millis(30 * 24 * 3600e3)
)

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

// earlierOrdersSince is the cluster version that added DisclosureScope.EarlierOrders.
const earlierOrdersSince = 12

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

// Has reports whether a kind is disclosed.
func (s DisclosureScope) Has(k DisclosedKind) bool { return slices.Contains(s.Kinds, k) }

// Over reports whether a disclosure has ended, even if the record hasn't noted that yet.
func (d Disclosure) Over(now Millis) bool { return d.Ended != 0 || now >= d.Until }

// InForce reports whether the partner may see what is disclosed.
func (d Disclosure) InForce(now Millis) bool { return d.Approved != nil && !d.Over(now) }

func (s DisclosureScope) check(now Millis) error {
	switch {
	case s.Until <= now || s.Until > now+MaxDisclosureTime || s.Since < 0 || s.Since >= s.Until:
		return bad("bad_disclosure_time", "a disclosure ends within 30 days, and after it begins")
	case len(s.Kinds) == 0 || len(s.Groups) > MaxDisclosedGroups:
		return bad("bad_disclosure", "a disclosure has a kind, and at most %d groups", MaxDisclosedGroups)
	case s.Write && !s.Has(DisclosedMessages):
		return bad("bad_disclosure", "a partner writes only where it may read")
	case s.Has(DisclosedSpeech) && !s.Write, !s.Joins.IsZero() && !s.Has(DisclosedSpeech):
		return bad("bad_disclosure", "speech comes with messages and the right to write, and a joint group with speech")
	}
	for _, k := range s.Kinds {
		if !s.chooses(k) {
			return bad("disclosure_unbounded", "the kind %.20q is unknown, or lacks its incident, group or area", k)
		}
	}
	if len(s.Area) == 0 {
		return nil
	}
	return AnnotationShape{Kind: "area", Points: s.Area}.Check()
}

// chooses reports whether the scope says which things of a kind are meant. Nothing is disclosed wholesale.
func (s DisclosureScope) chooses(k DisclosedKind) bool {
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

func openDisclosures(r kv.Source) []Disclosure {
	return slices.DeleteFunc(kv.List[Disclosure](r, tDisclosure.Key()), func(d Disclosure) bool { return d.Ended != 0 })
}

// Disclosures lists the disclosures, the newest first, including some that have ended.
func (v *View) Disclosures() ([]Disclosure, error) {
	list, err := all[Disclosure](v, tDisclosure.Key())
	slices.SortStableFunc(list, func(a, b Disclosure) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// Disclosure returns a disclosure.
func (v *View) Disclosure(id fusion.ID) (Disclosure, error) {
	return one[Disclosure](v, tDisclosure.OfID(id), "disclosure_unknown", "disclosure")
}
