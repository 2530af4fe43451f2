package api

import (
	"cmp"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	radiosPath   = "/radios/"
	radioTimeout = 30 * time.Second // longer than a system waits for its radio
)

// radioRoutes serves the single radios of radio systems.
type radioRoutes struct {
	base
	fleet     *fleet.Fleet
	forwarder *forwarder
}

func (s *radioRoutes) subject() subject {
	command := func(verb fleet.Verb, right identity.Right, summary string) route {
		return route{pattern: "POST " + radiosPath + "{system}/{number}/" + string(verb), right: right, summary: summary,
			handler: answer(s.command(verb)).through(s.atSystem), timeout: radioTimeout}
	}
	return subject{routes: []route{
		{pattern: "GET /radios", handler: answer(s.listRadios), query: "unit",
			summary: "A unit's radios and handsets. Without `unit`, those that were heard and have no owner. For " +
				"dispatchers and the system administrator."},
		command(fleet.Check, identity.TalkAnywhere, "Ask a radio whether it is there, and wait for its answer."),
		command(fleet.Locate, identity.TalkAnywhere, "Ask a radio for its place, and wait until that is stored."),
		command(fleet.Stun, identity.Stun, "Stun a lost radio, and wait until it confirms. Until then the stun stays owed."),
		command(fleet.Revive, identity.Stun, "Revive a stunned radio, and wait until it confirms. It withdraws an owed stun."),
	}}
}

func (s *radioRoutes) listRadios(r *http.Request) (page[fleet.Radio], error) {
	q, by := query{r: r}, actorOf(r)
	unit := q.number(s, "unit")
	if !by.SeesContacts() {
		return page[fleet.Radio]{}, by.Need(identity.TalkAnywhere)
	}
	return pageOf(s.fleet.Of(unit)), q.err
}

// atSystem serves a request at the node where its radio system works.
func (s *radioRoutes) atSystem(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
	if node := s.fleet.Node(r.PathValue("system")); node != "" && !isForwarded(r) {
		return s.forwarder.forward(w, r, node)
	}
	return serve(w, r)
}

// command also audits a command that has failed, since a radio may obey without being heard.
func (s *radioRoutes) command(verb fleet.Verb) func(*http.Request) (empty, error) {
	return func(r *http.Request) (empty, error) {
		system, number, by := r.PathValue("system"), r.PathValue("number"), actorOf(r)
		radio := state.RadioIn(system, number)
		if err := cmp.Or(s.fleet.Check(system, verb), radio.Check()); err != nil {
			return empty{}, err
		}
		err := s.fleet.Command(r.Context(), system, number, verb)
		result := "ok"
		if err != nil {
			result = fusion.ReasonOf(err)
		}
		s.audit.Note(state.Audit{By: by.User.Name, Action: "radio." + string(verb), Target: string(radio), Result: result,
			From: by.Address})
		return empty{}, err
	}
}
