package api

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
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

// All phones open the same address. A node with a crowd therefore asks idle ones to move to its emptier fellows.
const (
	balanceEvery = 5 * time.Second // an idle phone gets a ping in this time
	maxMoves     = 100             // to one node in a round, since each costs it handshakes
	askAgainIn   = 5 * time.Minute // the phone may be unable to reach that node
)

func (h *hub) balance(ctx context.Context) {
	for now := range jobs.Every(ctx, balanceEvery) {
		if h.onlyNode.Load() || h.len() <= crowdSize {
			continue
		}
		targets := movesFrom(h.len(), h.announced())
		for _, c := range h.all() {
			if len(targets) > 0 && c.events.ownOnly && c.pace.idle() && now.Sub(c.askedToMove) > askAgainIn {
				c.moveTo.Store(&targets[0])
				c.askedToMove, targets = now, targets[1:]
			}
		}
	}
}

// movesFrom returns a node's URL for each client that should move there. It evens out only a part of each difference,
// because the last round's moves may not be counted yet.
func movesFrom(clients int, nodes []wire.NodeState) (targets []string) {
	for _, n := range nodes {
		fit := !n.Here && n.Reachable && n.State == "serving" && n.URL != "" && n.Status != nil
		if !fit || slices.ContainsFunc(n.Status.Degraded, shunsClients) {
			continue
		}
		if surplus := clients - n.Status.Consoles; surplus > clients/10 {
			targets = append(targets, slices.Repeat([]string{n.URL}, min(surplus/(2*len(nodes)), maxMoves))...)
		}
	}
	return targets
}

func shunsClients(trouble string) bool {
	return slices.Contains([]string{"overloaded", "on_battery", "text_soon", "text_only", "stop_soon", "disk_full"}, trouble)
}

// Many clients are disconnected in turns, since a thousand handshakes at once would keep the other nodes
// busy for seconds.
const (
	maxAtOnce = 15 // up to this many clients go at once
	turnSize  = 5  // clients in one turn, unless there would be too many turns
	maxTurns  = 80
	turnPause = 50 * time.Millisecond
	headStart = time.Second // for clients in conversations, which also have to set up their speech again
)

// turn is some clients that are sent away together, after a pause.
type turn[C any] struct {
	pause   time.Duration
	clients []C
}

// dismiss disconnects clients. Each is served until its turn.
func (h *hub) dismiss(all []*conn, why string) {
	for _, t := range turns(all, func(c *conn) bool { return c.speech.Busy() }, h.onlyNode.Load()) {
		time.Sleep(t.pause)
		for _, c := range t.clients {
			c.close(why)
		}
	}
}

// turns divides the clients. Those in conversations go first. If the node is alone, all go at once.
func turns[C any](all []C, inConversation func(C) bool, lone bool) (list []turn[C]) {
	if lone || len(all) <= maxAtOnce {
		return []turn[C]{{clients: all}}
	}
	var busy, idle []C
	for _, c := range all {
		if inConversation(c) {
			busy = append(busy, c)
		} else {
			idle = append(idle, c)
		}
	}
	size, pause := max(turnSize, (len(all)+maxTurns-1)/maxTurns), time.Duration(0)
	for _, part := range [][]C{busy, idle} {
		for clients := range slices.Chunk(part, size) {
			list = append(list, turn[C]{pause, clients})
			pause = turnPause
		}
		if len(list) > 0 {
			pause = headStart
		}
	}
	return list
}
