package state

import (
	"crypto/ed25519"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// peerSubject declares the other sites.
func peerSubject() subject {
	return subject{
		commands: commands{
			command.PeerSet: onCommand[Peer]{
				run: (*change).setPeer, audit: "peer.set",
				usesNew: func(p Peer) bool { return p.AsNeighbour },
			},
			command.PeerCut: onCommand[PeerKey]{run: (*change).cutPeer, audit: "peer.cut", reserve: wholeReserve},
			command.SiteInvite: onCommand[SiteInvitation]{
				run: (*change).inviteSite, audit: "peer.invite",
				usesNew: func(x SiteInvitation) bool { return x.AsNeighbour },
			},
			command.SiteEnrol: onCommand[SiteEnrolling]{
				run: (*change).enrolInvited, audit: "peer.enrol",
				usesNew: func(x SiteEnrolling) bool { return x.Peer.AsNeighbour },
			},
			command.SiteAdopt:    onCommand[PeerKey]{run: (*change).adoptSite, isNew: true, audit: "peer.adopt"},
			command.SitePlaceSet: onCommand[SitePlace]{run: (*change).setPlace, audit: "site.place"},
		},
		events: events{
			"peer":  eventOf[Peer],
			"place": eventOf[SitePlace],
		},
		ops: ops{
			op.SiteDescribed: onOp[siteOp]{thin: op.State, fromSite: (*change).describeSite, vital: true},
		},
		retention: expiry{run: (*change).forgetSent, count: countOldSent}, // ledgerDue covers it
	}
}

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
}

// PeerKey names another site.
type PeerKey struct {
	Site fusion.Site `json:"site"`
}

// Limits for other sites.
const (
	DefaultStore   = int64(256 << 20) // octets of ops that may wait for one site
	boxSize        = 32
	maxPeers       = 512
	maxAddresses   = 8
	maxCertificate = 4096 // octets
)

func siteName(s fusion.Site) string         { return strconv.Itoa(int(s)) }
func (p Peer) enrolled() bool               { return p.Site != 0 && p.Cut == 0 }
func (c *change) self() Site                { s, _ := c.ownSite.Get(c, tSite.Key()); return s }
func toldKey(n fusion.Number) kv.Key        { return tTold.Of(n) }
func unitRef(n fusion.Number) string        { return "unit " + n.String() }
func groupRef(n fusion.Number) string       { return "group " + n.String() }
func messageRef(id fusion.ID) string        { return "message " + id.String() }
func (c *change) peerOf(s fusion.Site) Peer { return peerOf(c, s) }

// neighbour returns a site or a terminal that was enrolled here.
func (c *change) neighbour(s fusion.Site) Peer {
	p, _ := kv.Get[Peer](c, tPeer.OfSite(s))
	return p
}

// setPeer enrols another site, or changes how it is reached. To replace its key or authority, an
// administrator must cut it out first: a quiet replacement would let somebody speak in its name. A terminal
// that lost its storage gets new keys at once, so that what waits for it is kept.
func (c *change) setPeer(p Peer) error {
	c.target = siteName(p.Site)
	self := c.self()
	if err := checkPeer(p, self.Number); err != nil {
		return err
	}
	old, there := kv.Get[Peer](c, tPeer.OfSite(p.Site))
	if err := c.checkRevision(there, old.Revision, p.Revision, "site"); err != nil {
		return err
	}
	if err := c.checkTerminal(p, self.Number); err != nil {
		return err
	}
	if p.Uninvited && !p.IsGuest() && memberOf(c, p.Site) != p.identity() {
		return ErrNoMember
	}
	p.Uninvited = p.Uninvited && (old.Uninvited || !there || p.IsGuest())
	if old.OnlyMet() && old.identity() == p.identity() {
		old.Site = 0 // it is enrolled only now
	}
	otherKeys := !slices.Equal(old.Key, p.Key) || !slices.Equal(old.CA, p.CA)
	if old.enrolled() && !p.Site.Terminal() && otherKeys && !isHost(p.Site, self.Number) {
		return conflict("peer_key_fixed", "site %d is enrolled with another key; cut it out first", p.Site)
	}
	if err := c.checkRoomForPeer(p, old); err != nil {
		return err
	}
	if p.AsNeighbour && (!old.enrolled() || old.Uninvited) {
		own := rollOf(c, self.Number)
		c.markMereNeighbour(p, &own)
	}
	if p.AsNeighbour = false; !p.Uninvited {
		p.Parent = c.acceptedParent(p.Site, p.Parent)
	}
	p.Since, p.Cut, p.Incarnation, p.Described = old.Since, 0, old.Incarnation, old.Described
	if !old.enrolled() || p.IsGuest() {
		p.Since = c.at()
	}
	if there && !slices.Equal(old.Key, p.Key) {
		p.Incarnation = 0
		c.forgetServer(p.Site)
		p.Described = Described{}
		c.noteReplaced(tree.SetOf(p.Site))
		if p.Site == c.place().Parent { // the tree can't tell us, since we were out of it
			c.Save(newServerKey(p.Site), c.at())
		}
	}
	c.savePeer(p)
	if !old.enrolled() || p.Parent != old.Parent {
		c.queueAnnotations(p.Site)
	}
	if old.enrolled() && !p.Site.Terminal() {
		c.warnNewcomers(0) // no site is new, but this one's division or parent may have changed
		return nil
	}
	if p.IsGuest() {
		c.greetGuest(p.Site.Unit())
		return nil
	}
	if isHost(p.Site, self.Number) {
		return nil // a host gets no letters of its own
	}
	if p.Site.Terminal() {
		c.greetTerminal(p.Site.Unit())
		return nil
	}
	c.sendOwnPlace(p)
	c.greetInTree(p)
	c.tellRelease([]fusion.Site{p.Site})
	c.introduceToPeer(p.Site)
	c.tellEnrolments()
	c.sendMissedChanges(p.Site, old.Cut)
	c.warnNewcomers(p.Site)
	if p.Site == c.place().Parent {
		c.redirectReports()
	}
	return nil
}

