package intersite_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// The wire format, repeated here so as not to depend on the package's own types.
const (
	kindControl, kindSpeech = 1, 2

	// CBOR keys of a control message, a group's state and a burst's state.
	keyLife, keyGroups                   = 1, 3
	keyGroup, keyRev, keyTalk            = 1, 2, 4
	keyBurst, keyStream, keyUnit         = 1, 2, 3
	keyName, keyPrecedence, keyEmergency = 4, 5, 6
)

// liar is a neighbour that can send any control messages. They are written here as on the wire.
type liar struct {
	*linkEnd
	rev uint32
}

// connectLiar connects a liar to a site.
func connectLiar(s *site) *liar {
	// Its own bridge never runs.
	x := connect(s, &site{number: 9, bridge: intersite.New(intersite.Config{Self: 9})}, wired(), 0)
	return &liar{linkEnd: x.other}
}

func (l *liar) sendState(group fusion.Number, talk map[int]any) {
	l.rev++
	state := map[int]any{keyGroup: group, keyRev: l.rev}
	if talk != nil {
		state[keyTalk] = talk
	}
	b, _ := command.Marshal(map[int]any{keyLife: 1000, keyGroups: []any{state}})
	_ = l.SendLive(append([]byte{kindControl}, b...))
}

func burstState(burst fusion.ID, stream int, p fusion.Precedence, emergency bool) map[int]any {
	return map[int]any{keyBurst: burst, keyStream: stream, keyUnit: 90001, keyName: "骗子", keyPrecedence: p,
		keyEmergency: emergency}
}

func (l *liar) sendSpeech(stream byte, n int) {
	for range n {
		// Sequence number 1, timestamp 0, and one Opus packet of 3 octets.
		_ = l.SendLive([]byte{kindSpeech, 0, stream, 0, 1, 0, 0, 0, 0, 3, opusTOC, 1, 2})
	}
}

func TestALiarIsHeldToWhatIsSharedWithIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		x := a.user(1)
		l := connectLiar(a)
		l.sendState(shared, burstState(fusion.ID{1}, 1, fusion.FlashOverride, true))
		l.sendSpeech(1, 20)
		time.Sleep(time.Second)
		if _, ok := x.wasTold(talk.Taken, fusion.ID{1}); ok || len(x.heard(fusion.ID{1})) > 0 {
			t.Error("a group that is not shared is heard")
		}
		if st := a.bridge.Status(); st[0].Refused == 0 {
			t.Errorf("nothing is counted: %+v", st)
		}
	})
}

func TestALiarThatFloodsIsHeldToSpeech(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		a.shares[9] = []fusion.Number{shared}
		x := a.user(1)
		l := connectLiar(a)
		l.sendState(shared, nil)
		time.Sleep(100 * time.Millisecond)
		l.sendState(shared, burstState(fusion.ID{1}, 1, fusion.Routine, false))
		for range 100 {
			l.sendSpeech(1, 50)
			time.Sleep(10 * time.Millisecond)
		}
		if n := len(x.heard(fusion.ID{1})); n == 0 || n > 250 {
			t.Errorf("%d packets are heard in a second", n)
		}
		for i := range 200 { // bursts come faster than anybody presses the key
			l.sendState(shared, burstState(fusion.ID{2, byte(i)}, 2+i, fusion.Routine, false))
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(time.Second)
		began := 0
		x.mu.Lock()
		for _, i := range x.indications {
			if i.Kind == talk.Taken {
				began++
			}
		}
		x.mu.Unlock()
		if began > 12 {
			t.Errorf("%d bursts began in a second", began)
		}
		if st := a.bridge.Status(); st[0].Dropped == 0 || st[0].Refused == 0 {
			t.Errorf("%+v", st)
		}
	})
}

func TestALiarThatNeverEndsIsEnded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		a.shares[9] = []fusion.Number{shared}
		x := a.user(1)
		l := connectLiar(a)
		l.sendState(shared, nil)
		time.Sleep(100 * time.Millisecond)
		for range 80 * 10 {
			l.sendState(shared, burstState(fusion.ID{1}, 1, fusion.Routine, false))
			l.sendSpeech(1, 5)
			time.Sleep(100 * time.Millisecond)
		}
		st, _ := a.exchange.State(fusion.GroupTalk(shared))
		if !st.Burst.IsZero() {
			t.Errorf("the liar still has the floor: %+v", st)
		}
		if c := a.endCauses(fusion.ID{1}); len(c) != 1 || c[0] != "too_long" {
			t.Errorf("its burst ended as %v", c)
		}
		burst := x.press(fusion.Routine, false)
		synctest.Wait()
		if _, ok := x.wasTold(talk.Granted, burst); !ok {
			t.Error("nobody else gets the floor")
		}
		x.seat.Release()
		time.Sleep(time.Second)
	})
}

func TestALiarDoesNotSpeakAsAUnitOfAnotherSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		a.shares[9] = []fusion.Number{shared}
		x := a.user(1)
		l := connectLiar(a)
		l.sendState(shared, nil)
		time.Sleep(100 * time.Millisecond)
		for i, unit := range []fusion.Number{90001, 10001, 20001} {
			burst := fusion.ID{byte(i + 1)}
			state := burstState(burst, i+1, fusion.Routine, false)
			state[keyUnit] = unit
			l.sendState(shared, state)
			time.Sleep(300 * time.Millisecond)
			told, ok := x.wasTold(talk.Taken, burst)
			// Only a unit of the liar's own site 9 is shown as the talker; any other becomes 0.
			if want := map[bool]fusion.Number{true: unit}[unit.Site() == 9]; !ok || told.Talker != want || told.Site != 9 {
				t.Errorf("unit %s: %v, %+v", unit, ok, told)
			}
			l.sendState(shared, nil)
			time.Sleep(300 * time.Millisecond)
		}
	})
}

func TestWhatIsNoDatagramIsCounted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		l := connectLiar(a)
		for _, b := range [][]byte{{}, {0}, {1}, {1, 0xff}, {2}, {2, 0, 1, 0, 0, 0, 0, 0, 0, 0xff}, {3, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0x4b}, {9, 9, 9}} {
			_ = l.SendLive(b)
		}
		time.Sleep(time.Second)
		if st := a.bridge.Status(); st[0].Bad != 8 || st[0].Live {
			t.Errorf("status is %+v, want 8 malformed datagrams and no live link", st)
		}
	})
}
