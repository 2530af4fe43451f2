package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// applyRevocations cuts out the neighbours whose keys were newly revoked or replaced. A partner that has no parent in
// the tree isn't the tree's to cut out.
func (a *adoption) applyRevocations(rekeyed tree.Set) {
	a.Save(revocationsKey(), a.built.Revoked)
	for _, p := range neighbours(a) {
		id := p.identity()
		revoked := revokes(a.built.Revoked, id) && !revokes(a.earlier.Revoked, id)
		if a.from == a.site && p.Site == a.place().Parent {
			revoked = false // our administrator has enrolled it again, and only it can tell us whether the cut was undone
		}
		replaced := rekeyed.Has(p.Site) && a.earlier.Certifies(id)
		if (revoked || replaced) && (a.before.Listed.Has(p.Parent) || a.rolls[p.Site] != nil) {
			a.Save(cutByTreeKey().Site(p.Site), a.cutOut(p).Cut)
			a.appendAudit(Audit{By: "system", Action: "peer.cut", Target: siteName(p.Site), Result: "ok"})
		}
	}
	for _, p := range kv.List[Peer](a, tPeer.Key()) { // a cut holds for a key, not for the number's next owner
		if !p.enrolled() && a.built.Members.Has(p.Site) && !a.built.Certifies(p.identity()) {
			a.forgetPeer(p.Site)
		}
	}
}

// cutByTreeKey leads from a neighbour to its Peer.Cut, if that followed from another site's revocation.
func cutByTreeKey() kv.Key { return tTree.Named("c") }

// readmit enrols a neighbour again whose revocation was undone. A cut by our own administrator stays.
func (a *adoption) readmit() {
	for _, k := range kv.Keys(a, cutByTreeKey(), noLimit) {
		cut, _ := kv.Get[Millis](a, k)
		switch p := a.neighbour(k.LastSite()); {
		case p.Cut != cut:
			a.Delete(k)
		case a.built.Certifies(p.identity()) && !a.anyRollRevokes(p.identity()) && a.Roomy() && a.setPeer(p) == nil:
			a.appendAudit(Audit{By: "system", Action: "peer.set", Target: siteName(p.Site), Result: "ok"})
		}
	}
}

// anyRollRevokes also reads the rolls of sites outside our tree: losing sight of a revoker undoes nothing.
func (a *adoption) anyRollRevokes(id tree.Identity) bool {
	for _, roll := range a.rolls {
		if revokes(roll.Revoked, id) {
			return true
		}
	}
	return false
}

// followUninvited keeps an uninvited neighbour only while the tree vouches for it, since a thief may have invented it.
func (a *adoption) followUninvited() {
	for _, p := range kv.List[Peer](a, tPeer.Key()) {
		switch {
		case !p.Uninvited || p.enrolled() == a.built.Certifies(p.identity()):
		case p.enrolled():
			a.cutOut(p)
			a.appendAudit(Audit{By: "system", Action: "peer.cut", Target: siteName(p.Site), Result: "ok"})
		default:
			p.Cut, p.Since = 0, a.at()
			a.savePeer(p)
			a.tellRelease([]fusion.Site{p.Site})
			a.introduceToPeer(p.Site)
			a.appendAudit(Audit{By: "system", Action: "peer.set", Target: siteName(p.Site), Result: "ok"})
		}
	}
}
