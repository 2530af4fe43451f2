package relay_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// hub is a foreign node between two sites. It takes whole bundles and forwards them.
type hub struct {
	ends         [2]*hubEnd
	fragmentSize int // it forwards in fragments of this many octets; 0: whole
	// It never confirms anything, and loses each bundle the first time and every second time after that.
	oneWay         bool
	refuseFirst    int  // so many bundles are answered "later" at first
	losesFragments bool // it loses every third fragment, different ones at each attempt
	loseEvery      int  // it loses one bundle in so many; 0: none
	serial         bool // it handles bundles one by one
	down           bool // it loses everything; guarded by mu
	slow           bool // it is limited to 1 Mbit/s
	direct         bool // there is no node: the sites talk directly
	// It changes the primary block like ION: a CRC of 16 bits, and only 32 bits of the sequence number.
	altersLikeION bool

	noRoutes atomic.Bool // it doesn't forward to anybody yet

	mu           sync.Mutex
	seen         int
	answerCounts map[bearer.Answer]int // answers from the sites
	last         []byte                // the last bundle that came
	attempts     map[bundle.ID]int     // how often each came
}

// bundlesSeen counts the bundles that came.
func (h *hub) bundlesSeen() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.seen
}

// hubEnd is the link of one site with the hub.
type hubEnd struct {
	hub     *hub
	carries fusion.Site
	other   *hubEnd
	number  uint64
	events  chan bearer.Bundle
	backlog chan bearer.Bundle // for a serial hub
	done    chan struct{}
	once    sync.Once
}

func (p *pair) connectHub(h *hub) { h.connect(p.relays[0], p.relays[1]) }

func (h *hub) connect(sites ...*relay.Relay) {
	h.open()
	for i, e := range h.ends {
		sites[i].UpBundles(e)
	}
}

func (h *hub) open() {
	h.answerCounts, h.attempts = make(map[bearer.Answer]int), make(map[bundle.ID]int)
	for i := range h.ends {
		h.ends[i] = &hubEnd{hub: h, carries: fusion.Site(2 - i), events: make(chan bearer.Bundle, 4096), backlog: make(chan bearer.Bundle, 4096), done: make(chan struct{})}
	}
	for i, e := range h.ends {
		if e.other = h.ends[1-i]; h.serial {
			go e.work()
		}
	}
}

func (e *hubEnd) Remote() string        { return "hub" }
func (e *hubEnd) Clear() bool           { return true }
func (e *hubEnd) Done() <-chan struct{} { return e.done }
func (e *hubEnd) Close(string)          { e.once.Do(func() { close(e.done) }) }
func (e *hubEnd) Neighbour() fusion.Site {
	if e.hub.direct {
		return e.carries
	}
	return bearer.ForeignNeighbour("ipn:5001.0")
}

func (e *hubEnd) Carries() []fusion.Site {
	if e.hub.direct || e.hub.noRoutes.Load() {
		return nil
	}
	return []fusion.Site{e.carries}
}

func (e *hubEnd) Profile() bearer.Profile {
	return bearer.Profile{Name: "hub", Rate: 1_000_000, Frame: 1 << 20, Lowest: fusion.Routine, OneWay: e.hub.oneWay}
}

func (e *hubEnd) SendBundle(p bearer.Bundle) error {
	select {
	case <-e.done:
		return errors.New("over")
	default:
	}
	h := e.hub
	if h.slow {
		time.Sleep(time.Duration(len(p.Data)) * 8 * time.Microsecond)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if p.Answer != bearer.NoAnswer {
		h.answerCounts[p.Answer]++
		return nil
	}
	h.seen++
	h.last = bytes.Clone(p.Data)
	if h.serial {
		e.backlog <- bearer.Bundle{Transfer: p.Transfer, Data: h.last}
		return nil
	}
	switch {
	case h.seen <= h.refuseFirst:
		e.events <- bearer.Bundle{Answer: bearer.Later, Transfer: p.Transfer}
		return nil
	case !h.oneWay:
		e.events <- bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}
	case h.loseEvery == 0 && h.attempt(h.last)%2 == 1:
		return nil
	}
	if h.down || h.loseEvery > 0 && h.seen%h.loseEvery == 0 {
		return nil
	}
	return e.other.deliver(h.last)
}

// attempt counts a bundle, and returns how often it has come.
func (h *hub) attempt(data []byte) int {
	b, err := bundle.Decode(data, bundle.Limits{})
	if err != nil {
		return 1
	}
	// Acknowledgements are written anew each time.
	id := bundle.ID{Source: b.Primary.Source, Created: bundle.Timestamp{Seq: b.Primary.Created.Seq}}
	h.attempts[id]++
	return h.attempts[id]
}

func everyThirdLost(fragments [][]byte, attempt int) (left [][]byte) {
	for i, f := range fragments {
		if i%3 != attempt%3 {
			left = append(left, f)
		}
	}
	return left
}

// work forwards a site's bundles one by one, 50 ms each, and answers each only then.
func (e *hubEnd) work() {
	for {
		select {
		case p := <-e.backlog:
			time.Sleep(50 * time.Millisecond)
			e.hub.mu.Lock()
			err := e.other.deliver(p.Data)
			e.hub.mu.Unlock()
			if err != nil {
				return
			}
			e.events <- bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}
		case <-e.done:
			return
		}
	}
}

// answers counts the sites' answers.
func (h *hub) answers(k bearer.Answer) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.answerCounts[k]
}

func (h *hub) setDown(yes bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.down = yes
}

