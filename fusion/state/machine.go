package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ErrUnknownCommand stops the application of the log: the command, or a field of it, comes from a newer
// version and must not be skipped. The node continues as an island until it is upgraded.
var ErrUnknownCommand = errors.New("state: command of a newer version")

// Machine applies commands. It has no state of its own: everything is in the transaction.
type Machine struct {
	version uint32 // the highest cluster version whose commands it knows
	rules   *rulebook
}

// New makes a Machine that knows all commands of this version.
func New() *Machine { return &Machine{version: ClusterVersion, rules: declared} }

// Knows reports whether this version can apply a type of command.
func (m *Machine) Knows(t command.Type) bool { _, ok := m.rules.commands[t]; return ok }

// Action names a type of command as the audit does, such as "group.set". It is empty if the type isn't audited.
func (m *Machine) Action(t command.Type) string { return m.rules.commands[t].audit }

// Check refuses a command that this version can't read. It runs before a command goes into the log: an
// unknown field there would stop every node.
func (m *Machine) Check(cmd command.Command) error {
	r, ok := m.rules.commands[cmd.Type]
	if !ok || cmd.Version != command.Version {
		return bad("unknown_command", "no command of type %d in version %d", cmd.Type, cmd.Version)
	}
	err := r.check(cmd)
	inner, _ := commandsIn(cmd)
	for i := 0; i < len(inner) && err == nil; i++ {
		err = m.Check(inner[i])
	}
	return err
}

// change is the application of one command.
type change struct {
	*kv.Overlay
	rules      *rulebook
	cmd        command.Command
	counters   counters
	ownSite    kv.Memo[Site] // a message reads it many times
	events     []Event
	result     Result // set by finishCommand
	target     string // the object that the audit entry names
	detail     string // further text of the audit entry
	access     access // what the command has changed about an account or a group
	madeObject bool   // the command made an object, which has the command's ID

	circularOf fusion.Site // the author of the circular that is being applied
	byPhone    bool        // the message that is being accepted was written on a phone
}

// Apply applies a command, once per request ID, and returns its result and events. A refusal is a Result.
// After an error (ErrUnknownCommand, or a store that fails) the caller must not commit. The index is the
// command's position in the log; it appears in errors only.
func (m *Machine) Apply(tx kv.Tx, cmd command.Command, index uint64) (Result, []Event, error) {
	res, events, err := m.apply(tx, cmd)
	if err != nil {
		return Result{}, nil, fmt.Errorf("apply command %d (type %d) at index %d: %w", cmd.Version, cmd.Type, index, err)
	}
	return res, events, nil
}

func (m *Machine) apply(tx kv.Tx, cmd command.Command) (Result, []Event, error) {
	if !m.Knows(cmd.Type) || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return Result{}, nil, nil
		}
		return Result{}, nil, ErrUnknownCommand
	}
	c := &change{Overlay: kv.NewOverlay(tx), rules: m.rules, cmd: cmd}
	c.counters, _ = kv.Get[counters](c, tCounters.Key())
	c.adoptEarlierRules()
	firstResult, done := storedResult(c, c.counters, cmd)
	if (done && !c.retriesRefusal()) || c.Failed() != nil {
		return firstResult, nil, c.Failed()
	}
	counts := c.counters
	err := m.rules.commands[cmd.Type].run(c)
	if err == nil {
		c.unblockHandedIn()
		err = c.finishCommand(nil)
	}
	if refusal := (*fusion.Error)(nil); c.Failed() == nil && errors.As(err, &refusal) {
		// Discard the refused command's writes, and store only its refusal.
		c = &change{Overlay: kv.NewOverlay(tx), rules: m.rules, cmd: cmd, counters: counts, target: c.target}
		err = c.finishCommand(refusal)
	}
	if err = cmp.Or(c.Failed(), err); err != nil {
		return Result{}, nil, err
	}
	return c.result, c.events, c.Flush(tx)
}

