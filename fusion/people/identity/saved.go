package identity

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Saved is a session in the form that survives a restart and is sent to other nodes. It contains the hash of
// the token, not the token.
type Saved struct {
	Key     []byte    `json:"key"` // SHA-256 of the token
	User    string    `json:"user"`
	Phone   fusion.ID `json:"phone,omitzero"` // see Session
	Epoch   uint64    `json:"epoch"`          // a counter of the user that is raised to end their older sessions
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires"`
	Seen    time.Time `json:"seen"`
	Active  time.Time `json:"active,omitzero"` // see Sessions.NoteActivity
	// Ended says why it was ended on purpose. Then it is over in every epoch below Epoch.
	Ended string `json:"ended,omitempty"`
}

// tombstone remembers a session that was ended on purpose. A session in a later epoch is still valid: its
// user has given a password since. (A user's epoch rises with each change of password.)
type tombstone struct {
	user    string
	reason  string
	epoch   uint64 // the first epoch in which the session is valid
	expires time.Time
}

const (
	anyEpoch     = ^uint64(0)      // in a tombstone: the session is over in every epoch
	maxTextLen   = 64              // octets of a user name or a reason
	maxClockSkew = 5 * time.Minute // how far a node's clock may be ahead of ours
)

// Share sets the function that sends changes to other nodes. It is called with the lock of Sessions held, so
// it must neither block nor call back.
func (x *Sessions) Share(broadcast func([]Saved)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.broadcast = broadcast
}

// Changes counts log-ins, ends and renewals. If it has grown, the sessions should be saved again.
func (x *Sessions) Changes() uint64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.changes
}

// Save lists all sessions, including those that were ended on purpose.
func (x *Sessions) Save() []Saved {
	x.mu.Lock()
	defer x.mu.Unlock()
	list := make([]Saved, 0, len(x.byKey)+len(x.tombstones))
	for _, s := range x.byKey {
		list = append(list, s.saved())
	}
	for key, e := range x.tombstones {
		list = append(list, e.saved(key))
	}
	return list
}

// SavedOf returns one session as Save lists it.
func (x *Sessions) SavedOf(s *Session) Saved {
	x.mu.Lock()
	defer x.mu.Unlock()
	return s.saved()
}

func (s *Session) saved() Saved {
	return Saved{Key: slices.Clone(s.key[:]), User: s.User, Phone: s.Phone, Epoch: s.Epoch, Created: s.Created,
		Expires: s.Expires, Seen: s.lastUsed, Active: s.active}
}

func (e tombstone) saved(key [32]byte) Saved {
	return Saved{Key: slices.Clone(key[:]), User: e.user, Epoch: e.epoch, Expires: e.expires, Ended: e.reason}
}

// Merge adds saved sessions, or those of another node, and passes on what is new. They may come in any order
// and repeatedly; malformed, expired and excess ones are ignored. An end counts for all epochs below its own;
// otherwise the latest epoch and use count. Each request still checks the user's epoch.
func (x *Sessions) Merge(list []Saved) {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	var fresh []Saved
	for _, v := range list {
		var key [32]byte
		copy(key[:], v.Key)
		if len(v.Key) != len(key) || len(v.User) > maxTextLen || len(v.Ended) > maxTextLen {
			continue
		}
		// Another node's clock can't extend a session for long.
		if latest := now.Add(x.cfg.Absolute + maxClockSkew); v.Expires.After(latest) {
			v.Expires = latest
		}
		if !now.Before(x.latestEnd(v.Expires)) {
			continue
		}
		var changed bool
		if v.Ended != "" {
			changed = x.mergeEnd(key, v)
		} else {
			changed = x.mergeSession(key, v, now)
		}
		if changed {
			fresh = append(fresh, v)
		}
	}
	if len(fresh) > 0 {
		x.broadcast(fresh)
	}
}

func (x *Sessions) mergeEnd(key [32]byte, v Saved) (changed bool) {
	old, ok := x.tombstones[key]
	if ok && old.epoch >= v.Epoch {
		return false
	}
	s := x.byKey[key]
	if s != nil && s.Expires.After(v.Expires) {
		v.Expires = s.Expires // the node that ended it didn't know that it was extended
	}
	x.addTombstone(key, tombstone{user: v.User, reason: v.Ended, epoch: v.Epoch, expires: v.Expires})
	if s != nil && s.epoch() < v.Epoch {
		x.forget(s, v.Ended)
	}
	x.changes++
	return true
}

func (x *Sessions) mergeSession(key [32]byte, v Saved, now time.Time) (changed bool) {
	if e, ok := x.tombstones[key]; ok && (v.Epoch < e.epoch || e.epoch == anyEpoch) {
		return false
	}
	if v.Seen.After(now) {
		v.Seen = now
	}
	s := x.byKey[key]
	if s == nil {
		s = &Session{User: v.User, Phone: v.Phone, Epoch: v.Epoch, Created: v.Created, Expires: v.Expires,
			lastUsed: v.Seen, broadcastUse: v.Seen, active: v.Active, key: key, life: newLifetime()}
		if x.expired(s, now) || len(x.byKey) >= x.cfg.Total {
			return false
		}
		x.add(s)
		x.changes++
		return true
	}
	if s.User != v.User {
		return false
	}
	// Compare Created, not Expires: Merge caps Expires by our own clock, so it could move with every message.
	extended := v.Created.After(s.Created)
	if extended {
		s.Created, s.Expires = v.Created, v.Expires
	}
	changed = extended || v.Epoch > s.Epoch || v.Seen.Sub(s.broadcastUse) >= useBroadcastInterval
	s.Epoch = max(s.Epoch, v.Epoch)
	if v.Seen.After(s.lastUsed) {
		s.lastUsed = v.Seen
	}
	if v.Active.After(s.active) {
		s.active, changed = v.Active, true
	}
	if changed {
		s.broadcastUse = s.lastUsed
		x.changes++
	}
	return changed
}

// endBelowEpoch ends a session at every node, for all epochs below the given one.
func (x *Sessions) endBelowEpoch(s *Session, epoch uint64, reason string) {
	if x.byKey[s.key] != s {
		return
	}
	x.forget(s, reason)
	e := tombstone{user: s.User, reason: reason, epoch: epoch, expires: s.Expires}
	x.addTombstone(s.key, e)
	x.broadcast([]Saved{e.saved(s.key)})
}

// addTombstone keeps a tombstone until the session would have expired. If there are too many, one eighth of
// them is dropped: those that expire first.
func (x *Sessions) addTombstone(key [32]byte, e tombstone) {
	if len(x.tombstones) >= 2*x.cfg.Total {
		x.sweepTombstones(x.cfg.Now())
	}
	if len(x.tombstones) >= 2*x.cfg.Total {
		var times []time.Time
		for _, old := range x.tombstones {
			times = append(times, x.latestEnd(old.expires))
		}
		slices.SortFunc(times, time.Time.Compare)
		x.sweepTombstones(times[len(times)/8])
	}
	x.tombstones[key] = e
	x.saveSoon.Store(true) // a crash must not undo a log-out
}

func (x *Sessions) sweepTombstones(now time.Time) {
	maps.DeleteFunc(x.tombstones, func(_ [32]byte, e tombstone) bool { return !now.Before(x.latestEnd(e.expires)) })
}
