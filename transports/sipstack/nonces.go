package sipstack

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Nonces makes and checks nonces for digests. It doesn't store them (RFC 7616 §5.4): a nonce consists of its
// time, a serial number and a MAC over both and the address that it is for. Only used nonces are stored, and
// their number is bounded.
type Nonces struct {
	key  [32]byte
	life time.Duration
	max  int

	mu          sync.Mutex
	serial      uint16
	used        map[string]*nonceUse
	order       []string  // used nonces, the first used first
	staleBefore time.Time // nonces made before this are stale, because their uses may have been forgotten
}

type nonceUse struct {
	highest uint32 // the highest count seen
	seen    uint64 // bit i: count highest-i was seen
	made    time.Time
}

// State says whether a nonce can be accepted.
type State int

// The states, from worst to best.
const (
	Forged State = iota // missing, not ours, or made for another address
	Stale               // too old, or already used
	Good
)

// A nonce has 32 characters: simple devices have no room for more.
const (
	stampBytes = 8 // the time in milliseconds (6 octets) and a serial number (2)
	nonceBytes = stampBytes + 16
)

// NewNonces makes a Nonces whose nonces live for the given time. At most max used ones are stored.
func NewNonces(life time.Duration, max int) *Nonces {
	n := &Nonces{life: life, max: max, used: make(map[string]*nonceUse)}
	_, _ = rand.Read(n.key[:]) // never fails
	return n
}

func (n *Nonces) mac(b []byte, addr netip.Addr) []byte {
	h := hmac.New(sha256.New, n.key[:])
	h.Write(b)
	a := addr.Unmap().As16()
	h.Write(a[:])
	return h.Sum(nil)[:nonceBytes-stampBytes]
}

// Make returns a nonce that is valid only for a peer at addr.
func (n *Nonces) Make(now time.Time, addr netip.Addr) string {
	n.mu.Lock()
	n.serial++
	serial := n.serial
	n.mu.Unlock()
	b := binary.BigEndian.AppendUint64(make([]byte, 0, nonceBytes), uint64(now.UnixMilli())<<16|uint64(serial))
	return base64.RawURLEncoding.EncodeToString(append(b, n.mac(b, addr)...))
}

// Check returns the state of a nonce and when it was made. It stores nothing.
func (n *Nonces) Check(now time.Time, nonce string, addr netip.Addr) (State, time.Time) {
	b, err := base64.RawURLEncoding.DecodeString(nonce[:min(len(nonce), 2*nonceBytes)])
	if err != nil || len(b) != nonceBytes || !hmac.Equal(b[stampBytes:], n.mac(b[:stampBytes], addr)) {
		return Forged, time.Time{}
	}
	made := time.UnixMilli(int64(binary.BigEndian.Uint64(b) >> 16))
	if !n.fresh(now, made) {
		return Stale, made
	}
	return Good, made
}

// Shown returns the best state of a request's nonces. A stranger with a good nonce has shown that it receives
// what is sent to its address.
func (n *Nonces) Shown(now time.Time, req *sip.Request, addr netip.Addr) State {
	best := Forged
	for _, c := range allCredentials(req) {
		state, _ := n.Check(now, c.Nonce, addr)
		best = max(best, state)
	}
	return best
}

// fresh reports whether a nonce is young enough. Its age may be up to a minute negative: the clock may have
// been set back.
func (n *Nonces) fresh(now, made time.Time) bool {
	age := now.Sub(made)
	return age <= n.life && age >= -time.Minute
}

// Use marks count nc of a nonce as used; Check must have found the nonce good. Each count is accepted once
// (RFC 7616 §3.4). A nonce whose counts were forgotten is stale, so forgetting never allows a replay.
func (n *Nonces) Use(nonce string, made time.Time, nc uint32) State {
	n.mu.Lock()
	defer n.mu.Unlock()
	if made.Before(n.staleBefore) || nc == 0 {
		return Stale
	}
	u := n.used[nonce]
	if u == nil {
		if nc != 1 {
			return Stale
		}
		n.forget()
		n.used[nonce] = &nonceUse{highest: 1, seen: 1, made: made}
		n.order = append(n.order, nonce)
		return Good
	}
	return u.take(nc)
}

func (u *nonceUse) take(nc uint32) State {
	switch {
	case nc > u.highest:
		u.seen = u.seen<<min(nc-u.highest, 64) | 1
		u.highest = nc
	case u.highest-nc >= 64: // too far back for seen to tell
		return Stale
	case (u.seen>>(u.highest-nc))&1 == 1: // already used
		return Stale
	default:
		u.seen |= 1 << (u.highest - nc)
	}
	return Good
}

// forget drops the oldest use if the table is full.
func (n *Nonces) forget() {
	for len(n.order) >= n.max {
		old := n.used[n.order[0]]
		delete(n.used, n.order[0])
		n.order = n.order[1:]
		if old != nil && old.made.Add(time.Millisecond).After(n.staleBefore) {
			n.staleBefore = old.made.Add(time.Millisecond)
		}
	}
}

// Expire drops the uses of nonces that have expired.
func (n *Nonces) Expire(now time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	// After the clock was set back, every new nonce would be stale until it reaches staleBefore again.
	if n.staleBefore.After(now.Add(time.Minute)) {
		n.staleBefore = now
	}
	i := 0
	for ; i < len(n.order); i++ {
		u := n.used[n.order[i]]
		if u != nil && n.fresh(now, u.made) {
			break
		}
		delete(n.used, n.order[i])
	}
	if i > 0 {
		n.order = slices.Clone(n.order[i:])
	}
}
