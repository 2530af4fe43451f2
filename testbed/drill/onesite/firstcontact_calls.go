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
	waiting := make(chan *contact, len(c.phones))
	for _, p := range c.phones {
		waiting <- p
	}
	close(waiting)
	var busy sync.WaitGroup
	for _, aides := range c.aides {
		busy.Go(func() {
			for p := range waiting {
				c.calls(ctx, p, aides[0], aides[1])
				c.isCalled(ctx, p, aides[0])
				c.picksUp(ctx, p, aides[0], aides[2])
				d.Say("%s has called and was called", p.Name())
			}
		})
	}
	busy.Wait()
	return ctx.Err()
}

// end is one end of a call.
type end struct {
	*telephones.Call
	of *contact
}

// calls has a telephone call a colleague, hold and resume the call, and transfer the colleague to another
// one.
func (c *contactDrill) calls(ctx context.Context, p, colleague, other *contact) {
	ctx, cancel := context.WithTimeout(ctx, 2*stepTime)
	defer cancel()
	call, err := p.Dial(ctx, colleague.number)
	c.did(p, "call", err)
	if err != nil {
		return
	}
	defer func() { _ = call.Hang(ctx) }()
	here, there := end{call, p}, end{c.taken(ctx, colleague, p, "call"), colleague}
	if there.Call == nil || !c.converse(ctx, "call", here, there) {
		return
	}
	defer func() { _ = there.Hang(ctx) }()
	habits := p.Habits()
	if habits.Hold != telephones.NeverHold {
		c.did(p, "hold", call.Hold(ctx))
		c.did(p, "resume", call.Resume(ctx))
		if !c.converse(ctx, "resume", here, there) {
			return
		}
	}
	if habits.Transfer == telephones.NeverTransfer {
		return
	}
	c.did(p, "transfer", call.Transfer(ctx, other.number))
	if next := c.taken(ctx, other, p, "transfer"); next != nil {
		c.converse(ctx, "transfer", there, end{next, other})
		_ = next.Hang(ctx)
	}
}

// isCalled has a colleague call a telephone.
func (c *contactDrill) isCalled(ctx context.Context, p, colleague *contact) {
	ctx, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	call, err := colleague.Dial(ctx, p.number)
	if err != nil {
		c.did(p, "called", err)
		return
	}
	if taken := c.taken(ctx, p, p, "called"); taken != nil {
		c.converse(ctx, "called", end{taken, p}, end{call, colleague})
		c.did(p, "hang up", taken.Hang(ctx))
	}
	_ = call.Hang(ctx)
}

// picksUp has a telephone pick up a colleague's call to a third one, who doesn't answer.
func (c *contactDrill) picksUp(ctx context.Context, p, colleague, away *contact) {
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
	call, err := p.Dial(ctx, "*8"+away.number)
	if c.did(p, "pick up", err); err != nil {
		cancel()
	}
	there := <-answered
	if err == nil && there == nil {
		c.did(p, "pick up", errors.New("the caller rings on"))
	} else if err == nil {
		c.converse(ctx, "pick up", end{call, p}, end{there, colleague})
		_ = call.Hang(ctx)
		_ = there.Hang(ctx)
	}
}

// taken waits for the next call that a telephone answers. If none comes, it records a failed step and returns
// nil.
func (c *contactDrill) taken(ctx context.Context, by, p *contact, step string) *telephones.Call {
	select {
	case call := <-by.Came:
		return call
	case <-ctx.Done():
		c.did(p, step, fmt.Errorf("no call reaches %s", by.Name()))
		return nil
	}
}

// speak says beeps until done returns true.
func (e end) speak(ctx context.Context, done func() bool) error {
	for !done() {
		if err := e.Say(ctx, harness.Beeps(e.of.voice, 1, codec.PCMRate)); err != nil {
			return err
		}
	}
	return nil
}

// converse has both ends talk until each has heard the other, and reports whether that succeeded.
func (c *contactDrill) converse(ctx context.Context, step string, a, b end) bool {
	ctx, cancel := context.WithTimeout(ctx, hearingTime)
	defer cancel()
	began := time.Now()
	hears := func(who, whom end) bool {
		n, _ := who.of.ear.Count(whom.of.voice, began)
		return n >= beepsHeard
	}
	both := func() bool { return hears(a, b) && hears(b, a) }
	var talking sync.WaitGroup
	for _, e := range []end{a, b} {
		talking.Go(func() { _ = e.speak(ctx, both) }) // the ears show any failure
	}
	talking.Wait()
	for _, pair := range [][2]end{{a, b}, {b, a}} {
		if !hears(pair[0], pair[1]) {
			c.isDeaf(fmt.Sprintf("%s, %s: doesn't hear %s", pair[0].of.Name(), step, pair[1].of.Name()))
		}
	}
	return both()
}

func (c *contactDrill) isDeaf(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deaf = append(c.deaf, what)
}

// meet has all telephones join one group, in which each talks once.
func (c *contactDrill) meet(ctx context.Context, d *harness.Drill) error {
	var there []end
	for _, p := range c.phones {
		limited, cancel := context.WithTimeout(ctx, stepTime)
		call, err := p.Dial(limited, c.Command.String())
		cancel()
		if c.did(p, "group", err); err == nil {
			there = append(there, end{call, p})
		}
	}
	d.Say("%d telephones are in the group", len(there))
	for _, talker := range there {
		if err := c.talk(ctx, talker, there); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// talk has one telephone press its key and talk until all others have heard it.
func (c *contactDrill) talk(ctx context.Context, talker end, all []end) error {
	limited, cancel := context.WithTimeout(ctx, hearingTime)
	defer cancel()
	began := time.Now()
	deaf := func() (names []string) {
		for _, e := range all {
			if n, _ := e.of.ear.Count(talker.of.voice, began); e.of != talker.of && n < beepsHeard {
				names = append(names, e.of.Name())
			}
		}
		return names
	}
	err := talker.Press(limited, '*')
	if err == nil {
		err = talker.speak(limited, func() bool { return len(deaf()) == 0 })
	}
	if names := deaf(); len(names) > 0 {
		c.isDeaf(fmt.Sprintf("%s, group: isn't heard by %d: %s", talker.of.Name(), len(names), harness.OrNone(names)))
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = nil
	}
	release, stop := context.WithTimeout(ctx, stepTime)
	defer stop()
	c.did(talker.of, "talk", errors.Join(err, talker.Press(release, '#')))
	return ctx.Err()
}
