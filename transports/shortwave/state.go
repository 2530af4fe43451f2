package shortwave

import (
	"fmt"
	"time"

	"github.com/guantong-net/guantong/transports"
)

const barsUnknown = -1

// State implements transports.Gateway.
func (r *Radio) State() transports.GatewayState {
	kind := "KISS"
	if r.cfg.isARQ() {
		kind = "ARQ"
	}
	st := transports.GatewayState{
		Name: r.cfg.Name, Kind: bearerName, Device: kind, Port: r.cfg.Port, Bars: barsUnknown, Why: *r.fault.Load(),
	}
	if at := r.since.Load(); at > 0 {
		st.Since = time.UnixMilli(at)
	}
	st.Up = st.Why == ""
	if !st.Up {
		st.Fault = transports.FaultUnplugged
	} else {
		r.ear.Show(&st, "a modem's KISS frame")
	}
	if t := r.trouble.Load(); st.Up && t != nil && (t.until.IsZero() || time.Now().Before(t.until)) {
		st.Fault, st.Why = t.fault, t.why
		st.Up = !t.until.IsZero() // a modem that hasn't been set up has no links
	}
	if tuningFault := r.untuned.Load(); st.Up && tuningFault != nil && *tuningFault != "" {
		st.Fault, st.Why = transports.FaultTransmitter, *tuningFault
	}
	if why := r.key.Fault(); st.Up && why != "" {
		st.Fault, st.Why = transports.FaultTransmitter, why
	}
	if t := r.cfg.Tuner; t != nil && len(t.Plan) > 0 {
		slot, _ := t.At(time.Now())
		st.Facts = append(st.Facts, transports.Fact{Name: "frequency", Value: fmt.Sprintf("%.3f MHz", float64(slot.Frequency)/1e6)})
	}
	c := &r.counters
	st.Facts = append(st.Facts, transports.Fact{Name: "call", Value: r.cfg.Call}, transports.Fact{Name: "sent", Value: fmt.Sprint(c.Sent.Load())}, transports.Fact{Name: "received", Value: fmt.Sprint(c.Received.Load())})
	st.Bad = map[string]uint64{"echo": c.Echoes.Load(), "strange": c.Strange.Load(), "unanswered": c.Unanswered.Load(),
		"truncated": c.Cut.Load(), "other_kiss_type": c.OtherTypes.Load()}
	st.Stations = r.stationStates()
	return st
}
