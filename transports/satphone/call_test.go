package satphone_test

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// seat counts what a call does in a group.
type seat struct {
	mu        sync.Mutex
	requests  int
	releases  int
	packets   int
	left      bool
	onRequest func()
}

func (s *seat) Request(talk.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.requests++; s.onRequest != nil {
		s.onRequest()
	}
}
func (s *seat) Release()           { s.mu.Lock(); defer s.mu.Unlock(); s.releases++ }
func (s *seat) Push(*voice.Packet) { s.mu.Lock(); defer s.mu.Unlock(); s.packets++ }
func (s *seat) Hold(bool)          {}
func (s *seat) Leave()             { s.mu.Lock(); defer s.mu.Unlock(); s.left = true }

// caller is the other end of the audio port. It counts the frames that contain sound.
type caller struct {
	net.Conn
	mu   sync.Mutex
	loud int // frames with sound
}

func (c *caller) listen() {
	b := make([]byte, 2*codec.FrameSamples)
	for {
		if _, err := io.ReadFull(c.Conn, b); err != nil {
			return
		}
		c.mu.Lock()
		for i := 0; i < len(b); i += 2 {
			if v := int16(binary.LittleEndian.Uint16(b[i:])); v > 1000 {
				c.loud++
				break
			}
		}
		c.mu.Unlock()
	}
}

// say sends a voice to the phone for a while, or near silence if level is low.
func (c *caller) say(t *testing.T, d time.Duration, level float64) {
	t.Helper()
	b := make([]byte, 2*codec.FrameSamples)
	for n := range int(d / (20 * time.Millisecond)) {
		for i := range codec.FrameSamples {
			x := float64(n*codec.FrameSamples + i)
			v := level * (math.Sin(x*0.07) + 0.5*math.Sin(x*0.19)) * (1 + math.Sin(x*0.0015)) / 3
			binary.LittleEndian.PutUint16(b[2*i:], uint16(int16(v)))
		}
		if _, err := c.Write(b); err != nil {
			t.Error("write to the audio port:", err)
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func TestCallerSpeaksInAGroup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		time.Sleep(10 * time.Second)
		call := s.modem.Ring("13900001111")
		l := <-s.incoming
		if c := l.Caller(); c.Digits != "13900001111" || c.Unit != 0 || c.Trunk != "sat" || l.Unit() != 0 {
			t.Errorf("%+v", c)
		}
		both := make(chan error, 2) // as when a dispatcher answers and adds the call to a group at once
		for range 2 {
			go func() { both <- l.Answer(t.Context()) }()
		}
		if err := errors.Join(<-both, <-both, l.Answer(t.Context())); err != nil {
			t.Fatal(err)
		}
		<-call.Up
		far := &caller{Conn: <-s.far}
		go far.listen()
		x := &seat{}
		l.Sit(x, false)
		far.say(t, time.Second, 40)
		far.say(t, 2*time.Second, 12000)
		far.say(t, 2*time.Second, 40)
		x.mu.Lock()
		if x.requests != 1 || x.releases != 1 || x.packets < 90 || x.packets > 200 {
			t.Errorf("2 s of speech: %d requests, %d releases, %d packets", x.requests, x.releases, x.packets)
		}
		x.mu.Unlock()
		checkCallerHears(t, l, far)
		call.HangUp()
		time.Sleep(10 * time.Second)
		if _, events := s.got(); events != "ended normal" || !x.left || s.Status().InCall {
			t.Errorf("%s; left %v", events, x.left)
		}
	})
}

func TestRefusedCallerAsksAgainAfterAPause(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		time.Sleep(10 * time.Second)
		s.modem.Ring("13900001111")
		l := <-s.incoming
		if err := l.Answer(t.Context()); err != nil {
			t.Fatal(err)
		}
		far := &caller{Conn: <-s.far}
		go far.listen()
		x := &seat{onRequest: func() { l.Indicate(talk.Indication{Kind: talk.Denied}) }}
		l.Sit(x, false)
		for range 2 {
			far.say(t, time.Second, 40)
			far.say(t, 2*time.Second, 12000)
		}
		if x.mu.Lock(); x.requests != 2 {
			t.Errorf("asked %d times", x.requests)
		}
		x.mu.Unlock()
		l.Hang(switchboard.Normal)
		time.Sleep(time.Second)
	})
}

