package radio_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// sends sends one packet of data on a net, like a modem that keeps its turns short. It returns how long the
// data waited.
func (w *town) sends(net string, urgent bool, packet time.Duration) (waited time.Duration) {
	began := time.Now()
	turn, err := w.nets.Turn(w.t.Context(), net, urgent)
	if err != nil {
		w.t.Error(err)
		return 0
	}
	waited = time.Since(began)
	time.Sleep(packet)
	turn.End()
	return waited
}

func TestDataWaitsForAPauseInTheTalkAndSpeechForTheEndOfData(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		w := newTown(t, e)
		defer w.close()
		w.radio("south", "s", radio.Config{Lead: 60 * time.Millisecond, Wait: 10 * time.Second}, groupA)
		desk := w.console(10101, groupA)
		if waited := w.sends("s", false, time.Second); waited != 0 {
			t.Errorf("data waited %v for nobody", waited)
		}
		go desk.say(50, false) // 3 s
		time.Sleep(time.Second)
		if waited := w.sends("s", false, 4*time.Second); waited < 5*time.Second || waited > 6*time.Second {
			t.Errorf("data waited %v while somebody talked for 2 s more", waited)
		}
		e.forget("s")
		go w.sends("s", false, 4*time.Second)
		time.Sleep(500 * time.Millisecond)
		desk.say(20, false) // 1.2 s, all of it during data's turn
		if got := e.sent("s", 10101); len(got) > 0 {
			t.Errorf("speech went out with data: %v", got)
		}
		time.Sleep(5 * time.Second)
		if got := e.sent("s", 10101); !slices.Equal(got, upTo(60)) {
			t.Errorf("what waited for data came as %v", got)
		}
	})
}

func TestWhatIsHeardWhileDataGoesIsNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		w := newTown(t, e)
		defer w.close()
		w.radio("south", "s", radio.Config{}, groupA)
		desk := w.console(10101, groupA)
		turn := w.nets.Begun("s")
		e.say("s", 7, 10, radio.Call{})
		turn.End()
		turn.End()
		time.Sleep(time.Second)
		if got := desk.heard(7); len(got) > 0 {
			t.Errorf("a modem was heard as speech: %v", got)
		}
		go e.say("s", 8, 50, radio.Call{})
		time.Sleep(time.Second)
		if waited := w.sends("s", true, time.Second); waited < 1900*time.Millisecond || waited > 2500*time.Millisecond {
			t.Errorf("data waited %v for somebody on the net who talks for 2 s more", waited)
		}
		if got := desk.heard(8); !slices.Equal(got, upTo(150)) {
			t.Errorf("heard %v", got)
		}
	})
}

// TestNeitherStarvesTheOther lets people talk without a pause for half an hour while there is always data to
// send.
func TestNeitherStarvesTheOther(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		w := newTown(t, e)
		defer w.close()
		w.radio("south", "s", radio.Config{Lead: 60 * time.Millisecond, Wait: 10 * time.Second}, groupA)
		desk, other := w.console(10101, groupA), w.console(10102, groupA)
		ctx, stop := context.WithCancel(t.Context())
		over := make(chan int)
		go func() {
			n := 0
			for ; ctx.Err() == nil; n++ {
				for _, c := range []*console{desk, other} {
					c.say(250, false) // 15 s
				}
			}
			over <- n
		}()
		time.Sleep(time.Second)
		var worst, urgent time.Duration
		packets := 0
		for began := time.Now(); time.Since(began) < 30*time.Minute; packets++ {
			if packets%5 == 4 {
				urgent = max(urgent, w.sends("s", true, 4*time.Second))
			} else {
				worst = max(worst, w.sends("s", false, 4*time.Second))
			}
		}
		stop()
		rounds := <-over
		time.Sleep(20 * time.Second)
		heard := float64(len(e.sent("s", 10101))+len(e.sent("s", 10102))) / float64(rounds*2*750)
		t.Logf("%d packets, the longest wait %v, %v for urgent ones; the net heard %.2f of what was said", packets, worst, urgent, heard)
		if urgent > 16*time.Second || worst > 36*time.Second || heard < 0.85 {
			t.Error("one starves the other")
		}
	})
}

func TestAnEmergencyIsToldToData(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		w := newTown(t, e)
		defer w.close()
		w.radio("south", "s", radio.Config{}, groupA)
		desk := w.console(10101, groupA)
		turn := w.nets.Begun("s")
		go desk.say(30, false)
		<-turn.Speech()
		select {
		case <-turn.Emergency():
			t.Error("an emergency that is none")
		default:
		}
		time.Sleep(2 * time.Second)
		began := time.Now()
		go func() {
			<-turn.Emergency()
			turn.End()
		}()
		desk.say(10, true)
		time.Sleep(time.Second)
		if p := e.pieces("s"); len(p) == 0 || p[0].at.Sub(began) > 200*time.Millisecond {
			t.Errorf("the net heard %v", p)
		}
	})
}

// TestNobodySpeaksOverWhatAModemHears also shows the exceptions: an emergency goes ahead, and noise holds
// nobody up for long.
func TestNobodySpeaksOverWhatAModemHears(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		w := newTown(t, e)
		defer w.close()
		w.radio("south", "s", radio.Config{Wait: 10 * time.Second}, groupA)
		desk := w.console(10101, groupA)
		w.nets.Busy("s", true)
		go func() {
			time.Sleep(3 * time.Second)
			w.nets.Busy("s", false)
		}()
		began := time.Now()
		desk.say(30, false)
		time.Sleep(5 * time.Second)
		if p := e.pieces("s"); len(p) != 90 || p[0].at.Sub(began) < 3*time.Second {
			t.Errorf("%d pieces", len(p))
		}
		w.nets.Busy("s", true)
		e.forget("s")
		desk.say(10, true)
		time.Sleep(time.Second)
		if got := e.sent("s", 10101); len(got) != 30 {
			t.Errorf("an emergency waits: %v", got)
		}
		time.Sleep(time.Minute)
		e.forget("s")
		desk.say(10, false)
		time.Sleep(time.Second)
		if got := e.sent("s", 10101); len(got) != 30 {
			t.Errorf("noise holds speech up for ever: %v", got)
		}
	})
}

func TestDataThatGivesUpLeavesTheNet(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		nets := radio.NewNets("n1")
		turn := nets.Begun("s")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := nets.Turn(ctx, "s", true); err == nil {
			t.Error("two turns at once")
		}
		turn.End()
		if next, err := nets.Turn(t.Context(), "s", false); err != nil {
			t.Error(err)
		} else {
			next.End()
		}
	})
}
