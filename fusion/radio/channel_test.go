package radio_test

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const (
	groupA fusion.Number = 10001
	groupB fusion.Number = 10002
)

func TestEverySyllableIsHeardOnBothSides(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(20 * time.Millisecond)
		node := newTestNode(t, e)
		defer node.close()
		r := node.radio("south", "s", radio.Config{Lead: 200 * time.Millisecond, Tail: 100 * time.Millisecond}, groupA)
		r.keyDelay = 80 * time.Millisecond
		desk := node.console(10101, groupA)
		e.say("s", 7, 10, radio.Call{Unit: 460, Name: "张三"})
		time.Sleep(time.Second)
		if got := desk.heard(7); !slices.Equal(got, upTo(30)) {
			t.Errorf("the desk heard %v", got)
		}
		if s := r.channel.State(); s.Bursts != 1 || s.Refused != 0 || s.Sent != 0 {
			t.Errorf("%+v", s)
		}

		// The other direction. Speech waits for the key delay and the lead time.
		began := time.Now()
		desk.say(10, false)
		time.Sleep(time.Second)
		if got := e.sent("s", 10101); !slices.Equal(got, upTo(30)) {
			t.Errorf("the net heard %v", got)
		}
		if first := e.heard["s"][0].at.Sub(began); first < 280*time.Millisecond || first > 350*time.Millisecond {
			t.Errorf("the first syllable came after %v", first)
		}
		if s := r.channel.State(); s.Sent != 1 || s.Sends != "" || r.on {
			t.Errorf("%+v, on the air: %v", s, r.on)
		}
	})
}

func TestATalkerIsNamedAsTheySay(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Unit: 10870}, groupA)
		go e.say("s", 7, 10, radio.Call{Unit: 460, Name: "张三"})
		time.Sleep(300 * time.Millisecond)
		s, _ := node.exchange.State(fusion.GroupTalk(groupA))
		if s.Name != "south · 张三 460" || s.Net != "s" || s.Talker != 10870 {
			t.Errorf("%+v", s)
		}
		if s.Seats[0].Name != "south" {
			t.Errorf("the seat is called %q", s.Seats[0].Name)
		}
		time.Sleep(time.Second)
	})
}

func TestWhoIsRefusedIsNotHeardFurtherAndIsTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		r := node.radio("south", "s", radio.Config{Duplex: true}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		go desk.say(10, false)
		time.Sleep(100 * time.Millisecond)
		e.say("s", 7, 10, radio.Call{}) // it ends with the desk's burst
		time.Sleep(2 * time.Second)
		if got := other.heard(7); len(got) > 0 {
			t.Errorf("a console heard the refused radio: %v", got)
		}
		if !slices.Equal(r.refusals(), []string{radio.InQueue}) {
			t.Errorf("refusals %q, want one for a busy floor", r.refusals())
		}
		if got := e.sent("s", 10101); !slices.Equal(got, upTo(30)) {
			t.Errorf("the net heard %v of the floor's holder, want all", got)
		}
		e.say("s", 8, 5, radio.Call{})
		time.Sleep(time.Second)
		if got := other.heard(8); !slices.Equal(got, upTo(15)) {
			t.Errorf("a console heard %v of the radio's next burst, want all", got)
		}
	})
}

func TestAnEmergencyIsOnTheAirAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Lead: 60 * time.Millisecond}, groupA)
		west := node.radio("west", "w", radio.Config{Lead: 60 * time.Millisecond, Duplex: true}, groupA)
		desk, chief := node.console(10101, groupA), node.console(10102, groupA)
		go desk.say(30, false)
		time.Sleep(time.Second)
		began := time.Now()
		go chief.say(10, true)
		time.Sleep(2 * time.Second)
		for _, net := range []string{"s", "w"} {
			for _, p := range e.frames(net) {
				if p.talker == 10102 {
					if d := p.at.Sub(began); d > 200*time.Millisecond {
						t.Errorf("net %s heard the emergency only after %v", net, d)
					}
					break
				}
			}
			if got := e.sent(net, 10102); !slices.Equal(got, upTo(30)) {
				t.Errorf("%s heard %v", net, got)
			}
		}
		// A radio on another net raises an emergency while somebody talks.
		go e.say("s", 7, 40, radio.Call{})
		time.Sleep(time.Second)
		go e.say("w", 8, 10, radio.Call{Emergency: true})
		time.Sleep(2 * time.Second)
		if got := desk.heard(8); !slices.Equal(got, upTo(30)) {
			t.Errorf("the desk heard %v of the emergency", got)
		}
		if west.onAir() {
			t.Error("the emergency is sent to its own net")
		}
		time.Sleep(2 * time.Second)
	})
}

