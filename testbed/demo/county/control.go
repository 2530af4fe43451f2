package county

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// The headings under which the page lists controls. It places those without a heading by their IDs.
const (
	networkFaults = "network"
	powerFaults   = "power"
	roadFaults    = "road"
	others        = "other"
	unlisted      = ""
)

// control is a switch or a button of the page.
type control struct {
	id, heading string
	label       Text
	isOn        func() bool // nil for a button
	work        func(ctx context.Context, on bool) error

	switching sync.Mutex
	busy      atomic.Bool // a button's work goes on
}

func newSwitch(id, heading string, label Text, state *atomic.Bool, set func(on bool) error) *control {
	return &control{id: id, heading: heading, label: label, isOn: state.Load, work: func(_ context.Context, on bool) error {
		state.Store(on)
		return set(on)
	}}
}

func newButton(id, heading string, label Text, press func(context.Context) error) *control {
	return &control{id: id, heading: heading, label: label, work: func(ctx context.Context, _ bool) error {
		return press(ctx)
	}}
}

// powerSwitch is on while the machine's program doesn't run, whatever has ended it.
func powerSwitch(m *machine, name Text) *control {
	return &control{
		id: "kill-" + m.id, heading: powerFaults, label: Text{"%s断电", "Kill %s"}.with(name),
		isOn: func() bool { return !m.running() },
		work: func(ctx context.Context, on bool) error {
			if on {
				return m.powerOff()
			}
			return m.powerOn(ctx)
		},
	}
}

func (c *control) use(ctx context.Context, on bool) error {
	if c.isOn != nil {
		c.switching.Lock()
		defer c.switching.Unlock()
	} else if c.busy.Swap(true) {
		return refuse(Text{"上一次还没有结束。", "That is still under way."})
	} else {
		defer c.busy.Store(false)
	}
	return c.work(ctx, on)
}

// controls are in the order of the page.
type controls []*control

// ErrUnknown means that the county has nothing of that name.
var ErrUnknown = errors.New("the county has no such thing")

func (all controls) use(ctx context.Context, id string, on bool) error {
	for _, c := range all {
		if c.id == id {
			return c.use(ctx, on)
		}
	}
	return ErrUnknown
}

// repair ends all faults.
func (all controls) repair(ctx context.Context) (err error) {
	for _, c := range all {
		if c.heading == networkFaults || c.heading == powerFaults {
			err = errors.Join(err, c.use(ctx, false))
		}
	}
	return err
}

// Refusal tells the visitor why something can't be done now.
type Refusal struct{ Text }

func (r Refusal) Error() string { return r.EN }

func refuse(why Text) error { return Refusal{why} }
