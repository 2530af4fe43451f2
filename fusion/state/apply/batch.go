package apply

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// runBatch applies several commands as one. If one is refused, all are.
func (c *Change) runBatch(b state.BatchChange) error {
	if len(b.Commands) == 0 {
		return fusion.E(fusion.BadRequest, "empty_batch", "a batch holds at least one command")
	}
	for i, inner := range b.Commands {
		if err := c.RunInBatch(inner); err != nil {
			if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
				return fusion.E(refusal.Fault, refusal.Reason, "command %d of the batch: %s", i+1, refusal.Detail)
			}
			return err
		}
	}
	return nil
}

// RunInBatch applies a command as part of the current one, with its own request ID, outcome and audit entry.
func (c *Change) RunInBatch(cmd command.Command) error {
	if cmd.Type == command.Batch || cmd.ID.IsZero() {
		return fusion.E(fusion.BadRequest, "bad_batch", "an inner command is a batch itself, or has no request ID")
	}
	r, known := c.Rules.commands[cmd.Type]
	if !known || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return nil
		}
		return ErrUnknownCommand
	}
	res, done := storedResult(c, c.Counters, cmd)
	if done {
		return res.Err()
	}
	cmd.Verdicts, cmd.Jumps = c.Cmd.Verdicts, c.Cmd.Jumps
	inner := &Change{Overlay: c.Overlay, Rules: c.Rules, Cmd: cmd, Counters: c.Counters}
	if err := r.run(inner); err != nil {
		return err
	}
	if err := inner.finishCommand(nil); err != nil {
		return err
	}
	c.Counters = inner.Counters
	c.events = append(c.events, inner.events...)
	return nil
}

// commandsIn returns the commands of a batch, or nil for any other command. It leaves out nested batches, which
// RunInBatch refuses.
func commandsIn(cmd command.Command) ([]command.Command, error) {
	if cmd.Type != command.Batch {
		return nil, nil
	}
	b, err := Payload[state.BatchChange](cmd)
	return slices.DeleteFunc(b.Commands, func(inner command.Command) bool { return inner.Type == command.Batch }), err
}
