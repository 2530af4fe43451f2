package state

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Peer is another site, with which ours exchanges ops. People of both sites enrolled it by exchanging the
// sites' cards.
type Peer struct {
	Site fusion.Site `json:"site"` // the site's number
	Name string      `json:"name"` // the site's name
	// CA is the DER certificate of the authority that signs its nodes' certificates.
	CA  []byte `json:"ca"`
	Key []byte `json:"key"` // Ed25519 public key for its letters' signatures
	// Box is the X25519 public key that courier files for it are encrypted to. If it is empty, none are made.
	Box    []byte      `json:"box,omitempty"`
	Code   string      `json:"code,omitempty"`   // code of its division: see SitePlace
	Parent fusion.Site `json:"parent,omitempty"` // its parent site; 0: none
	// Addresses are the host:port of its node ports. If there are none, it connects to us.
	Addresses []string `json:"addresses,omitempty"`
	// Via lists sites that forward to it, the best first. They are used besides direct links.
	Via []fusion.Site `json:"via,omitempty"`
	// Store limits the octets of ops that may wait for it; 0: DefaultStore.
	Store       int64     `json:"store,omitempty"`
	Since       Millis    `json:"since"`         // when it was enrolled
	Incarnation uint64    `json:"incarnation"`   // its latest known incarnation
	Cut         Millis    `json:"cut,omitempty"` // when it was cut out; 0: it isn't
	Revision    uint64    `json:"revision"`      // rises with each change
	Described   Described `json:"described"`     // the op in which it last described itself; set by Apply
	// Uninvited says that it was enrolled only because the tree vouches for its key. It can't become our child, or
	// a stolen site could move away from the parent that is about to cut it out.
	Uninvited bool `json:"-" cbor:"uninvited,omitempty"`
	// AsNeighbour keeps a newly enrolled site from becoming our child until it is adopted. It isn't stored here.
	AsNeighbour bool `json:"-" cbor:"as_neighbour,omitempty"`
	// ReadsRecords is set between a field terminal and its home, which tell each other no release, if its credential
	// says so.
	ReadsRecords bool `json:"-" cbor:"reads_records,omitempty"`
}

// Enrolled reports whether the site is known, and hasn't been cut out.
func (p Peer) Enrolled() bool { return p.Site != 0 && p.Cut == 0 }

// PeerKey names another site.
type PeerKey struct {
	Site fusion.Site `json:"site"`
}

// Limits for other sites.
const (
	DefaultStore = int64(256 << 20) // octets of ops that may wait for one site
	MaxAddresses = 8
)

// SiteName returns a site's number as text. View.SiteName returns the name that people have given it.
func SiteName(s fusion.Site) string { return strconv.Itoa(int(s)) }

// SiteInvitation lets another site enrol once with a token, until it expires. By, At, Used and Revoked
// are set by Apply.
type SiteInvitation struct {
	Hash    []byte      `json:"hash"` // SHA-256 of the token's secret
	Site    fusion.Site `json:"site"` // the invited site
	Expires Millis      `json:"expires"`
	By      string      `json:"by"`
	At      Millis      `json:"at"`
	Used    Millis      `json:"used,omitempty"` // 0: not used
	// AsNeighbour keeps the site from joining as our child.
	AsNeighbour bool `json:"as_neighbour,omitempty"`
	// Township is set if the site doesn't exist yet, and is founded by this invitation.
	Township *Township `json:"township,omitempty"`
	Revoked  Millis    `json:"revoked,omitempty"`
}

// SiteEnrolling enrols another site that presents a token and its card.
type SiteEnrolling struct {
	Hash []byte `json:"hash"`
	Peer Peer   `json:"peer"` // its revision is ignored
}

// InvitationKnown reports whether an invitation with this hash was made at this site.
func (v *View) InvitationKnown(hash []byte) (bool, error) {
	return v.has(table.Invitation.Named(string(hash)))
}
