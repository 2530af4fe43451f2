package apply

import (
	"reflect"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// This file turns a subject's OnOp declarations into rules without a type parameter, and applies ops by them.

// opVersion is the payload version of all types that this program knows.
const opVersion = 1

// opRule is an OnOp with functions that decode the payload.
type opRule struct {
	payload reflect.Type
	run     func(c *Change, o *op.Op, seq uint64) error
	files   func(*op.Op) ([]state.Attachment, error)
	brings  func(*op.Op) []string
	claim   func(Crossing) op.Claim
	vital   bool
}

func (d OnOp[T]) rule() opRule {
	r := opRule{payload: reflect.TypeFor[T](), brings: d.Brings, vital: d.Vital}
	r.run = func(c *Change, o *op.Op, seq uint64) error {
		handle := d.FromSite
		if c.isFromGuest(o) && o.Type != op.AlertChanged && o.Type != op.MessageSent {
			return fusion.E(fusion.NotAllowed, "not_its_home", "terminal %s belongs to another site", o.Origin.Unit())
		}
		if o.Origin.Terminal() {
			handle = d.FromTerminal
		} else if c.IsTerminal() {
			handle = d.FromHome
		}
		if handle == nil {
			return state.ErrNeedsUpgrade
		}
		x, err := state.OpPayload[T](o)
		if err != nil {
			return err
		}
		return handle(c, x, o, seq)
	}
	r.claim = func(o Crossing) op.Claim {
		if d.Claim == nil {
			return op.Claim{Class: d.Thin}
		}
		var x T
		if command.UnmarshalLoose(o.Payload, &x) != nil {
			return op.Claim{Class: op.Words}
		}
		return d.Claim(x, o)
	}
	r.files = func(o *op.Op) ([]state.Attachment, error) {
		if d.Files == nil {
			return nil, nil
		}
		x, err := state.OpPayload[T](o)
		return d.Files(x), err
	}
	return r
}

// runOp applies an op. The handlers check that each site speaks only for what belongs to it.
func (c *Change) runOp(o *op.Op, seq uint64) error {
	r, known := c.Rules.ops[o.Type]
	if !known || o.Version != opVersion {
		return state.ErrNeedsUpgrade
	}
	return r.run(c, o, seq)
}

// refsOf returns the references of the objects that an applied op has made known. Other ops may wait for them.
func (c *Change) refsOf(o *op.Op) []string {
	if brings := c.Rules.ops[o.Type].brings; brings != nil {
		return brings(o)
	}
	return nil
}

// RefBy makes an OnOp.Brings for an op whose payload identifies its object.
func RefBy[T any](ref func(T) string) func(*op.Op) []string {
	return func(o *op.Op) []string {
		x, _ := state.OpPayload[T](o) // it was read when the op was applied
		return []string{ref(x)}
	}
}

// RefByID makes an OnOp.Brings for an op whose object has the op's ID.
func RefByID(ref func(fusion.ID) string) func(*op.Op) []string {
	return func(o *op.Op) []string { return []string{ref(o.ID)} }
}
