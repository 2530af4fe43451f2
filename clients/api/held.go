package api

import "github.com/guantong-net/guantong/fusion/state"

// maxHeldOnConnect is how many held messages a client is told of when it connects.
const maxHeldOnConnect = 200

// sendHeld sends a client the messages that this node has accepted without a quorum, so that it can read them
// now. Messages that the site already has come as events with the same ID.
func (c *conn) sendHeld() {
	list, err := c.server.deps.Held.Messages(maxHeldOnConnect)
	if err != nil {
		c.server.deps.Log.Warn("what is held here cannot be told", "error", err)
		return
	}
	_ = c.server.deps.Record.View(func(v *state.View) error {
		for _, m := range list {
			if _, err := v.Message(m.ID); err != nil { // the site does not have it yet
				const notRefused = ""
				c.live.hold(m, notRefused)
			}
		}
		return nil
	})
}
