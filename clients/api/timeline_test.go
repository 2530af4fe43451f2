package api_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

func (s strictSite) idIn(reply string) fusion.ID {
	var x struct{ ID fusion.ID }
	if err := json.Unmarshal([]byte(reply), &x); err != nil {
		s.t.Fatal(err)
	}
	return x.ID
}

func TestAnIncidentHasOneTimelineWhichOnlyThoseWhoSeeEverythingRead(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora, bob := s.token("dora"), s.token("bob")
	s.want(bob, `POST /alerts {"text":"桥塌了"}`, "2")
	incident := s.idIn(s.want(dora, `POST /incidents {"title":"桥梁垮塌"}`, "2"))
	open := fmt.Sprintf(`POST /timelines {"kind":"incident","about":"%s"}`, incident)
	id := s.idIn(s.want(dora, open, "2", "桥梁垮塌"))
	s.want(dora, open, "2", id.String())
	s.pass(time.Second)
	path := "/timelines/" + id.String()
	s.want(dora, "GET "+path+"/items", "2", "桥塌了", "incident_open", `"last":true`)
	s.want(dora, "GET "+path+"/items?only=filed&kinds=alert", "2", `"items":[]`)
	s.want(dora, "GET "+path+"/figures", "2", `"asked":1`)
	s.want(dora, fmt.Sprintf(`POST %s/marks {"at":%d,"text":"接警慢"}`, path, time.Now().UnixMilli()), "2")
	s.want(dora, "GET "+path, "2", "接警慢", `"goes_on":true`)
	for _, part := range []string{"", "/items", "/scene", "/figures", "/export", "/files/00/1"} {
		s.want(bob, "GET "+path+part, "403")
		s.want(s.token("dave"), "GET "+path+part, "403")
	}
	s.setRoles("bob", fusion.Auditor)
	s.want(s.token("bob"), "GET "+path, "2")
	s.want(s.token("bob"), "DELETE "+path, "403")
	s.want(s.token("bob"), "PUT "+path, "403")
	s.want(s.token("bob"), "POST "+path+"/gather", "403")
	s.want(dora, "DELETE "+path, "2")
	s.want(dora, "GET "+path+"/items", "404", "timeline_unknown")
}

func TestATimelineRefusesWhatItCannotRead(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora, now := s.token("dora"), time.Now().UnixMilli()
	period := `POST /timelines {"title":"台风","from":%d,"to":%d}`
	s.want(dora, fmt.Sprintf(period, now-1000, now-2000), "400", "bad_timeline_span")
	s.want(dora, fmt.Sprintf(period, now-93*24*3600e3, now), "400", "bad_timeline_span")
	s.want(dora, fmt.Sprintf(period, now+3600e3, 0), "400", "timeline_in_future")
	path := "/timelines/" + s.idIn(s.want(dora, fmt.Sprintf(period, now-1000, 0), "2")).String()
	for _, query := range []string{"kinds=dream", "area=1,2", "only=some", "from=x"} {
		s.want(dora, "GET "+path+"/items?"+query, "400")
	}
	s.want(dora, "POST "+path+`/gather {"sites":[7]}`, "400", "site_not_below")
	s.want(dora, "POST "+path+`/gather {}`, "400", "site_not_below")
	many := make([]int, 257)
	for i := range many {
		many[i] = 1000 + i
	}
	sites, _ := json.Marshal(many)
	s.want(dora, fmt.Sprintf(`POST %s/gather {"sites":%s}`, path, sites), "409", "too_many_gathered")
	s.want(dora, "PUT "+path+`/clocks/7 {"ahead":1000}`, "404", "site_not_gathered")
	s.want(dora, "DELETE "+path+"/clocks/x", "400")
	s.want(s.token("bob"), "PUT "+path+`/clocks/7 {"ahead":1000}`, "403")
	s.want(dora, "GET "+path+"/files/00/1", "404")
}