// finishCommand writes what follows from every command: its audit entry, its outcome, and the counters.
func (c *change) finishCommand(refusal *fusion.Error) error {
	res := Result{}
	if refusal != nil {
		res = Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail}
	} else if len(c.events) > 0 {
		res.Seq = c.counters.Event
	}
	c.audit(res)
	c.result = res
	if !c.rules.commands[c.cmd.Type].repeatable {
		c.storeResult(res)
	}
	c.counters.HLC = max(c.counters.HLC, c.cmd.HLC)
	c.Save(tCounters.Key(), c.counters)
	if refusal != nil {
		return nil
	}
	return c.CheckSize()
}

// emit appends an event with the new state of an object.
func (c *change) emit(kind, objectKey string, data any) {
	c.appendEvent(Event{Type: kind, Key: objectKey, Data: data})
}

// emitDeleted appends an event that says that an object was deleted.
func (c *change) emitDeleted(kind, objectKey string) {
	c.appendEvent(Event{Type: kind, Key: objectKey, Gone: true})
}

func (c *change) appendEvent(e Event) {
	c.counters.Event = c.nextSeq()
	e.Seq, e.At = c.counters.Event, c.at()
	c.events = append(c.events, e)
	c.saveEvent(e)
}

// nextSeq returns the sequence number of the next event. It becomes the revision of the object in that event.
func (c *change) nextSeq() uint64 {
	return max(c.counters.Event+1, c.counters.Provisional.firstEvent())
}

// at returns the wall-clock time that the command carries.
func (c *change) at() Millis { return Millis(c.cmd.At) }

// runBatch applies several commands as one. If one is refused, all are.
func (c *change) runBatch(b BatchChange) error {
	if len(b.Commands) == 0 {
		return fusion.E(fusion.BadRequest, "empty_batch", "a batch holds at least one command")
	}
	for i, inner := range b.Commands {
		if err := c.runInBatch(inner); err != nil {
			if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
				return fusion.E(refusal.Fault, refusal.Reason, "command %d of the batch: %s", i+1, refusal.Detail)
			}
			return err
		}
	}
	return nil
}

func (c *change) runInBatch(cmd command.Command) error {
	if cmd.Type == command.Batch || cmd.ID.IsZero() {
		return fusion.E(fusion.BadRequest, "bad_batch", "an inner command is a batch itself, or has no request ID")
	}
	r, known := c.rules.commands[cmd.Type]
	if !known || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return nil
		}
		return ErrUnknownCommand
	}
	res, done := storedResult(c, c.counters, cmd)
	if done {
		return res.Err()
	}
	cmd.Verdicts, cmd.Jumps = c.cmd.Verdicts, c.cmd.Jumps
	inner := &change{Overlay: c.Overlay, rules: c.rules, cmd: cmd, counters: c.counters}
	if err := r.run(inner); err != nil {
		return err
	}
	if err := inner.finishCommand(nil); err != nil {
		return err
	}
	c.counters = inner.counters
	c.events = append(c.events, inner.events...)
	return nil
}

// commandsIn returns the commands of a batch, without batches: those are refused when it is applied. Any other
// command has none.
func commandsIn(cmd command.Command) ([]command.Command, error) {
	if cmd.Type != command.Batch {
		return nil, nil
	}
	b, err := payload[BatchChange](cmd)
	return slices.DeleteFunc(b.Commands, func(inner command.Command) bool { return inner.Type == command.Batch }), err
}

// Try returns the refusal that the commands would get if they were committed now, one after the other. It
// changes nothing. A preview thus can't differ from the real result.
func (m *Machine) Try(v *View, commands []command.Command) error {
	c := &change{Overlay: kv.NewOverlay(v.r), rules: m.rules}
	c.counters, _ = kv.Get[counters](c, tCounters.Key())
	for _, cmd := range commands {
		if err := c.runInBatch(cmd); err != nil {
			return cmp.Or(c.Failed(), err)
		}
	}
	return cmp.Or(c.Failed(), c.CheckSize())
}
