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
	e := f.connect(a, b, wire())
	f.calm()
	whole := a.do(command.MessagePost, post("到了", fusion.Routine))
	a.sync()
	move := func(frames int) {
		for range frames {
			e.room()
			for level := range e.levels {
				e.step(level)
			}
		}
	}
	move(10)
	long := a.do(command.MessagePost, post(strings.Repeat("照", 2500), fusion.Routine))
	a.sync()
	move(10)
	if b.letters.Held() == 0 {
		t.Fatal("nothing waits to be brought into the record: this tests nothing")
	}
	b.do(command.PeerCut, state.PeerKey{Site: 1})
	b.sync()
	if len(b.ends) != 0 || b.letters.Held() != 0 {
		t.Errorf("%d links, %d octets of it are held", len(b.ends), b.letters.Held())
	}
	for range 3 { // the removed site tries again
		e = f.connect(a, b, wire())
		move(80)
		for b.propose(0) {
		}
		b.sync()
		if len(b.ends) != 0 {
			t.Error("its link is left to it")
		}
	}
	if got := b.messages(); got[whole] != "" || got[long] != "" {
		t.Errorf("it was taken: %d messages", len(got))
	}
}

// A neighbour sends frames that need answers, and never reads.
func TestAFloodOfWhatIsToBeAnsweredEndsTheLink(t *testing.T) {
	m, now := queue.New(queue.Config{Self: 1}), time.Unix(1_700_000_000, 0)
	m.Handle(now, queue.LinkUp{Link: 1, Neighbour: 2, Profile: wire()})
	hello := []byte{1, 1, 2, 0}
	m.Handle(now, queue.Received{Link: 1, Data: hello})
	for i := range 20_000 {
		// The next piece of a transfer that we don't know.
		frame := []byte{2, byte(i&0x7f | 0x80), byte(i>>7&0x7f | 0x80), byte(i >> 14), 1}
		frame = append(frame, make([]byte, 16)...)
		frame = append(frame, 100, 50, 0xff)
		for _, out := range m.Handle(now, queue.Received{Link: 1, Data: frame}) {
			if _, ended := out.(queue.Break); ended {
				if i < 1000 {
					t.Fatalf("after %d frames already: %+v", i, out)
				}
				return
			}
		}
	}
	t.Error("it may go on for ever")
}

// The faster of two paths to a site swallows everything that is sent on it, and never answers.
func TestWhatANeighbourSwallowsGoesByAnotherWay(t *testing.T) {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	swallows := f.connect(a, b, wire())
	slow := f.connect(a, b, bearer.Profile{Name: "vsat", Rate: 64_000, Delay: 300 * time.Millisecond, Frame: 200, Lowest: fusion.Routine})
	f.calm()
	id := a.do(command.MessagePost, post("快", fusion.Routine))
	a.sync()
	sent := 0
	for second := 0; b.messages()[id] == ""; second++ {
		if second > 90 {
			t.Fatalf("it does not come; %d frames were swallowed", sent)
		}
		f.now = f.now.Add(time.Second)
		a.handle(queue.Tick{})
		swallows.room()
		for level := range swallows.levels {
			sent += len(swallows.levels[level])
			swallows.levels[level] = nil
		}
		for _, e := range []*end{slow, slow.other} {
			e.room()
			for level := range e.levels {
				e.step(level)
			}
		}
		for b.propose(0) {
		}
	}
	if sent == 0 {
		t.Error("nothing was swallowed: this tests nothing")
	}
}
