package contract

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// Pair returns both ends of a new link between two sites.
type Pair func(t *testing.T) (a, b transports.Link)

// timeout limits each wait of a test.
const timeout = 20 * time.Second

// Test checks that a bearer does what transports.Link promises.
func Test(t *testing.T, pair Pair) {
	for _, c := range []struct {
		name string
		test func(*testing.T, Pair)
	}{
		{"both ends know their neighbour", knowsEachOther},
		{"frames arrive whole and in order", inOrder},
		{"both directions at once", bothWays},
		{"frames of all levels arrive in order", allLevelsInOrder},
		{"a frame overtakes only less urgent ones", overtakesOnlyLessUrgent},
		{"a frame of the largest size passes and a larger one does not", sizes},
		{"the sender waits for a slow receiver", backPressure},
		{"live datagrams pass while frames wait", live},
		{"closing ends both ends", closing},
		{"a link can be closed twice", closingTwice},
	} {
		t.Run(c.name, func(t *testing.T) { c.test(t, pair) })
	}
}

func knowsEachOther(t *testing.T, pair Pair) {
	a, b := pair(t)
	if a.Neighbour() == b.Neighbour() || a.Neighbour() == 0 || b.Neighbour() == 0 {
		t.Errorf("%d and %d", a.Neighbour(), b.Neighbour())
	}
	if a.Outgoing() == b.Outgoing() {
		t.Error("both dialled, or neither")
	}
	if p := a.Profile(); p.Name == "" || p.Rate <= 0 || p.Frame <= 0 {
		t.Errorf("%+v", p)
	}
}

func receive(t *testing.T, l transports.Link) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	f, err := l.Receive(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Clone(f)
}

func send(t *testing.T, l transports.Link, p fusion.Precedence, data []byte) {
	t.Helper()
	if err := l.Send(p, data); err != nil {
		t.Fatal(err)
	}
}

func inOrder(t *testing.T, pair Pair) {
	a, b := pair(t)
	const n = 200
	go func() {
		for i := range n {
			if a.Send(fusion.Routine, fmt.Append(nil, i)) != nil {
				return
			}
		}
	}()
	for i := range n {
		if got := receive(t, b); string(got) != fmt.Sprint(i) {
			t.Fatalf("%q instead of %d", got, i)
		}
	}
}

func bothWays(t *testing.T, pair Pair) {
	a, b := pair(t)
	const n = 50
	for _, l := range []transports.Link{a, b} {
		go func() {
			for i := range n {
				if l.Send(fusion.Priority, fmt.Append(nil, i)) != nil {
					return
				}
			}
		}()
	}
	for i := range n {
		if x, y := receive(t, a), receive(t, b); string(x) != fmt.Sprint(i) || string(y) != fmt.Sprint(i) {
			t.Fatalf("%q and %q instead of %d", x, y, i)
		}
	}
}

// allLevelsInOrder checks that the frames of all levels arrive, each level in order.
func allLevelsInOrder(t *testing.T, pair Pair) {
	a, b := pair(t)
	for i := range 10 {
		for level := fusion.Routine; ; level-- { // a smaller value is more urgent
			send(t, a, level, []byte{byte(level), byte(i)})
			if level == fusion.FlashOverride {
				break
			}
		}
	}
	next := make(map[byte]byte) // by level: the number of the frame that must come next
	for range 50 {              // 10 frames of each of the 5 levels
		f := receive(t, b)
		if len(f) != 2 || next[f[0]] != f[1] {
			t.Fatalf("level %d: %d instead of %d", f[0], f[1], next[f[0]])
		}
		next[f[0]]++
	}
}

// overtakesOnlyLessUrgent sends frames of random precedence and size, each beginning with its index.
func overtakesOnlyLessUrgent(t *testing.T, pair Pair) {
	a, b := pair(t)
	const n = 400
	rnd := rand.New(rand.NewPCG(1, 2))
	levels, data := make([]fusion.Precedence, n), make([][]byte, n)
	for i := range n {
		levels[i] = fusion.Precedence(rnd.IntN(int(fusion.Routine) + 1))
		data[i] = append(fmt.Appendf(nil, "%05d", i), make([]byte, rnd.IntN(a.Profile().Frame-5))...)
	}
	go func() {
		for i := range n {
			if a.Send(levels[i], data[i]) != nil {
				return
			}
		}
	}()
	arrived := make([]bool, n)
	for range n {
		f := receive(t, b)
		i, err := strconv.Atoi(string(f[:5]))
		if err != nil || !bytes.Equal(f, data[i]) || arrived[i] {
			t.Fatalf("frame %d: %v", i, err)
		}
		arrived[i] = true
		for earlier := range i {
			if !arrived[earlier] && !levels[i].Above(levels[earlier]) {
				t.Fatalf("frame %d, %s, came before frame %d, %s", i, levels[i], earlier, levels[earlier])
			}
		}
	}
}

