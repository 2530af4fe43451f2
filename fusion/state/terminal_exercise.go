package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/kv"
	"github.com/guantong-net/guantong/fusion/ledger"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// exerciseOp tells a terminal of its home site's exercise. The terminal only shows it: if it marked its own words,
// a real call for help would be marked after a cut link has hidden the end.
type exerciseOp struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it has ended
}

// homeExercise is the latest exerciseOp that a terminal has.
type homeExercise struct {
	Name string `cbor:"1,keyasint,omitempty"`
	HLC  uint64 `cbor:"2,keyasint"`
}

func homeExerciseKey() kv.Key { return tPlan.Named("H") }

func (c *change) exerciseToTerminals(name string, units []fusion.Number) {
	if !c.gathers() {
		return
	}
	for _, unit := range units {
		id := c.opID("exercise " + name + " to " + unit.String())
		o := op.Op{ID: id, Type: op.ExerciseTold, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: "exercise", Stays: true}, exerciseOp{name}, []fusion.Site{unit.Terminal()})
	}
}

func (c *change) takeExercise(x exerciseOp, o *op.Op, _ uint64) error {
	if err := checkLabel("exercise", x.Name); err != nil {
		return err
	}
	if known, _ := kv.Get[homeExercise](c, homeExerciseKey()); o.HLC >= known.HLC {
		c.Save(homeExerciseKey(), homeExercise{x.Name, o.HLC})
	}
	return nil
}

// HomeExercise returns the name of the exercise at a terminal's home site, or "" if it knows of none.
func (v *View) HomeExercise() (string, error) {
	x, _, err := kv.Find[homeExercise](v.r, homeExerciseKey())
	return x.Name, err
}

// writtenBeforeExercise reports whether a terminal's message waited for a link while an exercise began. It is real.
func (c *change) writtenBeforeExercise(m Message) bool {
	if m.At == 0 || !c.gathers() || !c.liveTerminal(m.From) {
		return false
	}
	x, _ := exerciseNow(c)
	return m.At < x.Began
}
