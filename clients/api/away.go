package api

import (
	"context"
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

const (
	awayEvery = 500 * time.Millisecond
	// returnWindow is how long a client may take to try every other node. If it returns within that time, it
	// found none and may stay: a node without new events is better than none.
	returnWindow = 30 * time.Second
	reasonBehind = "behind"
)

// away tells whether clients should continue at another node. The hub's lock guards it.
type away struct {
	on     bool
	sentAt map[*identity.Session]time.Time // when each session was sent away
}

// refuses reports whether a new client is sent to another node.
// It notes when the client was sent away, and sets c.stays if the client has come back within returnWindow.
func (a *away) refuses(c *conn, now time.Time) bool {
	session := c.caller.session
	at, wasSent := a.sentAt[session]
	c.stays = wasSent && now.Sub(at) < returnWindow
	if !a.on || c.stays {
		return false
	}
	a.sentAt[session] = now
	return true
}

// sendAway sends clients to another node whenever this one can't show them new events. It runs until ctx
// ends.
func (h *hub) sendAway(ctx context.Context) {
	for range jobs.Every(ctx, awayEvery) {
		h.dismiss(h.leaving(h.isBehind()), reasonBehind)
	}
}

// leaving switches sending away on or off, and returns the clients that must leave.
func (h *hub) leaving(on bool) (list []*conn) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case on && !h.away.on:
		h.log.Warn("clients are sent to another node: this one cannot show them what is new", "clients", len(h.conns))
	case !on && h.away.on:
		h.log.Info("clients are taken again")
	}
	h.away.on = on
	maps.DeleteFunc(h.away.sentAt, func(_ *identity.Session, at time.Time) bool { return now.Sub(at) >= returnWindow })
	if !on {
		return nil
	}
	for c := range h.conns {
		if !c.stays {
			h.away.sentAt[c.caller.session] = now
			list = append(list, c)
		}
	}
	return list
}
