package api

import (
	"slices"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
)

// A waiting client is told so at each waitEvery. It gives up if it hears nothing for twice as long.
const waitEvery = 3 * time.Second

// stormControl keeps a node serving while thousands of phones connect at once.
type stormControl struct {
	base
	queue *admission.Queue

	overload admission.Overload
}

// awaitTurn holds a client back while the node is busy, and reports whether it is still there. A refusal would only
// cost another TLS handshake.
func (s *stormControl) awaitTurn(ws *websocket.Conn, who *caller, opt socketOptions) bool {
	if !opt.ownOnly || opt.urgent || len(identity.RightsOf(who.User.Roles)) > 0 {
		return true
	}
	turn := s.queue.Enter(who.Unit.Number)
	if turn != nil && s.hasOpenAlert(who.Unit.Number) { // the hub hurries only those who are waiting already
		s.queue.Hurry(who.Unit.Number)
	}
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

// spread is the time over which a crowd should scatter its attempts to return. Every 2 s, as usual, they would
// keep the node busy with handshakes that nobody waits for any more.
func (h *hub) spread() time.Duration {
	const perClient, longest = 6 * time.Millisecond, 30 * time.Second
	return min(time.Duration(h.len()/crowdSize*crowdSize)*perClient, longest)
}

func (s *stormControl) hasOpenAlert(unit fusion.Number) bool {
	open, _ := view(s, (*state.View).OpenAlerts)
	return slices.ContainsFunc(open, func(a state.Alert) bool { return a.Unit == unit })
}

// maxHurried keeps an order to thousands from starting the storm that the queue prevents.
const maxHurried = 200

// hurry lets in those whom an event needs now: a caller for help, a new helper, or the people of an order.
func (s *stormControl) hurry(e state.Event) {
	switch x := e.Data.(type) {
	case state.Alert:
		s.queue.Hurry(x.Unit)
	case state.Member:
		if g, _ := state.Find(s.record, (*state.View).Group, x.Group); !g.Alert.IsZero() {
			s.queue.Hurry(x.Unit)
		}
	case state.RollCall:
		if x.IsOpenOrder() && len(x.Called) <= maxHurried {
			for _, called := range x.Called {
				s.queue.Hurry(called.Unit)
			}
		}
	}
}

// shedSeconds is when a client may repeat a request that was shed.
const shedSeconds = 10

// shed refuses what can wait while the node is overloaded. Staff and people in distress are served.
func (s *stormControl) shed(c *caller) error {
	if !s.overload.On() || c.IsStaff() || s.hasOpenAlert(c.Unit.Number) {
		return nil
	}
	return quota.Wait{Refusal: fusion.E(fusion.Busy, "overloaded", "this node is overloaded; try again later"),
		Seconds: shedSeconds}
}
