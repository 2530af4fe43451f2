package shortwave

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports"
)

const (
	// TurnMost is how long data may keep a frequency while speech is waiting. A packet that is being sent is
	// completed.
	TurnMost = 30 * time.Second
	// maxPacketTurn is the same for a KISS modem, which doesn't need to set up a link first.
	maxPacketTurn = 10 * time.Second
	// turnLinger is how long the turn lasts after a packet if no other one follows.
	turnLinger = 300 * time.Millisecond
	// listenGap is how long a calling station may be silent between two attempts.
	listenGap = 1500 * time.Millisecond
)

// airtime manages data's turns on a frequency that people also talk on. Without Config.Nets nobody does, and
// data can always be sent.
type airtime struct {
	nets *radio.Nets
	net  string

	mu          sync.Mutex
	turn        *radio.Turn // nil if it isn't data's turn
	since       time.Time
	lastPacket  int // number of the last packet; the turn ends if no other one follows
	busyReports int // counts calls of busy, so that its timer can tell whether a newer report has come
}

// begin waits until a packet may be sent. It returns ErrNotSent if ctx ends first.
func (a *airtime) begin(ctx context.Context, level fusion.Precedence) error {
	if a.nets == nil {
		return nil
	}
	a.mu.Lock()
	a.lastPacket++
	keepTurn := a.turn != nil && !a.mustYield(maxPacketTurn)
	if !keepTurn {
		a.release()
	}
	a.mu.Unlock()
	if keepTurn {
		return nil
	}
	turn, err := a.nets.Turn(ctx, a.net, isUrgent(level))
	if err != nil {
		return transports.ErrNotSent
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.turn != turn { // if another station has called us meanwhile, linked has stored this same turn
		a.release()
	}
	a.turn, a.since = turn, time.Now()
	return nil
}

// linked records that the modem has a link, whichever end requested it. The turn's time starts now, so that
// setting up the link doesn't use it up.
func (a *airtime) linked() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.nets != nil && a.turn == nil {
		a.turn = a.nets.Begun(a.net)
	}
	a.since = time.Now()
}

// busy records whether the modem hears others on the frequency. A calling station pauses between two attempts
// to listen, so a short silence doesn't free the frequency.
func (a *airtime) busy(on bool) {
	if a.nets == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.busyReports++
	if on {
		a.nets.Busy(a.net, true)
		return
	}
	thisReport := a.busyReports
	time.AfterFunc(listenGap, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.busyReports == thisReport {
			a.nets.Busy(a.net, false)
		}
	})
}

// mustYield reports whether the turn has to end: because of an emergency, or because speech is waiting and
// the turn has lasted maxTurn. The caller holds mu.
func (a *airtime) mustYield(maxTurn time.Duration) bool {
	select {
	case <-a.turn.Emergency():
		return true
	case <-a.turn.Speech():
		return time.Since(a.since) >= maxTurn
	default:
		return false
	}
}

// linkMustYield is like mustYield, for modems with a link state.
func (a *airtime) linkMustYield() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.turn != nil && a.mustYield(TurnMost)
}

// emergency returns a channel that is closed when an emergency call waits for the end of the turn, or nil if
// it isn't data's turn.
func (a *airtime) emergency() <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.turn == nil {
		return nil
	}
	return a.turn.Emergency()
}

// endUnlessMore ends the turn shortly, unless another packet follows.
func (a *airtime) endUnlessMore() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.turn == nil {
		return
	}
	last := a.lastPacket
	time.AfterFunc(turnLinger, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.lastPacket == last {
			a.release()
		}
	})
}

// end ends the turn.
func (a *airtime) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.release()
}

func (a *airtime) release() {
	if a.turn != nil {
		a.turn.End()
		a.turn = nil
	}
}
