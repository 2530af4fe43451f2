package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s strictSite) addPartner(token, kind string) (reply wire.PartnerReply) {
	text := s.want(token, fmt.Sprintf(`POST /partners {"name":"邻省 %s","kind":%[1]q}`, kind), "2")
	if err := json.Unmarshal([]byte(text), &reply); err != nil {
		s.t.Fatal(err)
	}
	return reply
}

func askFor(partner fusion.ID, scope string) string {
	return fmt.Sprintf(`POST /disclosures {"partner":"%s","until":%d,%s}`, partner,
		time.Now().Add(time.Hour).UnixMilli(), scope)
}

// askForMessages returns the path of a new disclosure.
func (s strictSite) askForMessages(token string, partner fusion.ID) string {
	var d state.Disclosure
	text := s.want(token, askFor(partner, `"kinds":["messages"],"groups":[11001],"since":1`), "2")
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		s.t.Fatal(err)
	}
	return "/disclosures/" + d.ID.String()
}

// The description has every route, the WebSocket's too, so a new route is tried without a change here.
func TestAPartnersSecretOpensNoOtherRoute(t *testing.T) {
	t.Parallel()
	s := strictSite{House: phoneSite(t, apitest.Options{Config: api.Config{RatePerSource: 1e6, Burst: 1e6}}), t: t}
	dora := s.token("dora")
	p := s.addPartner(dora, "account")
	s.want(dora, "POST "+s.askForMessages(dora, p.Partner.ID)+"/approve {}", "2")
	var description struct {
		Paths map[string]map[string]struct{ Security []any }
	}
	if err := yaml.Unmarshal(must[[]byte](t)(os.ReadFile("openapi.yaml")), &description); err != nil {
		t.Fatal(err)
	}
	tried := map[string]bool{}
	for path, methods := range description.Paths {
		for method, operation := range methods {
			if len(operation.Security) == 0 || strings.HasPrefix(path, "/api/v1/partner/") {
				continue
			}
			url := s.URL + regexp.MustCompile(`\{.*?\}`).ReplaceAllString(path, "11001")
			r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), strings.ToUpper(method), url, nil))
			r.Header.Set("Authorization", "Bearer "+p.Secret)
			code, reply := doRequest(t, s.House, r)
			if tried[path] = true; code != http.StatusUnauthorized && !strings.Contains(reply, "link_unknown") {
				t.Errorf("%s %s: %d %s", method, path, code, reply)
			}
		}
	}
	if !tried["/api/v1/ws"] || !tried["/api/v1/partners"] || len(tried) < 100 {
		t.Errorf("only these were tried: %v", tried)
	}
	s.want(dora, "GET /partner/picture", "403", "partner_unknown")
}

func TestThePreviewIsWhatThePartnerGets(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora := s.token("dora")
	p := s.addPartner(dora, "account")
	s.want(dora, `POST /messages {"to":[11001],"text":"路已抢通","precedence":"routine"}`, "2")
	s.want(dora, "POST "+s.askForMessages(dora, p.Partner.ID)+"/approve {}", "2")
	path := "/partners/" + p.Partner.ID.String()
	s.want(dora, "GET "+path+"/preview", "2", s.want(p.Secret, "GET /partner/picture", "2", "路已抢通"))
	s.want(s.token("alice"), "GET "+path+"/preview", "403")
	s.want(dora, "DELETE "+path, "2")
	s.want(p.Secret, "GET /partner/picture", "403", "partner_unknown")
	s.want(dora, "GET /disclosures", "2", `"ended_by":"dora"`)
	s.want(s.token("dave"), "GET /audit?kind=partner", "2", "partner.add", "partner.approve", "partner.remove", "一组")
}

func TestASecondDispatcherApprovesADisclosure(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	s.setRoles("bob", fusion.Dispatcher)
	dora := s.token("dora")
	p := s.addPartner(dora, "account").Partner.ID
	approval := "POST " + s.askForMessages(dora, p) + `/approve {"note":"很急"}`
	s.want(dora, approval, "409", "second_person_needed")
	s.want(s.token("alice"), approval, "403")
	s.want(s.token("bob"), approval, "2", `"name":"bob"`)
	s.want(dora, approval, "409", "disclosure_approved")
}

func TestNothingIsDisclosedWholesaleOrForEver(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora := s.token("dora")
	p := s.addPartner(dora, "account").Partner.ID
	for scope, reason := range map[string]string{
		`"kinds":["locations"]`:                          "disclosure_unbounded",
		`"kinds":["annotations"],"groups":[11001]`:       "disclosure_unbounded",
		`"kinds":["recordings"],"groups":[11001]`:        "disclosure_unbounded",
		`"kinds":["messages"],"groups":[12001]`:          "group_unknown",
		`"kinds":["warnings"],"until":9999999999999`:     "bad_disclosure_time",
		`"kinds":["messages","speech"],"groups":[11001]`: "bad_disclosure",
	} {
		s.want(dora, askFor(p, scope), "4", reason)
	}
}

func TestAnEndedDisclosureStaysEndedAndIsInTheDutyLog(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora := s.token("dora")
	p := s.addPartner(dora, "account")
	s.want(dora, "POST "+s.askForMessages(dora, p.Partner.ID)+"/approve {}", "2")
	s.Do(command.Expire, state.ExpireChange{Now: state.MillisOf(time.Now().Add(2 * time.Hour))})
	s.want(p.Secret, "GET /partner/picture", "2", `"groups":[]`)
	s.want(dora, "GET /entries", "2", "本站只有一名调度员", "共享到期")
}

func TestANodeThatLagsServesNoPartner(t *testing.T) {
	t.Parallel()
	s := strictSite{House: phoneSite(t, apitest.Options{}), t: t}
	dora := s.token("dora")
	p := s.addPartner(dora, "account")
	s.House = apitest.New(t, apitest.Options{Beside: s.House, Away: func() bool { return true }})
	s.want(p.Secret, "GET /partner/picture", "503")
	s.want(dora, "GET /partners/"+p.Partner.ID.String()+"/preview", "503")
}
