package queue_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A site is removed while one long message from it is half here and another one waits for the record. Neither
// is taken, then or later.
func TestASiteThatIsCutOutInTheMiddleOfATransferIsRidOf(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	e := f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	whole := a.do(command.MessagePost, groupMessage("到了", fusion.Routine))
	a.sync()
	move := func(frames int) {
		for range frames {
			e.offerRoom()
			for level := range e.outbox {
				e.step(level)
			}
		}
	}
	move(10)
	long := a.do(command.MessagePost, groupMessage(strings.Repeat("照", 2500), fusion.Routine))
	a.sync()
	move(10)
	if b.letters.Held() == 0 {
		t.Fatal("nothing waits to be brought into the record: this tests nothing")
	}
	b.do(command.PeerCut, state.PeerKey{Site: 1})
	b.sync()
	if len(b.ends) != 0 || b.letters.Held() != 0 {
		t.Errorf("%d links and %d octets of the removed site remain", len(b.ends), b.letters.Held())
	}
	for range 3 { // the removed site tries again
		e = f.connect(a, b, wiredProfile())
		move(80)
		for b.propose(commitSucceeds) {
		}
		b.sync()
		if len(b.ends) != 0 {
			t.Error("the removed site's link stays open")
		}
	}
	if got := b.messages(); got[whole] != "" || got[long] != "" {
		t.Errorf("the record took %d messages from the removed site", len(got))
	}
}

// A neighbour sends frames that need answers, and never reads.
func TestAFloodOfWhatIsToBeAnsweredEndsTheLink(t *testing.T) {
	m, now := queue.New(queue.Config{Self: 1}), time.Unix(1_700_000_000, 0)
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: 2, Profile: wiredProfile()})
	hello := []byte{helloFrame, frameVersion, 2, noPartials}
	m.Handle(now, queue.Received{Link: 1, Data: hello})
	for i := range 20_000 {
		// Resume transfer i (a varint), whose beginning the Machine doesn't have. Each needs a refusal.
		const total, offset = 100, 50
		frame := []byte{dataFrame, byte(i&0x7f | 0x80), byte(i>>7&0x7f | 0x80), byte(i >> 14), firstPiece}
		frame = append(frame, make([]byte, len(queue.Digest{}))...)
		frame = append(frame, total, offset, 0xff)
		for _, out := range m.Handle(now, queue.Received{Link: 1, Data: frame}) {
			if _, ended := out.(queue.Break); ended {
				if i < 1000 {
					t.Fatalf("the link is closed after only %d frames: %+v", i, out)
				}
				return
			}
		}
	}
	t.Error("the link is never closed")
}

// The faster of two paths to a site swallows everything that is sent on it, and never answers.
func TestWhatANeighbourSwallowsGoesByAnotherWay(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	blackHole := f.connect(a, b, wiredProfile())
	slow := f.connect(a, b, bearer.Profile{Name: "vsat", Rate: 64_000, Delay: 300 * time.Millisecond, Frame: 200, Lowest: fusion.Routine})
	f.runUntilSettled()
	id := a.do(command.MessagePost, groupMessage("快", fusion.Routine))
	a.sync()
	sent := 0
	for second := 0; b.messages()[id] == ""; second++ {
		if second > 90 {
			t.Fatalf("the message doesn't arrive; %d frames were swallowed", sent)
		}
		f.now = f.now.Add(time.Second)
		a.handle(queue.Tick{})
		blackHole.offerRoom()
		for level := range blackHole.outbox {
			sent += len(blackHole.outbox[level])
			blackHole.outbox[level] = nil
		}
		for _, e := range []*linkEnd{slow, slow.other} {
			e.offerRoom()
			for level := range e.outbox {
				e.step(level)
			}
		}
		for b.propose(commitSucceeds) {
		}
	}
	if sent == 0 {
		t.Error("nothing was swallowed: this tests nothing")
	}
}
