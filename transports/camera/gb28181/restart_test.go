package gb28181

import (
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// A body camera that has restarted can't hang up its old call. It is called again.
func TestABodyCameraThatRestarts(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 1)
	first := x.registered(gbcamera.Config{})
	x.until("it talks", func() bool { return first.Talks() && x.server.State().Channels[0].Up })
	first.Close()
	second := x.registered(gbcamera.Config{})
	x.until("it talks again", second.Talks)
	x.until("it is followed again", func() bool { return second.Follows("MobilePosition") && second.Follows("Alarm") })
}

// A device that calls for both directions but sends nothing is called again.
func TestASilentCallIsMadeAnew(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 10)
	x.registered(gbcamera.Config{})
	line := func() *line {
		x.server.talks[0].mu.Lock()
		defer x.server.talks[0].mu.Unlock()
		return x.server.talks[0].line
	}
	x.until("a call", func() bool { return line() != nil })
	first := line()
	x.until("another one", func() bool { return line() != nil && line() != first })
}

// A device that returns from the same port is known to have restarted by its new Call-ID, or by a CSeq that
// counts from 1 again.
func TestARegistrationOfADeviceThatRestarted(t *testing.T) {
	s := still(t)
	for _, c := range []struct {
		id   sip.CallIDHeader
		seq  uint32
		anew bool
	}{{"1", 2, false}, {"2", 3, true}, {"2", 4, false}, {"2", 2, true}, {"2", 3, false}} {
		if _, fresh, anew := s.admit(deviceID, Device{ID: deviceID}, registration(c.id, c.seq), time.Hour); fresh || anew != c.anew {
			t.Errorf("Call-ID %s, %d: fresh %v, anew %v", c.id, c.seq, fresh, anew)
		}
	}
}

// A call without sound is given up after 10 s, but only a few times: some devices send only while somebody
// speaks.
func TestACallThatBringsNoSound(t *testing.T) {
	tb := &talkback{}
	began := time.Unix(1_800_000_000, 0)
	after := func(d time.Duration) time.Time { return began.Add(d) }
	for i, c := range []struct {
		last, now time.Duration
		over      bool
	}{
		{-time.Hour, lineSilent, false}, {-time.Hour, lineSilent + 1, true}, {time.Second, lineSilent + 1, false}, {time.Second, time.Minute, true}, {time.Second, time.Minute, false},
	} {
		if got := tb.silenced(began, after(c.last), after(c.now)); got != c.over {
			t.Errorf("%d: %v", i, got)
		}
	}
	tb.silentCalls = 1
	if !tb.silenced(began, after(time.Hour), after(2*time.Hour)) || tb.silentCalls != 0 {
		t.Error("a call that was good for an hour is no habit")
	}
}

// A position is processed after the device has its answer. If the gateway stops at that moment, this still
// happens before Run returns.
func TestRunReturnsWhenHandlersAreDone(t *testing.T) {
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801}}}, 1)
	d := x.registered(gbcamera.Config{})
	x.mu.Lock() // delays the position
	if err := d.Locate(t.Context(), deviceID, 28, 120.5); err != nil {
		t.Error(err)
	}
	stopped := make(chan struct{})
	go func() { defer close(stopped); x.stop() }()
	x.until("the gateway stops", func() bool {
		x.server.mu.Lock()
		defer x.server.mu.Unlock()
		return x.server.life == nil || x.server.life.Err() != nil
	})
	x.mu.Unlock()
	<-stopped
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.fixes) != 1 {
		t.Errorf("%d positions were handed over", len(x.fixes))
	}
}
