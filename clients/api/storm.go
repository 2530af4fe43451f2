package api

import (
	"slices"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// A waiting client is told so at each waitEvery. It gives up if it hears nothing for twice as long.
const waitEvery = 3 * time.Second

// awaitTurn holds a client back while the node is busy, and reports whether it is still there. A refusal would only
// cost another TLS handshake.
func (s *Server) awaitTurn(ws *websocket.Conn, who *caller, opt socketOptions) bool {
	if !opt.ownOnly || opt.urgent || len(identity.RightsOf(who.user.Roles)) > 0 {
		return true
	}
	turn := s.queue.Enter(who.unit.Number)
	for turn != nil {
		frame := waitFrame{"wait", 2 * waitEvery.Milliseconds()}
		if ws.SetWriteDeadline(time.Now().Add(writeWait)) != nil || ws.WriteJSON(frame) != nil {
			return false
		}
		select {
		case <-turn:
			return true
		case <-time.After(waitEvery):
		}
	}
	return true
}

// shedSeconds is when a client may repeat a request that was shed.
const shedSeconds = 10

// shed refuses what can wait while the node is overloaded. Staff, people in distress and their helpers are served.
func (s *Server) shed(c *caller) error {
	if !s.overload.On() || c.isStaff() {
		return nil
	}
	inRescue, err := viewAs(s, c, func(v *state.View, vis *visibility) (bool, error) {
		open, err := v.OpenAlerts()
		return len(vis.helped) > 0 || slices.ContainsFunc(open, func(a state.Alert) bool { return vis.isOwn(a.Unit) }), err
	})
	if inRescue || err != nil {
		return err
	}
	return waitError{fusion.E(fusion.Busy, "overloaded", "this node is overloaded; try again later"), shedSeconds}
}

// Overloaded reports whether the node has lacked CPU for some seconds.
func (s *Server) Overloaded() bool { return s.overload.On() }