// The repeater is still sending the end of the last call. The next talker waits for that; an emergency waits
// for neither.
func TestAnEmergencyGoesBeforeATalkerWhoWaitsForTheRepeater(t *testing.T) {
	for _, emergency := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			e := newEther(0)
			node := newTestNode(t, e)
			defer node.close()
			r := node.radio("south", "s", radio.Config{}, groupA)
			desk, chief := node.console(10101, groupA), node.console(10102, groupA)
			r.mu.Lock()
			r.busyUntil = time.Now().Add(800 * time.Millisecond)
			r.mu.Unlock()
			go desk.say(20, false)
			time.Sleep(100 * time.Millisecond)
			began := time.Now()
			if emergency {
				go chief.say(10, true)
			}
			time.Sleep(3 * time.Second)
			if emergency {
				if got := e.sent("s", 10102); !slices.Equal(got, upTo(30)) {
					t.Fatalf("heard %v of the emergency", got)
				}
				for _, p := range e.frames("s") {
					if p.talker == 10102 && p.seq == 0 && p.at.Sub(began) > 200*time.Millisecond {
						t.Errorf("the emergency is heard after %v", p.at.Sub(began))
					}
				}
			} else if got := e.sent("s", 10101); !slices.Equal(got, upTo(60)) {
				t.Errorf("the net heard %v of the talker who had to wait", got)
			}
		})
	}
}

func TestAnEmergencyBelongsToTheRadioThatRaisedIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Unit: 10870, MayEmergency: true}, groupA)
		for _, call := range []radio.Call{{Unit: 460}, {Unit: 461, Emergency: true}, {Unit: 460}, {Unit: 461, Emergency: true}, {Unit: 461}} {
			go e.say("s", 7, 10, call)
			time.Sleep(300 * time.Millisecond)
			if s, _ := node.exchange.State(fusion.GroupTalk(groupA)); s.Burst.IsZero() || s.Emergency != call.Emergency {
				t.Errorf("%+v is on the air as an emergency: %v", call, s.Emergency)
			}
			time.Sleep(time.Second)
		}
		if s, _ := node.exchange.State(fusion.GroupTalk(groupA)); !slices.Contains(s.Alarms, 10870) {
			t.Error("the group's alarm ended with the emergency call")
		}
	})
}

func TestAliasBeginsWithTheNumber(t *testing.T) {
	for name, want := range map[string]string{
		"hb3/1 · 4602002": "4602002 hb3/1", "岩坦中继 · 李 四 460": "460 李 四 岩坦中继", "south · 张三": "south · 张三", "指挥长": "指挥长", "south": "south",
	} {
		got := name
		if channel, c, ok := radio.Caller(name); ok {
			got = radio.Alias(channel, c)
		}
		if got != want {
			t.Errorf("%q became %q", name, got)
		}
	}
}

// Two gateways hear each net, but everybody hears each word only once.
func TestEverybodyElseHearsItOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(40 * time.Millisecond)
		node := newTestNode(t, e)
		defer node.close()
		for _, net := range []string{"a", "b", "c"} {
			node.radio(net+"1", net, radio.Config{}, groupA)
			node.radio(net+"2", net, radio.Config{Duplex: true}, groupA)
		}
		desk := node.console(10101, groupA)
		for i, net := range []string{"a", "b", "c", "a"} {
			who := 7 + i
			e.say(net, who, 20, radio.Call{})
			time.Sleep(time.Second)
			if got := desk.heard(who); !slices.Equal(got, upTo(60)) {
				t.Errorf("the desk heard %v from %s", got, net)
			}
			for _, other := range []string{"a", "b", "c"} {
				got := e.sent(other, who)
				if other == net && len(got) > 0 || other != net && !slices.Equal(got, upTo(60)) {
					t.Errorf("%s heard %v from %s", other, got, net)
				}
			}
		}
	})
}

