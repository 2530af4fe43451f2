package apply

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Machine applies commands by the declarations of all subjects. It has no state: everything is in the transaction.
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

// ErrUnknownCommand stops the application of the log: the command, or a field of it, comes from a newer
// version and must not be skipped. The node continues as an island until it is upgraded.
var ErrUnknownCommand = errors.New("state: command of a newer version")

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
	countersBefore := c.Counters
	err := m.commands[cmd.Type].run(c)
	if err == nil {
		c.unblockHandedIn()
		m.On.Finishing.Run(c, c.events)
		err = c.finishCommand(nil)
	}
	if refusal := (*fusion.Error)(nil); c.Failed() == nil && errors.As(err, &refusal) {
		// Discard the refused command's writes, and store only its refusal.
		c = &Change{Overlay: kv.NewOverlay(tx), Rules: m, Cmd: cmd, Counters: countersBefore, Target: c.Target}
		err = c.finishCommand(refusal)
	}
	if err = cmp.Or(c.Failed(), err); err != nil {
		return state.Result{}, nil, err
	}
	return c.result, c.events, c.Flush(tx)
}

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

// Try returns the refusal that the commands would get if they were committed now, one after the other. It
// changes nothing. A preview thus can't differ from the real result.
func (m *Machine) Try(v *state.View, commands []command.Command) error {
	_, err := m.After(v.Reader(), commands)
	return err
}

// After implements state.Rules.
func (m *Machine) After(r kv.Reader, commands []command.Command) (*state.View, error) {
	c := &Change{Overlay: kv.NewOverlay(r), Rules: m}
	c.Counters, _ = kv.Get[state.Counters](c, table.Counters.Key())
	for _, cmd := range commands {
		if err := c.RunInBatch(cmd); err != nil {
			return nil, cmp.Or(c.Failed(), err)
		}
	}
	return c.View(), cmp.Or(c.Failed(), c.CheckSize())
}

// View makes a view of a state.
func (m *Machine) View(r kv.Reader) *state.View { return state.NewView(r, m) }
