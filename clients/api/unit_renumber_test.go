package api_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

func TestAVolunteerHasAnIDUntilANumberIsGiven(t *testing.T) {
	h := phoneSite(t, apitest.Options{Config: api.Config{UndialledTeams: true}})
	dave := login(t, h, "dave")
	const team, number fusion.Number = 11001, 13001
	i := invite(t, login(t, h, "dora"), wire.PhoneInvitationRequest{Groups: []fusion.Number{team}, Uses: 1})
	phone, p := enrolPhone(t, h, i.Code, "王芳")
	members := func() (units []fusion.Number) {
		for q := (url.Values{"group": {team.String()}, "limit": {"2"}}); ; {
			page := listOf[wire.Presence](t, h, phone, "/presence", q)
			for _, x := range page.Items {
				units = append(units, x.Unit)
			}
			if q.Set("cursor", page.Next); page.Next == "" {
				return units
			}
		}
	}
	if got := members(); len(got) != 3 || got[2] != p.Unit || !p.Unit.Undialled() {
		t.Fatalf("%s is among %v", p.Unit, got)
	}
	const list = "姓名,号码\n王芳,3001\n"
	question := importAnswering(t, h, dave, list, "").Rows[0].Question // she has typed her name herself
	check := importAnswering(t, h, dave, list, question.ID+":"+p.Unit.String())
	if check.Rows[0].Error != "has_id" {
		t.Errorf("a list would make a second person: %+v", check.Rows)
	}
	for i, want := range []int{http.StatusOK, http.StatusConflict} { // the old ID is revoked after the first
		path := fmt.Sprintf("%s/api/v1/units/%d?instead=%d", h.URL, int(number)+i, p.Unit)
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodPut, path, strings.NewReader(`{"name":"王芳"}`)))
		r.Header = http.Header{"Authorization": {"Bearer " + dave.Token()}, "Content-Type": {"application/json"}}
		res := must[*http.Response](t)(h.Client.Do(r))
		if _ = res.Body.Close(); res.StatusCode != want {
			t.Fatalf("got %s, want %d", res.Status, want)
		}
	}
	must[wire.LoginReply](t)(phone.LoginPhone(t.Context(), p))
	if got := members(); len(got) != 3 || got[2] != number {
		t.Errorf("the members are %v", got)
	}
}
