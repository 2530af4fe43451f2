package onesite

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
)

// callAll has each telephone make the everyday calls, several telephones at the same time.
func (c *contactDrill) callAll(ctx context.Context, d *harness.Drill) error {
	waiting := make(chan *testPhone, len(c.phones))
	for _, p := range c.phones {
		waiting <- p
	}
	close(waiting)
	var busy sync.WaitGroup
	for _, colleagues := range c.colleagues {
		busy.Go(func() {
			for p := range waiting {
				c.calls(ctx, p, colleagues[0], colleagues[1])
				c.isCalled(ctx, p, colleagues[0])
				c.picksUp(ctx, p, colleagues[0], colleagues[2])
				d.Say("%s has called and was called", p.Name())
			}
		})
	}
	busy.Wait()
	return ctx.Err()
}

// callEnd is one end of a call.
type callEnd struct {
	*telephones.Call
	phone *testPhone
}

// calls has a telephone call a colleague, hold and resume the call, and transfer the colleague to another
// one.
func (c *contactDrill) calls(ctx context.Context, p, colleague, other *testPhone) {
	ctx, cancel := context.WithTimeout(ctx, 2*stepTime)
	defer cancel()
	call, err := p.Dial(ctx, colleague.number)
	c.recordStep(p, "call", err)
	if err != nil {
		return
	}
	defer func() { _ = call.Hang(ctx) }()
	caller, callee := callEnd{call, p}, callEnd{c.awaitAnswered(ctx, colleague, p, "call"), colleague}
	if callee.Call == nil || !c.converse(ctx, "call", caller, callee) {
		return
	}
	defer func() { _ = callee.Hang(ctx) }()
	habits := p.Habits()
	if habits.Hold != telephones.NeverHold {
		c.recordStep(p, "hold", call.Hold(ctx))
		c.recordStep(p, "resume", call.Resume(ctx))
		if !c.converse(ctx, "resume", caller, callee) {
			return
		}
	}
	if habits.Transfer == telephones.NeverTransfer {
		return
	}
	c.recordStep(p, "transfer", call.Transfer(ctx, other.number))
	if next := c.awaitAnswered(ctx, other, p, "transfer"); next != nil {
		c.converse(ctx, "transfer", callee, callEnd{next, other})
		_ = next.Hang(ctx)
	}
}

// isCalled has a colleague call a telephone.
func (c *contactDrill) isCalled(ctx context.Context, p, colleague *testPhone) {
	ctx, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	call, err := colleague.Dial(ctx, p.number)
	if err != nil {
		c.recordStep(p, "called", err)
		return
	}
	if taken := c.awaitAnswered(ctx, p, p, "called"); taken != nil {
		c.converse(ctx, "called", callEnd{taken, p}, callEnd{call, colleague})
		c.recordStep(p, "hang up", taken.Hang(ctx))
	}
	_ = call.Hang(ctx)
}

// picksUp has a telephone pick up a colleague's call to a third one, who doesn't answer.
func (c *contactDrill) picksUp(ctx context.Context, p, colleague, away *testPhone) {
	ctx, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	answered := make(chan *telephones.Call, 1)
	go func() {
		call, err := colleague.Dial(ctx, away.number)
		if err != nil {
			call = nil // the missing call is reported below
		}
		answered <- call
	}()
	select {
	case <-away.Rang:
	case <-ctx.Done():
	}
	const pickUpCode = "*8"
	call, err := p.Dial(ctx, pickUpCode+away.number)
	c.recordStep(p, "pick up", err)
	if err != nil {
		cancel() // ends the colleague's call, which would ring on
	}
	callerSide := <-answered
	if err == nil && callerSide == nil {
		c.recordStep(p, "pick up", errors.New("the caller rings on"))
	} else if err == nil {
		c.converse(ctx, "pick up", callEnd{call, p}, callEnd{callerSide, colleague})
		_ = call.Hang(ctx)
		_ = callerSide.Hang(ctx)
	}
}

// awaitAnswered waits for the next call that a telephone answers. If none comes, it records a failed step for
// the telephone under test, p, and returns nil.
func (c *contactDrill) awaitAnswered(ctx context.Context, by, p *testPhone, step string) *telephones.Call {
	select {
	case call := <-by.Came:
		return call
	case <-ctx.Done():
		c.recordStep(p, step, fmt.Errorf("no call reaches %s", by.Name()))
		return nil
	}
}

// speak beeps at the telephone's pitch, by which the others recognise it, until done returns true.
func (e callEnd) speak(ctx context.Context, done func() bool) error {
	for !done() {
		if err := e.Say(ctx, harness.Beeps(e.phone.pitch, 1, codec.PCMRate)); err != nil {
			return err
		}
	}
	return nil
}

// converse has both ends talk until each has heard the other, and reports whether that succeeded.
func (c *contactDrill) converse(ctx context.Context, step string, a, b callEnd) bool {
	ctx, cancel := context.WithTimeout(ctx, hearingTime)
	defer cancel()
	began := time.Now()
	hears := func(who, whom callEnd) bool {
		n, _ := who.phone.ear.Count(whom.phone.pitch, began)
		return n >= beepsHeard
	}
	both := func() bool { return hears(a, b) && hears(b, a) }
	var talking sync.WaitGroup
	for _, e := range []callEnd{a, b} {
		talking.Go(func() { _ = e.speak(ctx, both) }) // the ears show any failure
	}
	talking.Wait()
	for _, pair := range [][2]callEnd{{a, b}, {b, a}} {
		if !hears(pair[0], pair[1]) {
			c.recordUnheard(fmt.Sprintf("%s, %s: doesn't hear %s", pair[0].phone.Name(), step, pair[1].phone.Name()))
		}
	}
	return both()
}

func (c *contactDrill) recordUnheard(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deaf = append(c.deaf, what)
}

// talkInGroup has all telephones join one group, in which each talks once.
func (c *contactDrill) talkInGroup(ctx context.Context, d *harness.Drill) error {
	var joined []callEnd
	for _, p := range c.phones {
		stepCtx, cancel := context.WithTimeout(ctx, stepTime)
		call, err := p.Dial(stepCtx, c.Command.String())
		cancel()
		c.recordStep(p, "group", err)
		if err == nil {
			joined = append(joined, callEnd{call, p})
		}
	}
	d.Say("%d telephones are in the group", len(joined))
	for _, talker := range joined {
		if err := c.talk(ctx, talker, joined); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// talk has one telephone take the floor with *, talk until all others have heard it, and release it with #.
func (c *contactDrill) talk(ctx context.Context, talker callEnd, all []callEnd) error {
	stepCtx, cancel := context.WithTimeout(ctx, hearingTime)
	defer cancel()
	began := time.Now()
	deaf := func() (names []string) {
		for _, e := range all {
			if n, _ := e.phone.ear.Count(talker.phone.pitch, began); e.phone != talker.phone && n < beepsHeard {
				names = append(names, e.phone.Name())
			}
		}
		return names
	}
	err := talker.Press(stepCtx, '*')
	if err == nil {
		err = talker.speak(stepCtx, func() bool { return len(deaf()) == 0 })
	}
	if names := deaf(); len(names) > 0 {
		c.recordUnheard(fmt.Sprintf("%s, group: isn't heard by %d: %s", talker.phone.Name(), len(names), harness.OrNone(names)))
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = nil // whoever did not hear in time is recorded above
	}
	release, stop := context.WithTimeout(ctx, stepTime)
	defer stop()
	c.recordStep(talker.phone, "talk", errors.Join(err, talker.Press(release, '#')))
	return ctx.Err()
}
