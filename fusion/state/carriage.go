package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A carriage is the delivery status of a message or a burst at one other site, as its sender sees it. It follows the
// ledger's fate of the op. Receipts, in contrast, are about single recipients.

// Carriage is how far a message or a burst has come on its way to one site.
type Carriage struct {
	Message fusion.ID     `json:"message"` // the ID of the message or the burst
	Site    fusion.Site   `json:"site"`    // the site that it goes to
	State   CarriageState `json:"state"`   // how far it has come
	At      Millis        `json:"at"`      // when it reached this state
	// Sketched means that a Sketch of the burst was sent.
	Sketched bool `json:"sketched,omitempty"`
	// Patched counts the people who got an order there by a patch or as partners, and haven't confirmed it.
	Patched int `json:"patched,omitempty"`
	// Wide marks one entry that stands for very many sites. In a list, Reached of Of sites have the message.
	// An event has no counts, and is the sign to ask for them.
	Wide    bool `json:"wide,omitempty"`
	Reached int  `json:"reached,omitempty"` // with Wide: the sites that have it
	Of      int  `json:"of,omitempty"`      // with Wide: all sites
}

// CarriageState is how far a message has come on its way to a site.
type CarriageState string

// The states of carriage.
const (
	Waiting CarriageState = "waiting" // here, for a link or an acknowledgement
	Arrived CarriageState = "arrived" // it is in the other site's record
	// Unreadable means that the site has it, but its release may not show so long a text.
	Unreadable   CarriageState = "unshown"
	ExpiredThere CarriageState = "expired" // its lifetime ended first
	GivenUp      CarriageState = "evicted" // the store was full
	RefusedThere CarriageState = "refused" // the site no longer has its recipient or its group
	// NotEnrolled is never stored: the site shares the group, but this one hasn't enrolled it and so sends nothing.
	NotEnrolled CarriageState = "not_enrolled"
)

// StateOfFate converts the ledger's account of an op to the carriage of its message.
func StateOfFate(how ledger.Fate) CarriageState {
	return [...]CarriageState{
		ledger.Waiting: Waiting, ledger.Arrived: Arrived, ledger.Expired: ExpiredThere, ledger.Evicted: GivenUp,
	}[how]
}

// Carriages lists, for each other site that gets a message, how far it has come on its way there.
func (v *View) Carriages(message fusion.ID) ([]Carriage, error) {
	list, err := all[Carriage](v, table.Carriage.OfID(message))
	var listed tree.Set
	for _, x := range list {
		listed.Add(x.Site)
	}
	wide, wideErr := kv.Ask(v.r, func(r kv.Source) []Carriage {
		return WideCarriages(r, message, func(s fusion.Site) bool { return !listed.Has(s) })
	})
	list = append(list, wide...)
	slices.SortFunc(list, func(a, b Carriage) int { return cmp.Compare(a.Site, b.Site) })
	return list, cmp.Or(err, wideErr)
}

// WideCarriage stands for the Carriages of a message to very many sites. A Carriage stored for a single site overrides
// it.
type WideCarriage struct {
	Sites [ledger.Evicted + 1]tree.Set `cbor:"1,keyasint"` // by ledger.Fate
	At    [ledger.Evicted + 1]Millis   `cbor:"2,keyasint"` // for each fate, when a site last met it
	// For a burst: the sites that have heard it live, and those that have fetched its recording.
	Live tree.Set `cbor:"3,keyasint,omitempty"`
	Late tree.Set `cbor:"4,keyasint,omitempty"`
}

func (w *WideCarriage) stateAt(s fusion.Site, fate ledger.Fate) CarriageState {
	switch {
	case w.Live.Has(s):
		return HeardLive
	case w.Late.Has(s):
		return HeardLate
	}
	return StateOfFate(fate)
}

// WideCarriages expands a message's WideCarriage to one Carriage for each wanted site.
func WideCarriages(r kv.Source, message fusion.ID, wanted func(fusion.Site) bool) (list []Carriage) {
	w, _ := kv.Get[WideCarriage](r, table.WideCarriage.OfID(message))
	for fate, sites := range w.Sites {
		for s := range sites.All() {
			if wanted(s) {
				list = append(list, Carriage{Message: message, Site: s, State: w.stateAt(s, ledger.Fate(fate)), At: w.At[fate]})
			}
		}
	}
	return list
}
