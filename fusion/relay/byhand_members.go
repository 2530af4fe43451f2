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

// This file exchanges files with any member, which is a site of our tree, even if it isn't our neighbour yet.

// maxCatchUp limits the commands that CarryTo waits for. The remaining letters go with the next file.
const maxCatchUp = 200

// CarryTo notes in the record that somebody carries files to a site, so that routes may use that way. It returns once
// the letters that have no better way are owed to that site.
func (r *Relay) CarryTo(ctx context.Context, to fusion.Site) error {
	return r.prepareFile(ctx, state.Meeting{Site: to, Carried: true})
}

// PrepareStick is CarryTo just before a USB stick is written. Alerts that nobody has taken then go up the tree at once,
// since the next stick may be hours away.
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
	// One command may write only so much. Unblocked says that work is left, and an empty RelayTake continues it.
	for range maxCatchUp {
		if left, _ := state.Look(r.cfg.Record, (*state.View).Unblocked); !left || err != nil {
			break
		}
		err = r.commit(ctx, &queue.Proposal{Type: command.RelayTake, Payload: state.RelayTaking{From: r.cfg.Self}})
	}
	return err
}

// OwedTo lists the letters that a site is owed, each with its size and the sites that may read it on a stick.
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

// ForMembers lists the neighbours whose letters also go on a stick for these sites, for any member to pass on.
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