func TestAnotherGatewayOfTheNetTakesOverFromOneThatCannotSend(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		first, second := node.radio("a1", "a", radio.Config{}, groupA), node.radio("a2", "a", radio.Config{}, groupA)
		first.fails, first.keyDelay = true, 300*time.Millisecond
		desk := node.console(10101, groupA)
		desk.say(20, false)
		time.Sleep(time.Second)
		if got := e.sent("a", 10101); !slices.Equal(got, upTo(60)) {
			t.Errorf("heard %v", got)
		}

		// Both gateways fail. The second recovers during the burst, and sends the rest.
		second.mu.Lock()
		second.fails = true
		second.mu.Unlock()
		go desk.say(50, false)
		time.Sleep(time.Second)
		if f, s := first.channel.State(), second.channel.State(); f.Failed < 1 || s.Failed != 1 || f.Sent > 0 || s.Sent != 1 {
			t.Errorf("%+v, %+v", f, s)
		}
		second.mu.Lock()
		second.fails = false
		second.mu.Unlock()
		time.Sleep(3 * time.Second)
		if got := e.sent("a", 10101); len(got) < 60+20 || got[len(got)-1] != 149 {
			t.Errorf("heard %v", got)
		}
	})
}

// A radio hears one group at a time. The more important group goes first, and an answer goes to the group
// that spoke last.
func TestAChannelOfSeveralGroupsKeepsToOneForAnAnswer(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("a", "a", radio.Config{Hang: 2 * time.Second}, groupA, groupB)
		first, second := node.console(10101, groupA), node.console(10102, groupB)
		second.say(10, false)
		time.Sleep(time.Second)
		e.say("a", 7, 10, radio.Call{})
		time.Sleep(time.Second)
		if !slices.Equal(second.heard(7), upTo(30)) || len(first.heard(7)) > 0 {
			t.Errorf("the answer is heard in another group: %v, %v", first.heard(7), second.heard(7))
		}

		// The more important group interrupts the other, which then resumes and gets the answer.
		go second.say(50, false)
		time.Sleep(time.Second)
		first.say(10, false)
		time.Sleep(3 * time.Second)
		if got := e.sent("a", 10101); !slices.Equal(got, upTo(30)) {
			t.Errorf("heard of the more important group: %v", got)
		}
		if got := e.sent("a", 10102); got[len(got)-1] != 149 || len(got) > 30+120 {
			t.Errorf("heard of the less important group: %v", got)
		}
		e.say("a", 8, 10, radio.Call{})
		time.Sleep(time.Second)
		if len(second.heard(8)) != 30 {
			t.Errorf("the answer is heard in another group: %v, %v", first.heard(8), second.heard(8))
		}
		time.Sleep(3 * time.Second)
		e.say("a", 9, 10, radio.Call{})
		if len(first.heard(9)) != 30 {
			t.Errorf("after the hang time a call should go to the first group: %v, %v", first.heard(9), second.heard(9))
		}
	})
}

// The gateway can't hear a radio while it sends. It hears the talker as soon as it stops sending.
func TestWhoTalksOnAfterUsLosesNothingMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("a", "a", radio.Config{}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		go desk.say(10, false)
		time.Sleep(100 * time.Millisecond)
		e.say("a", 7, 40, radio.Call{})
		time.Sleep(time.Second)
		got := other.heard(7)
		if len(got) < 75 || got[len(got)-1] != 119 || !slices.IsSorted(got) {
			t.Errorf("heard %v", got)
		}
	})
}

func TestAGatewayThatIsPulledOutHearsNobodyAndIsHeardAgainLater(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		r := node.radio("a", "a", radio.Config{}, groupA)
		desk := node.console(10101, groupA)
		go desk.say(50, false)
		time.Sleep(time.Second)
		r.channel.Up(false)
		time.Sleep(100 * time.Millisecond)
		s, _ := node.exchange.State(fusion.GroupTalk(groupA))
		if on := r.onAir(); on || !slices.Equal(s.Deaf, []string{"a"}) {
			t.Errorf("on the air: %v, deaf: %v", on, s.Deaf)
		}
		e.say("a", 7, 5, radio.Call{})
		r.channel.Up(true)
		time.Sleep(3 * time.Second)
		if got := e.sent("a", 10101); len(got) < 100 || got[len(got)-1] != 149 {
			t.Errorf("heard %v", got)
		}
		e.say("a", 8, 5, radio.Call{})
		time.Sleep(time.Second)
		if len(desk.heard(7)) > 0 || len(desk.heard(8)) != 15 {
			t.Errorf("heard %v, %v", desk.heard(7), desk.heard(8))
		}
	})
}

// endlessTalks is an exchange that doesn't report the end of a burst.
type endlessTalks struct{ leg talk.Leg }

