package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

func TestASeparateAdministratorReadsNothingAndHandsOutNothingAlone(t *testing.T) {
	s := newStrictSite(t, identity.Rules{SeparateAdmins: true})
	s.setRoles("carol", fusion.AuditAdmin) // she is still a member of 11002
	dave, carol := s.token("dave"), s.token("carol")
	write(s.House, 12001, 11002)
	s.want(s.token("dora"), "GET /messages", "2", "集合")
	if reply := s.want(carol, "GET /events?after=0", "2"); strings.Contains(reply, "集合") {
		t.Error("an administrator reads a group")
	}
	handOuts := []string{
		`PUT /users/eve {"user":{"unit":12004,"roles":["dispatcher"]}}`, `POST /phones/invitations {"user":"alice"}`,
		`PUT /extensions/12001 {}`, `POST /situation/links {"name":"x"}`,
		`POST /keys {"name":"x","user":"dora","address":"127.0.9.9"}`,
		`PUT /contacts/12001 {"mobiles":["13900000001"]}`, `PUT /groups/11002/members/12001 {}`,
	}
	for _, request := range handOuts {
		s.want(dave, request, "403", "approval_needed")
	}
	s.want(dave, `POST /approvals {"user":"dave","given":true}`, "403")
	s.want(carol, `POST /approvals {"user":"dave","given":true}`, "2")
	for _, request := range handOuts {
		s.want(dave, request, "2")
	}
	for _, request := range []string{
		`PUT /groups/11001/members/12005 {}`, `POST /phones/invitations {"user":"carol"}`,
		`PUT /users/dave {"user":{"unit":12001,"roles":["security_admin"]}}`,
		`PUT /users/fred {"user":{"unit":12004,"roles":["dispatcher","system_admin"]}}`,
	} {
		s.want(dave, request, "403", "admin_separate")
	}
	s.pass(time.Hour)
	dave = s.token("dave")
	s.want(dave, handOuts[1], "403", "approval_needed")
	if reply := s.want(dave, "GET /phones/invitations", "2", "alice"); strings.Contains(reply, `"code"`) {
		t.Error("a code is shown without approval")
	}
	s.want(dave, "DELETE /users/eve", "2")
	s.want(s.token("carol"), "GET /approvals/handouts", "2", `"eve"`, "phone.invite", "extension.set", "127.0.9.9",
		"situation.link", "contact.set", "member.set")
}

func TestAnApprovedAdministratorReadsOnlyTheCodesOfItsOwnInvitations(t *testing.T) {
	s := newStrictSite(t, identity.Rules{SeparateAdmins: true})
	s.setRoles("carol", fusion.AuditAdmin)
	dave, dora := s.token("dave"), s.token("dora")
	s.want(s.token("carol"), `POST /approvals {"user":"dave","given":true}`, "2")
	invite := func(token, body string) wire.PhoneInvitation {
		return replyAs[wire.PhoneInvitation](t, s.want(token, "POST /phones/invitations "+body, "2"))
	}
	own, team := invite(dave, `{"user":"alice"}`), invite(dora, `{"groups":[11001]}`)
	if reply := s.want(dave, "GET /phones/invitations", "2", own.Code); strings.Contains(reply, team.Code) {
		t.Error("a dispatcher's code is shown")
	}
	codes := "GET /phones/invitations/" + invite(dora, `{"people":[12004]}`).ID.String() + "/codes"
	s.want(dora, codes, "2")
	s.want(dave, codes, "403", "admin_separate")
}

func TestTheAuditSaysWhatChangedAndKeepsNoMistypedPassword(t *testing.T) {
	s := newStrictSite(t, identity.Rules{AuditReading: true})
	s.want("", logInWith("river-rises-7", ""), "403")
	s.setRoles("alice", fusion.Commander)
	dave := s.token("dave")
	s.want(dave, "GET /contacts", "2")
	for range 3000 { // entries are written in the background, in their order
		if strings.Contains(s.want(dave, "GET /audit", "2"), "contacts.read") {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	file := s.want(dave, "GET /audit/export", "2", "roles: unit → commander", "(unknown)", "contacts.read")
	if strings.Contains(file, "river") {
		t.Error("the audit has the password")
	}
}

func TestALargeBodyIsRefusedUnread(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	body := strings.NewReader("姓名")
	r := httptest.NewRequestWithContext(t.Context(), "POST", "/api/v1/imports", body)
	r.Header.Set("Authorization", "Bearer "+s.token("dave"))
	r.ContentLength = 33 << 20
	w := httptest.NewRecorder()
	if s.API.Handler().ServeHTTP(w, r); w.Code != http.StatusRequestEntityTooLarge || body.Len() == 0 {
		t.Errorf("status %d, %d octets unread", w.Code, body.Len())
	}
}

func TestEveryAdministratorSeesTheProblems(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	s.setRoles("carol", fusion.SecurityAdmin)
	s.want(s.token("carol"), "GET /problems", "2")
	s.want(s.token("alice"), "GET /problems", "403")
}
