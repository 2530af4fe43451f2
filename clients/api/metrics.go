package api

import (
	_ "embed"

	"github.com/prometheus/client_golang/prometheus"
)

// counters holds the API's metrics.
type counters struct {
	refused      *prometheus.CounterVec // by fault
	logins       *prometheus.CounterVec // by result
	refusedConns prometheus.Counter
	auditLost    prometheus.Counter
	panics       prometheus.Counter
	frames       *prometheus.CounterVec // WebSocket messages from clients, by type
	slowClients  prometheus.Counter
	strayPackets prometheus.Counter // speech packets without a floor
}

func newCounters(reg *prometheus.Registry, sessions, sockets, waiting func() int) (*counters, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "guantong", Subsystem: "api", Name: name, Help: help})
	}
	vec := func(name, help, label string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "guantong", Subsystem: "api", Name: name, Help: help}, []string{label})
	}
	gauge := func(name, help string, f func() int) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "guantong", Subsystem: "api", Name: name, Help: help}, func() float64 { return float64(f()) })
	}
	c := &counters{
		refused:      vec("refused_total", "Requests that were refused, by whose fault it was.", "fault"),
		logins:       vec("logins_total", "Attempts to log in, by result.", "result"),
		refusedConns: counter("connections_refused_total", "TCP connections closed because there were too many."),
		auditLost:    counter("audit_lost_total", "Audit entries that could not be written."),
		panics:       counter("panics_total", "Requests that met a defect of ours."),
		frames:       vec("ws_messages_total", "WebSocket messages from clients.", "t"),
		slowClients:  counter("ws_slow_total", "WebSockets closed because the client did not keep up."),
		strayPackets: counter("uplink_without_floor_total", "Speech packets dropped because their sender held no floor."),
	}
	for _, m := range []prometheus.Collector{c.refused, c.logins, c.refusedConns, c.auditLost, c.panics, c.frames,
		c.slowClients, c.strayPackets,
		gauge("sessions", "Log-ins that are valid now.", sessions),
		gauge("websockets", "WebSockets that are open now.", sockets),
		gauge("websockets_waiting", "WebSockets that wait for their turn.", waiting)} {
		if err := reg.Register(m); err != nil {
			return nil, err
		}
	}
	return c, nil
}
