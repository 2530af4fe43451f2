package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A field terminal (野外终端) keeps a record of its own, and exchanges ops with its home site. This file has what the
// home site sends it, what a terminal asks its own record, and how other sites of the tree know it as a guest. See
// Field terminals in DESIGN.md.

// MailOp carries a message from the home site to a terminal.
type MailOp struct {
	Message     fusion.ID       `cbor:"1,keyasint"`
	From        fusion.Number   `cbor:"2,keyasint"`
	Position    fusion.Number   `cbor:"3,keyasint,omitempty"`
	To          []fusion.Number `cbor:"4,keyasint"`
	Text        string          `cbor:"5,keyasint,omitempty"`
	Attachments []Attachment    `cbor:"6,keyasint,omitempty"`
	Sign        bool            `cbor:"7,keyasint,omitempty"`
	Long        bool            `cbor:"8,keyasint,omitempty"` // see Message.Long; since cluster version 6
}

// HomeExercise is the latest that a terminal has been told of its home site's exercise.
type HomeExercise struct {
	Name string `cbor:"1,keyasint,omitempty"`
	HLC  uint64 `cbor:"2,keyasint"`
	// Ended is the HLC of the latest end. The next exercise may have the same name.
	Ended uint64 `cbor:"3,keyasint,omitempty"`
}

// HomeExercise returns the name of the exercise at a terminal's home site, or "" if it knows of none.
func (v *View) HomeExercise() (string, error) {
	x, _, err := kv.Find[HomeExercise](v.r, HomeExerciseKey())
	return x.Name, err
}

// ExerciseOver reports whether a terminal knows that a message's exercise has ended. It learns only of its home
// site's exercises, and an urgent message may overtake the news that one has begun.
func (v *View) ExerciseOver(m Message, home fusion.Site) (bool, error) {
	if m.Exercise == "" || m.From.Site() != home {
		return false, nil
	}
	x, _, err := kv.Find[HomeExercise](v.r, HomeExerciseKey())
	endedSince := m.HLC < x.Ended
	replacedSince := m.HLC < x.HLC && m.Exercise != x.Name
	return endedSince || replacedSince, err
}

// A message from the field may be a call for help, so it must not just be refused. If a recipient can't get
// it, the duty room stands in: the message goes to the site's dispatchers instead.

// DutyRoom returns the number by which a field terminal or a phone writes to the dispatchers of its home site.
func DutyRoom(terminal fusion.Number) fusion.Number { return fusion.NewNumber(terminal.Site(), 0) }

// WordsIn returns the text and the place of a terminal's message or alert. For any other op it returns nothing.
func WordsIn(o *op.Op) (words Alert, isAlert bool) {
	switch o.Type {
	case op.AlertChanged:
		if x, err := OpPayload[AlertOp](o); err == nil {
			return Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended(), true
		}
	case op.MessageSent:
		if x, err := OpPayload[MessageOp](o); err == nil {
			return Alert{Text: x.Text}.Mended(), false
		}
	}
	return Alert{}, false
}

// A guest is a field terminal of another site of the tree that can't reach its home site. Its letters are still
// addressed to that home. This site forwards them, and meanwhile shows what a dispatcher must see.

// GuestStays is how long a site writes to a guest after its last visit or letter. By then it may have gone home.
const GuestStays = time.Hour

// IsGuest reports whether a peer is another site's field terminal.
func (p Peer) IsGuest() bool { return p.Site.Terminal() && p.Uninvited }

// GuestOf returns a terminal as its home site's entry in the tree describes it. It is zero for our own terminals.
func GuestOf(r kv.Source, s fusion.Site) Peer {
	self, _ := kv.Get[Site](r, table.Site.Key())
	if s.Home() == self.Number || self.Number.Terminal() {
		return Peer{}
	}
	home := MemberOf(r, s.Home())
	if home.Site == 0 {
		return Peer{}
	}
	// The home's own signed statement (its roll) is newer than its entry in its parent's, but we may lack it.
	entry := RollOf(r, home.Site).Self
	if entry.Identity != home {
		entry = EntryOf(r, TreeOf(r), home.Site)
	}
	t, listed := entry.Terminals.Find(s.Unit())
	if !listed {
		return Peer{}
	}
	return Peer{Site: s, Name: t.Name, Key: t.Key[:], Box: t.Box[:], Uninvited: true}
}

