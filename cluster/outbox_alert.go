package cluster

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// retryIfAlert proposes a held alert once more after the site has refused it: without its group, and under a
// new ID and stamp. It returns an error only if the outbox must try later.
func (n *Node) retryIfAlert(ctx context.Context, refused command.Command) error {
	var a state.Alert
	if refused.Type != command.AlertRaise || command.Unmarshal(refused.Payload, &a) != nil {
		return nil
	}
	if a.Raised == 0 {
		a.Raised = state.Millis(refused.At)
	}
	a.ID, a.Group = fusion.ID{}, 0
	// Mended drops the details that the record would refuse. The ID is derived, so a repeat is applied only
	// once.
	cmd, err := n.Command(command.AlertRaise, refused.ID.Derive("alert again"), refused.By, a.Mended())
	if err != nil {
		return err
	}
	_, err = n.ProposeSaved(ctx, cmd)
	if isFinalRefusal(err) {
		return nil // waiting wouldn't help, and would keep the other held commands back
	}
	return err
}
