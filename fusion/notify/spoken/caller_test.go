package spoken

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// call starts a call. Its result is the outcome, or the reason of its error.
func (s *site) call(ctx context.Context, c notify.Call) <-chan string {
	result := make(chan string, 1)
	if c.Speech == (notify.Speech{}) {
		c.Speech = recorded
	}
	go func() {
		outcome, err := s.caller.Call(ctx, c)
		if err != nil {
			outcome = notify.Outcome(fusion.ReasonOf(err))
		}
		result <- string(outcome)
	}()
	synctest.Wait()
	return result
}

func TestOnlyTheKeyConfirms(t *testing.T) {
	const chimeLength, reading = 1200 * time.Millisecond, time.Second + keysPromptLength + keyWait
	for name, c := range map[string]struct {
		do           func(*site, *line)
		want         notify.Outcome
		wantListened time.Duration
	}{
		"a mailbox": {func(*site, *line) {}, notify.Answered, chimeLength + 2*reading},
		"a wrong key": {func(s *site, l *line) {
			s.board.Keyed(l, '4')
			time.Sleep(time.Second)
			s.board.Ended(l, switchboard.Normal)
		}, notify.Answered, time.Second},
		"an early key still hears all": {
			func(s *site, l *line) { s.board.Keyed(l, '1') }, notify.Confirmed,
			chimeLength + time.Second + confirmedPromptLength,
		},
		"the key and hanging up": {func(s *site, l *line) { s.board.Keyed(l, '1'); s.board.Ended(l, switchboard.Normal) }, notify.Confirmed, 0},
		"once more": {
			func(s *site, l *line) { time.Sleep(3 * time.Second); s.board.Keyed(l, '2') }, notify.Answered, 3*time.Second + 2*reading,
		},
		"the key as a tone": {func(_ *site, l *line) {
			time.Sleep(4 * time.Second)
			pcm := silence(500 * time.Millisecond)
			tone.NewGenerator(must(tone.DTMF("1", 150*time.Millisecond, 0))).Read(pcm)
			speak(l.seat.Load().(talk.Seat), pcm)
		}, notify.Confirmed, 4*time.Second + confirmedPromptLength},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s, answered, heard := newSite(t, 0), 0, false
				result := s.call(t.Context(),
					notify.Call{Unit: 10801, Answered: func() { answered++ }, Heard: func() { heard = true }})
				l := <-s.dialled
				s.board.Answered(l, false)
				synctest.Wait()
				c.do(s, l)
				got := <-result
				synctest.Wait()
				if got != string(c.want) || answered != 1 || (l.listened()-c.wantListened).Abs() > 300*time.Millisecond {
					t.Errorf("%s after %s, want %s after %s", got, l.listened(), c.want, c.wantListened)
				}
				if heard != (c.wantListened > chimeLength+time.Second) {
					t.Errorf("heard to the end after %s: %t", c.wantListened, heard)
				}
				if len(s.board.Calls()) > 0 || len(s.recordings(callerName)) != 1 {
					t.Errorf("calls: %v, recordings: %v", s.board.Calls(), s.recordings(callerName))
				}
			})
		})
	}
}

func TestSeveralLinesRingAndEachEndsInItsOwnWay(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		ctx, stop := context.WithCancel(t.Context())
		silent := s.call(ctx, notify.Call{ID: fusion.ID{1}, Unit: 10801, Ring: 20 * time.Second})
		busy := s.call(ctx, notify.Call{ID: fusion.ID{2}, Digits: "139 0000 1111"})
		if _, lines := s.caller.Counts(); lines != 2 {
			t.Fatalf("%d lines ring", lines)
		}
		extension, outside := <-s.dialled, <-s.dialled
		if s.board.Ended(outside, switchboard.BusyHere); <-busy != "busy" || outside.to.Trunk != "pstn" || outside.to.Digits != "13900001111" {
			t.Errorf("the outside call went to %+v", outside.to)
		}
		if got := <-silent; got != "no_answer" {
			t.Errorf("outcome %s, want no_answer", got)
		}

		// Cancelling the context hangs up a call that rings.
		stopped := s.call(ctx, notify.Call{Unit: 10801})
		stop()
		<-stopped
		synctest.Wait()
		if ended, lines := s.caller.Counts(); !extension.hungUp.Load() || !(<-s.dialled).hungUp.Load() || lines != 0 || ended[notify.Busy] != 1 {
			t.Errorf("a line still rings, or the counts are wrong: %v, %d", ended, lines)
		}
	})
}

