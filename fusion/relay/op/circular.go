package op

import (
	"crypto/ed25519"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Circular is an op for any number of sites in the tree. See "Circulars" in fusion/relay/tree/DESIGN.md.
type Circular struct {
	_      struct{} `cbor:",toarray"`
	Op     Op       // without an audience
	Number uint64   // counts the circulars of its origin
	To     tree.Set
}

// CircularBit marks an op's number as that of a circular, since circulars are counted apart from other ops.
const CircularBit = 1 << 63

// OpFor returns the op as a destination applies it.
func (c *Circular) OpFor(dest fusion.Site) *Op {
	o := c.Op
	o.Audience = []Sequence{{Site: dest, Seq: c.Number | CircularBit}}
	return &o
}

// Parcel is a circular on its way from one site to some neighbours.
type Parcel struct {
	Body []byte `cbor:"1,keyasint"` // the Circular
	// Signature is the author's. The record has no key, so Seal adds it to our own parcels.
	Signature []byte        `cbor:"2,keyasint,omitempty"`
	Path      []fusion.Site `cbor:"3,keyasint,omitempty"` // the sites that it passed before the sender
	Branches  []Branch      `cbor:"4,keyasint,omitempty"`
}

// Branch names the sites to which one neighbour is to bring a circular.
type Branch struct {
	_   struct{} `cbor:",toarray"`
	Via fusion.Site
	For tree.Set
}

// BranchOf returns the sites that a neighbour is to serve.
func BranchOf(branches []Branch, via fusion.Site) tree.Set {
	for i := range branches {
		if branches[i].Via == via {
			return branches[i].For
		}
	}
	return tree.Set{}
}

// Limits of a parcel.
const (
	MaxCircular = MaxPayload - 16<<10 // octets of its body; the rest is for the branches
	MaxPath     = 4 * tree.MaxDepth
)

func (p *Parcel) signedText() []byte { return append([]byte("guantong circular/1"), p.Body...) }

// withSignedParcel signs the circular in an op's parcel if it is our own, which an empty Path shows.
func withSignedParcel(o Op, key Signer) (*Op, error) {
	var p Parcel
	err := command.Unmarshal(o.Payload, &p)
	if err == nil && len(p.Path) == 0 {
		p.Signature = key.Sign(p.signedText())
		o.Payload, err = command.Marshal(p)
	}
	return &o, err
}

// Read decodes the circular of a parcel that has come to a site, without checking its signature.
func (p *Parcel) Read(self fusion.Site) (*Circular, error) {
	c := new(Circular)
	if len(p.Body) > MaxCircular || len(p.Path) >= MaxPath {
		return nil, refuse(ErrTooLarge, "a circular of %d octets has passed %d sites", len(p.Body), len(p.Path))
	}
	if err := command.Unmarshal(p.Body, c); err != nil {
		return nil, refuse(ErrMalformed, "no circular")
	}
	return c, c.Check(self)
}

// Check refuses a circular whose op a site can't apply.
func (c *Circular) Check(self fusion.Site) error {
	if c.Op.Origin.Terminal() || c.Op.Type.NeighboursOnly() {
		return refuse(ErrMalformed, "no circular")
	}
	return c.OpFor(self).check()
}

// SignedBy reports whether a parcel's circular was signed with a key.
func (p *Parcel) SignedBy(key ed25519.PublicKey) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(key, p.signedText(), p.Signature)
}

// NeighboursOnly reports whether ops of this type pass only between sites that have enrolled each other.
func (t Type) NeighboursOnly() bool {
	return t.FastOnly() ||
		slices.Contains([]Type{CircularPassed, SiteDescribed, ReleaseTold, RivalsHeard, IncarnationChosen, ZoneSketched,
			NetKeyTold}, t)
}

// Inside returns the op that a parcel or a vouched copy carries, unverified. For any other op it returns that op.
func (o *Op) Inside() *Op {
	var p Parcel
	var c Circular
	if o.Type == CircularPassed && command.Unmarshal(o.Payload, &p) == nil && command.Unmarshal(p.Body, &c) == nil {
		o = &c.Op
	}
	var vouched struct {
		Op *Op `cbor:"1,keyasint"`
	}
	if o.Type == CircularVouched && command.UnmarshalLoose(o.Payload, &vouched) == nil && vouched.Op != nil {
		return vouched.Op
	}
	return o
}
