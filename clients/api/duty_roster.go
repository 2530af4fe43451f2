package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// rosterRoutes serves duty rosters, and the rules for calling people.
type rosterRoutes struct {
	base
	callRules *dutyroom.CallRules
	calling   dutyroom.Calling
	rosters   *dutyroom.Rosters
	callers   *callers
}

func (s *rosterRoutes) subject() subject {
	const rights = " It needs the right warn or admin_objects."
	routes := []route{
		{pattern: "GET /on-duty", handler: answer(s.listOnDuty),
			summary: "Each post of the duty rosters (值班表), with the people who are called for it now."},
		{pattern: "GET /roster", handler: answer(s.getRoster), query: "name", canWait: true,
			summary: "A duty roster. It is empty if there is none of that name."},
		{pattern: "PUT /roster", handler: withBody(asRequest1(s, s.rosters.Set)), limit: maxImport,
			summary: "Make or replace a duty roster, given its revision. Without shifts it is deleted."},
		{pattern: "POST /roster/import", handler: upload("application/octet-stream", answer(s.importRosters)),
			query: "check partial name day night choose heading", limit: maxImport, timeout: importTimeout,
			summary: "Import duty rosters from .xlsx or CSV. `check=1` only reads them. A file with unclear people, " +
				"dates or notes is applied only with `partial=1`. `day` and `night` are when shifts begin (08:00, 20:00). " +
				"Each `choose=UNIT:ROSTER/TEXT` settles a doubt. Each `heading=MEANING=TEXT` reads the heading of " +
				"a `column` doubt as another, such as 日期, 夜班, 值班员 16:00-24:00 or 不导入."},
		{pattern: "GET /absences", handler: answer(s.listAbsences), summary: "The absences that haven't ended."},
		{pattern: "POST /absences", handler: withBody(asRequest1(s, s.rosters.AddAbsence)), limit: 1 << 10,
			summary: "Note that a person is away, so that their stand-in or deputy is called."},
		{pattern: "DELETE /absences/{id}",
			handler: withID(asRequest1(s, noReply2(s.rosters.DeleteAbsence))), summary: "Delete an absence."},
	}
	routes = append(routes, s.callingRoutes()...)
	for i, rt := range routes {
		routes[i].handler, routes[i].summary = rt.handler.through(s.forDutyRoom), rt.summary+rights
	}
	return subject{routes: routes}
}

// forDutyRoom admits dispatchers and the system's administrator.
func (s *rosterRoutes) forDutyRoom(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
	c := actorOf(r)
	if !c.May(identity.Warn) && !c.May(identity.AdminObjects) {
		return dispatch.Lacks(identity.Warn)
	}
	if isMutating(r.Method) {
		s.callers.noteActivity(callerOf(r))
	}
	return serve(w, r)
}

func (s *rosterRoutes) listOnDuty(*http.Request) (page[dutyroster.DutyPost], error) {
	duty, err := view(s, func(v *state.View) (dutyroster.Now, error) { return dutyroster.At(v, s.now()) })
	return pageOf(duty.Posts), err
}

func (s *rosterRoutes) getRoster(r *http.Request) (state.DutyRoster, error) {
	return getObject(s, (*state.View).DutyRoster, r.URL.Query().Get("name"))
}

func (s *rosterRoutes) listAbsences(*http.Request) (page[state.Absence], error) {
	all, err := view(s, (*state.View).Absences)
	return pageOf(dispatch.Filter(all, func(a state.Absence) bool { return a.To > msOf(s.now()) })), err
}
