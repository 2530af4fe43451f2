package radio_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// sendData sends one packet of data on a net, like a modem that keeps its turns short. It returns how long
// the data waited.
func (n *testNode) sendData(net string, urgent bool, airTime time.Duration) (waited time.Duration) {
	began := time.Now()
	turn, err := n.nets.Turn(n.t.Context(), net, urgent)
	if err != nil {
		n.t.Error(err)
		return 0
	}
	waited = time.Since(began)
	time.Sleep(airTime)
	turn.End()
	return waited
}

func TestDataWaitsForAPauseInTheTalkAndSpeechForTheEndOfData(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Lead: 60 * time.Millisecond, Wait: 10 * time.Second}, groupA)
		desk := node.console(10101, groupA)
		if waited := node.sendData("s", false, time.Second); waited != 0 {
			t.Errorf("data waited %v on a silent net", waited)
		}
		go desk.say(50, false) // 3 s
		time.Sleep(time.Second)
		if waited := node.sendData("s", false, 4*time.Second); waited < 5*time.Second || waited > 6*time.Second {
			t.Errorf("data waited %v while somebody talked for 2 s more", waited)
		}

		// Now data has the net first, and speech waits.
		e.forget("s")
		go node.sendData("s", false, 4*time.Second)
		time.Sleep(500 * time.Millisecond)
		desk.say(20, false) // 1.2 s, all of it during data's turn
		if got := e.sent("s", 10101); len(got) > 0 {
			t.Errorf("speech went out with data: %v", got)
		}
		time.Sleep(5 * time.Second)
		if got := e.sent("s", 10101); !slices.Equal(got, upTo(60)) {
			t.Errorf("the net heard %v of the speech that waited for data", got)
		}
	})
}

func TestWhatIsHeardWhileDataGoesIsNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{}, groupA)
		desk := node.console(10101, groupA)
		turn := node.nets.Begun("s")
		e.say("s", 7, 10, radio.Call{})
		turn.End()
		turn.End() // a second End does nothing
		time.Sleep(time.Second)
		if got := desk.heard(7); len(got) > 0 {
			t.Errorf("a modem was heard as speech: %v", got)
		}

		// Even urgent data waits for a talker on the net.
		go e.say("s", 8, 50, radio.Call{})
		time.Sleep(time.Second)
		if waited := node.sendData("s", true, time.Second); waited < 1900*time.Millisecond || waited > 2500*time.Millisecond {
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
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Lead: 60 * time.Millisecond, Wait: 10 * time.Second}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan int)
		go func() {
			n := 0
			for ; ctx.Err() == nil; n++ {
				for _, c := range []*console{desk, other} {
					c.say(250, false) // 15 s
				}
			}
			done <- n
		}()
		time.Sleep(time.Second)
		var maxWait, maxUrgentWait time.Duration
		packets := 0
		for began := time.Now(); time.Since(began) < 30*time.Minute; packets++ {
			if packets%5 == 4 {
				maxUrgentWait = max(maxUrgentWait, node.sendData("s", true, 4*time.Second))
			} else {
				maxWait = max(maxWait, node.sendData("s", false, 4*time.Second))
			}
		}
		stop()
		rounds := <-done
		time.Sleep(20 * time.Second)
		heard := float64(len(e.sent("s", 10101))+len(e.sent("s", 10102))) / float64(rounds*2*750)
		t.Logf("%d packets, the longest wait %v, %v for urgent ones; the net heard %.2f of what was said", packets, maxWait, maxUrgentWait, heard)
		if maxUrgentWait > 16*time.Second || maxWait > 36*time.Second || heard < 0.85 {
			t.Error("data waits too long, or too much speech is lost")
		}
	})
}

func TestAnEmergencyIsToldToData(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{}, groupA)
		desk := node.console(10101, groupA)
		turn := node.nets.Begun("s")
		go desk.say(30, false)
		<-turn.Speech()
		select {
		case <-turn.Emergency():
			t.Error("ordinary speech is signalled as an emergency")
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
		if p := e.frames("s"); len(p) == 0 || p[0].at.Sub(began) > 200*time.Millisecond {
			t.Errorf("the net heard %v", p)
		}
	})
}

// TestNobodySpeaksOverWhatAModemHears also shows the exceptions: an emergency goes ahead, and noise holds
// nobody up for long.
func TestNobodySpeaksOverWhatAModemHears(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Wait: 10 * time.Second}, groupA)
		desk := node.console(10101, groupA)
		node.nets.Busy("s", true)
		go func() {
			time.Sleep(3 * time.Second)
			node.nets.Busy("s", false)
		}()
		began := time.Now()
		desk.say(30, false)
		time.Sleep(5 * time.Second)
		if p := e.frames("s"); len(p) != 90 || p[0].at.Sub(began) < 3*time.Second {
			t.Errorf("the net heard %d frames, want 90 after the modem's 3 s", len(p))
		}
		node.nets.Busy("s", true)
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
