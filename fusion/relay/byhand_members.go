package relay

import (
	"cmp"
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// maxCatchUp limits the commands that CarryTo waits for. The remaining letters go with the next file.
const maxCatchUp = 200

// CarryTo says that files are carried to a neighbour or a member of the tree. It returns once the letters that have
// no better way are owed to that site.
func (r *Relay) CarryTo(ctx context.Context, to fusion.Site) error {
	return r.prepareFile(ctx, state.Meeting{Site: to, Carried: true})
}

// PrepareStick is CarryTo for a stick that is written next.
func (r *Relay) PrepareStick(ctx context.Context, to fusion.Site) error {
	return r.prepareFile(ctx, state.Meeting{Site: to, Carried: true, Stick: true})
}

func (r *Relay) prepareFile(ctx context.Context, meeting state.Meeting) (err error) {
	if due, err := r.meetingDue(meeting); !due {
		return err
	}
	for level := 0; level < tree.MaxDepth && err == nil; level++ { // alerts climb a level at a time
		err = r.meet(ctx, meeting)
	}
	for range maxCatchUp {
		if left, _ := state.Look(r.cfg.Record, (*state.View).Unblocked); !left || err != nil {
			break
		}
		err = r.commit(ctx, &queue.Proposal{Type: command.RelayTake, Payload: state.RelayTaking{From: r.cfg.Self}})
	}
	return err
}

// OwedTo lists what a site is owed, for a stick.
func (r *Relay) OwedTo(ctx context.Context, to fusion.Site, who queue.Readership) (list []queue.StickLetter, _ error) {
	owed, err := r.owed(to)
	for _, x := range owed {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			break
		}
		var letter queue.StickLetter
		r.mu.Lock()
		letter, err = r.letters.ForStick(x, who)
		r.mu.Unlock()
		if letter.Octets > 0 {
			list = append(list, letter)
		}
	}
	return list, err
}

// ForMembers lists the neighbours whose letters a stick for some sites offers to any member.
func (r *Relay) ForMembers(sites tree.Set) (tree.Set, error) {
	if err := r.sync(); err != nil {
		return tree.Set{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.ForMembers(sites)
}

// PassOn is Import for the bundles that any member may read. It leaves out those for which this site has no way.
func (r *Relay) PassOn(ctx context.Context, from fusion.Site, bundles [][]byte) (Imported, error) {
	if err := r.sync(); err != nil {
		return Imported{}, err
	}
	r.mu.Lock()
	bundles = r.letters.Passable(from, bundles)
	r.mu.Unlock()
	return r.Import(ctx, from, bundles)
}
