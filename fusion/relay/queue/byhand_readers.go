package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Readership decides who may read the letters on a stick. See "Sticks" in fusion/relay/THIN.md.
type Readership struct {
	Tree *tree.Tree
	Old  tree.Set // the members that can't handle encrypted letters: see state.View.WithoutEnvelopes
}

// Readers are the sites that may read one letter.
type Readers struct {
	AnyMember bool
	Sites     tree.Set // unless AnyMember
	Bypass    bool     // the letter's destination was only to carry it, and isn't among them
}

// Of returns the readers of an op for a site.
func (r Readership) Of(o *op.Op, dest fusion.Site) Readers {
	if inner := o.Inside().Type; inner == op.TreeTold || inner == op.CircularAcked || inner == op.EnvelopePassed {
		return Readers{AnyMember: true} // news of the tree, or encrypted already: nothing to hide
	}
	sites := tree.SetOf(dest)
	if o.Origin.Terminal() { // a field terminal's letter may also be taken by any site above its home
		sites = sites.Or(tree.SetOf(r.Tree.Above(dest)...))
	} else if o.Type == op.CircularPassed {
		sites = r.ofParcel(o, dest)
	}
	if !sites.Or(tree.SetOf(dest)).And(r.Old).Empty() {
		return Readers{AnyMember: true} // an earlier release takes only plain letters, whoever passes them on
	}
	return Readers{Sites: sites.And(r.Tree.Members), Bypass: r.Tree.Members.Has(dest) && !sites.Has(dest)}
}

// ofParcel returns the readers of a parcel, which is a circular that dest is to bring to some sites. They are those
// sites, and the sites that must pass it on along the tree.
func (r Readership) ofParcel(o *op.Op, dest fusion.Site) tree.Set {
	var p op.Parcel
	if command.Unmarshal(o.Payload, &p) != nil {
		return tree.SetOf(dest)
	}
	served := op.BranchOf(p.Branches, dest)
	sites, below := served, o.Origin
	for _, above := range r.Tree.Above(o.Origin) {
		// A site above the origin passes it on if some served site lies outside the branch that it comes from.
		if above == dest || r.Tree.Subtree(below, served) != served {
			sites.Add(above)
		}
		below = above
	}
	if !r.Tree.Subtree(dest, served).Empty() {
		sites.Add(dest)
	}
	return sites
}

// StickLetter is a letter that is to go on a stick.
type StickLetter struct {
	Letter
	Readers  Readers
	Claim    op.Claim
	Cargo    state.Cargo
	Lifetime uint32 // seconds; 0: no limit
	Octets   int    // of its bundle; 0: it is no longer owed
}

// ForStick describes a letter of Owed.
func (q *Letters) ForStick(x Letter, r Readership) (StickLetter, error) {
	data, err := q.Bundle(x.Key)
	out := StickLetter{Letter: x, Octets: len(data)}
	if data == nil || x.Kind != op.OpLetter {
		out.Readers.AnyMember = true // an acknowledgement or a void has only numbers
		return out, err
	}
	err = q.cfg.Record.View(func(v *state.View) error {
		o, err := q.opOf(v, x.Key)
		if err != nil {
			return err
		}
		var claimErr error
		out.Readers, out.Lifetime = r.Of(o, x.Dest), o.Lifetime
		out.Claim, claimErr = v.Claim(o, x.Dest)
		out.Cargo, err = v.CargoOf(o)
		out.Cargo.Text = "" // a long backlog would keep all its texts in memory
		return cmp.Or(claimErr, err)
	})
	if err != nil && fusion.FaultOf(err) == fusion.NotFound { // it was acknowledged meanwhile
		return StickLetter{}, nil
	}
	return out, err
}

// EnvelopeTargets returns the sites to which we pass on an envelope (an encrypted letter) from a stick. They are its
// destination, if we can bring it nearer, and the nearest other reader, since the destination may be dead. That reader
// opens the envelope and serves the other readers.
func (q *Letters) EnvelopeTargets(from, dest fusion.Site, readers tree.Set) (targets []fusion.Site, _ error) {
	t, err := state.Look(q.cfg.Record, (*state.View).Tree)
	if err != nil {
		return nil, err
	}
	if readers.Has(dest) && q.bringsNearer(t, from, dest) {
		targets = append(targets, dest)
	}
	routes := &q.machine.routes.Tree
	others, above := readers.Minus(tree.SetOf(dest, from)), t.Above(from)
	nearestFirst := []tree.Set{tree.SetOf(q.cfg.Self), routes.Fast, routes.Reachable.Or(routes.Detour), tree.SetOf(above...)}
	for _, sites := range nearestFirst {
		// A site above is preferred, since it has the best ways to the rest.
		for _, s := range slices.Concat(above, others.And(sites).List()) {
			if others.Has(s) && sites.Has(s) && routes.Next.Get(s) != from {
				return append(targets, s), nil
			}
		}
	}
	return targets, nil
}
