package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
)

func TestStrictTransportSecurityIsSentOnlyIfTheSiteWantsIt(t *testing.T) {
	for wanted, want := range map[bool]string{false: "", true: "max-age=31536000"} {
		h := apitest.New(t, apitest.Options{Config: api.Config{HSTS: wanted}})
		if got := send(t, h, "GET", "/", nil).Header.Get("Strict-Transport-Security"); got != want {
			t.Errorf("wanted: %v, sent: %q", wanted, got)
		}
	}
}

func TestAnInvitationLeadsToTheCertificatePage(t *testing.T) {
	want := wire.SiteTrust{Port: 8081, Fingerprint: "AB CD"}
	h := phoneSite(t, apitest.Options{Config: api.Config{Trust: &want}})
	if i := invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice"}); i.Trust == nil || *i.Trust != want {
		t.Errorf("the invitation is %+v", i)
	}
}
