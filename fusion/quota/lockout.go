package quota

import (
	"maps"
	"sync"
	"time"
)

// Penalty says what wrong passwords cost. After the free ones the wait is 1 s, and it doubles with each further one.
type Penalty struct {
	Free    int
	Longest time.Duration
}

// Lockout counts the wrong passwords of one guesser. The zero Lockout has none.
type Lockout struct {
	failures         int
	last, beforeLast time.Time
}

// Fail counts a wrong password.
func (l *Lockout) Fail(now time.Time) { l.failures, l.last, l.beforeLast = l.failures+1, now, l.last }

// Wait returns how long no password may be checked, or 0.
func (l Lockout) Wait(now time.Time, p Penalty) time.Duration {
	if l.failures == 0 || l.failures < p.Free {
		return 0
	}
	const maxDoublings = 20 // 12 days; more could overflow
	return max(0, min(p.Longest, time.Second<<min(l.failures-p.Free, maxDoublings))-now.Sub(l.last))
}

// Idle returns the time since the last wrong password.
func (l Lockout) Idle(now time.Time) time.Duration { return now.Sub(l.last) }

// Lockouts has a Lockout for each key, such as an address and a user. It is safe for concurrent use.
type Lockouts[K comparable] struct {
	maxKeys     int
	forgetAfter time.Duration

	mu    sync.Mutex
	byKey map[K]Lockout
}

// NewLockouts makes Lockouts that forget a key after a time without a wrong password.
func NewLockouts[K comparable](maxKeys int, forgetAfter time.Duration) *Lockouts[K] {
	return &Lockouts[K]{maxKeys: maxKeys, forgetAfter: forgetAfter, byKey: make(map[K]Lockout)}
}

// Wait returns how long no password may be checked for a key, or 0.
func (t *Lockouts[K]) Wait(key K, now time.Time, p Penalty) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byKey[key].Wait(now, p)
}

// Fail counts a wrong password.
func (t *Lockouts[K]) Fail(key K, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l, ok := t.byKey[key]
	if !ok && len(t.byKey) >= t.maxKeys {
		t.makeRoom(now)
	}
	if l.Idle(now) > t.forgetAfter {
		l.failures = 0
	}
	l.Fail(now)
	t.byKey[key] = l
}

// makeRoom removes old keys. If there are none, it removes the key with the fewest failures among a few.
func (t *Lockouts[K]) makeRoom(now time.Time) {
	const sampleSize = 64
	var weakest K
	least, sampled := 0, 0
	for key, l := range t.byKey {
		if l.Idle(now) > t.forgetAfter {
			delete(t.byKey, key)
			continue
		}
		if sampled == 0 || l.failures < least {
			weakest, least = key, l.failures
		}
		if sampled++; sampled == sampleSize {
			break
		}
	}
	if len(t.byKey) >= t.maxKeys {
		delete(t.byKey, weakest)
	}
}

// Undo takes back the latest Fail, with its wait.
func (t *Lockouts[K]) Undo(key K) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.byKey[key]; l.failures > 0 {
		l.failures, l.last = l.failures-1, l.beforeLast
		t.byKey[key] = l
	}
}

// Discount counts one wrong password less. The wait still begins at the latest Fail.
func (t *Lockouts[K]) Discount(key K) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.byKey[key]; l.failures > 0 {
		l.failures--
		t.byKey[key] = l
	}
}

// Clear forgets a key.
func (t *Lockouts[K]) Clear(key K) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.byKey, key)
}

// ClearFunc forgets the keys that match.
func (t *Lockouts[K]) ClearFunc(match func(K) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.byKey, func(key K, _ Lockout) bool { return match(key) })
}
