package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Reloader reads this node's configuration again.
type Reloader interface {
	// Reload audits its result in the name of a user at an address.
	Reload(ctx context.Context, by, from string) (wire.Reload, error)
	// Last returns the last result, with the present state of its gateways.
	Last() wire.Reload
}

const reloadPath = "/gateways/reload"

// reloadRoutes reloads a node's configuration.
type reloadRoutes struct {
	forwarder *forwarder
	reloader  Reloader
	node      string
}

func (s *reloadRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "POST " + reloadPath, handler: s.forwarder.atNode(answer(s.reload)), right: identity.AdminObjects,
			query:   "node",
			summary: "Make a node read its trunks, text gateways, modems and cameras from its configuration again."},
		{pattern: "GET " + reloadPath, handler: s.forwarder.atNode(answer(s.lastReload)), right: identity.AdminObjects,
			query:   "node",
			summary: "The result of a node's last reload, and whether the gateways that it changed work."},
	}}
}

func (s *reloadRoutes) reload(r *http.Request) (wire.Reload, error) {
	if s.reloader == nil {
		return wire.Reload{}, errNotFound
	}
	c := actorOf(r)
	return s.reloader.Reload(r.Context(), c.User.Name, c.Address)
}

func (s *reloadRoutes) lastReload(*http.Request) (wire.Reload, error) {
	if s.reloader == nil {
		return wire.Reload{Node: s.node}, nil
	}
	return s.reloader.Last(), nil
}

// AuditReload notes a reload in the audit chain. It leaves out the error, which may quote the file.
func (s *Server) AuditReload(by, from string, r wire.Reload) {
	e := state.Audit{By: by, From: from, Action: "node.reload", Target: r.Node, Result: "ok"}
	if r.Error != "" {
		e.Result = "bad_configuration"
	} else if len(r.Waiting) > 0 {
		e.Result = "reload_waits"
	}
	var changes []string
	for _, c := range r.Changes {
		changes = append(changes, map[string]string{"added": "+", "changed": "~", "removed": "-"}[c.Change]+c.Name)
	}
	e.Detail = input.Excerpt(strings.Join(append(changes, r.Applied...), " "))
	s.audit.Note(e)
}

// Lines are the members of Config that a reload changes.
type Lines struct {
	Trunks, Classes  []string
	ConferenceTrunks []string
	Emergency        emergency.Plan
	Handsets         []fusion.Number
	SatelliteNumbers map[fusion.Number][]string
	HandsetDevices   map[fusion.Number][]wire.Device
}

// SetLines replaces them.
func (s *Server) SetLines(l Lines) { s.reloaded.Store(&l) }

func (s *Server) lines() Lines {
	if l := s.reloaded.Load(); l != nil {
		return *l
	}
	c := &s.cfg
	return Lines{c.Trunks, c.Classes, c.ConferenceTrunks, c.Emergency, c.Handsets, c.SatelliteNumbers, c.HandsetDevices}
}
