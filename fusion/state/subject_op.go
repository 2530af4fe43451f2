package state

import (
	"errors"
	"reflect"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// opVersion is the payload version of all types that this program knows.
const opVersion = 1

// opRule is an onOp with functions that decode the payload.
type opRule struct {
	payload reflect.Type
	run     func(c *change, o *op.Op, seq uint64) error
	files   func(*op.Op) ([]Attachment, error)
	brings  func(*op.Op) []string
	claim   func(crossing) op.Claim
	vital   bool
}

func (d onOp[T]) rule() opRule {
	r := opRule{payload: reflect.TypeFor[T](), brings: d.brings, vital: d.vital}
	r.run = func(c *change, o *op.Op, seq uint64) error {
		handle := d.fromSite
		if c.isFromGuest(o) && o.Type != op.AlertChanged && o.Type != op.MessageSent {
			return fusion.E(fusion.NotAllowed, "not_its_home", "terminal %s belongs to another site", o.Origin.Unit())
		}
		if o.Origin.Terminal() {
			handle = d.fromTerminal
		} else if c.isTerminal() {
			handle = d.fromHome
		}
		if handle == nil {
			return errNeedsUpgrade
		}
		x, err := opPayload[T](o)
		if err != nil {
			return err
		}
		return handle(c, x, o, seq)
	}
	r.claim = func(o crossing) op.Claim {
		if d.claim == nil {
			return op.Claim{Class: d.thin}
		}
		var x T
		if command.UnmarshalLoose(o.Payload, &x) != nil {
			return op.Claim{Class: op.Words}
		}
		return d.claim(x, o)
	}
	r.files = func(o *op.Op) ([]Attachment, error) {
		if d.files == nil {
			return nil, nil
		}
		x, err := opPayload[T](o)
		return d.files(x), err
	}
	return r
}

// opPayload decodes the payload of an op. If it has an unknown field, the op waits for an upgrade.
func opPayload[T any](o *op.Op) (T, error) {
	var v T
	err := command.Unmarshal(o.Payload, &v)
	if errors.Is(err, command.ErrUnknownField) {
		return v, errNeedsUpgrade
	}
	if err != nil {
		return v, bad("bad_payload", "the payload of an op of type %d cannot be read", o.Type)
	}
	return v, nil
}

// runOp applies an op. The handlers check that each site speaks only for what belongs to it.
func (c *change) runOp(o *op.Op, seq uint64) error {
	r, known := c.rules.ops[o.Type]
	if !known || o.Version != opVersion {
		return errNeedsUpgrade
	}
	return r.run(c, o, seq)
}

// refsOf returns everything that an applied op has brought for which other ops may wait.
func (c *change) refsOf(o *op.Op) []string {
	if brings := c.rules.ops[o.Type].brings; brings != nil {
		return brings(o)
	}
	return nil
}

// refBy is onOp.brings for an op whose payload names its object.
func refBy[T any](ref func(T) string) func(*op.Op) []string {
	return func(o *op.Op) []string {
		x, _ := opPayload[T](o) // it was read when the op was applied
		return []string{ref(x)}
	}
}

// refByID is onOp.brings for an op whose object has the op's ID.
func refByID(ref func(fusion.ID) string) func(*op.Op) []string {
	return func(o *op.Op) []string { return []string{ref(o.ID)} }
}
