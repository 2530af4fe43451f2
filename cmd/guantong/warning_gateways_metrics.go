package main

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/guantong-net/guantong/transports"
)

// warningGatewayMetrics registers the metrics of the gateways for warnings, and of spoken calls.
func (s *server) warningGatewayMetrics(reg prometheus.Registerer) {
	add := func(name, help string, labels prometheus.Labels, kind prometheus.ValueType, f func() float64) {
		desc := prometheus.NewDesc("guantong_warning_"+name, help, nil, labels)
		reg.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) { out <- prometheus.MustNewConstMetric(desc, kind, f()) }))
	}
	for _, g := range s.warningGateways.gateways {
		labels := prometheus.Labels{"gateway": g.Name(), "kind": g.State().Kind}
		add("gateway_up", "1 if a gateway for warnings works; 0 also if its feed is silent.", labels, prometheus.GaugeValue,
			func() float64 { return map[bool]float64{true: 1}[g.State().Up] })
		add("gateway_sent_total", "Texts, warnings and packets that the other system took.", labels, prometheus.CounterValue,
			func() float64 { return numericFact(g, "sent") })
		add("gateway_received_total", "New warnings, replies and results from the other system.", labels, prometheus.CounterValue,
			func() float64 { return numericFact(g, "received") })
		add("gateway_refused_total", "Files, requests and messages that either side refused.", labels, prometheus.CounterValue, func() (sum float64) {
			for _, n := range g.State().Bad {
				sum += float64(n)
			}
			return sum
		})
	}
	outcomes, _ := s.warningGateways.caller.Counts()
	for outcome := range outcomes {
		add("calls_total", "Spoken calls that have ended.", prometheus.Labels{"outcome": string(outcome)}, prometheus.CounterValue,
			func() float64 { ended, _ := s.warningGateways.caller.Counts(); return float64(ended[outcome]) })
	}
	add("lines", "Lines that spoken calls use now.", nil, prometheus.GaugeValue,
		func() float64 { _, lines := s.warningGateways.caller.Counts(); return float64(lines) })
}

// numericFact returns the named fact of a gateway's state as a number, or 0 if the gateway has no such fact.
func numericFact(g transports.Gateway, name string) (n float64) {
	for _, f := range g.State().Facts {
		if f.Name == name {
			n, _ = strconv.ParseFloat(f.Value, 64)
		}
	}
	return n
}
