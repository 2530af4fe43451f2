package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Inject (导调事件) is an event of a double-blind exercise's scenario. Only the director may know of it in advance,
// so its changes make neither events nor audit entries.
type Inject struct {
	N      int             `json:"n"`                // from 1
	Kind   InjectKind      `json:"kind"`             // what it sends
	Title  string          `json:"title"`            // names it in the review
	From   fusion.Number   `json:"from"`             // the unit in whose name it comes
	To     []fusion.Number `json:"to,omitempty"`     // of an alert: at most one group
	Text   string          `json:"text"`             // of its message or alert
	Urgent bool            `json:"urgent,omitempty"` // its message is urgent
	Lat    *float64        `json:"lat,omitempty"`    // WGS 84 degrees
	Lon    *float64        `json:"lon,omitempty"`    // WGS 84 degrees
	After  int             `json:"after"`            // seconds after the exercise began, drawn at random
	Within int             `json:"within,omitempty"` // seconds in which somebody must take it

	Due     Millis    `json:"due,omitempty"`     // when it is to be played
	At      Millis    `json:"at,omitempty"`      // when it was played or dropped
	Dropped bool      `json:"dropped,omitempty"` // the director left it out
	Object  fusion.ID `json:"object,omitzero"`   // its message or alert
	Reason  string    `json:"reason,omitempty"`  // why it couldn't be played
}

// InjectKind says how an inject appears.
type InjectKind string

// The kinds of inject.
const (
	MessageInject InjectKind = "message" // a message that must be signed for
	AlertInject   InjectKind = "alert"
)

// InjectChange plays an inject now, or drops it.
type InjectChange struct {
	Exercise fusion.ID `json:"exercise"`
	N        int       `json:"n"`
	Drop     bool      `json:"drop,omitempty"`
}

// MaxInjects limits the events of a scenario.
const MaxInjects = 200

// injectsOf returns the key prefix of an exercise's injects. They share the table of plans, under the tag
// "i".
func injectsOf(exercise fusion.ID) kv.Key { return tPlan.Named("i").ID(exercise) }

// Check returns the refusal that the record would give for the inject.
func (i Inject) Check() error {
	switch {
	case i.Kind != MessageInject && i.Kind != AlertInject:
		return bad("bad_inject", "an event is a message or an alert, not %.20q", string(i.Kind))
	case i.Kind == MessageInject && (len(i.To) == 0 || len(i.To) > MaxRecipients || blank(i.Text)):
		return bad("bad_inject", "a message has a text and 1 to %d recipients", MaxRecipients)
	case i.Kind == AlertInject && len(i.To) > 1:
		return bad("bad_inject", "an alert belongs to one group at most")
	case min(i.After, i.Within) < 0 || max(i.After, i.Within) > MaxExercise:
		return bad("bad_inject", "an event's times are 0 to 7 days")
	}
	return cmp.Or(checkName("event's title", i.Title), checkText(i.Text))
}

func (c *change) planInjects(x Exercise, list []Inject) error {
	if len(list) > MaxInjects {
		return bad("too_many_injects", "a scenario has at most %d events", MaxInjects)
	}
	for n, i := range list {
		if err := i.Check(); err != nil {
			return err
		}
		i.N, i.Due = n+1, x.Began+Millis(i.After)*1000
		i.At, i.Dropped, i.Object, i.Reason = 0, false, fusion.ID{}, ""
		c.Save(injectsOf(x.ID).U64(uint64(i.N)), i)
	}
	return nil
}

// playInject makes an inject's message or alert, and notes that in the same command. So it comes once, and never
// after the exercise.
func (c *change) playInject(ch InjectChange) error {
	x, there := currentExercise(c)
	if !there || x.ID != ch.Exercise {
		return conflict("exercise_over", "the exercise has ended")
	}
	k := injectsOf(x.ID).U64(uint64(ch.N))
	i, there := kv.Get[Inject](c, k)
	switch {
	case !there:
		return missing("inject_unknown", "no event %d", ch.N)
	case i.At != 0:
		return conflict("inject_over", "the event was played or dropped already")
	}
	i.At, i.Dropped = c.at(), ch.Drop
	if !ch.Drop {
		if err := c.deliverInject(i); err != nil { // a refused alert or message has written nothing
			i.Reason = fusion.ReasonOf(err)
		} else {
			i.Object = c.cmd.ID
		}
	}
	c.Save(k, i)
	return nil
}

func (c *change) deliverInject(i Inject) error {
	if i.Kind == AlertInject {
		a := Alert{Unit: i.From, Text: i.Text, Lat: i.Lat, Lon: i.Lon}
		if len(i.To) > 0 {
			a.Group = i.To[0]
		}
		if isUpgraded(c) {
			a.Exercise = c.self().Exercise
		}
		return c.raiseAlert(a)
	}
	m := Message{From: i.From, To: i.To, Text: i.Text, Precedence: fusion.Immediate, Sign: true}
	if i.Urgent {
		m.Precedence = fusion.Flash
	}
	return c.postMessage(m)
}

// Injects lists the events of an exercise's scenario. Only its director may see those that weren't played.
func (v *View) Injects(exercise fusion.ID) ([]Inject, error) {
	return all[Inject](v, injectsOf(exercise))
}
