package apply

import (
	"crypto/ed25519"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PeerSubject declares the peers: the other sites and field terminals whose keys we know. Enrolling a peer makes it a
// neighbour, with which we exchange letters. Cutting it out ends that.
func PeerSubject() Subject {
	return Subject{
		Commands: Commands{
			command.PeerSet: OnCommand[state.Peer]{
				Run: (*Change).setPeer, Audit: "peer.set",
				UsesNew: func(p state.Peer) bool { return p.AsNeighbour || p.ReadsRecords },
			},
			command.PeerCut: OnCommand[state.PeerKey]{Run: (*Change).cutPeer, Audit: "peer.cut", Reserve: UseWholeReserve},
			command.SiteInvite: OnCommand[state.SiteInvitation]{
				Run: (*Change).inviteSite, Audit: "peer.invite",
				UsesNew: func(x state.SiteInvitation) bool { return x.AsNeighbour || x.Township != nil || x.Revoked != 0 },
			},
			command.JoinCodeRevoke: OnCommand[state.IDKey]{
				Run: (*Change).revokeJoinCode, IsNew: true, Audit: "site.revoke_code", Reserve: UseWholeReserve,
			},
			command.SiteEnrol: OnCommand[state.SiteEnrolling]{
				Run: (*Change).enrolInvited, Audit: "peer.enrol",
				UsesNew: func(x state.SiteEnrolling) bool { return x.Peer.AsNeighbour || x.Peer.ReadsRecords },
			},
			command.SiteAdopt:    OnCommand[state.PeerKey]{Run: (*Change).adoptSite, IsNew: true, Audit: "peer.adopt"},
			command.SitePlaceSet: OnCommand[state.SitePlace]{Run: (*Change).setPlace, Audit: "site.place"},
		},
		Events: Events{
			"peer":  EventOf[state.Peer],
			"place": EventOf[state.SitePlace],
		},
		Ops: Ops{
			op.SiteDescribed: OnOp[siteOp]{Thin: op.State, FromSite: (*Change).describeSite, Vital: true},
		},
		Retention: Expiry{Run: (*Change).forgetSent, count: countOldSent}, // ledgerDue covers it
	}
}

// Limits for other sites.
const (
	boxSize        = 32 // octets of an X25519 public key
	MaxPeers       = 512
	maxCertificate = 4096 // octets
)

func (c *Change) PeerOf(s fusion.Site) state.Peer { return state.PeerOf(c, s) }

// neighbour returns a site or a terminal that was enrolled here.
func (c *Change) neighbour(s fusion.Site) state.Peer {
	p, _ := kv.Get[state.Peer](c, table.Peer.OfSite(s))
	return p
}

// setPeer enrols another site, or changes how it is reached. To replace its key or authority, an
// administrator must cut it out first: a quiet replacement would let somebody speak in its name. A terminal
// that lost its storage gets new keys at once, so that what waits for it is kept.
func (c *Change) setPeer(p state.Peer) error {
	c.Target = state.SiteName(p.Site)
	self := c.Self()
	if err := checkPeer(p, self.Number); err != nil {
		return err
	}
	old, there := kv.Get[state.Peer](c, table.Peer.OfSite(p.Site))
	if err := c.CheckRevision(there, old.Revision, p.Revision, "site"); err != nil {
		return err
	}
	if err := c.checkTerminal(p, self.Number); err != nil {
		return err
	}
	if p.Uninvited && !p.IsGuest() && state.MemberOf(c, p.Site) != p.Identity() {
		return state.ErrNoMember
	}
	p.Uninvited = p.Uninvited && (old.Uninvited || !there || p.IsGuest())
	if old.OnlyMet() && old.Identity() == p.Identity() {
		old.Site = 0 // we knew it only from the tree, so this counts as its first enrolment
	}
	otherKeys := !slices.Equal(old.Key, p.Key) || !slices.Equal(old.CA, p.CA)
	if old.Enrolled() && !p.Site.Terminal() && otherKeys && !isHost(p.Site, self.Number) {
		return refuse.Conflict("peer_key_fixed", "site %d is enrolled with another key; cut it out first", p.Site)
	}
	if err := c.checkRoomForPeer(p, old); err != nil {
		return err
	}
	if p.AsNeighbour && (!old.Enrolled() || old.Uninvited) {
		own := state.RollOf(c, self.Number)
		c.markMereNeighbour(p, &own)
	}
	if p.AsNeighbour = false; !p.Uninvited {
		p.Parent = c.acceptedParent(p.Site, p.Parent)
	}
	p.Since, p.Cut, p.Incarnation, p.Described = old.Since, 0, old.Incarnation, old.Described
	if !old.Enrolled() || p.IsGuest() {
		p.Since = c.At()
	}
	if there && !slices.Equal(old.Key, p.Key) {
		p.Incarnation = 0
		c.forgetServer(p.Site)
		p.Described = state.Described{}
		c.noteReplaced(tree.SetOf(p.Site))
		if p.Site == c.Place().Parent { // the tree can't tell us, since we were out of it
			c.Save(NewServerKey(p.Site), c.At())
		}
	}
	c.savePeer(p)
	if !old.Enrolled() || p.Parent != old.Parent {
		c.Rules.On.NeighbourChanged.Run(c, p.Site)
	}
	if old.Enrolled() && !p.Site.Terminal() {
		c.Rules.On.SitesBelowChanged.Run(c, 0) // no site is new, but this one's division or parent may have changed
		return nil
	}
	if p.IsGuest() {
		c.greetGuest(p.Site.Unit())
		return nil
	}
	if isHost(p.Site, self.Number) {
		return nil // we are a terminal, and this site only forwards our letters home
	}
	if p.Site.Terminal() {
		c.greetTerminal(p.Site.Unit())
		return nil
	}
	c.sendOwnPlace(p)
	c.greetInTree(p)
	c.tellRelease([]fusion.Site{p.Site})
	c.introduceToPeer(p.Site)
	c.TellEnrolments()
	c.Rules.On.SiteEnrolled.run(c, p.Site, old.Cut)
	if p.Site == c.Place().Parent {
		c.Rules.On.ParentSet.run(c)
	}
	return nil
}

// checkRoomForPeer limits the number of enrolled peers. Sites and field terminals are counted separately.
func (c *Change) checkRoomForPeer(next, old state.Peer) error {
	all := slices.DeleteFunc(kv.List[state.Peer](c, table.Peer.Key()), func(p state.Peer) bool {
		return !p.Enrolled() || p.Site.Terminal() != next.Site.Terminal()
	})
	isNew := !old.Enrolled()
	if isNew && next.Uninvited && len(all) >= MaxPeers/2 { // the other half is kept for administrators
		return refuse.Conflict("too_many_peers", "a site that knows %d others takes further ones only by invitation",
			MaxPeers/2)
	}
	if isNew && len(all) >= MaxPeers {
		return refuse.Conflict("too_many_peers", "a site knows at most %d others", MaxPeers)
	}
	return nil
}

// sendOwnPlace sends our name and place in the tree to a newly enrolled site, whose copy of our card may be
// old.
func (c *Change) sendOwnPlace(p state.Peer) {
	if place := c.Place(); place == (state.SitePlace{}) {
		return
	}
	c.tellSite([]fusion.Site{p.Site})
}

func (c *Change) savePeer(p state.Peer) {
	if p.Uninvited && p.Parent == c.Self().Number {
		p.Parent = 0
	}
	p.Revision = c.NextSeq()
	c.Save(table.Peer.OfSite(p.Site), p)
	c.Emit("peer", state.SiteName(p.Site), p)
}

func checkPeer(p state.Peer, self fusion.Site) error {
	if !p.Site.Valid() || p.Site == self || self == 0 || (self.Terminal() && p.Site.Terminal()) {
		return refuse.Bad("bad_peer", "another site has a number of 1 to %d that is not ours", fusion.MaxSite)
	}
	if err := state.CheckName("site's name", p.Name); err != nil {
		return err
	}
	if err := state.CheckCode(p.Code); err != nil {
		return err
	}
	switch {
	case (len(p.CA) == 0 && !isHost(p.Site, self)) || len(p.CA) > maxCertificate:
		return refuse.Bad("bad_peer", "its authority's certificate is missing or too long")
	case len(p.Key) != ed25519.PublicKeySize || (len(p.Box) != 0 && len(p.Box) != boxSize):
		return refuse.Bad("bad_peer", "a site's keys are an Ed25519 and an X25519 public key of %d octets each", boxSize)
	case len(p.Addresses) > state.MaxAddresses || len(p.Via) > state.MaxAddresses || p.Store < 0,
		p.Parent > fusion.MaxSite || p.Parent == p.Site:
		return refuse.Bad("bad_peer", "at most %d addresses and sites on the way, and no negative store", state.MaxAddresses)
	}
	for _, a := range p.Addresses {
		if !strings.Contains(a, ":") || !state.Printable(a, state.MaxName) {
			return refuse.Bad("bad_address", "%q is not host:port", a)
		}
	}
	for _, v := range p.Via {
		if v < 1 || v > fusion.MaxSite || v == p.Site || v == self {
			return refuse.Bad("bad_peer", "site %d cannot be on the way to site %d", v, p.Site)
		}
	}
	return nil
}

// cutPeer cuts a site out: we accept nothing more from it and keep nothing for it. Its earlier ops stay applied.
func (c *Change) cutPeer(k state.PeerKey) error {
	c.Target = state.SiteName(k.Site)
	p := c.PeerOf(k.Site)
	if !p.Enrolled() {
		return refuse.Missing("peer_unknown", "site %d is not enrolled", k.Site)
	}
	p.Uninvited = false // so that the tree doesn't undo an administrator's cut
	c.revoke(c.cutOut(p))
	return nil
}

func (c *Change) cutOut(p state.Peer) state.Peer {
	p.Cut = c.At()
	c.savePeer(p)
	c.Rules.On.SiteCutOut.Run(c, p.Site)
	c.reopenTakenAt(p.Site)
	c.TellEnrolments()
	return p
}

// forgetPeer deletes a site that was cut out, whose number now has another key in the tree.
func (c *Change) forgetPeer(s fusion.Site) {
	limit := MaxExpire
	c.Ledger().Forget(s, &limit)
	c.forgetServer(s)
	c.Delete(table.Peer.OfSite(s), state.MereNeighbourKey(s))
	c.EmitDeleted("peer", state.SiteName(s))
}

// forgetServer forgets what a site was sent and has sent. It has a new key, so its server is new and empty.
func (c *Change) forgetServer(s fusion.Site) {
	c.Ledger().ForgetHeard(s)
	c.forgetLineage(s)
	if s.Terminal() {
		return
	}
	c.Rules.On.ServerReplaced.Run(c, s)
	for _, k := range kv.Keys(c, table.Told.Key(), kv.NoLimit) {
		if k.LastSite() == s && c.Roomy() {
			c.Delete(k)
		}
	}
}

// forgetSent deletes what the ledger knows of deleted messages.
func (c *Change) forgetSent(x state.ExpireChange, limit *int) error {
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		c.Ledger().ForgetSent(p.Site, int64(x.Messages), limit)
	}
	return nil
}
