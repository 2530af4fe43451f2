package mux

import (
	"crypto/x509"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// A node that has lost its data may be set up as a new site, with a CA of its own. Its former fellows go on calling it.
// Each end notices that, and tells its operator.

const (
	foreignFor = 2 * time.Minute // how long a meeting counts
	maxForeign = 16              // that are remembered
)

// recent remembers some names for a while.
type recent struct {
	mu   sync.Mutex
	seen map[string]time.Time
}

func (r *recent) note(name string, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seen == nil {
		r.seen = make(map[string]time.Time)
	}
	r.expire(now)
	if _, known := r.seen[name]; known || len(r.seen) < maxForeign {
		r.seen[name] = now
	}
}

func (r *recent) forget(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.seen, name)
}

func (r *recent) list(now time.Time) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire(now)
	return slices.Sorted(maps.Keys(r.seen))
}

func (r *recent) expire(now time.Time) {
	maps.DeleteFunc(r.seen, func(_ string, at time.Time) bool { return now.Sub(at) >= foreignFor })
}

// ForeignAnswers lists the addresses of nodes at which a server of another site has lately answered.
func (m *Mux) ForeignAnswers() []string { return m.foreignAnswers.list(time.Now()) }

// ForeignCallers lists the hosts that have lately called this node as one of their own site, and refused its CA.
func (m *Mux) ForeignCallers() []string { return m.foreignCallers.list(time.Now()) }

func (m *Mux) noteAnswer(address string, handshake error) {
	if _, foreign := errors.AsType[x509.UnknownAuthorityError](handshake); foreign {
		m.foreignAnswers.note(address, time.Now())
	} else if handshake == nil {
		m.foreignAnswers.forget(address)
	}
}

// noteCaller reads the alert by its text, since crypto/tls doesn't export the type of a remote one.
func (m *Mux) noteCaller(from net.Addr, protocol string, handshake error) {
	alert, isAlert := errors.AsType[*net.OpError](handshake)
	if !isAlert || alert.Op != "remote error" || !strings.Contains(alert.Err.Error(), "certificate") ||
		!slices.Contains([]string{Greet, Raft}, protocol) {
		return
	}
	if host, _, err := net.SplitHostPort(from.String()); err == nil {
		m.foreignCallers.note(host, time.Now())
	}
}
