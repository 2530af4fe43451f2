package tie_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/tie"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// end is a site's tie lines, with a satellite link to the other site and a switchboard that only takes notes.
type end struct {
	*tie.Lines
	other *end

	mu     sync.Mutex
	loss   float64
	random *rand.Rand
	sent   []intersite.Routed
	events []string
	rung   switchboard.Line
	away   switchboard.Away
}

func (e *end) Reaches(fusion.Site) bool { return true }

func (e *end) Route(r intersite.Routed) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.sent = append(e.sent, r); e.random.Float64() >= e.loss {
		time.AfterFunc(280*time.Millisecond, func() { e.other.Hear(r) })
	}
	return true
}

func (e *end) with(f func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f()
}

func (e *end) note(event ...any) {
	e.with(func() { e.events = append(e.events, fmt.Sprint(event...)) })
}

func (e *end) Incoming(l switchboard.Line, digits string) {
	e.with(func() { e.rung = l })
	e.note(l.Caller().Name, " ", l.Caller().Unit, " calls ", digits)
	l.Ringing()
}

func (e *end) Answered(_ switchboard.Line, early bool)       { e.note("early ", early) }
func (e *end) Ended(_ switchboard.Line, c switchboard.Cause) { e.note(c) }

func (e *end) SetAway(_ switchboard.Line, why switchboard.Away) { e.with(func() { e.away = why }) }

func (e *end) incoming() (l switchboard.Line) {
	e.with(func() { l = e.rung })
	return l
}

func (e *end) want(t *testing.T, events ...any) {
	t.Helper()
	e.with(func() {
		if got, want := fmt.Sprint(e.events), "["+strings.TrimSpace(fmt.Sprintln(events...))+"]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

type seat struct{ talk.Seat }

// call lets the county call the township's duty room, and waits until that must have arrived.
func call(t *testing.T, loss float64, from fusion.Number, secrets ...string) (county, township *end, line switchboard.Line) {
	county, township = new(end), new(end)
	county.other, township.other = township, county
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	t.Cleanup(func() { stop(); running.Wait() })
	for i, e := range []*end{county, township} {
		e.loss, e.random = loss, rand.New(rand.NewPCG(uint64(i), 7))
		e.Lines = tie.New(tie.Config{Self: fusion.Site(i + 1), Network: e, Board: e, Reformat: func(voice.Sink) {},
			Member: func(fusion.Site) (tie.Site, bool) {
				return tie.Site{Name: "松阳县", Secret: []byte(secrets[i])}, true
			},
			Name: fusion.Number.String, NewID: func() fusion.ID { return fusion.ID{1} }})
		running.Go(func() { _ = e.Run(ctx) })
	}
	line, err := county.Dial(20000, switchboard.Caller{Unit: from, Name: "值班员"})
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(5 * time.Second)
	return county, township, line
}

const rings = "松阳县 值班员 10101 calls 20000"

func TestACallOutlivesLossesAndAnOutageAndRingsOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, township, line := call(t, 0.4, 10101, "secret", "secret")
		county.want(t, "early true")
		township.with(func() { township.loss = 1 })
		township.incoming().Sit(seat{}, true)
		time.Sleep(10 * time.Second)
		township.with(func() { township.loss = 0.4 })
		time.Sleep(5 * time.Second)
		county.want(t, "early true", "early false")
		line.Hang(switchboard.Normal)
		time.Sleep(5 * time.Second)
		var all []intersite.Routed
		county.with(func() { all = slices.Clone(county.sent) })
		for _, r := range all {
			if township.Hear(r); bytes.Contains(r.Body, []byte("值班员")) {
				t.Error("a site on the way can read who calls")
			}
		}
		township.want(t, rings, switchboard.Normal)
	})
}

func TestACallerIsToldWhileNobodyHears(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, township, _ := call(t, 0, 10101, "secret", "secret")
		for _, step := range []struct {
			do   func()
			want switchboard.Away
		}{
			{func() { township.incoming().Sit(seat{}, true) }, ""},
			{func() { township.incoming().Play(switchboard.OnHold) }, switchboard.AwayHolding},
			{func() { township.incoming().Play(switchboard.Silence) }, ""},
			{func() { township.with(func() { township.loss = 1 }) }, switchboard.AwaySilent},
		} {
			step.do()
			time.Sleep(5 * time.Second)
			county.with(func() {
				if county.away != step.want {
					t.Errorf("got %q, want %q", county.away, step.want)
				}
			})
		}
	})
}

func TestBothEndsLearnThatTheWayIsGone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, township, _ := call(t, 0, 10101, "secret", "secret")
		county.with(func() { county.loss = 1 })
		time.Sleep(25 * time.Second)
		county.want(t, "early true", switchboard.NoWay)
		township.want(t, rings, switchboard.NoWay)
	})
}

func TestNobodyCallsInAnotherSitesName(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, township, _ := call(t, 0, 10101, "guessed", "secret")
		county.want(t, switchboard.NoWay)
		township.want(t)

		_, township, _ = call(t, 0, 30101, "secret", "secret")
		if from := township.incoming().Caller(); from.Unit != 0 {
			t.Errorf("site 1 calls as %+v", from)
		}
	})
}

func TestACallBeyondTheLimitIsToldAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, _, first := call(t, 0, 10101, "secret", "secret")
		dial := func(calls int) (ring, told int) {
			for range calls {
				if _, err := county.Dial(20000, switchboard.Caller{Unit: 10101}); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(600 * time.Millisecond) // a round trip
			county.with(func() {
				all := fmt.Sprint(county.events)
				ring, told = strings.Count(all, "early true"), strings.Count(all, string(switchboard.NoWay))
			})
			return ring, told
		}
		if ring, told := dial(69); ring != 64 || told != 6 {
			t.Errorf("of 70 calls %d ring, and %d are told", ring, told)
		}
		time.Sleep(time.Second)
		first.Hang(switchboard.Normal)
		time.Sleep(time.Second)
		if ring, told := dial(1); ring != 65 || told != 6 {
			t.Errorf("after one has hung up, %d have rung, and %d were told", ring, told)
		}
		time.Sleep(time.Second)
	})
}
