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
	x.waitFor("it talks", func() bool { return first.Talks() && x.server.State().Channels[0].Up })
	first.Close()
	second := x.registered(gbcamera.Config{})
	x.waitFor("it talks again", second.Talks)
	x.waitFor("it is followed again", func() bool { return second.Follows("MobilePosition") && second.Follows("Alarm") })
}

// A device that calls for both directions but sends nothing is called again.
func TestASilentCallIsMadeAnew(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 10)
	x.registered(gbcamera.Config{})
	currentCall := func() *speechCall {
		x.server.talkbacks[0].mu.Lock()
		defer x.server.talkbacks[0].mu.Unlock()
		return x.server.talkbacks[0].call
	}
	x.waitFor("a call", func() bool { return currentCall() != nil })
	first := currentCall()
	x.waitFor("another one", func() bool { return currentCall() != nil && currentCall() != first })
}

// A device that returns from the same port is known to have restarted by its new Call-ID, or by a CSeq that
// counts from 1 again.
func TestARegistrationOfADeviceThatRestarted(t *testing.T) {
	s := idleServer(t)
	for _, c := range []struct {
		id        sip.CallIDHeader
		seq       uint32
		restarted bool
	}{{"1", 2, false}, {"2", 3, true}, {"2", 4, false}, {"2", 2, true}, {"2", 3, false}} {
		if _, fresh, restarted := s.admit(deviceID, Device{ID: deviceID}, registration(c.id, c.seq), time.Hour); fresh || restarted != c.restarted {
			t.Errorf("Call-ID %s, CSeq %d: fresh %v, restarted %v", c.id, c.seq, fresh, restarted)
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
		lastPacket, now time.Duration
		wantGiveUp      bool
	}{
		{-time.Hour, callSilenceTimeout, false},      // no packet yet, at the limit
		{-time.Hour, callSilenceTimeout + 1, true},   // beyond it
		{time.Second, callSilenceTimeout + 1, false}, // a packet restarts the time
		{time.Second, time.Minute, true},
		{time.Second, time.Minute, false}, // maxSilentCalls is reached
	} {
		if got := tb.giveUpOnSilence(began, after(c.lastPacket), after(c.now)); got != c.wantGiveUp {
			t.Errorf("%d: %v", i, got)
		}
	}
	tb.silentCalls = 1
	if !tb.giveUpOnSilence(began, after(time.Hour), after(2*time.Hour)) || tb.silentCalls != 0 {
		t.Error("a call with an hour of sound wasn't given up, or didn't reset silentCalls")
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
	x.waitFor("the gateway stops", func() bool {
		x.server.mu.Lock()
		defer x.server.mu.Unlock()
		return x.server.runCtx == nil || x.server.runCtx.Err() != nil
	})
	x.mu.Unlock()
	<-stopped
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.fixes) != 1 {
		t.Errorf("%d positions were handed over", len(x.fixes))
	}
}
