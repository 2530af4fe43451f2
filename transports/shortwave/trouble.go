package shortwave

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/transports"
)

// trouble is a fault of a modem whose ports are open.
type trouble struct {
	fault, why string
	until      time.Time // zero: until the modem shows that it is over
}

// troubleLifetime is how long a received frame counts as a sign of trouble, since no later one proves the cure.
const troubleLifetime = time.Hour

func (r *Radio) report(t trouble) {
	if was := r.trouble.Swap(&t); was == nil || was.why != t.why {
		r.cfg.Log.Warn("a radio modem has a fault", "radio", r.cfg.Name, "why", t.why)
	}
}

func (r *Radio) reportSilence() {
	r.report(trouble{fault: transports.FaultNoAnswer,
		why: "the radio modem is silent: restart it, and check the port in commands"})
}

func (r *Radio) reportRefusedCallSign() {
	r.report(trouble{fault: transports.FaultMisconfigured, why: "the radio modem refuses the call sign " + r.cfg.Call})
}

// noteCutFrame reports a station's frame of the net that has lost its end. Modems drop damaged frames, but
// Mercury cuts those that don't fit its waveform.
func (r *Radio) noteCutFrame(from Station, octets int) {
	r.counters.Cut.Add(1)
	r.report(trouble{transports.FaultMisconfigured,
		fmt.Sprintf("frames of %s arrive cut: set packet to %d at all stations", from.Call, octets),
		time.Now().Add(troubleLifetime)})
}

// noteOtherType counts a KISS frame that isn't data. It is a fault if the frame names one of our stations.
func (r *Radio) noteOtherType(frame []byte) {
	r.counters.OtherTypes.Add(1)
	if slices.ContainsFunc(r.cfg.Stations, func(s Station) bool {
		call, _ := parseCall(s.Call) // Check has already parsed it
		return bytes.Contains(frame, call[:maxCallLen])
	}) {
		why := fmt.Sprintf("frames arrive as KISS type %d, not 0: all stations need Mercury 1.9.11 or later",
			frame[0]&kissTypeMask)
		r.report(trouble{transports.FaultMisconfigured, why, time.Now().Add(troubleLifetime)})
	}
}
