package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Two members meet when a device or a file connects them. See "Any two members" in fusion/relay/THIN.md.

// Meeting makes a member of the tree a neighbour, unless it is one.
type Meeting struct {
	Site    fusion.Site `json:"site"`
	Carried bool        `json:"carried,omitempty"` // files are carried between the two sites
	// Stick says that a file is written now, and the next perhaps in hours. Open alerts then climb at once.
	Stick bool `json:"stick,omitempty"`
}

// OnlyMet reports whether a neighbour has only the keys that the tree gives. No fast link can lead straight to it.
func (p Peer) OnlyMet() bool { return p.Uninvited && len(p.CA) == 0 }

// ErrNoKeys refuses a thin link or a file for a site that this one can't meet.
var ErrNoKeys = fusion.E(fusion.NotFound, "peer_unknown",
	"the site is neither enrolled here, nor a member of the tree that runs this release; see \"site list\"")

// strangerOf returns a member as the neighbour that it would become.
func strangerOf(r kv.Source, s fusion.Site) (Peer, error) {
	if guest := guestOf(r, s); guest.Site != 0 && !isCutHere(r, guest) {
		return guest, nil
	}
	self, _ := kv.Get[Site](r, tSite.Key())
	p, t := peerOf(r, s), treeOf(r)
	box := entryOf(r, t, s).Box
	// A parent or child that a restore has lost is enrolled again by an administrator.
	isKin := p.Parent == self.Number || t.Parents.Get(self.Number) == s
	if clusterVersion(r) < ThinSince || !p.enrolled() || box == (tree.Key{}) || isKin {
		return p, ErrNoKeys
	}
	p.Box, p.Uninvited = box[:], true
	return p, nil
}

// MeetingDue reports whether a Meeting would change the record. It fails for a site that can't be met.
func (v *View) MeetingDue(x Meeting) (due bool, refusal error) {
	due, err := kv.Ask(v.r, func(r kv.Source) bool {
		p, isNeighbour := kv.Get[Peer](r, tPeer.OfSite(x.Site))
		if !isNeighbour || !p.enrolled() {
			_, refusal = strangerOf(r, x.Site)
			return refusal == nil
		}
		return (x.Carried && mayCarry(r, x.Site)) || len(alertsForStick(r, x))+len(reportsForStick(r, x)) > 0
	})
	if err != nil {
		return false, err
	}
	return due, refusal
}

func (c *change) meetPeer(x Meeting) error {
	if err := c.meet(x.Site); err != nil {
		return err
	}
	if x.Carried && mayCarry(c, x.Site) {
		c.carryTo(x.Site)
	}
	for _, a := range alertsForStick(c, x) {
		if c.Roomy() {
			a.Stage = min(max(a.Stage+1, parentStage), parentStage+maxAbove)
			c.saveAlert(c.climb(a))
		}
	}
	for _, r := range reportsForStick(c, x) {
		if c.Roomy() {
			c.redirectReport(r, c.peerOf(x.Site))
		}
	}
	return nil
}

// meet sends no greeting, since the tree says all that the other site needs.
func (c *change) meet(s fusion.Site) error {
	if c.neighbour(s).enrolled() {
		return nil
	}
	p, err := strangerOf(c, s)
	if err == nil {
		err = c.checkRoomForPeer(p, Peer{})
	}
	if err != nil {
		return err
	}
	if old := c.neighbour(s); !p.IsGuest() {
		p.Since = c.at()
	} else if old.Site != 0 && old.identity() != p.identity() {
		c.forgetServer(s)
	}
	c.savePeer(p)
	c.appendAudit(Audit{By: "system", Action: "peer.set", Target: siteName(s), Result: "ok"})
	return nil
}