func (l *endlessTalks) Join(_ context.Context, _ fusion.Talk, leg talk.Leg, _ talk.JoinOptions) (talk.Seat, error) {
	l.leg = leg
	return l, nil
}
func (*endlessTalks) Request(talk.Request) {}
func (*endlessTalks) Release()             {}
func (*endlessTalks) Push(*voice.Packet)   {}
func (*endlessTalks) Hold(bool)            {}
func (*endlessTalks) Leave()               {}

func TestSilenceDoesNotHoldTheFrequency(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e, x := newEther(0), &endlessTalks{}
		r := &rig{ether: e, net: "s", name: "south"}
		var ids byte
		newID := func() fusion.ID { ids++; return fusion.ID{ids} }
		var err error
		r.channel, err = radio.NewChannel(radio.Config{Name: "south", Format: codec.AMBE2, Frame: 60 * time.Millisecond, Lead: 200 * time.Millisecond, Routes: []radio.Route{{Group: groupA, Net: "s"}}},
			radio.Deps{Talks: x, Nets: radio.NewNets("n1"), NewID: newID, Log: slog.New(slog.DiscardHandler)}, r)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { defer close(done); _ = r.channel.Run(ctx) }()
		defer func() { stop(); <-done }()
		r.channel.Up(true)
		synctest.Wait()
		h, _ := x.leg.Begin(voice.Info{Burst: fusion.ID{99}})
		p := voice.Packet{Codec: codec.AMBE2, Marker: true}
		speak := func() {
			for i := range 200 {
				p.Payload, p.Arrived = slices.Concat(frame(1, 3*i), frame(1, 3*i+1), frame(1, 3*i+2)), time.Now()
				r.channel.Deliver(&p, []voice.Target{{Sink: x.leg, Handle: h}})
				p.Seq, p.Time, p.Marker = p.Seq+1, p.Time+packetTicks, false
				time.Sleep(60 * time.Millisecond)
			}
		}
		for range 2 { // also after a pause
			if speak(); !r.onAir() {
				t.Fatal("the transmitter is off although speech comes")
			}
			if time.Sleep(10 * time.Second); r.onAir() {
				t.Fatal("the transmitter is still on after 10 s of silence")
			}
		}
		if s := r.channel.State(); s.Sends != "" || s.Sent != 2 {
			t.Errorf("%+v", s)
		}
	})
}

func TestARefusedTalkerIsHeardOnceTheFloorIsFree(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Duplex: true}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		go desk.say(10, false)
		time.Sleep(100 * time.Millisecond)
		e.say("s", 7, 80, radio.Call{})
		time.Sleep(3 * time.Second)
		if got := other.heard(7); len(got) < 3*70 {
			t.Errorf("a console heard only %v", got)
		}
	})
}

func TestARadioOutsideAnExerciseInterruptsIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.exercise = "防汛"
		node.radio("south", "s", radio.Config{}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		go desk.say(100, false)
		time.Sleep(time.Second)
		e.say("s", 7, 30, radio.Call{})
		time.Sleep(10 * time.Second)
		if got := other.heard(7); !slices.Equal(got, upTo(90)) {
			t.Errorf("a console heard only %v", got)
		}
	})
}

func TestAnInterruptedTalkerIsNamedAndHeardAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Duplex: true}, groupA)
		desk, other := node.console(10101, groupA), node.console(10102, groupA)
		time.AfterFunc(time.Second, func() { desk.say(10, true) })
		e.say("s", 7, 100, radio.Call{})
		time.Sleep(3 * time.Second)
		if got := other.heard(7); len(got) < 3*80 {
			t.Errorf("a console heard only %v", got)
		}
		if st, _ := node.exchange.State(fusion.GroupTalk(groupA)); !slices.Equal(st.Unheard, []string{"south"}) {
			t.Errorf("the desks are told of %q", st.Unheard)
		}
	})
}

func TestEveryRefusedRadioIsNamed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		e := newEther(0)
		node := newTestNode(t, e)
		defer node.close()
		node.radio("south", "s", radio.Config{Duplex: true}, groupA)
		go node.console(10101, groupA).say(100, false)
		for _, unit := range []uint32{2005, 2006} {
			time.Sleep(time.Second)
			e.say("s", 7, 10, radio.Call{Unit: unit})
		}
		time.Sleep(10 * time.Second)
		if st, _ := node.exchange.State(fusion.GroupTalk(groupA)); len(st.Unheard) != 2 {
			t.Errorf("the desks are told of %q", st.Unheard)
		}
	})
}
