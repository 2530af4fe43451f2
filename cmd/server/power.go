package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/power"
	"github.com/guantong-net/guantong/fusion/state"
)

// powerSupply watches the UPS.
type powerSupply struct {
	*core

	monitor *power.Monitor // nil: no UPS is configured
	shedder *power.Shedder // nil: no UPS is configured
}

// open creates the monitor of the configured UPS, and the shedder that switches services off when its
// battery runs low.
func (s *powerSupply) open(context.Context) (err error) {
	if s.cfg.Power.UPS == "" {
		return nil
	}
	s.monitor, err = power.New(power.Config{UPS: s.cfg.Power.UPS, Now: time.Now, Log: s.log})
	s.shedder = power.NewShedder(s.monitor.State, s.cfg.Power.Ladder, s.log)
	return err
}

// isLow reports whether this node will lose its power, or stop, within minutes.
func (s *powerSupply) isLow() bool {
	return s.shedder != nil && s.shedder.Ending()
}

// status returns the state of the UPS, and how it degrades this node.
func (s *powerSupply) status() (*wire.Power, []string) {
	if s.monitor == nil {
		return nil, nil
	}
	st := s.monitor.State()
	p := &wire.Power{UPS: s.cfg.Power.UPS, Known: st.Known, OnBattery: st.OnBattery, Low: st.Low, Replace: st.Replace,
		Testing: st.Testing, Text: st.Status, Fault: st.Fault}
	if st.Charge >= 0 { // a negative charge or runtime is unknown
		p.Charge = &st.Charge
	}
	if st.Runtime >= 0 {
		seconds := int64(st.Runtime / time.Second)
		p.Runtime = &seconds
	}
	if !st.Since.IsZero() {
		p.Since = state.Millis(st.Since.UnixMilli())
	}
	degraded := s.shedder.Degraded()
	switch {
	case !st.Known:
		return p, append(degraded, "ups_unknown")
	case st.Critical():
		return p, append(degraded, "battery_low")
	case st.OnBattery:
		return p, append(degraded, "on_battery")
	}
	return p, degraded
}

// metrics registers the metrics of the UPS.
func (s *powerSupply) metrics(gauge func(name, help string, f func() float64)) {
	if s.monitor == nil {
		return
	}
	boolGauge := func(isSet func(power.State) bool) func() float64 {
		return func() float64 {
			if isSet(s.monitor.State()) {
				return 1
			}
			return 0
		}
	}
	gauge("power_known", "1 while the UPS answers.", boolGauge(func(p power.State) bool { return p.Known }))
	gauge("power_on_battery", "1 while this node runs on the battery of its UPS.",
		boolGauge(func(p power.State) bool { return p.OnBattery }))
	gauge("power_low", "1 while the UPS's battery is nearly empty.",
		boolGauge(func(p power.State) bool { return p.Low }))
	gauge("power_charge_percent", "Charge of the battery; -1: unknown.",
		func() float64 { return float64(s.monitor.State().Charge) })
	gauge("power_runtime_seconds", "How long the battery lasts; -1: unknown.", func() float64 {
		if d := s.monitor.State().Runtime; d >= 0 {
			return d.Seconds()
		}
		return -1
	})
}
