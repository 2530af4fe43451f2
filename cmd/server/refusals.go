package server

import (
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// refusalsAt picks the messages from the held commands that the site refuses.
func refusalsAt(node *cluster.Node) inbox.Refusals {
	return func(tell func(state.Message, string)) (cancel func()) {
		return node.WatchRefusals(func(cmd command.Command, reason string) {
			if m, err := state.MessageOf(cmd); err == nil {
				m.Exercise, _ = state.Find(node, (*state.View).ExerciseOfMessage, m) // in doubt it is real
				tell(m, reason)
			}
		})
	}
}
