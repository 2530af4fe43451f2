package night

import (
	"context"
	"math"
	"net/netip"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// framesToRecognise is how many frames of 20 ms a listener needs to recognise a tone.
const framesToRecognise = 6

// telephone is the witness at an extension: it logs which actions really arrive. Each action has a
// numbered tag, which the servers speak as a tone of its own pitch.
type telephone struct {
	*telephones.Phone
	night  *night
	person *person

	mu       sync.Mutex
	incoming *telephones.Call // the latest
	frames   map[int]int      // heard in that call, by the tag's serial number
	inGroup  *telephones.Call // the call to the talk group, which only the keeper makes and never ends
	orders   []string         // tags of orders whose signal is yet to be heard
}

func (n *night) connectTelephone(p *person) error {
	server, err := netip.ParseAddrPort(p.place.node.SIP)
	if err != nil {
		return err
	}
	t := &telephone{night: n, person: p, frames: make(map[int]int)}
	c := telephones.Config{Server: server, Local: load.Address(int(p.unit.Local())), Hear: t.hear}
	c.Name, c.Agent, c.Codecs = p.name, "night/1", []codec.ID{codec.PCMA}
	c.User, c.Password, c.Rings = p.account.User, p.account.Password, 200*time.Millisecond
	if p.role == head {
		c.Rings = telephones.Never // the head never answers
	}
	if t.Phone, err = telephones.New(c); err != nil {
		return err
	}
	p.telephone = t
	n.devices.Go(t.serve)
	if err = n.retry(func() error { return t.Register(n.ctx) }); err != nil || p.role != keeper {
		return err
	}
	call, err := t.Dial(n.ctx, p.place.everybody.number.String())
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inGroup = call
	return err
}

// serve takes calls until the night ends.
func (t *telephone) serve() {
	defer t.Close()
	for {
		select {
		case call := <-t.Came:
			t.mu.Lock()
			t.incoming, t.frames = call, make(map[int]int)
			t.mu.Unlock()
		case <-t.night.ctx.Done():
			return
		}
	}
}

func (t *telephone) hear(pcm []int16) {
	hz := pitchIn(pcm)
	t.mu.Lock()
	defer t.mu.Unlock()
	if serial := serialOf(hz); serial != 0 {
		t.frames[serial]++
		if t.frames[serial] == framesToRecognise {
			t.confirm(t.incoming, "1", tagOf(serial))
		}
	}
	isOrderSignal := math.Abs(hz-signalPitch) < pitchStep
	if isOrderSignal && len(t.orders) > 0 {
		t.confirm(t.inGroup, "*#", t.orders...)
		t.orders = nil
	}
}

// confirm notes what was heard, and presses the keys that confirm it, a second apart.
func (t *telephone) confirm(call *telephones.Call, keys string, tags ...string) {
	n := t.night
	n.witnessPassively(t.person.name, Received, tags...)
	n.witnessPassively(t.person.name, Confirmed, tags...)
	n.devices.Go(func() {
		for _, key := range []byte(keys) {
			if call != nil && n.pause(time.Second) {
				_ = call.Press(n.ctx, key) // the call may have ended, which is no failure of the drill
			}
		}
	})
}

// expectOrder tells the witness which order the next signal belongs to, since all signals sound alike.
func (t *telephone) expectOrder(tag string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.orders = append(t.orders, tag)
}

// callFor dials a number, and waits in the background until the dispatcher hangs up or the minute is over.
func (t *telephone) callFor(number string) {
	t.night.devices.Go(func() {
		ctx, cancel := context.WithTimeout(t.night.ctx, minute)
		defer cancel()
		_, _ = t.Dial(ctx, number) // the witness at the desk tells whether it rang there
	})
}
