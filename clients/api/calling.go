package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state/command"
)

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
