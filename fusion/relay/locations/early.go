package locations

import (
	"crypto/ed25519"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// When a site joins or returns, its fixes may arrive before the news that it is a member of the tree. Such early fixes
// can't be verified yet, and nobody would send them again, so they wait here for a while.

const (
	earlyLife = 5 * time.Minute
	maxEarly  = 10_000 // fixes of all neighbours
)

// earlyFix waits, unverified, until the tree has its signer and the neighbour that brought it.
type earlyFix struct {
	fix  state.SharedFix
	came time.Time
}

// holdEarly keeps back the well-formed fixes whose signer or sender isn't a member yet, and returns the others.
func (in *Inbox) holdEarly(now time.Time, t *tree.Tree, from fusion.Site, fixes []state.SharedFix) []state.SharedFix {
	room := maxEarly
	for _, held := range in.early {
		room -= len(held)
	}
	return slices.DeleteFunc(fixes, func(x state.SharedFix) bool {
		known := t.Members.Has(from) && t.Members.Has(x.Signer)
		if known || room == 0 || len(x.Signature) != ed25519.SignatureSize || x.Fix.Check(state.MillisOf(now)) != nil {
			return false
		}
		in.early[from] = append(in.early[from], earlyFix{x, now})
		room--
		return true
	})
}

// admitEarly judges the fixes whose wait is over.
func (in *Inbox) admitEarly(p *Plan) error {
	for _, from := range slices.Sorted(maps.Keys(in.early)) {
		var due []state.SharedFix
		in.early[from] = slices.DeleteFunc(in.early[from], func(x earlyFix) bool {
			over := (p.Tree.Members.Has(from) && p.Tree.Members.Has(x.fix.Signer)) || p.now.Sub(x.came) >= earlyLife
			if !over || len(due) == state.MaxFixes { // a limit, since checking signatures holds up the relay
				return false
			}
			due = append(due, x.fix)
			return true
		})
		if len(in.early[from]) == 0 {
			delete(in.early, from)
		}
		if len(due) > 0 {
			if err := in.admit(p.now, p.view, p.Tree, from, nil, due); err != nil {
				return err
			}
		}
	}
	return nil
}
