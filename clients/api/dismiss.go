package api

import (
	"slices"
	"time"
)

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
