package queue_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// TestALetterThatChangesTooMuchHoldsUpNoOther uses a letter that is too large for one command, such as a long
// text that the site owes to each of its terminals.
func TestALetterThatChangesTooMuchHoldsUpNoOther(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	const count = 40
	for i := range count {
		text := fmt.Sprint("第", i)
		if i == count/2 {
			text = "太长"
		}
		a.do(command.MessagePost, groupMessage(text, fusion.Routine))
	}
	a.sync()
	// Site b's record refuses every batch that has the text 太长 ("too long").
	proposeAtB := func() {
		p, _ := b.letters.Next(f.now)
		if p == nil {
			return
		}
		taking, _ := p.Payload.(state.RelayTaking)
		var failed error
		for _, l := range taking.Letters {
			if bytes.Contains(l.Data, []byte("太长")) {
				failed = fmt.Errorf("bring into the record: %w", fusion.E(fusion.BadRequest, "too_large", "one command changes too much"))
			}
		}
		if failed == nil {
			b.do(p.Type, p.Payload)
		}
		b.execute(b.letters.Settled(f.now, p, failed))
		b.sync()
	}
	for range 120 { // seconds
		f.now = f.now.Add(time.Second)
		for _, s := range f.sites {
			s.handle(queue.Tick{})
			for _, e := range s.ends {
				e.offerRoom()
				for level := range e.outbox {
					for e.step(level) {
					}
				}
			}
		}
		a.propose(commitSucceeds)
		proposeAtB()
	}
	if got := len(b.messages()); got != count-1 {
		t.Errorf("%d messages have come, want all but one of %d", got, count)
	}
}
