package courier

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
)

// Stick decides what a site writes on a stick.
type Stick struct {
	Relay  *relay.Relay
	Record state.Record
}

// ErrEmpty refuses a file that nobody could read.
var ErrEmpty = fusion.E(fusion.NotFound, "peer_unknown", "no other site is enrolled here")

// Receivers prepares a stick for some sites, or for all neighbours if none is named.
func (s Stick) Receivers(ctx context.Context, named []fusion.Site) ([]state.Peer, error) {
	unprepared := make(map[fusion.Site]error) // a site without a quorum still writes what it owes
	for _, to := range named {
		unprepared[to] = s.Relay.PrepareStick(ctx, to)
	}
	peers, err := state.Look(s.Record, (*state.View).Peers)
	peers = slices.DeleteFunc(peers, func(p state.Peer) bool {
		return p.Cut != 0 || len(p.Box) == 0 || (len(named) > 0 && !slices.Contains(named, p.Site))
	})
	for _, to := range named {
		if !slices.ContainsFunc(peers, func(p state.Peer) bool { return p.Site == to }) {
			return nil, fmt.Errorf("site %d: %w", to, cmp.Or[error](err, unprepared[to], state.ErrNoKeys))
		}
	}
	for _, p := range peers {
		if len(named) == 0 && !p.Uninvited && s.Relay.PrepareStick(ctx, p.Site) != nil {
			break
		}
	}
	if len(peers) == 0 {
		return nil, cmp.Or[error](err, ErrEmpty)
	}
	return peers, nil
}

// Party returns this site as a reader and writer of sticks. The answers to a stick go back by file too, if they have
// no better way. key is Party.Key.
func (s Stick) Party(self fusion.Site, a Authority, key func(fusion.Site) (ed25519.PublicKey, error)) Party {
	return Party{Self: self, Authority: a, Key: key, Import: answering(s, s.Relay.Import),
		PassOn: answering(s, s.Relay.PassOn), Envelopes: answering(s, s.Relay.TakeEnvelopes), Hear: s.Relay.HearCarried}
}

func answering[T any](s Stick, take func(context.Context, fusion.Site, T) (relay.Imported, error),
) func(context.Context, fusion.Site, T) (relay.Imported, error) {
	return func(ctx context.Context, from fusion.Site, letters T) (relay.Imported, error) {
		got, err := take(ctx, from, letters)
		if got.Taken+got.Passed > 0 {
			_ = s.Relay.CarryTo(ctx, from) // an earlier release gets them along the tree
		}
		return got, err
	}
}
