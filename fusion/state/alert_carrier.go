package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A carrier is an alert that the system raises when no dispatcher attends to something in the duty room's queue, so
// that it escalates like an SOS. Each waiting text, call or report is a part; the person or incident that they are
// about is their matter. Package fusion/duty/queue decides when. A carrier has no unit and no group, so only
// dispatchers see it.

// Carrying raises the carrier of a matter, or adds to it.
type Carrying struct {
	Matter   fusion.ID   `json:"matter"`
	Kind     Carried     `json:"kind"`
	Parts    []fusion.ID `json:"parts"` // the texts, calls and reports that no carrier has had yet
	Since    Millis      `json:"since"` // when the first of them came
	Text     string      `json:"text"`
	Lat      *float64    `json:"lat,omitempty"`
	Lon      *float64    `json:"lon,omitempty"`
	Exercise string      `json:"exercise,omitempty"`
}

// Carried says what a carrier is about.
type Carried string

// The things that are carried.
const (
	CarriedPlea       Carried = "plea"       // texts with words of distress
	CarriedCasualties Carried = "casualties" // reports of people who are dead, missing, trapped or injured
	CarriedUnread     Carried = "unread"     // all other unread texts, and missed calls
)

// CarriedCodes lists the kinds, each at the index that stands for it in an op. An SOS has 0.
func CarriedCodes() []Carried { return []Carried{"", CarriedPlea, CarriedCasualties, CarriedUnread} }

// CarriedTidying forgets the carriers of parts that no longer wait. The first such command also notes when this site
// began to raise carriers.
type CarriedTidying struct {
	Parts []fusion.ID `json:"parts,omitempty"`
}

// MaxCarriedParts limits the parts in one command.
const MaxCarriedParts = 2000

// CarrierDevice is the prefix of Alert.Device for a carrier. The matter's ID follows.
const CarrierDevice = "queue "

// Matter returns the matter that one of this site's own carriers is about. It is zero for any other alert.
func (a Alert) Matter() fusion.ID {
	if a.Carries == "" || !a.IsFrom(CarrierDevice) {
		return fusion.ID{}
	}
	id, _ := fusion.ParseID(a.Device[len(CarrierDevice):]) // Apply has written a valid one
	return id
}

// TakesMore reports whether further parts may be added to an untaken carrier. A carrier of unread texts takes none once
// a site above was asked to take it, since that site would take over texts that it was never told of.
func (a Alert) TakesMore() bool { return a.Carries != CarriedUnread || len(a.Calls) == 0 }

// Carried returns what an op's alert carries. An unknown kind, from a later release, counts as a plea.
func (x AlertOp) Carried() Carried {
	if codes := CarriedCodes(); int(x.Carries) < len(codes) {
		return codes[x.Carries]
	}
	return CarriedPlea
}

// CarriedParts returns the carrier of each part that has had one.
func (v *View) CarriedParts() (map[fusion.ID]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.ID]fusion.ID {
		carriers := map[fusion.ID]fusion.ID{}
		kv.Scan(r, CarriedPartsKey(), nil, kv.Ascending, func(k kv.Key, carrier []byte) bool {
			carriers[k.LastID()] = fusion.ID(carrier)
			return true
		})
		return carriers
	})
}

// CarryingBegan returns when this site began to raise carriers, or 0.
func (v *View) CarryingBegan() (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, CarryingBeganKey())
	return at, err
}

func CarriedPartsKey() kv.Key  { return table.Carried.Named("p") } // part → its carrier
func CarryingBeganKey() kv.Key { return table.Carried.Named("b") }
