package transports

import (
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// MissCause says why a gateway couldn't take a call from outside.
type MissCause string

// The causes. The console translates them.
const (
	MissedCodec      MissCause = "codec"       // the caller offers no codec that we have
	MissedEncryption MissCause = "encryption"  // the caller wants SRTP without TLS
	MissedRequest    MissCause = "request"     // the request is malformed, or requires what we lack
	MissedFull       MissCause = "full"        // all lines are in use, or too many callers wait
	MissedNoPosition MissCause = "no_position" // there is no position that could get the call
	MissedNoSound    MissCause = "no_sound"    // the device is configured without sound
	MissedFailed     MissCause = "failed"      // the call broke off before it was set up
)

// missedFaultDuration is how long a missed call counts as a fault of its gateway.
const missedFaultDuration = 10 * time.Minute

// MissedCall is the last call from outside that a gateway couldn't take. The zero value means none.
type MissedCall struct {
	At     time.Time
	Number string
	Cause  MissCause
	Detail string // such as the codecs that were offered
}

// Show adds the call to its gateway's state: as a fact, and for a while as a fault.
func (m MissedCall) Show(s *GatewayState, now time.Time) {
	if m.At.IsZero() {
		return
	}
	value := m.At.In(fusion.Beijing()).Format("01-02 15:04") + " " + m.Number + " " + m.Detail
	s.Facts = append(s.Facts, Fact{Name: "missed_" + string(m.Cause), Value: strings.TrimSpace(value)})
	if s.Fault == "" && now.Sub(m.At) < missedFaultDuration {
		s.Fault, s.Why, s.Since = FaultMissedCall, "a call couldn't be taken: "+string(m.Cause), m.At
	}
}
