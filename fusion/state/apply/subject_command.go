package apply

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Class says what happens to a command that can't reach the site's log, or is lost from it in a recovery.
type Class uint8

// The classes of commands.
const (
	// Defining commands, such as those on rights, depend on the site's current state. They need a quorum, and
	// after a recovery the operators are told to make them again.
	Defining Class = iota
	// Housekeeping commands are made by the site itself. They need a quorum, and nobody needs to hear of a lost one.
	Housekeeping
	// Holdable commands are people's work, such as a message or a warning. A node without a quorum carries them out,
	// and holds them in its outbox. After a recovery they are proposed again.
	Holdable
	// FollowUp commands record what the site does about that work, such as sending a text. They are held too, so that
	// the text isn't sent twice. Nobody needs to hear of a refused one.
	FollowUp
	// Passing commands, such as locations, are soon outdated. A node without a quorum applies them, and keeps none.
	Passing
)

// NeedsQuorum reports whether a node refuses such commands while it is cut off from its site.
func (c Class) NeedsQuorum() bool { return c == Defining || c == Housekeeping }

// IsKept reports whether such commands must reach the site's record, however late.
func (c Class) IsKept() bool { return c == Holdable || c == FollowUp }

// ClassOf returns the class of a command. A batch is holdable if all its commands are kept, or if it opens a
// temporary group for a node without a quorum.
func (m *Machine) ClassOf(cmd command.Command) Class {
	inner, _ := commandsIn(cmd) // a batch that can't be read is refused when it is applied
	isNotKept := func(x command.Command) bool { return !m.ClassOf(x).IsKept() }
	if len(inner) > 0 && (!slices.ContainsFunc(inner, isNotKept) || opensStandInGroup(inner)) {
		return Holdable
	}
	if makesWarningAuthor(cmd) {
		return FollowUp
	}
	return m.commands[cmd.Type].class
}

// makesWarningAuthor reports whether the site makes the unit in whose name it warns people. Its first warning may
// come on a night without a quorum.
func makesWarningAuthor(cmd command.Command) bool {
	if cmd.Type != command.UnitSet || cmd.By != "system" {
		return false
	}
	u, err := Payload[state.Unit](cmd)
	return err == nil && u.Revision == 0 && u.Kind == state.GatewayUnit && u.Name == state.WarningAuthor
}

// commandRule is an OnCommand with functions that decode the payload.
type commandRule struct {
	payload reflect.Type
	run     func(*Change) error
	check   func(command.Command) error  // fails if this version can't read the payload
	since   func(command.Command) uint32 // see Machine.Since
	files   func(command.Command) ([]string, error)
	audit   string
	class   Class
	reserve func(command.Command) ReserveUse

	repeatable bool
}

func (d OnCommand[T]) rule() commandRule {
	r := commandRule{payload: reflect.TypeFor[T](), audit: d.Audit, class: d.Class, reserve: d.Reserve}
	r.repeatable = d.Repeatable
	r.run = func(c *Change) error {
		x, err := Payload[T](c.Cmd)
		if err != nil {
			return err
		}
		return d.Run(c, x)
	}
	r.check = func(cmd command.Command) error {
		_, err := Payload[T](cmd)
		return err
	}
	r.since = func(cmd command.Command) uint32 {
		isNew := d.IsNew
		if !isNew && d.UsesNew != nil {
			x, err := Payload[T](cmd)
			isNew = err == nil && d.UsesNew(x)
		}
		if isNew {
			return state.ClusterVersion
		}
		return 0
	}
	r.files = func(cmd command.Command) ([]string, error) {
		if d.Files == nil {
			return nil, nil
		}
		x, err := Payload[T](cmd)
		return d.Files(x), err
	}
	return r
}

// Payload decodes a command's payload. An unknown field gives ErrUnknownCommand, which stops the node.
func Payload[T any](cmd command.Command) (T, error) {
	var v T
	err := command.Unmarshal(cmd.Payload, &v)
	if errors.Is(err, command.ErrUnknownField) {
		return v, fmt.Errorf("%w: %w", ErrUnknownCommand, err)
	}
	if err != nil {
		return v, refuse.Bad("bad_payload", "the payload of command type %d cannot be read", cmd.Type)
	}
	return v, nil
}
