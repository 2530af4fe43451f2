package apply

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ErrUnknownCommand stops the application of the log: the command, or a field of it, comes from a newer
// version and must not be skipped. The node continues as an island until it is upgraded.
var ErrUnknownCommand = errors.New("state: command of a newer version")

// Knows reports whether this version can apply a type of command.
func (m *Machine) Knows(t command.Type) bool { _, ok := m.commands[t]; return ok }

// Action names a type of command as the audit does, such as "group.set". It is empty if the type isn't audited.
func (m *Machine) Action(t command.Type) string { return m.commands[t].audit }

// Check refuses a command that this version can't read. It runs before a command goes into the log: an
// unknown field there would stop every node.
func (m *Machine) Check(cmd command.Command) error {
	r, ok := m.commands[cmd.Type]
	if !ok || cmd.Version != command.Version {
		return refuse.Bad("unknown_command", "no command of type %d in version %d", cmd.Type, cmd.Version)
	}
	err := r.check(cmd)
	inner, _ := commandsIn(cmd)
	for i := 0; i < len(inner) && err == nil; i++ {
		err = m.Check(inner[i])
	}
	return err
}

// Change is the application of one command.
type Change struct {
	*kv.Overlay
	Rules      *Machine
	Cmd        command.Command
	Counters   state.Counters
	ownSite    kv.Memo[state.Site] // a message reads it many times
	events     []state.Event
	result     state.Result // set by finishCommand
	Target     string       // the object that the audit entry names
	Detail     string       // further text of the audit entry
	Access     access       // what the command has changed about an account or a group
	MadeObject bool         // the command made an object, which has the command's ID

	circularOf fusion.Site // the author of the circular that is being applied
	byPhone    bool        // the message that is being accepted was written on a phone
}

// Apply applies a command, once per request ID, and returns its result and events. A refusal is a Result.
// After an error (ErrUnknownCommand, or a store that fails) the caller must not commit. The index is the
// command's position in the log; it appears in errors only.
func (m *Machine) Apply(tx kv.Tx, cmd command.Command, index uint64) (state.Result, []state.Event, error) {
	res, events, err := m.apply(tx, cmd)
	if err != nil {
		return state.Result{}, nil, fmt.Errorf("apply command %d (type %d) at index %d: %w", cmd.Version, cmd.Type,
			index, err)
	}
	return res, events, nil
}

func (m *Machine) apply(tx kv.Tx, cmd command.Command) (state.Result, []state.Event, error) {
	if !m.Knows(cmd.Type) || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return state.Result{}, nil, nil
		}
		return state.Result{}, nil, ErrUnknownCommand
	}
	c := &Change{Overlay: kv.NewOverlay(tx), Rules: m, Cmd: cmd}
	c.Counters, _ = kv.Get[state.Counters](c, table.Counters.Key())
	c.adoptEarlierRules()
	firstResult, done := storedResult(c, c.Counters, cmd)
	if (done && !c.retriesRefusal()) || c.Failed() != nil {
		return firstResult, nil, c.Failed()
	}
	counts := c.Counters
	err := m.commands[cmd.Type].run(c)
	if err == nil {
		c.unblockHandedIn()
		err = c.finishCommand(nil)
	}
	if refusal := (*fusion.Error)(nil); c.Failed() == nil && errors.As(err, &refusal) {
		// Discard the refused command's writes, and store only its refusal.
		c = &Change{Overlay: kv.NewOverlay(tx), Rules: m, Cmd: cmd, Counters: counts, Target: c.Target}
		err = c.finishCommand(refusal)
	}
	if err = cmp.Or(c.Failed(), err); err != nil {
		return state.Result{}, nil, err
	}
	return c.result, c.events, c.Flush(tx)
}

// finishCommand writes what follows from every command: its audit entry, its outcome, and the counters.
func (c *Change) finishCommand(refusal *fusion.Error) error {
	res := state.Result{}
	if refusal != nil {
		res = state.Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail}
	} else if len(c.events) > 0 {
		res.Seq = c.Counters.Event
	}
	c.audit(res)
	c.result = res
	if !c.Rules.commands[c.Cmd.Type].repeatable {
		c.storeResult(res)
	}
	c.Counters.HLC = max(c.Counters.HLC, c.Cmd.HLC)
	c.Save(table.Counters.Key(), c.Counters)
	if refusal != nil {
		return nil
	}
	return c.CheckSize()
}

