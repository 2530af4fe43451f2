package state

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file is the record's side of the relay. It has the commands that bring other sites' letters in, the queries
// that tell the relay when to propose one, and the payloads of the ops for groups and messages. Package ledger keeps
// the account of what was sent and received.

// RelayTaking holds letters from other sites. The proposing node has verified their signatures. Without
// letters, the command only continues with waiting ops: see View.Unblocked.
type RelayTaking struct {
	From    fusion.Site   `json:"from"` // the neighbour that delivered them
	Letters []RelayLetter `json:"letters"`
}

// RelayLetter is a letter and its destination.
type RelayLetter struct {
	Dest fusion.Site `json:"dest"`
	Data []byte      `json:"data"`
	Hops uint8       `json:"hops,omitempty"` // number of sites it has passed, if we forward it
	// Envelope is the ID of the kept envelope that it was in, or zero.
	Envelope fusion.ID `json:"envelope,omitzero"`
}

// MaxLetters limits the letters in one command. The command applies as many as its write limit allows, and the
// caller proposes the rest again.
const MaxLetters = 512

// RelayForwarding lists letters that have arrived in the record of the next site.
type RelayForwarding struct {
	Keys []ledger.TransitKey `json:"keys"`
}

// Untaken returns those of the letters whose ops are for this site, and aren't in the record yet.
func (v *View) Untaken(x RelayTaking) (RelayTaking, error) {
	return kv.Ask(v.r, func(r kv.Source) RelayTaking {
		self, _ := kv.Get[Site](r, table.Site.Key())
		rest := RelayTaking{From: x.From}
		for _, letter := range x.Letters {
			_, content, _ := op.Read(letter.Data) // a letter that can't be read has no op
			o, isOp := content.(*op.Op)
			if !isOp || letter.Dest != self.Number || !PeerOf(r, o.Origin).Enrolled() {
				continue
			}
			if !ledger.Taken(r, o.Origin, o.Incarnation).Has(o.SequenceAt(self.Number)) {
				rest.Letters = append(rest.Letters, letter)
			}
		}
		return rest
	})
}

// Unblocked reports whether earlier commands have left work undone because of their write limit. A RelayTaking
// without letters continues that work.
func (v *View) Unblocked() (bool, error) {
	if left, err := v.View.Unblocked(); left || err != nil {
		return left, err
	}
	return kv.Ask(v.r, func(r kv.Source) bool {
		return kv.Any(r, IntroductionsKey()) || kv.Any(r, SweepsKey()) || SiteAwaitingAnnotations(r) != 0 || treeWorkLeft(r)
	})
}

// Heard returns when something from another site last arrived in our record; 0: never.
func (v *View) Heard(s fusion.Site) (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, table.Heard.OfSite(s))
	return at, err
}

// NeedsProbe reports whether to send a neighbour an op just to learn if it has lost ops that it had acknowledged:
// see ledger.RecallMissed. Over a thin link we wait for the next ordinary op instead.
func NeedsProbe(r kv.Source, a *op.Ack) bool {
	self, _ := kv.Get[Site](r, table.Site.Key())
	mayHaveLostOps := len(ledger.Missed(r, a)) > 0 && a.Incarnation == self.Incarnation
	if !mayHaveLostOps || !IsUpgraded(r) {
		return false
	}
	betweenSites := !self.Number.Terminal() && !a.By.Terminal()
	// The probe is the op about SiteRef, so there is no need for another while such an op waits.
	return RoutesOf(r).Fast.Has(a.By) && betweenSites && !ledger.Waits(r, a.By, SiteRef)
}

// Every op costs each site on its way a letter, a signature and an acknowledgement. So a group that is shared with
// manySites or more collects its new members and its receipts for BatchTime, and sends them as one Batch.
const (
	manySites = 8
	BatchTime = Millis(100)
)

// Batch holds what other sites haven't been told of yet.
type Batch[T any] struct {
	Due   Millis `cbor:"1,keyasint"`
	Items []T    `cbor:"2,keyasint"`
}

// DueAt returns when the batch is sent.
func (b Batch[T]) DueAt(now Millis) Millis {
	if b.Due > now+BatchTime { // the clock was set back
		return now
	}
	return max(b.Due, now)
}