// checkRoomForPeer limits the enrolled sites, and apart from them the field terminals.
func (c *change) checkRoomForPeer(next, old Peer) error {
	all := slices.DeleteFunc(kv.List[Peer](c, tPeer.Key()), func(p Peer) bool {
		return !p.enrolled() || p.Site.Terminal() != next.Site.Terminal()
	})
	isNew := !old.enrolled()
	if isNew && next.Uninvited && len(all) >= maxPeers/2 { // the other half is kept for administrators
		return conflict("too_many_peers", "a site that knows %d others takes further ones only by invitation", maxPeers/2)
	}
	if isNew && len(all) >= maxPeers {
		return conflict("too_many_peers", "a site knows at most %d others", maxPeers)
	}
	return nil
}

// sendOwnPlace sends our name and place in the tree to a newly enrolled site, whose copy of our card may be
// old.
func (c *change) sendOwnPlace(p Peer) {
	if place := c.place(); place == (SitePlace{}) {
		return
	}
	c.tellSite([]fusion.Site{p.Site})
}

func (c *change) savePeer(p Peer) {
	if p.Uninvited && p.Parent == c.self().Number {
		p.Parent = 0
	}
	p.Revision = c.nextSeq()
	c.Save(tPeer.OfSite(p.Site), p)
	c.emit("peer", siteName(p.Site), p)
}

func checkPeer(p Peer, self fusion.Site) error {
	if !p.Site.Valid() || p.Site == self || self == 0 || (self.Terminal() && p.Site.Terminal()) {
		return bad("bad_peer", "another site has a number of 1 to %d that is not ours", fusion.MaxSite)
	}
	if err := checkName("site's name", p.Name); err != nil {
		return err
	}
	if err := CheckCode(p.Code); err != nil {
		return err
	}
	switch {
	case (len(p.CA) == 0 && !isHost(p.Site, self)) || len(p.CA) > maxCertificate:
		return bad("bad_peer", "its authority's certificate is missing or too long")
	case len(p.Key) != ed25519.PublicKeySize || (len(p.Box) != 0 && len(p.Box) != boxSize):
		return bad("bad_peer", "a site's keys are an Ed25519 and an X25519 public key of %d octets each", boxSize)
	case len(p.Addresses) > maxAddresses || len(p.Via) > maxAddresses || p.Store < 0,
		p.Parent > fusion.MaxSite || p.Parent == p.Site:
		return bad("bad_peer", "at most %d addresses and sites on the way, and no negative store", maxAddresses)
	}
	for _, a := range p.Addresses {
		if !strings.Contains(a, ":") || !printable(a, MaxName) {
			return bad("bad_address", "%q is not host:port", a)
		}
	}
	for _, v := range p.Via {
		if v < 1 || v > fusion.MaxSite || v == p.Site || v == self {
			return bad("bad_peer", "site %d cannot be on the way to site %d", v, p.Site)
		}
	}
	return nil
}

// cutPeer cuts a site out: we accept nothing more from it and keep nothing for it. What it sent before stays.
func (c *change) cutPeer(k PeerKey) error {
	c.target = siteName(k.Site)
	p := c.peerOf(k.Site)
	if !p.enrolled() {
		return missing("peer_unknown", "site %d is not enrolled", k.Site)
	}
	p.Uninvited = false // so that the tree doesn't undo an administrator's cut
	c.revoke(c.cutOut(p))
	return nil
}

func (c *change) cutOut(p Peer) Peer {
	p.Cut = c.at()
	c.savePeer(p)
	c.dropSiteFromConferences(p.Site)
	c.reopenTakenAt(p.Site)
	c.tellEnrolments()
	return p
}

// forgetPeer deletes a site that was cut out, whose number now has another key in the tree.
func (c *change) forgetPeer(s fusion.Site) {
	limit := maxExpire
	c.ledger().Forget(s, &limit)
	c.forgetServer(s)
	c.Delete(tPeer.OfSite(s), mereNeighbourKey(s))
	c.emitDeleted("peer", siteName(s))
}

// forgetServer is for a site with a new key. Its new server has nothing that the old one was sent.
func (c *change) forgetServer(s fusion.Site) {
	c.ledger().ForgetHeard(s)
	c.forgetLineage(s)
	if s.Terminal() {
		return
	}
	c.recallReports(s)
	for _, k := range kv.Keys(c, tTold.Key(), noLimit) {
		if k.LastSite() == s && c.Roomy() {
			c.Delete(k)
		}
	}
}

// forgetSent deletes what the ledger knows of deleted messages.
func (c *change) forgetSent(x ExpireChange, limit *int) error {
	for _, p := range kv.List[Peer](c, tPeer.Key()) {
		c.ledger().ForgetSent(p.Site, int64(x.Messages), limit)
	}
	return nil
}
