package api

import (
	"crypto/subtle"
	_ "embed"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// statusRoutes is for operators, supervisors and monitoring.
type statusRoutes struct {
	nodes        *siteNodes
	status       *statusReporter
	ready        func() error
	callers      *callers
	guards       *guards
	registry     *prometheus.Registry
	gateways     func() []wire.GatewayState
	problems     func() []problem.Problem
	metricsToken string
}

func (s *statusRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /status", handler: answer(s.getStatus), right: identity.SeeStatus,
				summary: "The state of this node."},
			{pattern: "GET /problems", handler: answer(s.listProblems), guard: loggedIn,
				summary: "What is wrong at this site, and what to do. For administrators, and with `see_status`."},
			{pattern: "GET /nodes", handler: answer(s.listNodes), right: identity.SeeStatus,
				summary: "The state of the site's nodes as this node sees it. This node comes first."},
			{pattern: "GET /gateways", handler: answer(s.listGateways), right: identity.SeeStatus,
				summary: "The state of the gateways to radios and other systems, at all nodes of the site."},
			{pattern: "GET /healthz", handler: download("text/plain", s.healthz), root: true, guard: anybody,
				summary: "Answers while the process is serving."},
			{pattern: "GET /readyz", handler: download("text/plain", s.readyz), root: true, guard: anybody,
				summary: "Answers only while the node can do its work."},
			{pattern: "GET /metrics", handler: download("text/plain", s.serveMetrics), root: true, guard: anybody,
				summary: "Prometheus metrics. The bearer token is the metrics token, or that of a log-in or an API key " +
					"with the right `see_status`."},
			{pattern: "GET /openapi.yaml", handler: download("application/yaml", s.describe),
				root: true, guard: anybody,
				summary: "This description."},
		},
		events: eventRules{
			"node": seenBy[state.Node](holderOf(identity.SeeStatus)),
		},
	}
}

//go:embed openapi.yaml
var openAPI []byte

// statusReporter gathers this node's status.
type statusReporter struct {
	base
	ownStatus func() wire.Status
	sockets   func() int
	talks     Talks
	desk      Desk
	nodes     *siteNodes
	node      string
	version   string
}

// current gives the node's present state.
func (s *statusReporter) current() wire.Status {
	st := s.ownStatus()
	st.Node, st.Version, st.Time = s.node, s.version, msOf(s.now())
	st.Consoles = s.sockets()
	st.Talking = s.talks.Talking()
	st.Calls = len(s.desk.Calls())
	if st.Degraded == nil {
		st.Degraded = []string{}
	}
	st.Nodes = s.nodes.list()
	return st
}

func (s *statusRoutes) getStatus(_ *http.Request) (wire.Status, error) {
	return s.status.current(), nil
}

func (s *statusRoutes) listNodes(_ *http.Request) (page[wire.NodeState], error) {
	list := s.nodes.states()
	for i, n := range list {
		if n.Here {
			st := situation.WithoutFaults(s.status.current())
			list[i].Status, list[i].Heard = &st, st.Time
		}
	}
	return pageOf(list), nil
}

// healthz answers while the process is serving. readyz answers only if it can do its work. A console whose node
// is lost asks the others by healthz, so pages of other origins may read it.
func (s *statusRoutes) healthz(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Cross-Origin-Resource-Policy", "cross-origin")
	_, err := w.Write([]byte("ok\n"))
	return err
}

func (s *statusRoutes) readyz(w http.ResponseWriter, _ *http.Request) error {
	if err := s.ready(); err != nil {
		return fusion.E(fusion.CutOff, "not_ready", "%v", err)
	}
	_, err := w.Write([]byte("ready\n"))
	return err
}

func (s *statusRoutes) describe(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", "application/yaml")
	_, err := w.Write(openAPI)
	return err
}

func (s *statusRoutes) serveMetrics(w http.ResponseWriter, r *http.Request) error {
	tok, _ := token(r)
	tokenOK := s.metricsToken != "" && subtle.ConstantTimeCompare([]byte(tok), []byte(s.metricsToken)) == 1
	if !tokenOK { // loopback proves nothing: a proxy on this machine may have passed the request on
		if c, err := s.callers.identify(r); err != nil || s.guards.admit(route{right: identity.SeeStatus}, r, c) != nil {
			return fusion.E(fusion.NotAllowed, "metrics",
				"metrics need the token in metrics.token_file, or an API key with the right see_status")
		}
	}
	promhttp.HandlerFor(s.registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	return nil
}

// statusPeriod is how often clients get the status.
const statusPeriod = 5 * time.Second

func (s *statusRoutes) listGateways(_ *http.Request) (page[wire.GatewayState], error) {
	return pageOf(s.gateways()), nil
}

func (s *statusRoutes) listProblems(r *http.Request) (page[problem.Problem], error) {
	if c := actorOf(r); !c.Rights.Administer() && !c.May(identity.SeeStatus) {
		return page[problem.Problem]{}, c.Need(identity.SeeStatus)
	}
	var list []problem.Problem
	if s.problems != nil {
		list = s.problems()
	}
	return pageOf(list), nil
}
