package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A circular is one signed op for many sites of the tree. Each site on the way holds it, and passes it to its
// neighbours as a parcel; a branch lists the sites to be reached through one neighbour. This file has the held
// circulars and their queries. The files apply/circular*.go send and repeat them.

// HeldCircular is a circular that this site has written or passes on, while sites still lack it.
type HeldCircular struct {
	ID         fusion.ID     `cbor:"1,keyasint"`
	Origin     fusion.Site   `cbor:"2,keyasint"`
	Precedence uint8         `cbor:"3,keyasint"`
	Ends       Millis        `cbor:"4,keyasint,omitempty"`
	Path       []fusion.Site `cbor:"5,keyasint,omitempty"` // the sites that it has passed
	Branches   []op.Branch   `cbor:"6,keyasint,omitempty"` // Via is 0 for sites without a route
	Parcels    int           `cbor:"7,keyasint,omitempty"` // how many were sent
	Came       Millis        `cbor:"8,keyasint"`           // when it was written, or last arrived here
	Due        Millis        `cbor:"9,keyasint"`           // when it is looked at again
	// AckTo is the site to which we report the sites that have it: see ackTarget. It is 0 for our own, and for acks.
	AckTo   fusion.Site  `cbor:"10,keyasint,omitempty"`
	Reached tree.Set     `cbor:"11,keyasint"` // sites that have it, not yet reported to AckTo
	Own     *OwnCircular `cbor:"12,keyasint,omitempty"`
	Heard   *HeardOp     `cbor:"13,keyasint,omitempty"` // set if the entry only gathers who heard a burst: see AddHeard
	Vouched tree.Set     `cbor:"14,keyasint,omitempty"` // the neighbours that were sent a vouched copy
	ThinAt  Millis       `cbor:"15,keyasint,omitempty"` // when a parcel was last sent to a neighbour behind a thin link
	Copied  tree.Set     `cbor:"16,keyasint,omitempty"` // the neighbours whose USB sticks got a copy: see copyForSticks
}

// OwnCircular is what the author keeps beside a circular. The first three fields are those of ledger.Letter.
type OwnCircular struct {
	About   string    `cbor:"1,keyasint,omitempty"`
	Message fusion.ID `cbor:"2,keyasint"`
	Stays   bool      `cbor:"3,keyasint,omitempty"` // it isn't given up for its age
	Tries   int       `cbor:"4,keyasint,omitempty"` // repetitions so far; each doubles the pause
	Noted   Millis    `cbor:"5,keyasint"`           // the time in the key of its sentCircular
	// Mandate is set if the circular passes on a vouched message of a site below.
	Mandate  *Mandate `cbor:"6,keyasint,omitempty"`
	FastOnly bool     `cbor:"7,keyasint,omitempty"` // as in ledger.Letter, for its first link
	// Alone has the sites where only a node without a quorum has the circular. That node may die, so they stay pending.
	Alone tree.Set `cbor:"8,keyasint,omitempty"`
}

// Pending returns the sites that aren't known to have the circular.
func (h *HeldCircular) Pending() (sites tree.Set) {
	for _, b := range h.Branches {
		sites = sites.Or(b.For)
	}
	return sites
}

// Drop takes sites off the list of those that still lack the circular.
func (h *HeldCircular) Drop(sites tree.Set) {
	for i := range h.Branches {
		h.Branches[i].For = h.Branches[i].For.Minus(sites)
	}
	h.Branches = slices.DeleteFunc(h.Branches, func(b op.Branch) bool { return b.For.Empty() })
}

// HeldOf returns a held circular, and whether there is one. The pointer is never nil.
func HeldOf(r kv.Source, id fusion.ID) (*HeldCircular, bool) {
	h, there := kv.Get[HeldCircular](r, HeldCircularsKey().ID(id))
	return &h, there
}

// LastRepeat is the longest pause before a held circular is looked at again: a day.
const LastRepeat = Millis(24 * 3600_000)

// DueCirculars returns the keys in table.CircularDue whose time has come. It adds those that lie impossibly far ahead,
// since a wrong clock has set them.
func DueCirculars(r kv.Source, now Millis, limit int) []kv.Key {
	due := kv.Until(r, table.CircularDue, int64(now), limit, nil)
	kv.Scan(r, table.CircularDue.Key(), table.CircularDue.Key().Time(int64(now+2*LastRepeat)), kv.Ascending, func(k kv.Key, _ []byte) bool {
		due = append(due, slices.Clone(k))
		return len(due) < limit
	})
	return due
}