// Emit appends an event with the new state of an object.
func (c *Change) Emit(kind, objectKey string, data any) {
	c.appendEvent(state.Event{Type: kind, Key: objectKey, Data: data})
}

// EmitDeleted appends an event that says that an object was deleted.
func (c *Change) EmitDeleted(kind, objectKey string) {
	c.appendEvent(state.Event{Type: kind, Key: objectKey, Gone: true})
}

func (c *Change) appendEvent(e state.Event) {
	c.Counters.Event = c.NextSeq()
	e.Seq, e.At = c.Counters.Event, c.At()
	c.events = append(c.events, e)
	c.saveEvent(e)
}

// NextSeq returns the sequence number of the next event. It becomes the revision of the object in that event.
func (c *Change) NextSeq() uint64 {
	return max(c.Counters.Event+1, c.Counters.Provisional.FirstEvent())
}

// At returns the wall-clock time that the command carries.
func (c *Change) At() state.Millis { return state.Millis(c.Cmd.At) }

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

// commandsIn returns the commands of a batch, without batches: those are refused when it is applied. Any other
// command has none.
func commandsIn(cmd command.Command) ([]command.Command, error) {
	if cmd.Type != command.Batch {
		return nil, nil
	}
	b, err := Payload[state.BatchChange](cmd)
	return slices.DeleteFunc(b.Commands, func(inner command.Command) bool { return inner.Type == command.Batch }), err
}

// Try returns the refusal that the commands would get if they were committed now, one after the other. It
// changes nothing. A preview thus can't differ from the real result.
func (m *Machine) Try(v *state.View, commands []command.Command) error {
	c := &Change{Overlay: kv.NewOverlay(v.Reader()), Rules: m}
	c.Counters, _ = kv.Get[state.Counters](c, table.Counters.Key())
	for _, cmd := range commands {
		if err := c.RunInBatch(cmd); err != nil {
			return cmp.Or(c.Failed(), err)
		}
	}
	return cmp.Or(c.Failed(), c.CheckSize())
}

// Machine applies commands by the declarations of all subjects. It has no state of its own: everything is in the
// transaction.
type Machine struct {
	commands map[command.Type]commandRule
	ops      map[op.Type]opRule
	events   Events
	again    Resenders
	holders  []fileHolder
	expiries []Expiry
	On       Hooks

	version uint32       // the highest cluster version whose commands it knows
	earlier EarlierRules // nil unless the command is from the log of an earlier release
}

// NewMachine makes the machine for some subjects. It panics if two subjects declare the same thing.
func NewMachine(subjects ...Subject) *Machine {
	m := &Machine{
		version:  state.ClusterVersion,
		commands: map[command.Type]commandRule{}, ops: map[op.Type]opRule{}, events: Events{}, again: Resenders{},
	}
	var retention []Expiry
	for _, s := range subjects {
		for t, x := range s.Commands {
			declare(m.commands, t, x.rule())
		}
		for t, x := range s.Ops {
			declare(m.ops, t, x.rule())
		}
		for name, decode := range s.Events {
			declare(m.events, name, decode)
		}
		for kind, resend := range s.Again {
			declare(m.again, kind, resend)
		}
		if s.Hooks != nil {
			s.Hooks(&m.On)
		}
		if s.Holder != nil {
			m.holders = append(m.holders, s.Holder)
		}
		if s.Lifetimes.Run != nil {
			m.expiries = append(m.expiries, s.Lifetimes)
		}
		if s.Retention.Run != nil {
			retention = append(retention, s.Retention)
		}
	}
	m.expiries = append(m.expiries, retention...)
	return m
}

func declare[K comparable, V any](all map[K]V, key K, v V) {
	if _, twice := all[key]; twice {
		panic(fmt.Sprintf("state: %v is declared twice", key))
	}
	all[key] = v
}

// View makes a view of a state.
func (m *Machine) View(r kv.Reader) *state.View { return state.NewView(r, m) }

// View shows the state with all that the command has written so far.
func (c *Change) View() *state.View { return c.Rules.View(c.Overlay) }
