package thin

import (
	"crypto/ecdh"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// A site hands out a net key to its children in good time, since a card may be plugged in only once the fibre is gone.
// A device that reaches only some of them gets a key of its own. A key's ID depends on its holders, so a revoked site
// gets no later key.

// wrap hides a net key under a pair's key, and also undoes that.
func wrap(pair compact.Key, id fusion.ID, key state.NetKeyBytes) (out state.NetKeyBytes) {
	subtle.XORBytes(out[:], key[:], expand(pair, "guantong net key wrap/1 "+id.String(), len(key)))
	return out
}

func netKey(box *ecdh.PrivateKey, id fusion.ID) state.NetKeyBytes {
	return state.NetKeyBytes(expand(box.Bytes(), "guantong net key/1 "+id.String(), len(state.NetKeyBytes{})))
}

// NetKeyDue returns a net key that the record lacks, for command.NetKeyAdd, or nil. devices has the neighbours that hear
// the broadcasts of each of the node's devices.
func NetKeyDue(v *state.View, self fusion.Site, box *ecdh.PrivateKey, devices []tree.Set) (*state.NetKey, error) {
	t, err := v.Tree()
	if upgraded, _ := v.Upgraded(); err != nil || !upgraded {
		return nil, err
	}
	var children tree.Set
	for s := range t.Members.All() {
		if t.Parents.Get(s) == self {
			children.Add(s)
		}
	}
	for i, sites := range append(slices.Clip(devices), children) {
		if sites = t.Subtree(self, sites); sites.Len() >= minReceivers {
			if k, err := keyDue(v, self, box, sites, i < len(devices)); k != nil || err != nil {
				return k, err
			}
		}
	}
	return nil, nil
}

// keyDue returns a new key for those of some sites that can hold one, unless a stored one serves them.
func keyDue(v *state.View, self fusion.Site, box *ecdh.PrivateKey, sites tree.Set, forDevice bool) (*state.NetKey, error) {
	var holders []state.Peer
	name := sha256.New()
	fmt.Fprintf(name, "%x %t", box.PublicKey().Bytes(), forDevice)
	for s := range sites.All() {
		p, _ := v.Peer(s) // an unknown site isn't enrolled
		if reads, _ := v.ReadsRecords(s); reads && p.Enrolled() && len(p.Box) > 0 && len(holders) < op.MaxAudience {
			holders = append(holders, p)
			fmt.Fprintf(name, " %d %x", s, p.Box)
		}
	}
	k := &state.NetKey{ID: fusion.ID(name.Sum(nil)), Wrapped: make(map[fusion.Site]state.NetKeyBytes), Needed: forDevice}
	keys, err := v.NetKeys()
	serves := func(old state.NetKey) bool {
		lacks := func(p state.Peer) bool {
			has, _ := v.HasNetKey(p.Site, old)
			return !has
		}
		return old.ID == k.ID || (forDevice && len(old.Wrapped) == len(holders) && !slices.ContainsFunc(holders, lacks))
	}
	if err != nil || len(holders) < minReceivers || slices.ContainsFunc(keys, serves) {
		return nil, err
	}
	for _, p := range holders {
		out, _, err := compact.Keys(self, box, p.Site, p.Box)
		if err != nil {
			return nil, err
		}
		k.Wrapped[p.Site] = wrap(out, k.ID, netKey(box, k.ID))
	}
	return k, nil
}

// Hearers returns the neighbours that hear the device's broadcasts, if it encrypts them.
func (s *Stream) Hearers() (sites tree.Set) {
	for _, l := range s.links {
		if l.Profile.Broadcast && !l.Profile.Clear {
			sites.Add(l.Pair.cfg.Neighbour)
		}
	}
	return sites
}

// keyFor chooses the net key that the most of some links' neighbours have, and returns those links. Nobody but readers
// may hold it, unless that is nil. A station that may not encrypt needs no key.
func (s *Stream) keyFor(links []*StreamLink, readers *tree.Set) (key []byte, served []*StreamLink) {
	if links[0].Profile.Clear {
		return nil, links
	}
	_ = s.cfg.Record.View(func(v *state.View) error { // after an error each neighbour gets its own unit
		keys, err := v.NetKeys()
		for _, k := range slices.Backward(keys) {
			if (readers != nil && !k.Holders().Minus(*readers).Empty()) || hasRevokedHolder(v, k) {
				continue
			}
			have := slices.DeleteFunc(slices.Clone(links), func(l *StreamLink) bool {
				has, _ := v.HasNetKey(l.Pair.cfg.Neighbour, k)
				return !has
			})
			if len(have) > len(served) {
				key, served = new(netKey(s.cfg.Box, k.ID))[:], have
			}
		}
		return err
	})
	return key, served
}

func hasRevokedHolder(v *state.View, k state.NetKey) bool {
	return slices.ContainsFunc(k.Holders().List(), func(s fusion.Site) bool {
		p, err := v.Peer(s)
		return err != nil || p.Cut != 0
	})
}