func sizes(t *testing.T, pair Pair) {
	a, b := pair(t)
	maxFrame := a.Profile().Frame
	data := bytes.Repeat([]byte{0xa5}, maxFrame)
	send(t, a, fusion.Routine, data)
	if got := receive(t, b); !bytes.Equal(got, data) {
		t.Errorf("%d octets of %d", len(got), maxFrame)
	}
	if err := a.Send(fusion.Routine, append(data, 1)); !errors.Is(err, transports.ErrTooLarge) {
		t.Errorf("a frame of %d octets: %v", maxFrame+1, err)
	}
	send(t, a, fusion.Routine, []byte("still there"))
	if got := receive(t, b); string(got) != "still there" {
		t.Errorf("%q", got)
	}
}

func backPressure(t *testing.T, pair Pair) {
	a, b := pair(t)
	frame := make([]byte, a.Profile().Frame)
	senderDone := make(chan int)
	go func() {
		n := 0
		for ; n*len(frame) < 256<<20; n++ {
			if a.Send(fusion.Routine, frame) != nil {
				break
			}
		}
		senderDone <- n
	}()
	select {
	case n := <-senderDone:
		t.Errorf("Send didn't block: %d frames were accepted while nobody received", n)
	case <-time.After(300 * time.Millisecond):
	}
	b.Close("test")
	select {
	case <-senderDone:
	case <-time.After(timeout):
		t.Error("a blocked Send didn't return when the link was closed")
	}
}

// live checks that a link carries live speech if its profile says so, even while nobody receives its frames.
// A datagram may be lost, so each is sent until it has arrived.
func live(t *testing.T, pair Pair) {
	a, b := pair(t)
	la, aIsLive := a.(transports.Live)
	lb, bIsLive := b.(transports.Live)
	if p := a.Profile().Live; p.Rate <= 0 {
		t.Skip("no live speech on this bearer")
	} else if p.Size <= 0 || p.Overhead < 0 || p.Pack <= 0 || p.Rate > a.Profile().Rate {
		t.Errorf("%+v", p)
	}
	if !aIsLive || !bIsLive {
		t.Fatal("the profile has a live rate, but the link doesn't implement transports.Live")
	}
	senderDone := make(chan struct{})
	go func() { // fills the link with frames that nobody receives
		defer close(senderDone)
		frame := make([]byte, a.Profile().Frame)
		for n := 0; n < 64<<20 && a.Send(fusion.Routine, frame) == nil; n += len(frame) {
		}
	}()
	largest := bytes.Repeat([]byte{0x5a}, a.Profile().Live.Size)
	for _, data := range [][]byte{[]byte("speech"), largest} {
		sendUntilReceived(t, la, lb, data)
		sendUntilReceived(t, lb, la, data)
	}
	if err := la.SendLive(append(largest, 1)); !errors.Is(err, transports.ErrTooLarge) {
		t.Errorf("a datagram of %d octets: %v", len(largest)+1, err)
	}
	for range 1000 { // more than the link has room for
		if err := la.SendLive(largest); err != nil {
			t.Fatal(err)
		}
	}
	b.Close("test")
	<-senderDone
	<-a.Done()
	if _, err := la.ReceiveLive(t.Context()); err == nil {
		t.Error("ReceiveLive succeeds on a closed link")
	}
	if la.SendLive(largest) == nil {
		t.Error("SendLive succeeds on a closed link")
	}
}

func sendUntilReceived(t *testing.T, from, to transports.Live, data []byte) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	go func() {
		for ctx.Err() == nil && from.SendLive(data) == nil {
			jobs.Pause(ctx, 100*time.Millisecond)
		}
	}()
	for {
		got, err := to.ReceiveLive(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Equal(got, data) {
			return
		}
	}
}

func closing(t *testing.T, pair Pair) {
	a, b := pair(t)
	send(t, a, fusion.Flash, []byte("here"))
	receive(t, b)
	a.Close("test")
	for _, l := range []transports.Link{a, b} {
		select {
		case <-l.Done():
		case <-time.After(timeout):
			t.Fatal("Done wasn't closed at both ends")
		}
		if err := l.Send(fusion.Flash, []byte("gone")); err == nil {
			t.Error("Send succeeds on a closed link")
		}
		if _, err := l.Receive(t.Context()); err == nil {
			t.Error("Receive succeeds on a closed link")
		}
	}
}

func closingTwice(t *testing.T, pair Pair) {
	a, b := pair(t)
	a.Close("once")
	a.Close("twice")
	b.Close("too")
	<-a.Done()
}