// ownTerminals lists our terminals for our entry in the tree.
func ownTerminals(r kv.Source) tree.Terminals {
	var list []tree.Terminal
	kv.Each(r, table.Peer.Key(), table.Peer.Of(fusion.LocalNumbers), kv.Ascending, func(_ kv.Key, p Peer) bool {
		if p.Enrolled() && !p.IsGuest() {
			list = append(list, tree.Terminal{Unit: p.Site.Unit(), Name: fusion.Shorten(p.Name, maxListedName),
				Key: tree.KeyOf(p.Key), Box: tree.KeyOf(p.Box)})
		}
		return true
	})
	return tree.ListTerminals(list)
}

const (
	maxListedName = 45 // octets
	// maxListedBelow limits the octets of our children's terminals in our roll. Further ones aren't passed on.
	maxListedBelow = 48 << 10
)

// fitTerminals leaves out the terminals of each child whose list would exceed maxListedBelow.
func fitTerminals(children []tree.Entry) []tree.Entry {
	room := maxListedBelow
	for i, e := range children {
		if len(e.Terminals) > room {
			children[i].Terminals = ""
		}
		room -= len(children[i].Terminals)
	}
	return children
}

// IsCutHere reports whether this site had enrolled a terminal itself, with the same key, and has revoked it.
func IsCutHere(r kv.Source, guest Peer) bool {
	old, _ := kv.Get[Peer](r, table.Peer.OfSite(guest.Site))
	return old.Cut != 0 && !old.Uninvited && slices.Equal(old.Key, guest.Key)
}

// maxToldRevocations keeps an Outlook small enough for the greeting that opens a link.
const maxToldRevocations = 24

// Outlook returns what our field terminals are told of the tree.
func (v *View) Outlook() (tree.Outlook, error) {
	return kv.Ask(v.r, func(r kv.Source) (o tree.Outlook) {
		self, _ := kv.Get[Site](r, table.Site.Key())
		t := TreeOf(r)
		for _, s := range t.Above(self.Number) {
			e, addresses := EntryOf(r, t, s), PeerOf(r, s).Addresses
			o.Above = append(o.Above, tree.Host{Identity: e.Identity, Name: e.Name, Box: e.Box, Addresses: addresses})
		}
		revoked := RevocationsAt(r, RevocationsKey())
		slices.SortFunc(revoked, func(a, b tree.Revocation) int { return cmp.Compare(b.At, a.At) })
		for _, x := range revoked[:min(len(revoked), maxToldRevocations)] {
			o.Revoked = append(o.Revoked, x.Identity)
		}
		o.Root = t.Root
		return o
	})
}

// RollsAbove returns the rolls that prove our membership, from the root's downwards.
func (v *View) RollsAbove() ([]tree.Statement, error) {
	return kv.Ask(v.r, func(r kv.Source) (rolls []tree.Statement) {
		self, _ := kv.Get[Site](r, table.Site.Key())
		for _, s := range slices.Backward(TreeOf(r).Above(self.Number)) {
			rolls = append(rolls, StatementOf(r, tree.RollKind, s))
		}
		return rolls
	})
}

// Guest returns the key of another site's terminal, as the tree has it. It is zero for any other number.
func (v *View) Guest(s fusion.Site) (tree.Identity, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Identity { return GuestOf(r, s).Identity() })
}

// SendRefusal says that the home site refused something that this terminal sent.
type SendRefusal struct {
	ID     fusion.ID `json:"id"` // of the message or alert
	Reason string    `json:"reason"`
	Detail string    `json:"detail,omitempty"`
	At     Millis    `json:"at"`
}

// Refusal returns the home site's refusal of something that this terminal sent, and whether there is one.
func (v *View) Refusal(id fusion.ID) (SendRefusal, bool, error) {
	return kv.Find[SendRefusal](v.r, table.Refused.OfID(id))
}

// ReceiptWaits reports whether the home site has yet to acknowledge a receipt of this terminal.
func (v *View) ReceiptWaits(r Receipt) (bool, error) {
	return kv.Ask(v.r, func(s kv.Source) bool { return ledger.Waits(s, r.Recipient.Site(), ReceiptRef(r)) })
}

func HomeExerciseKey() kv.Key { return table.Plan.Named("H") }
