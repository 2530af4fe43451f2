package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// This file hands out the keys of broadcasts on thin links (state.NetKey), and keeps those of the neighbours.

func addNetKey(c *apply.Change, k state.NetKey) error {
	holders := k.Holders()
	if k.ID.IsZero() || holders.Len() != len(k.Wrapped) || holders.Len() > op.MaxAudience {
		return refuse.Bad("bad_payload", "a net key has an ID, and is for at most %d sites", op.MaxAudience)
	}
	keys, _ := kv.Get[[]state.NetKey](c, state.NetKeysKey())
	if slices.ContainsFunc(keys, func(old state.NetKey) bool { return old.ID == k.ID }) { // another node was first
		return nil
	}
	if len(keys) == state.MaxNetKeys {
		for s := range keys[0].Holders().All() {
			c.Ledger().Withdraw(s, state.NetKeyRef(keys[0].ID))
		}
		keys = keys[1:]
	}
	c.Save(state.NetKeysKey(), append(keys, k))
	for s := range holders.All() {
		tellNetKey(c, k, s)
	}
	return nil
}

func tellNetKey(c *apply.Change, k state.NetKey, to fusion.Site) {
	if wrapped, holds := k.Wrapped[to]; holds && c.PeerOf(to).Enrolled() {
		about := state.NetKeyRef(k.ID)
		o := op.Op{ID: c.OwnOpID(about, to), Type: op.NetKeyTold, Precedence: uint8(fusion.Routine)}
		x := state.HeldNetKey{ID: k.ID, Wrapped: wrapped, Needed: k.Needed}
		c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{to})
	}
}

func netKeyClaim(x state.HeldNetKey, _ apply.Crossing) op.Claim {
	if x.Needed {
		return op.Claim{Class: op.State}
	}
	return op.Claim{Class: op.Later}
}

// netKeyAgain serves a site that has lost a key by restoring a backup.
func netKeyAgain(c *apply.Change, dest fusion.Site, id string) {
	keys, _ := kv.Get[[]state.NetKey](c, state.NetKeysKey())
	for _, k := range keys {
		if k.ID.String() == id {
			tellNetKey(c, k, dest)
		}
	}
}

func takeNetKey(c *apply.Change, x state.HeldNetKey, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	keys, _ := kv.Get[[]state.HeldNetKey](c, state.HeldNetKeysKey(o.Origin))
	keys = append(slices.DeleteFunc(keys, func(k state.HeldNetKey) bool { return k.ID == x.ID }), x)
	c.Save(state.HeldNetKeysKey(o.Origin), keys[max(0, len(keys)-state.MaxNetKeys):])
	return nil
}
