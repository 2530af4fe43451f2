package api

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *rosterRoutes) importRosters(r *http.Request) (out dutyroster.RosterImport, _ error) {
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return out, readError(err)
	}
	q := &query{r: r}
	options := s.rosterOptions(q)
	people, err1 := view(s, dutyroster.PeopleOf)
	site, err2 := view(s, (*state.View).Site)
	if err := cmp.Or(q.err, err1, err2); err != nil {
		return out, err
	}
	out, err = dutyroster.Read(file, people, site.Name, options)
	if err != nil || q.flag("check") || (out.Incomplete && !q.flag("partial")) || len(out.Rosters) == 0 {
		return out, err
	}
	out.Applied = true
	return out, s.mergeRosters(r, out.Rosters)
}

func (s *rosterRoutes) rosterOptions(q *query) dutyroster.Options {
	o := dutyroster.Options{Name: input.Name(q.text("name")), Now: s.now(), Chosen: map[string]fusion.Number{}}
	times := dutyroster.TimesIn(cmp.Or(q.text("day"), "08:00") + " " + cmp.Or(q.text("night"), "20:00"))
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
		merged[i] = dutyroster.Merge(old, x.Shifts, s.now())
		err = cmp.Or(err, readErr, merged[i].Check())
	}
	for i := 0; i < len(merged) && err == nil; i++ {
		err = s.commit.Propose(r.Context(), actorOf(r), id.Derive(merged[i].Name), command.RosterSet, merged[i])
	}
	return err
}
