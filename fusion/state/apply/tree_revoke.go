package apply

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file makes our neighbours follow the tree: one whose key another site revokes is cut out here too, and is
// enrolled again if that is undone. An uninvited neighbour is one that we have only met (tree_meet.go).

// applyRevocations cuts out the neighbours whose keys were newly revoked or replaced: we stop exchanging letters with
// them. It spares a neighbour outside the tree, such as a partner, since the tree has no say over that.
func (a *adoption) applyRevocations(rekeyed tree.Set) {
	a.Save(state.RevocationsKey(), a.built.Revoked)
	a.noteOrphans()
	for _, p := range state.Neighbours(a) {
		id := p.Identity()
		revoked := state.Revokes(a.built.Revoked, id) && !state.Revokes(a.earlier.Revoked, id)
		if a.from == a.site && p.Site == a.Place().Parent {
			revoked = false // our administrator has enrolled it again, and only it can tell us whether the cut was undone
		}
		replaced := rekeyed.Has(p.Site) && a.earlier.Certifies(id)
		if (revoked || replaced) && (a.before.Listed.Has(p.Parent) || a.rolls[p.Site] != nil) {
			a.Save(cutByTreeKey().Site(p.Site), cutByTree{At: a.cutOut(p).Cut, By: a.revokerOf(id)})
			a.AppendAudit(state.Audit{By: "system", Action: "peer.cut", Target: state.SiteName(p.Site), Result: "ok"})
		}
	}
	for _, x := range a.built.Revoked {
		if !state.Revokes(a.earlier.Revoked, x.Identity) {
			a.reopenTakenAt(x.Site)
		}
	}
	for _, p := range kv.List[state.Peer](a, table.Peer.Key()) { // a cut holds for a key, not for the number's next owner
		if !p.Enrolled() && a.built.Members.Has(p.Site) && !a.built.Certifies(p.Identity()) {
			a.forgetPeer(p.Site)
		}
	}
}

// cutByTree says that a neighbour was cut out because of another site's revocation.
type cutByTree struct {
	At state.Millis  `cbor:"1,keyasint"` // its Peer.Cut
	By tree.Identity `cbor:"2,keyasint"`
}

func cutByTreeKey() kv.Key { return table.Tree.Named("c") } // neighbour → cutByTree

// readmit enrols a neighbour again whose revocation was undone. A cut by our own administrator stays.
func (a *adoption) readmit() {
	for _, k := range kv.Keys(a, cutByTreeKey(), kv.NoLimit) {
		cut, _ := kv.Get[cutByTree](a, k)
		p, revoker := a.neighbour(k.LastSite()), a.rolls[cut.By.Site]
		// A revocation may also vanish with its site's server, or from a full list. That undoes nothing.
		if p.Cut != cut.At || revoker == nil || revoker.Self.Identity != cut.By || len(revoker.Revoked) == maxRevocations {
			a.Delete(k)
			continue
		}
		undone := a.built.Certifies(p.Identity()) && a.revokerOf(p.Identity()).Site == 0
		if undone && a.Roomy() && a.setPeer(p) == nil {
			a.AppendAudit(state.Audit{By: "system", Action: "peer.set", Target: state.SiteName(p.Site), Result: "ok"})
		}
	}
}

// revokerOf returns the site whose roll revokes a key. It also reads the rolls of sites that are out of sight.
func (a *adoption) revokerOf(id tree.Identity) tree.Identity {
	for _, s := range slices.Sorted(maps.Keys(a.rolls)) {
		if state.Revokes(a.rolls[s].Revoked, id) {
			return a.rolls[s].Self.Identity
		}
	}
	return tree.Identity{}
}

// followUninvited keeps an uninvited neighbour only while the tree vouches for it, since a thief may have invented it.
func (a *adoption) followUninvited() {
	for _, p := range kv.List[state.Peer](a, table.Peer.Key()) {
		switch {
		case !p.Uninvited || p.Enrolled() == a.certifies(p): // it was invited, or already agrees with the tree
		case p.Enrolled():
			a.cutOut(p)
			a.AppendAudit(state.Audit{By: "system", Action: "peer.cut", Target: state.SiteName(p.Site), Result: "ok"})
		case !p.IsGuest(): // the tree vouches for it again; a guest terminal is enrolled at its next visit
			p.Cut, p.Since = 0, a.At()
			a.savePeer(p)
			a.tellRelease([]fusion.Site{p.Site})
			a.introduceToPeer(p.Site)
			a.AppendAudit(state.Audit{By: "system", Action: "peer.set", Target: state.SiteName(p.Site), Result: "ok"})
		}
	}
}

func (a *adoption) certifies(p state.Peer) bool {
	if p.IsGuest() {
		return slices.Equal(state.GuestOf(a, p.Site).Key, p.Key)
	}
	return a.built.Certifies(p.Identity())
}

// warnNewServers sends the warnings in force to new servers. The record still counts them as sent, to the old ones.
func (a *adoption) warnNewServers(rekeyed tree.Set) {
	for s := range rekeyed.All() {
		if p := a.neighbour(s); p.Enrolled() && !state.Revokes(a.earlier.Revoked, p.Identity()) {
			a.Rules.On.SitesBelowChanged.Run(a.Change, s)
		}
	}
}
