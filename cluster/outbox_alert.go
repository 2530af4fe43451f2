package cluster

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// raiseAgain proposes a held alert once more after the site has refused it: without its group, and under a new
// ID and stamp. It returns an error only if the outbox must try later.
func (n *Node) raiseAgain(ctx context.Context, refused command.Command) error {
	var a state.Alert
	if refused.Type != command.AlertRaise || command.Unmarshal(refused.Payload, &a) != nil {
		return nil
	}
	if a.Raised == 0 {
		a.Raised = state.Millis(refused.At)
	}
	a.ID, a.Group = fusion.ID{}, 0
	cmd, err := n.Command(command.AlertRaise, refused.ID.Derive("alert again"), refused.By, a.Mended())
	if err != nil {
		return err
	}
	_, err = n.ProposeSaved(ctx, cmd)
	if f := fusion.FaultOf(err); f == fusion.BadRequest || f == fusion.NotAllowed || f == fusion.Conflict {
		return nil // waiting wouldn't help, and would keep the other held commands back
	}
	return err
}
