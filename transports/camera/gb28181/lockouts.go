package gb28181

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
)

// lockouts slows down password guessing. It counts wrong passwords by address, by device ID, and for the
// common password as a whole. After some free attempts each wrong one doubles the time in which no password
// is checked. DESIGN.md explains how known devices are protected from this. Server.mu guards it.
type lockouts struct {
	locks  map[lockoutKey]*lock
	rest   lock // shared by all for whom there was no room
	places map[ID][]netip.Prefix
	dirty  bool // places has changed since it was saved
}

// lockoutKey is the key of a counter: an address or pool, an ID, or both. The zero value stands for the
// common password.
type lockoutKey struct {
	from netip.Prefix
	id   ID
}

// lock counts wrong passwords and stays closed longer after each.
type lock struct {
	wrong int
	last  time.Time
}

// limit says how many wrong passwords are free and how long a lock can stay closed.
type limit struct {
	free int
	most time.Duration
}

const (
	maxLockouts = 20_000        // number of locks
	lockoutLife = 6 * time.Hour // a lock is forgotten after this long without a wrong password
	maxPlaces   = 8             // remembered places of one device
)

// limitOf returns the limit of a lock. It is mild for an address, since hundreds of devices may be behind
// one.
func limitOf(k lockoutKey, known bool) limit {
	switch {
	case known:
		return limit{free: 10, most: time.Minute}
	case k.id != "":
		return limit{free: 10, most: time.Hour}
	case k.from.IsValid():
		return limit{free: 20, most: 2 * time.Minute}
	}
	return limit{free: 100, most: 10 * time.Minute}
}

func (l *lock) until(m limit) time.Time {
	if l.wrong < m.free {
		return time.Time{}
	}
	return l.last.Add(min(m.most, time.Second<<min(l.wrong-m.free, 20)))
}

// check reports whether a password is checked at all, and counts it if it was wrong. common says that the
// device uses the common password.
func (g *lockouts) check(now time.Time, from netip.Addr, id ID, common, right bool) bool {
	known := slices.Contains(g.places[id], pool(from))
	keys := []lockoutKey{{from: whole(identity.Subscriber(from))}, {id: id}}
	if common {
		keys = append(keys, lockoutKey{})
	}
	if known {
		keys = []lockoutKey{{pool(from), id}}
	}
	for _, k := range keys {
		if l := g.lock(k, false); l != nil && now.Before(l.until(limitOf(k, known))) {
			return false
		}
	}
	for _, k := range keys {
		if !right {
			l := g.lock(k, true)
			l.wrong, l.last = l.wrong+1, now
		}
	}
	return true
}

// lock finds a lock. If there is none it returns nil, or a new one if make is set.
func (g *lockouts) lock(k lockoutKey, make bool) *lock {
	l := g.locks[k]
	switch {
	case l == nil && len(g.locks) >= maxLockouts:
		return &g.rest
	case l == nil && make:
		l = &lock{}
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
		if at := l.until(limitOf(lockoutKey{}, false)); now.Before(at) {
			return at
		}
	}
	return time.Time{}
}

// forget drops locks that are long unused.
func (g *lockouts) forget(now time.Time) {
	maps.DeleteFunc(g.locks, func(_ lockoutKey, l *lock) bool { return now.Sub(l.last) > lockoutLife })
	if now.Sub(g.rest.last) > lockoutLife {
		g.rest = lock{}
	}
}

// pool returns the range from which a network gives a device its addresses: a /16, or a /32 for IPv6.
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

func whole(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, a.BitLen()) }
