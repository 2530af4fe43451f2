package silentphone

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// Kind is the kind of an urgent thing.
type Kind string

// The kinds, the most urgent first.
const (
	Order   Kind = "order"
	Alert   Kind = "alert"
	Message Kind = "message"
	Notice  Kind = "notice" // a warning or a call list: package notify pushes it, and calls by its own rules
)

// Thing is an urgent order, alert or message.
type Thing struct {
	ID     fusion.ID
	Kind   Kind
	At     state.Millis
	Text   string
	From   fusion.Number   // the unit in whose name a telephone rings
	Groups []fusion.Number // that it is for

	Exercise string // the exercise that it belongs to
}

// due lists what is urgent in the inboxes of people whose page isn't connected, the most urgent and oldest first.
func (w *Waker) due(v *state.View, now time.Time) (list []target, err error) {
	isSilent := func(n fusion.Number) bool { return w.enrolled[n] && !w.deps.Listening(n) }
	// A page that has received a flash message has sounded for it, so delivery is enough, as for an app.
	device := inbox.Device{Proof: inbox.ByArrival}
	waiting, err := w.inboxes.UrgentSince(v, state.MillisOf(now.Add(-w.cfg.Until)), isSilent, device, state.MillisOf(now))
	v = v.KeepingLists()
	for _, unit := range slices.Sorted(maps.Keys(waiting)) {
		for _, it := range waiting[unit] {
			x, isCalled, err := thingOf(v, it)
			if err != nil {
				return nil, err
			}
			if isCalled {
				list = append(list, target{thing: x, unit: unit})
			}
		}
	}
	rank := func(s target) int { return slices.Index([]Kind{Order, Alert, Message}, s.thing.Kind) }
	slices.SortStableFunc(list, func(a, b target) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.thing.At, b.thing.At))
	})
	return list, err
}

// thingOf turns an inbox item into a Thing. isCalled is false for an order whose calling has ended.
func thingOf(v *state.View, it inbox.Item) (x Thing, isCalled bool, _ error) {
	x = Thing{ID: it.ID, Kind: Message, At: it.At, Text: it.Teaser(), From: it.From, Exercise: it.Exercise}
	if a := it.Alert; a != nil {
		x.Kind, x.At, x.Text, x.From, x.Groups = Alert, a.Raised, a.Text, a.Unit, []fusion.Number{a.Group}
	} else if it.Message != nil {
		x.Groups = it.Message.To
	}
	if it.Kind != inbox.Order {
		return x, true, nil
	}
	r, listed, err := v.RollCall(it.Order)
	if !listed { // a partner's order is only a message
		return x, true, err
	}
	x.ID, x.Kind, x.At, x.Groups = r.ID, Order, r.Start, r.To()
	if x.From == 0 { // its message isn't written yet
		giver, _ := v.User(r.By)
		x.From = giver.Unit
	}
	return x, r.End == 0, nil
}

// groupFor returns the group that a person's telephone joins, or 0.
func (x Thing) groupFor(v *state.View, unit fusion.Number) (fusion.Number, error) {
	own, err := v.MembershipsOf(unit)
	for _, m := range own {
		if slices.Contains(x.Groups, m.Group) {
			return m.Group, err
		}
	}
	switch {
	case x.Kind == Order && len(x.Groups) > 0: // the person is in a patched group, or only listens
		return x.Groups[0], err
	case len(own) > 0:
		return own[0].Group, err
	}
	return 0, err
}

// callID makes the ID of the first call to a unit for a thing. It is the same at every node.
func callID(thing fusion.ID, unit fusion.Number) fusion.ID {
	sum := sha256.Sum256(append([]byte("wake "+unit.String()+" "), thing[:]...))
	return fusion.ID(sum[:16])
}
