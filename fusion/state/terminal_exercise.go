package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// exerciseOp tells a terminal of its home site's exercise. The terminal only shows it, and marks nothing
// itself: while cut off it may miss the exercise's end, and would then mark a real call for help.
type exerciseOp struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it has ended
}

// homeExercise is the latest exerciseOp that a terminal has.
type homeExercise struct {
	Name string `cbor:"1,keyasint,omitempty"`
	HLC  uint64 `cbor:"2,keyasint"`
	// Ended is the HLC of the latest end. The next exercise may have the same name.
	Ended uint64 `cbor:"3,keyasint,omitempty"`
}

// aboutExercise is the subject of an exerciseOp in the ledger.
const aboutExercise = "exercise"

func homeExerciseKey() kv.Key { return tPlan.Named("H") }

func (c *change) exerciseToTerminals(name string, units []fusion.Number) {
	if !c.clusterReached(GatherSince) {
		return
	}
	for _, unit := range units {
		id := c.opID("exercise " + name + " to " + unit.String())
		o := op.Op{ID: id, Type: op.ExerciseTold, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: aboutExercise, Stays: true}, exerciseOp{name}, []fusion.Site{unit.Terminal()})
	}
}

func (c *change) takeExercise(x exerciseOp, o *op.Op, _ uint64) error {
	if err := checkLabel("exercise", x.Name); err != nil {
		return err
	}
	if known, _ := kv.Get[homeExercise](c, homeExerciseKey()); o.HLC >= known.HLC {
		known.Name, known.HLC = x.Name, o.HLC
		if x.Name == "" {
			known.Ended = o.HLC
		}
		c.Save(homeExerciseKey(), known)
	}
	return nil
}

// HomeExercise returns the name of the exercise at a terminal's home site, or "" if it knows of none.
func (v *View) HomeExercise() (string, error) {
	x, _, err := kv.Find[homeExercise](v.r, homeExerciseKey())
	return x.Name, err
}

// ExerciseOver reports whether a terminal knows that a message's exercise has ended. It learns only of its home
// site's exercises, and an urgent message may overtake the news that one has begun.
func (v *View) ExerciseOver(m Message, home fusion.Site) (bool, error) {
	if m.Exercise == "" || m.From.Site() != home {
		return false, nil
	}
	x, _, err := kv.Find[homeExercise](v.r, homeExerciseKey())
	endedSince := m.HLC < x.Ended
	replacedSince := m.HLC < x.HLC && m.Exercise != x.Name
	return endedSince || replacedSince, err
}

// receiptFromHome also copies the mark that the home site has given to the terminal's message.
func (c *change) receiptFromHome(x receiptOp, o *op.Op, seq uint64) error {
	if err := c.takeReceipt(x, o, seq); err != nil {
		return err
	}
	if m, there := kv.Get[Message](c, tMessage.OfID(x.Message)); there && m.Exercise == "" && c.homeMark(o) != "" {
		m.Exercise = o.Exercise
		c.saveMessage(m)
	}
	return nil
}

// homeMark returns the mark of the message or alert that an op of the home site is about.
func (c *change) homeMark(o *op.Op) string {
	if !c.clusterReached(GatherSince) || checkLabel("exercise", o.Exercise) != nil {
		return ""
	}
	return o.Exercise
}
