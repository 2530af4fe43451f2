package tree

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Key is the public key with which a site signs.
type Key [ed25519.PublicKeySize]byte

// KeyOf converts a public key.
func KeyOf(public []byte) (k Key) {
	copy(k[:], public)
	return k
}

// Signer makes Ed25519 signatures with a site's key.
type Signer interface{ Sign(message []byte) []byte }

// Identity binds a site's number to its key.
type Identity struct {
	Site fusion.Site `cbor:"1,keyasint"`
	Key  Key         `cbor:"2,keyasint"`
}

// Entry describes a site.
type Entry struct {
	Identity
	Name string `cbor:"3,keyasint"`
	Code string `cbor:"4,keyasint,omitempty"` // of its division
	// Version is its cluster version. It is 0 until the site has given its parent a roll, which no older release does.
	Version uint32 `cbor:"5,keyasint,omitempty"`
	// Box is its X25519 key for thin links and files, from cluster version 11 on.
	Box Key `cbor:"6,keyasint,omitzero"`
	// Terminals are its field terminals, from the same version on.
	Terminals Terminals `cbor:"7,keyasint,omitzero" json:"-"`
}

// Revocation cuts a key out of the tree.
type Revocation struct {
	Identity
	Name string `cbor:"3,keyasint"`
	At   int64  `cbor:"4,keyasint"` // ms since 1970
	// Consent is the site's Roll.Consent. With it the revocation holds even if the site moves elsewhere.
	Consent []byte `cbor:"5,keyasint,omitempty"`
	// Parent and Code say where the site was. Its people are still there.
	Parent fusion.Site `cbor:"6,keyasint,omitempty"`
	Code   string      `cbor:"7,keyasint,omitempty"`
}

// Roll is what a site says of its place in the tree. It serves as the certificates of its children.
type Roll struct {
	Self     Entry        `cbor:"1,keyasint"`
	Parent   Identity     `cbor:"2,keyasint"`
	Consent  []byte       `cbor:"3,keyasint,omitempty"` // see ConsentTo
	Children []Entry      `cbor:"4,keyasint,omitempty"` // by number
	Revoked  []Revocation `cbor:"5,keyasint,omitempty"`
	// Public: the site's statements go to all sites. Those of a leaf with one neighbour would tell them nothing.
	Public      bool   `cbor:"6,keyasint,omitempty"`
	Incarnation uint64 `cbor:"7,keyasint"`
	Backup      int64  `cbor:"8,keyasint,omitempty"` // time of the backup that it was restored from, if known
	// Enrolled are the neighbours of a restored site. Those that it enrolled after its backup are missing.
	Enrolled Set `cbor:"9,keyasint,omitempty"`
	// Dishes are the addresses of its satellite ports, which may be newer than the card that its neighbours have.
	Dishes []string `cbor:"10,keyasint,omitempty"`
}

// Child returns a site's entry among the children.
func (r *Roll) Child(s fusion.Site) (Entry, bool) {
	i, found := slices.BinarySearchFunc(r.Children, s, func(e Entry, s fusion.Site) int { return cmp.Compare(e.Site, s) })
	if !found {
		return Entry{}, false
	}
	return r.Children[i], true
}

// Lists reports whether the roll has a child with this number and key.
func (r *Roll) Lists(id Identity) bool {
	e, found := r.Child(id.Site)
	return found && e.Identity == id
}

// ConsentTo signs that a site takes another one as its parent.
func ConsentTo(parent Identity, key Signer) []byte { return key.Sign(consentText(parent)) }

func consentText(parent Identity) []byte {
	return fmt.Appendf(nil, "guantong parent of a site/1 %d %x", parent.Site, parent.Key)
}

// Links names the neighbours to which a site has a link now.
type Links struct {
	Fast Set `cbor:"1,keyasint"`
	Thin Set `cbor:"2,keyasint"` // only by a thin bearer
	// Untried have only a thin bearer, and haven't answered there lately.
	Untried Set `cbor:"3,keyasint,omitempty"`
	Silent  Set `cbor:"4,keyasint,omitempty"` // those of Untried whose answer is overdue on every link
	Relays  Set `cbor:"5,keyasint,omitempty"` // they seem to reach a silent one
	Carried Set `cbor:"6,keyasint,omitempty"` // files are carried to them
}

// Kind says what a statement holds.
type Kind uint8

// The kinds of statement.
const (
	RollKind  Kind = 1
	LinksKind Kind = 2
)

// MaxBody limits a statement, in octets.
const MaxBody = 128 << 10

// ErrMalformed refuses a statement or a set.
var ErrMalformed = fusion.E(fusion.BadRequest, "bad_payload", "a statement about the tree of sites can't be read")

// Statement is a Roll or Links, signed by its site.
type Statement struct {
	_         struct{} `cbor:",toarray"`
	Kind      Kind
	By        Identity
	Serial    uint64 // the highest counts
	Body      []byte
	Signature []byte
}

func (s Statement) signedText() []byte {
	return append(fmt.Appendf(nil, "guantong tree of sites/1 %d %d %d ", s.Kind, s.By.Site, s.Serial), s.Body...)
}

// Signed returns the statement with its signature.
func (s Statement) Signed(key Signer) Statement {
	s.Signature = key.Sign(s.signedText())
	return s
}

// Valid reports whether the statement can be read, and was signed with the key that it names.
func (s Statement) Valid() bool {
	err := error(ErrMalformed)
	switch {
	case !isSite(s.By.Site) || len(s.Body) > MaxBody:
	case s.Kind == RollKind:
		_, err = s.Roll()
	case s.Kind == LinksKind:
		_, err = s.Links()
	}
	return err == nil && ed25519.Verify(s.By.Key[:], s.signedText(), s.Signature)
}

// Replaces reports whether the statement is newer than another one of its site. A restored site may use a serial
// twice; the signatures then decide, so that all sites keep the same.
func (s Statement) Replaces(old Statement) bool {
	return s.By != old.By || cmp.Or(cmp.Compare(s.Serial, old.Serial), bytes.Compare(s.Signature, old.Signature)) > 0
}

// Roll decodes a roll. It ignores the fields of later releases.
func (s Statement) Roll() (r Roll, err error) {
	if command.UnmarshalLoose(s.Body, &r) != nil || r.Self.Identity != s.By {
		return Roll{}, ErrMalformed
	}
	for i, e := range r.Children {
		if !isSite(e.Site) || (i > 0 && e.Site <= r.Children[i-1].Site) {
			return Roll{}, ErrMalformed
		}
	}
	return r, nil
}

// Links decodes a statement of links.
func (s Statement) Links() (l Links, err error) {
	err = command.UnmarshalLoose(s.Body, &l)
	return l, err
}
