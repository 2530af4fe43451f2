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

// liar is a neighbour that can send any control messages. They are written here as on the wire.
type liar struct {
	*end
	rev uint32
}

// lies connects a liar to a site.
func lies(s *site) *liar {
	// Its own bridge never runs.
	x := join(s, &site{number: 9, b: intersite.New(intersite.Config{Self: 9})}, wired(), 0)
	return &liar{end: x.other}
}

func (l *liar) say(group fusion.Number, talk map[int]any) {
	l.rev++
	word := map[int]any{1: group, 2: l.rev}
	if talk != nil {
		word[4] = talk
	}
	b, _ := command.Marshal(map[int]any{1: 1000, 3: []any{word}}) // without the package's own types
	_ = l.SendLive(append([]byte{1}, b...))
}

func talks(burst fusion.ID, stream int, p fusion.Precedence, emergency bool) map[int]any {
	return map[int]any{1: burst, 2: stream, 3: 90001, 4: "骗子", 5: p, 6: emergency}
}

func (l *liar) speech(stream byte, n int) {
	for range n {
		_ = l.SendLive([]byte{2, 0, stream, 0, 1, 0, 0, 0, 0, 3, 0x48, 1, 2})
	}
}

func TestALiarIsHeldToWhatIsSharedWithIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		x := a.user(1)
		l := lies(a)
		l.say(shared, talks(fusion.ID{1}, 1, fusion.FlashOverride, true))
		l.speech(1, 20)
		time.Sleep(time.Second)
		if _, ok := x.was(talk.Taken, fusion.ID{1}); ok || len(x.heard(fusion.ID{1})) > 0 {
			t.Error("a group that is not shared is heard")
		}
		if st := a.b.Status(); st[0].Refused == 0 {
			t.Errorf("nothing is counted: %+v", st)
		}
	})
}

func TestALiarThatFloodsIsHeldToSpeech(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		a.shares[9] = []fusion.Number{shared}
		x := a.user(1)
		l := lies(a)
		l.say(shared, nil)
		time.Sleep(100 * time.Millisecond)
		l.say(shared, talks(fusion.ID{1}, 1, fusion.Routine, false))
		for range 100 {
			l.speech(1, 50)
			time.Sleep(10 * time.Millisecond)
		}
		if n := len(x.heard(fusion.ID{1})); n == 0 || n > 250 {
			t.Errorf("%d packets are heard in a second", n)
		}
		for i := range 200 { // bursts come faster than anybody presses the key
			l.say(shared, talks(fusion.ID{2, byte(i)}, 2+i, fusion.Routine, false))
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(time.Second)
		began := 0
		x.mu.Lock()
		for _, i := range x.told {
			if i.Kind == talk.Taken {
				began++
			}
		}
		x.mu.Unlock()
		if began > 12 {
			t.Errorf("%d bursts began in a second", began)
		}
		if st := a.b.Status(); st[0].Dropped == 0 || st[0].Refused == 0 {
			t.Errorf("%+v", st)
		}
	})
}

func TestALiarThatNeverEndsIsEnded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		a.shares[9] = []fusion.Number{shared}
		x := a.user(1)
		l := lies(a)
		l.say(shared, nil)
		time.Sleep(100 * time.Millisecond)
		for range 80 * 10 {
			l.say(shared, talks(fusion.ID{1}, 1, fusion.Routine, false))
			l.speech(1, 5)
			time.Sleep(100 * time.Millisecond)
		}
		st, _ := a.x.State(fusion.GroupTalk(shared))
		if !st.Burst.IsZero() {
			t.Errorf("it still has the floor: %+v", st)
		}
		if c := a.causes(fusion.ID{1}); len(c) != 1 || c[0] != "too_long" {
			t.Errorf("its burst ended as %v", c)
		}
		burst := x.press(fusion.Routine, false)
		synctest.Wait()
		if _, ok := x.was(talk.Granted, burst); !ok {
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
		l := lies(a)
		l.say(shared, nil)
		time.Sleep(100 * time.Millisecond)
		for i, unit := range []fusion.Number{90001, 10001, 20001} {
			burst := fusion.ID{byte(i + 1)}
			word := talks(burst, i+1, fusion.Routine, false)
			word[3] = unit
			l.say(shared, word)
			time.Sleep(300 * time.Millisecond)
			told, ok := x.was(talk.Taken, burst)
			if want := map[bool]fusion.Number{true: unit}[unit.Site() == 9]; !ok || told.Talker != want || told.Site != 9 {
				t.Errorf("unit %s: %v, %+v", unit, ok, told)
			}
			l.say(shared, nil)
			time.Sleep(300 * time.Millisecond)
		}
	})
}

func TestWhatIsNoDatagramIsCounted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := newSite(t, t.Context(), 1)
		l := lies(a)
		for _, b := range [][]byte{{}, {0}, {1}, {1, 0xff}, {2}, {2, 0, 1, 0, 0, 0, 0, 0, 0, 0xff}, {3, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0x4b}, {9, 9, 9}} {
			_ = l.SendLive(b)
		}
		time.Sleep(time.Second)
		if st := a.b.Status(); st[0].Bad != 8 || st[0].Live {
			t.Errorf("%+v", st)
		}
	})
}
