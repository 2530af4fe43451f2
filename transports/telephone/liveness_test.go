package telephone

import (
	"context"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/testbed/peer"
)

// silentCall lets a real telephone without sound call. It sends no RTP, so it is asked by OPTIONS after a second.
func silentCall(t *testing.T, pingTimeout time.Duration) (*Server, *fakeSwitchboard, *peer.Baresip) {
	t.Helper()
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0", Timers: Timers{PeerSilence: time.Second, PingTimeout: pingTimeout}},
		accountList{extension(11001, "1001")}, b, b)
	p := phone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: s.Addr("udp").String()})
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := p.Dial(ctx, "2000"); err != nil {
		t.Fatal(err)
	}
	b.wait("seat", b.has("seated"))
	return s, b, p
}

// Two unanswered OPTIONS would end the call, so the test waits for two answers.
func TestSilenceEndsNoCall(t *testing.T) {
	t.Parallel()
	s, b, _ := silentCall(t, 20*time.Second)
	c := b.lines[0].(*call)
	for range 2 {
		before := c.media.at(s.now())
		answered := func() bool { return c.lastSIP.Load() > before+int64(time.Second/2) } // later than the ACK
		for deadline := time.Now().Add(30 * time.Second); !answered(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the telephone isn't asked, or doesn't answer; %d calls", s.Calls())
			}
		}
	}
	if s.Calls() != 1 || c.missedPings.Load() != 0 {
		t.Fatal("a telephone was dropped because nobody talked")
	}
}

func TestTheCallOfATelephoneThatHangsEnds(t *testing.T) {
	t.Parallel()
	s, b, p := silentCall(t, time.Second)
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	b.wait("the end of a peer that hangs", b.has("ended failed"))
	if s.counters.CallsSilent.Load() != 1 {
		t.Error("the ended call isn't counted in CallsSilent")
	}
}

// settableClock is a wall clock that can be set back. The monotonic reading in each time continues.
type settableClock struct{ back atomic.Int64 } // seconds

func (c *settableClock) now() time.Time {
	t := time.Now()
	// The first word of a time.Time has the wall clock's seconds above 30 bits of nanoseconds.
	*(*uint64)(unsafe.Pointer(&t)) -= uint64(c.back.Load()) << 30
	return t
}

// The call of a telephone that dies after the clock was set back ends as soon as any other.
func TestAClockThatIsSetBackKeepsNoDeadTelephone(t *testing.T) {
	t.Parallel()
	b, clock := newSwitchboard(t), &settableClock{}
	s := serveWith(t, Config{UDP: "127.0.0.1:0", Timers: Timers{PeerSilence: 500 * time.Millisecond, PingTimeout: 500 * time.Millisecond}},
		Deps{Accounts: accountList{extension(11001, "1001")}, Incoming: b, Events: b, Now: clock.now})
	far := newFarEnd(t, "udp", s.Addr("udp").String(), "127.0.0.1")
	far.send("INVITE", 1, "", sdpAt("127.0.0.1", 4000))
	far.send("INVITE", 2, far.login("INVITE"), sdpAt("127.0.0.1", 4000))
	far.awaitOKAndAck(2)
	b.wait("a seat", b.has("seated"))
	c := b.lines[0].(*call)
	if !newRTPSender(t, "127.0.0.1", c).speak(20*time.Second, func() bool { return c.media.lastReceived.Load() != 0 }) {
		t.Fatal("the telephone's RTP doesn't arrive")
	}
	before := clock.now()
	clock.back.Store(3600)
	if d := before.Round(0).Sub(clock.now().Round(0)); d < 59*time.Minute || clock.now().Before(before) {
		t.Fatalf("only the wall clock should go back, by an hour; it went back by %v", d)
	}
	_ = far.conn.Close()
	b.wait("the end of a peer that is dead", b.has("ended failed"))
}

// recordingSeat is a seat that keeps the speech it gets.
type recordingSeat struct {
	talk.Seat
	requests, releases int
	dec                codec.Decoder
	pcm                []int16
}

func (e *recordingSeat) Request(talk.Request) { e.requests++ }
func (e *recordingSeat) Release()             { e.releases++ }
func (e *recordingSeat) Leave()               {}
func (e *recordingSeat) Push(p *voice.Packet) {
	if p.Codec != codec.PCMA { // the codec that the conversation knows; it drops any other
		return
	}
	if e.dec == nil {
		e.dec, _ = codec.NewDecoder(codec.PCMA)
	}
	e.pcm, _ = e.dec.Decode(e.pcm, p.Payload)
}

// speak sends PCM into a call as PCMA packets, as its socket would.
func speak(t *testing.T, c *call, seq *uint16, pcm []int16) {
	t.Helper()
	frames, err := encode(pcm, codec.Params{ID: codec.PCMA})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range frames {
		*seq++
		c.audio(&voice.Packet{Codec: codec.PCMA, Seq: *seq, Payload: f})
	}
}

func dtmf(t *testing.T, digits string) []int16 {
	t.Helper()
	pat, err := tone.DTMF(digits, 100*time.Millisecond, 100*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	pcm := make([]int16, 16000*len(digits)/5)
	tone.NewGenerator(pat).Read(pcm)
	return pcm
}

func TestKeysHeardInTheSpeechAreNotPassedOn(t *testing.T) {
	_, targets := legs(t, farEnds(t, 1), false)
	c := targets[0].Sink.(*call)
	e := &recordingSeat{}
	c.Sit(e, false)
	var seq uint16
	speak(t, c, &seq, dtmf(t, "*"))
	if e.requests != 1 {
		t.Fatalf("%d requests", e.requests)
	}
	speech := synthesize([]note{{300, 600}})
	speak(t, c, &seq, speech)
	speak(t, c, &seq, dtmf(t, "5"))
	speak(t, c, &seq, synthesize([]note{{0, 200}}))
	if e.releases != 0 || len(e.pcm) < len(speech) {
		t.Fatalf("%d releases, %d samples heard", e.releases, len(e.pcm))
	}
	det := tone.NewDetector()
	if events := det.Feed(e.pcm, nil); len(events) > 0 {
		t.Fatalf("keys passed into the group: %v", events)
	}
	speak(t, c, &seq, dtmf(t, "#"))
	if e.releases != 1 {
		t.Fatalf("%d releases", e.releases)
	}
}

func TestVoicePressesOnlyWhereItIsSwitchedOn(t *testing.T) {
	for _, vad := range []bool{false, true} {
		_, targets := legs(t, farEnds(t, 1), false)
		c := targets[0].Sink.(*call)
		c.account.VAD = vad
		c.keysAsEvents = true
		e := &recordingSeat{}
		c.Sit(e, false)
		var seq uint16
		speak(t, c, &seq, synthesize([]note{{0, 500}, {350, 700}}))
		want := 0
		if vad {
			want = 1
		}
		if e.requests != want {
			t.Errorf("switched on %v: %d requests", vad, e.requests)
		}
		if vad && len(e.pcm) < 16000*600/1000 {
			t.Errorf("%d samples of 700 ms passed", len(e.pcm))
		}
		speak(t, c, &seq, synthesize([]note{{0, 1000}}))
		if e.releases != want {
			t.Errorf("switched on %v: %d releases", vad, e.releases)
		}
	}
}