// TestLeftoverCallIsEnded disconnects the port during a call.
func TestLeftoverCallIsEnded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		time.Sleep(10 * time.Second)
		call := s.modem.Ring("13900001111")
		if err := (<-s.incoming).Answer(t.Context()); err != nil {
			t.Fatal(err)
		}
		<-call.Up
		s.mu.Lock()
		_ = s.cable.Close()
		s.mu.Unlock()
		time.Sleep(time.Minute)
		select {
		case <-call.Over:
		default:
			t.Error("the call stays up")
		}
	})
}

// checkCallerHears plays a second of speech from the group to the caller.
func checkCallerHears(t *testing.T, l switchboard.Line, far *caller) {
	t.Helper()
	if _, ok := l.Begin(voice.Info{}); !ok {
		t.Error("the line refuses the stream")
	}
	frame := make([]byte, 2*codec.FrameSamples)
	for i := range codec.FrameSamples {
		binary.NativeEndian.PutUint16(frame[2*i:], uint16(int16(8000*math.Sin(float64(i)*0.1))))
	}
	for n := range 50 {
		p := voice.Packet{Codec: codec.L16, Seq: uint16(n), Time: uint32(n * codec.FrameSamples), Payload: frame, Arrived: time.Now()}
		l.Outlet().Deliver(&p, []voice.Target{{Sink: l}})
		time.Sleep(20 * time.Millisecond)
	}
	l.End(voice.Info{}, 0)
	time.Sleep(time.Second)
	far.mu.Lock()
	defer far.mu.Unlock()
	if far.loud < 45 || far.loud > 60 {
		t.Errorf("a second of speech was heard in %d frames", far.loud)
	}
}

func TestOutgoingCalls(t *testing.T) {
	for name, q := range map[string]peer.ATQuirks{"a modem that tells": {}, "one that does not": {NoCLCC: true}} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newStation(t, q)
				defer s.stop()
				time.Sleep(10 * time.Second)
				l, err := s.Dial(t.Context(), switchboard.Target{Digits: "1740 1234567", Trunk: "sat"})
				if err != nil {
					t.Fatal(err)
				}
				if _, err := s.Dial(t.Context(), switchboard.Target{Digits: "139"}); fusion.FaultOf(err) != fusion.Busy {
					t.Error("a second call:", err)
				}
				call := <-s.modem.Dialled()
				time.Sleep(5 * time.Second)
				call.Take()
				far := &caller{Conn: <-s.far}
				go far.listen()
				time.Sleep(5 * time.Second)
				l.Hang(switchboard.Normal)
				<-call.Over
				time.Sleep(time.Second)
				_, events := s.got()
				if call.Number != "17401234567" || strings.TrimPrefix(events, "rings ") != "answered ended normal" {
					t.Errorf("%s: %s", call.Number, events)
				}
			})
		})
	}
}

func TestUnansweredCalls(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		time.Sleep(10 * time.Second)
		// The caller gives up an incoming call.
		call := s.modem.Ring("139")
		<-s.incoming
		call.HangUp()
		time.Sleep(time.Second)
		// Nobody answers an outgoing call.
		if _, err := s.Dial(t.Context(), switchboard.Target{Digits: "139"}); err != nil {
			t.Fatal(err)
		}
		out := <-s.modem.Dialled()
		time.Sleep(10 * time.Second)
		out.HangUp()
		time.Sleep(10 * time.Second)
		if _, events := s.got(); events != "ended normal rings ended no_answer" {
			t.Error(events)
		}
		// The switchboard refuses an incoming call.
		s.modem.Ring("139")
		l := <-s.incoming
		l.Hang(switchboard.Refused)
		time.Sleep(10 * time.Second)
		if _, events := s.got(); !strings.HasSuffix(events, "ended refused") {
			t.Error(events)
		}
	})
}

func TestACallLastsOnAModemThatAlwaysEchoes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{Echo: true})
		defer s.stop()
		time.Sleep(10 * time.Second)
		s.modem.Ring("13900001111")
		if err := (<-s.incoming).Answer(t.Context()); err != nil {
			t.Fatal(err)
		}
		far := &caller{Conn: <-s.far}
		go far.listen()
		far.say(t, 45*time.Second, 40)
		if _, events := s.got(); events != "" || !s.Status().InCall {
			t.Errorf("the call is over: %s", events)
		}
	})
}
