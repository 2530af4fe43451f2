package gb28181

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// Visit is a remembered registration. Many recorders register only once and then send only signs of life,
// even if we refuse them.
type Visit struct {
	From netip.Addr `json:"from"`
	At   time.Time  `json:"at"`   // time of the device's last sign of life
	Mark string     `json:"mark"` // derived from the password; a new password ends the registration
}

// Visits stores registrations, so that they survive a restart. Its methods may block.
type Visits interface {
	Load() (map[ID]Visit, error)
	Save(map[ID]Visit) error
}

const (
	visitLife       = 7 * 24 * time.Hour // after this long without a sign of life a device must register again
	saveVisitsEvery = 10 * time.Minute   // time between saves if there are no new registrations
)

// passwordHash identifies a password without revealing it.
func passwordHash(id ID, password string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "gb28181 visit/1\x00%s\x00%s", id, password))
	return hex.EncodeToString(sum[:8])
}

// recordVisit remembers a registration. Called with Server.mu held.
func (s *Server) recordVisit(id ID, from netip.Addr, password string, now time.Time) {
	v := Visit{From: from, At: now, Mark: passwordHash(id, password)}
	old := s.visits[id]
	s.visits[id] = v
	s.visitsDirty = s.visitsDirty || old.From != v.From || old.Mark != v.Mark
}

// isKnownKeepAlive reports whether a request is a keep-alive from a device that has recently registered from
// the same address, with the password that is still valid. Called with Server.mu held.
func (s *Server) isKnownKeepAlive(req *sip.Request, from netip.Addr, now time.Time) bool {
	id := ID(sipstack.User(req.From().Address))
	v, found := s.visits[id]
	remembered := found && v.From == from && now.Sub(v.At) < visitLife
	return remembered && req.Method == sip.MESSAGE && bytes.Contains(req.Body(), []byte("Keepalive")) &&
		v.Mark == passwordHash(id, s.passwordOf(s.configured[id]))
}

// revive registers a remembered device by its keep-alive. It returns nil for any other request.
func (s *Server) revive(req *sip.Request, from netip.Addr, now time.Time) *device {
	s.mu.Lock()
	known := s.isKnownKeepAlive(req, from, now)
	s.mu.Unlock()
	id := ID(sipstack.User(req.From().Address))
	cfg, ok := s.configFor(id)
	if !known || !ok {
		return nil
	}
	d, _, _ := s.admit(id, cfg, req, time.Hour)
	if d == nil {
		return nil
	}
	s.mu.Lock()
	d.registration = sipstack.Registration{} // so that its next REGISTER doesn't look like a restart
	s.mu.Unlock()
	d.queryAll()
	return d
}

func (s *Server) loadVisits() {
	if s.deps.Visits == nil {
		return
	}
	all, err := s.deps.Visits.Load()
	if err != nil {
		s.deps.Log.Warn("GB/T 28181: devices have to register again", "error", err)
		return
	}
	for id, v := range all {
		if len(s.visits) < s.cfg.Accepted && id.Valid() {
			s.visits[id] = v
		}
	}
}

// saveVisits stores the registrations, at once if there are new ones and regularly otherwise.
func (s *Server) saveVisits(now time.Time) {
	s.mu.Lock()
	for id, v := range s.visits {
		if d := s.devices[id]; d != nil && d.online {
			v.At = d.lastHeard
			s.visits[id] = v
		} else if now.Sub(v.At) > visitLife {
			delete(s.visits, id)
		}
	}
	due := s.deps.Visits != nil && (s.visitsDirty || now.Sub(s.visitsSavedAt) > saveVisitsEvery)
	var all map[ID]Visit
	if due {
		s.visitsDirty, s.visitsSavedAt = false, now
		all = maps.Clone(s.visits)
	}
	s.mu.Unlock()
	if due {
		if err := s.deps.Visits.Save(all); err != nil {
			s.deps.Log.Warn("GB/T 28181: registrations are not kept", "error", err)
		}
	}
}
