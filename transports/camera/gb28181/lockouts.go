package gb28181

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
)

// lockouts slows down password guessing. It counts wrong passwords by address, by device ID, and for the
// common password as a whole. After some free attempts each wrong one doubles the time in which no password
// is checked. Unlike quota.Lockouts it pushes out no counter when it is full. Server.mu guards it.
type lockouts struct {
	locks    map[lockoutKey]*quota.Lockout
	overflow quota.Lockout         // shared by all further keys once locks is full
	places   map[ID][]netip.Prefix // the address pools from which each device has registered
	dirty    bool                  // places has changed since it was saved
}

// lockoutKey is the key of a counter: an address or pool, an ID, or both. The zero value stands for the
// common password.
type lockoutKey struct {
	from netip.Prefix
	id   ID
}

const (
	maxLockouts = 20_000
	lockoutLife = 6 * time.Hour // a lockout is forgotten after this long without a wrong password
	maxPlaces   = 8             // remembered places of one device
)

// penaltyOf returns the penalty for a key. It is mild for an address, since hundreds of devices may be behind one.
func penaltyOf(k lockoutKey, knownPlace bool) quota.Penalty {
	switch {
	case knownPlace:
		return quota.Penalty{Free: 10, Longest: time.Minute}
	case k.id != "":
		return quota.Penalty{Free: 10, Longest: time.Hour}
	case k.from.IsValid():
		return quota.Penalty{Free: 20, Longest: 2 * time.Minute}
	}
	// The common password: all guessers together get some 250 attempts a day, whatever their addresses.
	return quota.Penalty{Free: 100, Longest: 10 * time.Minute}
}

// check reports whether a log-in attempt is allowed now, and if so counts a wrong password.
func (g *lockouts) check(now time.Time, from netip.Addr, id ID, usesCommon, correct bool) bool {
	knownPlace := slices.Contains(g.places[id], pool(from))
	keys := []lockoutKey{{from: hostPrefix(identity.Subscriber(from))}, {id: id}}
	if usesCommon {
		keys = append(keys, lockoutKey{}) // the counter of the password that devices share
	}
	// In a network from which the device has registered before, only its own counter there applies. So
	// guesses from elsewhere can't lock it out.
	if knownPlace {
		keys = []lockoutKey{{pool(from), id}}
	}
	const existingOnly, orCreate = false, true
	for _, k := range keys {
		if l := g.find(k, existingOnly); l != nil && l.Wait(now, penaltyOf(k, knownPlace)) > 0 {
			return false
		}
	}
	for _, k := range keys {
		if !correct {
			g.find(k, orCreate).Fail(now)
		}
	}
	return true
}

// find returns a key's lockout. If there is none it returns nil, or a new one if create is set.
func (g *lockouts) find(k lockoutKey, create bool) *quota.Lockout {
	l := g.locks[k]
	switch {
	case l == nil && len(g.locks) >= maxLockouts:
		return &g.overflow
	case l == nil && create:
		l = &quota.Lockout{}
		g.locks[k] = l
	}
	return l
}

// rememberPlace remembers the place from which a device has proved its identity.
func (g *lockouts) rememberPlace(id ID, from netip.Addr) {
	p, list := pool(from), g.places[id]
	if len(list) > 0 && list[len(list)-1] == p {
		return
	}
	list = append(slices.DeleteFunc(slices.Clone(list), func(o netip.Prefix) bool { return o == p }), p)
	g.places[id], g.dirty = list[max(0, len(list)-maxPlaces):], true
}

// commonLockedUntil returns until when new devices with the common password are refused, or the zero time if
// they aren't.
func (g *lockouts) commonLockedUntil(now time.Time) time.Time {
	if l := g.locks[lockoutKey{}]; l != nil {
		if wait := l.Wait(now, penaltyOf(lockoutKey{}, false)); wait > 0 {
			return now.Add(wait)
		}
	}
	return time.Time{}
}

// forget drops lockouts that are long unused.
func (g *lockouts) forget(now time.Time) {
	maps.DeleteFunc(g.locks, func(_ lockoutKey, l *quota.Lockout) bool { return l.Idle(now) > lockoutLife })
	if g.overflow.Idle(now) > lockoutLife {
		g.overflow = quota.Lockout{}
	}
}

// pool returns the range from which a network gives a device its addresses: a /16, or a /32 for IPv6.
// Mobile networks give a device another address each time.
func pool(a netip.Addr) netip.Prefix {
	bits := 16
	if a.Is6() {
		bits = 32
	}
	p, err := a.Prefix(bits)
	if err != nil {
		return netip.Prefix{}
	}
	return p
}

func hostPrefix(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, a.BitLen()) }
