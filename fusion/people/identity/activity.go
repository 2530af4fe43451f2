package identity

import "time"

const (
	activityStep = 10 * time.Second // how exactly activity is noted; each note goes to all nodes
	overtimeStep = 15 * time.Minute
)

// NoteActivity records that a person works in a session. A page's own requests don't show that.
func (x *Sessions) NoteActivity(s *Session) {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byKey[s.key] == s && now.Sub(s.active) >= activityStep {
		s.active = now
		x.broadcast([]Saved{s.saved()})
	}
}

// Unattended returns the time since a session's last activity or password.
func (x *Sessions) Unattended(s *Session) time.Duration {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	return min(now.Sub(x.start(s.active)), now.Sub(x.start(s.Created)))
}

// Prolong gives a session that is about to expire a little more time, without a password.
func (x *Sessions) Prolong(s *Session) (prolonged bool) {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byKey[s.key] != s || x.expired(s, now) || x.endOf(s).Sub(now) > overtimeStep/2 {
		return false
	}
	// Other nodes take a new end only together with a later Created.
	s.Created, s.Expires = x.start(s.Created).Add(time.Second), now.Add(overtimeStep)
	x.changed(s)
	return true
}

// InOvertime reports whether a session was prolonged since its user last gave the password.
func (x *Sessions) InOvertime(s *Session) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return s.Expires.Sub(s.Created) > x.cfg.Absolute+time.Minute
}
