package identity

import (
	"net/netip"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/quota"
)

const (
	freeTries   = 3               // wrong passwords before the first delay
	longestWait = 5 * time.Minute // longest delay between two tries from an unknown address
	knownWait   = 5 * time.Second // longest delay at an address from which the user has logged in before
	sourceTries = 20              // wrong passwords from one address before it is delayed for all users
	forgetAfter = time.Hour       // failures are forgotten after this time without a new one
	maxTracked  = 20000           // pairs and addresses that are remembered
)

// Throttle delays log-ins after wrong passwords: for each pair of address and user, and for each address over
// all users. Failures at one address never delay another one. At an address from which the user has logged in
// before, the delay is a few seconds at most.
type Throttle struct {
	now   func() time.Time
	mu    sync.Mutex
	pairs *quota.Lockouts[pair]
	known map[pair]time.Time
}

type pair struct{ source, user string } // user "": the address as a whole

// ThrottleConfig has the clock of a Throttle.
type ThrottleConfig struct {
	Now func() time.Time
}

// NewThrottle makes an empty Throttle.
func NewThrottle(cfg ThrottleConfig) *Throttle {
	return &Throttle{now: cfg.Now, pairs: quota.NewLockouts[pair](maxTracked, forgetAfter), known: make(map[pair]time.Time)}
}

// Allow returns how long the address must wait before it may try this user, or 0. The try counts as failed
// until Success is called, so that many simultaneous tries gain nothing.
func (t *Throttle) Allow(source, user string) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	_, known := t.known[pair{source, user}]
	maxDelay := longestWait
	if known {
		maxDelay = knownWait
	}
	wait = t.pairs.Wait(pair{source, user}, now, quota.Penalty{Free: freeTries, Longest: maxDelay})
	if !known {
		wait = max(wait, t.pairs.Wait(pair{source, ""}, now, quota.Penalty{Free: sourceTries, Longest: longestWait}))
	}
	if wait == 0 {
		t.pairs.Fail(pair{source, user}, now)
		t.pairs.Fail(pair{source, ""}, now)
	}
	return wait
}

// Success clears the failures of the pair, and remembers that the user logs in from this address.
func (t *Throttle) Success(source, user string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pairs.Clear(pair{source, user})
	t.pairs.Discount(pair{source, ""})
	if len(t.known) >= maxTracked {
		var oldest pair
		var at time.Time
		for p, seen := range t.known {
			if at.IsZero() || seen.Before(at) {
				oldest, at = p, seen
			}
		}
		delete(t.known, oldest)
	}
	t.known[pair{source, user}] = t.now()
}

// Clear forgets a user's failures at all addresses.
func (t *Throttle) Clear(user string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pairs.ClearFunc(func(p pair) bool { return p.user == user })
}

// Known reports whether the user has logged in from this address since the node started.
func (t *Throttle) Known(source, user string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, ok := t.known[pair{source, user}]
	return ok
}

// ErrWait returns the refusal of a try that came too soon.
func ErrWait(wait time.Duration) error {
	return fusion.E(fusion.Busy, "login_throttled", "too many wrong passwords from here; wait %d s", int(wait.Seconds())+1)
}

// Forgive removes the failure that Allow counted, for a correct password that isn't a complete log-in yet.
func (t *Throttle) Forgive(source, user string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pairs.Undo(pair{source, user}) // the code may follow at once
	t.pairs.Undo(pair{source, ""})
}

// Subscriber returns the address to which limits apply: an IPv4 address itself, or the /64 of an IPv6
// address, which is what one subscriber has.
func Subscriber(a netip.Addr) netip.Addr {
	if a.Is4() {
		return a
	}
	p, err := a.Prefix(64)
	if err != nil {
		return a
	}
	return p.Addr()
}
