package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// An inject is a scripted event of an exercise: a message or an alert that comes at a planned time in a unit's name.

func (c *Change) planInjects(x state.Exercise, list []state.Inject) error {
	if len(list) > state.MaxInjects {
		return refuse.Bad("too_many_injects", "a scenario has at most %d events", state.MaxInjects)
	}
	for n, i := range list {
		if err := i.Check(); err != nil {
			return err
		}
		i.N, i.Due = n+1, x.Began+state.Millis(i.After)*1000
		i.At, i.Dropped, i.Object, i.Reason = 0, false, fusion.ID{}, ""
		c.Save(state.InjectsOf(x.ID).U64(uint64(i.N)), i)
	}
	return nil
}

// playInject sends an inject's message or alert, or drops it. The same command marks it as played, so it comes only
// once, and never after the exercise.
func (c *Change) playInject(ch state.InjectChange) error {
	x, there := state.CurrentExercise(c)
	if !there || x.ID != ch.Exercise {
		return refuse.Conflict("exercise_over", "the exercise has ended")
	}
	k := state.InjectsOf(x.ID).U64(uint64(ch.N))
	i, there := kv.Get[state.Inject](c, k)
	switch {
	case !there:
		return refuse.Missing("inject_unknown", "no event %d", ch.N)
	case i.At != 0:
		return refuse.Conflict("inject_over", "the event was played or dropped already")
	}
	i.At, i.Dropped = c.At(), ch.Drop
	if !ch.Drop {
		if err := c.deliverInject(i); err != nil { // a refused alert or message has written nothing
			i.Reason = fusion.ReasonOf(err)
		} else {
			i.Object = c.Cmd.ID
		}
	}
	c.Save(k, i)
	return nil
}

func (c *Change) deliverInject(i state.Inject) error {
	if i.Kind == state.AlertInject {
		a := state.Alert{Unit: i.From, Text: i.Text, Lat: i.Lat, Lon: i.Lon}
		if len(i.To) > 0 {
			a.Group = i.To[0]
		}
		if state.IsUpgraded(c) {
			a.Exercise = c.Self().Exercise
		}
		return c.raiseAlert(a)
	}
	m := state.Message{From: i.From, To: i.To, Text: i.Text, Precedence: fusion.Immediate, Sign: true}
	if i.Urgent {
		m.Precedence = fusion.Flash
	}
	return c.PostMessage(m)
}