// CircularsDue reports whether there is timed work on circulars or on OverdueEchoes. An empty RelayTaking command does
// it.
func (v *View) CircularsDue(now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return len(DueCirculars(r, now, 1))+len(OverdueEchoes(r, now)) > 0 })
}

// treeWorkLeft reports whether work on the tree is left for further commands: see continueTreeWork in package apply.
func treeWorkLeft(r kv.Source) bool {
	return kv.Has(r, TreeKey()) && (kv.Has(r, ReroutingKey()) || kv.Any(r, CircularAcksKey()) || kv.Any(r, RepetitionsKey()) ||
		kv.Any(r, ResharingKey()) || kv.Any(r, ReturnsKey()) || kv.Has(r, RedirectingKey()) ||
		kv.Any(r, VoidingKey()) || kv.Any(r, FormerListsKey()) || kv.Has(r, UnaskedWarningsKey()) ||
		len(NeighboursAwaitingStatements(r)) > 0)
}

// OwnCircularsAbout lists our own held circulars about an object, which about names as in the ledger.
func OwnCircularsAbout(r kv.Source, about string) (list []*HeldCircular) {
	for _, k := range kv.Keys(r, CircularsAboutKey(about), kv.NoLimit) {
		h, _ := HeldOf(r, k.LastID())
		list = append(list, h)
	}
	return list
}

// AwaitingCircular returns the sites that haven't confirmed our circulars about an object.
func AwaitingCircular(r kv.Source, about string) (sites tree.Set) {
	for _, h := range OwnCircularsAbout(r, about) {
		if h.Own != nil {
			sites = sites.Or(h.Pending().Minus(h.Own.Alone))
		}
	}
	return sites
}

// Owes reports whether an op about an object waits for a site's acknowledgement, sent directly or as a circular.
func Owes(r kv.Source, to fusion.Site, about string) bool {
	return ledger.Waits(r, to, about) || AwaitingCircular(r, about).Has(to)
}

// MemberRef begins the ErrWaits of a parcel whose author isn't in our tree yet. The site's number follows.
const MemberRef = "member "

// OpenParcel returns a parcel's circular, if its author has signed it.
func OpenParcel(r kv.Source, p op.Parcel, self fusion.Site) (*op.Circular, error) {
	x, err := p.Read(self)
	if err != nil {
		return nil, err
	}
	author := EntryOf(r, TreeOf(r), x.Op.Origin)
	switch {
	case author.Site == 0 && PeerOf(r, x.Op.Origin).Cut == 0: // unknown but not revoked: it may yet join
		return nil, ErrWaits{MemberRef + SiteName(x.Op.Origin)}
	case author.Site == 0 || !p.SignedBy(author.Key[:]):
		return nil, op.ErrForged
	}
	return x, nil
}

// OpInside returns the op that a letter brings for this site: that of a parcel or a vouched copy, or else the op
// itself. It is nil if the letter only passes through, or can't be verified.
func (v *View) OpInside(o *op.Op) (*op.Op, error) {
	return kv.Ask(v.r, func(r kv.Source) *op.Op {
		self, _ := kv.Get[Site](r, table.Site.Key())
		if o.Type == op.CircularPassed {
			p, _ := OpPayload[op.Parcel](o) // an empty parcel can't be opened
			x, err := OpenParcel(r, p, self.Number)
			if err != nil || !x.To.Has(self.Number) {
				return nil
			}
			o = x.OpFor(self.Number)
		}
		if o.Type != op.CircularVouched {
			return o
		}
		x, _ := OpPayload[VouchedOp](o)
		if inner, err := x.Open(r, o.Origin, self.Number); err == nil && x.IsFor(self.Number) {
			return inner
		}
		return nil
	})
}

func HeldCircularsKey() kv.Key { return table.Circular.Named("h") } // ID → HeldCircular
func ReroutingKey() kv.Key     { return table.Circular.Named("r") } // the next ID to route anew
func CircularAcksKey() kv.Key  { return table.Circular.Named("t") } // site, ID → circularAck that is to go there
func RepetitionsKey() kv.Key   { return table.Circular.Named("a") } // ID → repetition

// CircularsAboutKey is followed by the IDs of our own circulars about an object.
func CircularsAboutKey(about string) kv.Key {
	return table.Circular.Named("s").Text(about).Text("\x00")
}

// ParcelRef names a circular's parcels in the ledger.
func ParcelRef(id fusion.ID) string { return "parcel " + id.String() }