func TestSomeCallsAreNeverDialled(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t, 0)
		for reason, c := range map[string]notify.Call{
			"emergency_number": {Digits: "119"},
			"not_in_exercise":  {Digits: "139", Speech: notify.Speech{Recording: "1s", Exercise: "another"}},
			"calls_full":       {Digits: "139", Speech: notify.Speech{Recording: "1s", Exercise: "full"}},
		} {
			if got := <-s.call(t.Context(), c); got != reason || len(s.dialled) > 0 {
				t.Errorf("%s: %s", reason, got)
			}
		}
	})
}

func TestWithoutASpeechProgramTheTelephoneStillRings(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, unspoken := newSite(t, 0), false
		s.caller.deps.Voice.prompts.unspoken = silentPrompt(time.Second)
		result := s.call(t.Context(), notify.Call{Unit: 10801, Speech: notify.Speech{Text: "转移"}, Unspoken: func() { unspoken = true }})
		l := <-s.dialled
		s.board.Answered(l, false)
		synctest.Wait()
		s.board.Keyed(l, '1')
		got := <-result
		synctest.Wait()
		if got != string(notify.Confirmed) || !unspoken || l.listened() < time.Second || newVoice().Check() == nil {
			t.Errorf("%s; the sender knows that the text wasn't read: %v", got, unspoken)
		}
		if chimeAndTwice := 3200 * time.Millisecond; (l.listened() - chimeAndTwice).Abs() > 100*time.Millisecond {
			t.Errorf("the caller spoke for %s, want the chime and the built-in sentence twice", l.listened())
		}
		if length := len(newVoice().prompts.unspoken()); length < samples(3*time.Second) {
			t.Errorf("the built-in sentence has %d samples", length)
		}
	})
}

func TestADispatcherTakesACallOver(t *testing.T) {
	for _, ringing := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			s, id := newSite(t, 0), fusion.ID{9}
			result := s.call(t.Context(), notify.Call{ID: id, Unit: 10801})
			l := <-s.dialled
			if !ringing {
				s.board.Answered(l, false)
				time.Sleep(time.Second)
			}
			if err := s.caller.TakeOver(t.Context(), id, "zhang", 10100); err != nil || <-result != "taken_over" {
				t.Fatalf("the call wasn't taken over: %v", err)
			}
			s.board.Answered(l, false)
			time.Sleep(2 * time.Minute)
			calls := s.board.Calls()
			if len(calls) != 1 || calls[0].ByUnit != 10100 || calls[0].Status != switchboard.StatusAnswered || l.hungUp.Load() || l.listened() > 1100*time.Millisecond {
				t.Errorf("after %s of speech: %+v", l.listened(), calls)
			}
		})
	}
}

func TestAReadingDuringHoldIsNotHeard(t *testing.T) {
	for hold, want := range map[time.Duration]bool{10 * time.Second: true, time.Minute: false} {
		bubble.Test(t, func(t *testing.T) {
			var heard atomic.Bool
			s := newSite(t, 0)
			result := s.call(t.Context(), notify.Call{Unit: 10801, Heard: func() { heard.Store(true) }})
			l := <-s.dialled
			s.board.Answered(l, false)
			synctest.Wait()
			s.board.Held(l, true)
			time.Sleep(hold)
			duringHold := heard.Load()
			s.board.Held(l, false)
			if <-result; duringHold || heard.Load() != want {
				t.Errorf("held for %s: heard meanwhile %t, afterwards %t", hold, duringHold, heard.Load())
			}
		})
	}
}