// deliver forwards a bundle to a site. The caller holds mu.
func (e *hubEnd) deliver(data []byte) error {
	if e.hub.altersLikeION {
		b, err := bundle.Decode(data, bundle.Limits{})
		if err != nil {
			return err
		}
		b.Primary.CRC, b.Primary.Created.Seq = bundle.CRC16, b.Primary.Created.Seq&0xffffffff
		if data, err = b.Append(nil); err != nil {
			return err
		}
	}
	all := [][]byte{data}
	if e.hub.fragmentSize > 0 {
		b, err := bundle.Decode(data, bundle.Limits{})
		if err != nil {
			return err
		}
		parts, err := b.Fragments(e.hub.fragmentSize)
		if err != nil {
			return err
		}
		all = nil
		for _, x := range parts {
			raw, err := x.Append(nil)
			if err != nil {
				return err
			}
			all = append(all, raw)
		}
	}
	if e.hub.losesFragments {
		all = everyThirdLost(all, e.hub.attempt(data))
	}
	for _, raw := range all {
		e.number++
		e.events <- bearer.Bundle{Transfer: e.number, Data: raw}
	}
	return nil
}

func (e *hubEnd) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	select {
	case p := <-e.events:
		return p, nil
	case <-e.done:
		return bearer.Bundle{}, errors.New("over")
	case <-ctx.Done():
		return bearer.Bundle{}, ctx.Err()
	}
}

// wantAll checks that site 2 has n messages, and that site 1 has all acknowledgements through the hub.
func (p *pair) wantAll(t *testing.T, n int) {
	t.Helper()
	if got := p.records[1].texts(t); len(got) != n {
		t.Errorf("%d messages of %d", len(got), n)
	}
	st, err := p.relays[0].Status()
	if err != nil || st[0].Waiting != 0 || len(st[0].Links) != 1 || !st[0].Links[0].Others {
		t.Errorf("%+v, %v", st, err)
	}
}

func TestANodeOfOthersCarriesBetweenTwoSites(t *testing.T) {
	for _, c := range []struct {
		name string
		hub  *hub
		wait time.Duration
	}{
		{"whole bundles", &hub{}, 20 * time.Second},
		{"it is full at first", &hub{refuseFirst: 5}, 10 * time.Minute},
		{"it cuts them", &hub{fragmentSize: 250}, 20 * time.Second},
		{"it says nothing, and loses much", &hub{oneWay: true}, time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p := startPair(t)
				p.connectHub(c.hub)
				for i := range 30 {
					p.records[0].do(t, command.MessagePost, numberedMessage(i))
				}
				time.Sleep(c.wait)
				p.wantAll(t, 30)
			})
		})
	}
}

func TestFlashPassesTwoHundredMessagesAtASlowNodeOfOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), &hub{serial: true}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		for range 200 {
			p.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: strings.Repeat("汛情", 800), Precedence: fusion.Routine})
		}
		time.Sleep(time.Second)
		flash := p.records[0].do(t, command.MessagePost, numberedMessage(int(fusion.Flash)))
		time.Sleep(1500 * time.Millisecond)
		if got := p.records[1].texts(t); got[flash] == "" {
			t.Errorf("flash waits behind %d others", len(got))
		}
		time.Sleep(time.Minute)
		p.wantAll(t, 201)
		for _, e := range h.ends {
			e.Close("test")
		}
	})
}

func TestANodeOfOthersIsToldHowUrgentABundleIs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		p.records[1].setNoQuorum(true) // site 2 doesn't acknowledge, so the hub's last bundle is the message
		p.records[0].do(t, command.MessagePost, numberedMessage(int(fusion.Flash)))
		time.Sleep(time.Second)
		h.mu.Lock()
		last := h.last
		h.mu.Unlock()
		b, err := bundle.Decode(last, bundle.Limits{})
		if err != nil {
			t.Fatal(err)
		}
		// The block is the CBOR array [1, 2, 160, 0]: see Bundle.SetQoS.
		if q := b.First(bundle.QoSBlock); q == nil || !bytes.Equal(q.Data, []byte{0x84, 1, 2, 0x18, 160, 0}) || b.Precedence() != fusion.Flash {
			t.Errorf("%+v", b.Blocks)
		}
	})
}

func TestWhatIsNotInTheRecordIsNotAcknowledgedToANodeOfOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		before := h.answers(bearer.Taken)
		p.records[1].setNoQuorum(true)
		p.records[0].do(t, command.MessagePost, numberedMessage(1))
		time.Sleep(30 * time.Second)
		if n := h.answers(bearer.Taken) - before; n != 0 {
			t.Errorf("%d bundles are acknowledged without a quorum", n)
		}
		p.records[1].setNoQuorum(false)
		time.Sleep(30 * time.Second)
		if n := h.answers(bearer.Taken) - before; n == 0 {
			t.Error("nothing is acknowledged after the quorum is back")
		}
	})
}

func TestWhatANodeOfOthersSendsThatIsNoneOfOursIsRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), &hub{}
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		other, err := bundle.New(bundle.Primary{Destination: bundle.IPN(1, 7), Source: bundle.IPN(5001, 7), Lifetime: 1000}, []byte("hello")).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range [][]byte{[]byte("no bundle"), other} {
			h.mu.Lock()
			err := h.ends[0].deliver(b)
			h.mu.Unlock()
			if err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(5 * time.Second)
		if n := h.answers(bearer.Refused); n != 2 {
			t.Errorf("%d bundles are refused, want 2", n)
		}
		rejected, _ := p.relays[0].Rejected()
		if rejected["bundle_unknown"] != 1 || rejected["bundle_for_no_one"] != 1 {
			t.Error(fmt.Sprint(rejected))
		}
	})
}
