package cluster

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Write commits a command of the server itself. If the state refuses it, the refusal is the error. A zero id
// stands for a new one.
func (n *Node) Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	return n.WriteAs(ctx, t, id, "system", "", payload)
}

// WriteAs is like Write, on behalf of a user. from says where the user is, such as an address.
func (n *Node) WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, from string, payload any) error {
	cmd, err := n.Command(t, id, by, payload)
	if err != nil {
		return err
	}
	cmd.From = from
	res, err := n.Propose(ctx, cmd)
	if err != nil {
		return err
	}
	return res.Err()
}

// WriteOrHold is like Write, for commands that only add something. Without a quorum the command waits in this
// node's outbox, which counts as success.
func (n *Node) WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	cmd, err := n.Command(t, id, "system", payload)
	if err != nil {
		return err
	}
	res, held, err := n.ProposeOrHold(ctx, cmd)
	if err != nil || held {
		return err
	}
	return res.Err()
}