// BatchesDue returns when the first batch is due, or 0 if there is none. A RelayTaking without letters sends it.
func (v *View) BatchesDue(now Millis) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis {
		times := append(dueTimes[AddOp](r, MemberBatchesKey(), now), dueTimes[fusion.Number](r, ReceiptBatchesKey(), now)...)
		if len(times) == 0 {
			return 0
		}
		return slices.Min(times)
	})
}

func dueTimes[T any](r kv.Source, prefix kv.Key, now Millis) (times []Millis) {
	for _, b := range kv.List[Batch[T]](r, prefix) {
		times = append(times, b.DueAt(now))
	}
	return times
}

// OpPayload decodes the payload of an op. If it has an unknown field, the op waits for an upgrade.
func OpPayload[T any](o *op.Op) (T, error) {
	var v T
	err := command.Unmarshal(o.Payload, &v)
	if errors.Is(err, command.ErrUnknownField) {
		return v, ErrNeedsUpgrade
	}
	if err != nil {
		return v, refuse.Bad("bad_payload", "the payload of an op of type %d cannot be read", o.Type)
	}
	return v, nil
}

// ErrNeedsUpgrade means that an op's type, or a field of it, is known only to a later cluster version.
var ErrNeedsUpgrade = errors.New("state: waits for a later version")

// ErrWaits means that an op refers to an object that isn't here yet.
type ErrWaits struct{ Ref string }

func (e ErrWaits) Error() string { return "state: waits for " + e.Ref }

// GroupOp is the definition of a shared group. Like all payloads of ops it has numbers as keys, to save octets.
type GroupOp struct {
	Number     fusion.Number     `cbor:"1,keyasint"`
	Name       string            `cbor:"2,keyasint,omitempty"`
	Kind       GroupKind         `cbor:"3,keyasint,omitempty"`
	Priority   uint8             `cbor:"4,keyasint,omitempty"`
	Precedence fusion.Precedence `cbor:"5,keyasint,omitempty"`
	TalkLimit  int               `cbor:"6,keyasint,omitempty"`
	Ends       Millis            `cbor:"7,keyasint,omitempty"`
	// Sites are all sites that share it, including its home site.
	Sites []fusion.Site `cbor:"8,keyasint,omitempty"`
	Open  bool          `cbor:"9,keyasint,omitempty"` // open to every unit of these sites
	// Wide replaces Sites if they are more than op.MaxAudience; since cluster version 10.
	Wide tree.Set `cbor:"10,keyasint,omitempty"`
	// Older are further sites that will share it after their upgrade, or with a new server. Only members of the
	// tree are told.
	Older tree.Set `cbor:"11,keyasint,omitempty"`
}

func (x GroupOp) Group() Group {
	return Group{Number: x.Number, Name: x.Name, Kind: x.Kind, Priority: x.Priority, Precedence: x.Precedence,
		TalkLimit: x.TalkLimit, Ends: x.Ends, Open: x.Open}
}

// MessageOp is a message on its way to another site.
type MessageOp struct {
	From        fusion.Number   `cbor:"1,keyasint"`
	Position    fusion.Number   `cbor:"2,keyasint,omitempty"`
	To          []fusion.Number `cbor:"3,keyasint"`
	Text        string          `cbor:"4,keyasint,omitempty"`
	Attachments []Attachment    `cbor:"5,keyasint,omitempty"`
	Sign        bool            `cbor:"6,keyasint,omitempty"`
	// Asked: it brings pictures in the asking unit's name.
	Asked bool `cbor:"7,keyasint,omitempty"`
	Long  bool `cbor:"8,keyasint,omitempty"` // see Message.Long; since cluster version 6
}

// Person returns the unit that an op is from or about.
func (x MessageOp) Person() fusion.Number { return x.From }
func (x MailOp) Person() fusion.Number    { return x.From }
func (x AlertOp) Person() fusion.Number   { return x.Unit }

// ReceiptRef is the ledger's subject for the op with a receipt.
func ReceiptRef(r Receipt) string {
	return "receipt " + r.Message.String() + "/" + r.Recipient.String()
}

// ForeignName marks a user's name as one of another site, as in "wang@12".
func ForeignName(name string, s fusion.Site) string { return name + "@" + SiteName(s) }

// IntroductionsKey is the prefix of the groups whose members other sites are still to be told of.
func IntroductionsKey() kv.Key { return table.Edit.Named("i") }
