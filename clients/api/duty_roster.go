package api

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster/rosterfile"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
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

func (s *rosterRoutes) importRosters(r *http.Request) (out rosterfile.RosterImport, _ error) {
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return out, readError(err)
	}
	q := &query{r: r}
	options := s.rosterOptions(q)
	people, err1 := view(s, rosterfile.PeopleOf)
	site, err2 := view(s, (*state.View).Site)
	if err := cmp.Or(q.err, err1, err2); err != nil {
		return out, err
	}
	out, err = rosterfile.Read(file, people, site.Name, options)
	if err != nil || q.flag("check") || (out.Incomplete && !q.flag("partial")) || len(out.Rosters) == 0 {
		return out, err
	}
	out.Applied = true
	return out, s.mergeRosters(r, out.Rosters)
}

func (s *rosterRoutes) rosterOptions(q *query) rosterfile.Options {
	o := rosterfile.Options{Name: input.Name(q.text("name")), Now: s.now(), Chosen: map[string]fusion.Number{}}
	times := rosterfile.TimesIn(cmp.Or(q.text("day"), "08:00") + " " + cmp.Or(q.text("night"), "20:00"))
	if len(times) == 2 && times[0] < times[1] {
		o.Day, o.Night = times[0], times[1]
	} else {
		q.err = bad("roster_hours", "day and night are times such as 08:30, and day is the earlier one")
	}
	for _, choice := range q.r.URL.Query()["choose"] {
		digits, doubt, _ := strings.Cut(choice, ":")
		unit, err := strconv.ParseUint(digits, 10, 32)
		if o.Chosen[doubt] = fusion.Number(unit); err != nil {
			q.fail("choose")
		}
	}
	o.Headings = make(map[string]string)
	for _, pair := range q.r.URL.Query()["heading"] {
		meaning, written, found := strings.Cut(pair, "=")
		if o.Headings[written] = meaning; !found {
			q.fail("heading")
		}
	}
	return o
}

// mergeRosters checks all rosters, and then commits each by itself: together they may not fit into a command.
func (s *rosterRoutes) mergeRosters(r *http.Request, imported []state.DutyRoster) error {
	id, err := s.requestID(r)
	merged := make([]state.DutyRoster, len(imported))
	for i, x := range imported {
		old, readErr := getObject(s, (*state.View).DutyRoster, x.Name)
		merged[i] = rosterfile.Merge(old, x.Shifts, s.now())
		err = cmp.Or(err, readErr, merged[i].Check())
	}
	for i := 0; i < len(merged) && err == nil; i++ {
		err = s.commit.Propose(r.Context(), actorOf(r), id.Derive(merged[i].Name), command.RosterSet, merged[i])
	}
	return err
}

// callingRoutes serve the rules for calls, and the tests of whether people can be reached.
func (s *rosterRoutes) callingRoutes() []route {
	return []route{
		{pattern: "GET /call-rules", handler: answer(asActor0(s.callRules.Get)),
			summary: "The rules by which new warnings and call lists call people."},
		{pattern: "PUT /call-rules", handler: withBody(asRequest1(s, s.callRules.Set)),
			summary: "Change those rules, given their revision. `edited: false` returns to the configuration's. " +
				"Open notices keep theirs."},
		{pattern: "GET /reachability", handler: answer(s.getReachability), query: "q", canWait: true,
			summary: "The ways to each person, and their tests. `q` searches names, organisations and duties."},
		{pattern: "POST /reach-tests", handler: withBody(s.askReachTests),
			summary: "Make a test call or send a test text to up to 2000 people. A warning ends all tests."},
		{pattern: "POST /reach-tests/stop",
			handler: answer(asRequest0(s, noReply1(s.callRules.StopReachTests))), summary: "End all open tests."},
	}
}

func (s *rosterRoutes) getReachability(r *http.Request) (notify.Reachability, error) {
	if s.calling == nil {
		return notify.Reachability{}, errNotFound
	}
	return getObject(s, s.calling.Reachability, input.Name(r.URL.Query().Get("q")))
}

func (s *rosterRoutes) askReachTests(r *http.Request, q wire.ReachTestRequest) (empty, error) {
	if s.calling == nil {
		return empty{}, errNotFound
	}
	return s.do(r, command.ReachAsk, s.calling.ReachRequest(q.Units, q.Means))
}
