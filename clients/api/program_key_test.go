package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s strictSite) newKey(request string) (k wire.ProgramKeyReply) {
	_ = json.Unmarshal([]byte(s.want(s.token("dave"), "POST /keys "+request, "2", "gtk.")), &k)
	return k
}

func TestAKeyLastsAndHasOnlyItsRights(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	s.want(s.token("dave"), `POST /keys {"name":"x","user":"alice","rights":["warn"]}`, "400", "bad_rights")
	s.want(s.token("dave"), `POST /keys {"name":"x","user":"dave","rights":["admin_users"]}`, "400", "bad_rights")
	key := s.newKey(`{"name":"监控","user":"dora","rights":["see_status"]}`).Secret
	encoder := s.newKey(`{"name":"布控球","user":"alice","encoder":true}`).Secret
	brief := s.newKey(fmt.Sprintf(`{"name":"x","user":"bob","expires":%d}`,
		time.Now().Add(time.Hour).UnixMilli())).Secret
	s.want(brief, "GET /me", "2")
	s.pass(400 * 24 * time.Hour)
	resetPassword(t, s.House, "dora")
	s.want(brief, "GET /me", "401", `"reason":"login"`, "expired")
	s.want(key, "GET /me", "2", `"rights":["see_status"]`)
	s.want(key, "POST /mumble/devices {}", "403", "not_for_key")
	s.want(encoder, "GET /messages", "403", "not_for_key")
	s.want(encoder, "POST /whip", "400", "bad_offer")
	s.setRoles("dora", fusion.UnitRole)
	s.want(key, "GET /me", "2", `"rights":[]`)
	s.want(s.token("dave"), "DELETE /users/alice", "2")
	s.want(s.token("dave"), `PUT /users/alice {"user":{"unit":12001}}`, "2")
	s.want(encoder, "POST /whip", "401")
}

func TestAKeyActsInItsUsersGroupsOnlyIfItWasMadeSo(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	keyWith := func(fields string) string { return s.newKey(`{"name":"x","user":"dora",` + fields + `}`).Secret }
	status := keyWith(`"rights":["see_status"],"rights_only":true`)
	for _, request := range []string{"GET /messages", "POST /messages {}", "GET /ws", "GET /events", "GET /me/inbox"} {
		s.want(status, request, "403", "not_for_key")
	}
	s.want(status, "GET /me", "2", `"rights":["see_status"]`)
	s.want(status, "POST /alerts {}", "2")
	reader := keyWith(`"rights":["replay_all"],"rights_only":true`)
	s.want(reader, "GET /messages", "2")
	s.want(reader, "POST /messages {}", "403", "not_for_key")
	s.want(reader, "GET /ws", "403", "not_for_key")
	s.want(keyWith(`"rights":["talk_anywhere"],"rights_only":true`), "GET /messages", "2")
	s.want(keyWith(`"rights":[]`), "GET /messages", "2") // as the scripts of release 0.4 make it
}

func TestRevokingAKeyEndsItsConnectionAtAnotherNode(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	other := apitest.New(t, apitest.Options{Beside: s.House})
	k := s.newKey(`{"name":"接口","user":"alice"}`)
	d := websocket.Dialer{TLSClientConfig: other.Client.Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.DialContext(t.Context(), "wss"+strings.TrimPrefix(other.URL, "https")+"/api/v1/ws",
		http.Header{"Authorization": {"Bearer " + k.Secret}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = ws.Close() }()
	_ = ws.SetReadDeadline(time.Now().Add(50 * time.Second))
	c := rawClient{t, ws}
	c.say(`{"t":"hello"}`)
	c.until(func(f rawFrame) bool { return f.T == "welcome" })
	s.want(s.token("dave"), "DELETE /keys/"+k.Key.ID.String(), "2")
	c.until(func(f rawFrame) bool { return f.T == "bye" })
	s.want(k.Secret, "GET /me", "401", `"reason":"login"`, "revoked")
}

func TestAKeyImportsNoUserThoughItsOwnUserMay(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	key := s.newKey(`{"name":"名册","user":"dave","rights":["admin_objects"]}`).Secret
	importList := func(list string) (reply string) {
		r := must[*http.Request](t)(
			http.NewRequestWithContext(t.Context(), "POST", s.URL+"/api/v1/import", strings.NewReader(list)))
		r.Header.Set("Authorization", "Bearer "+key)
		r.Header.Set("Content-Type", "text/csv")
		_, reply = doRequest(t, s.House, r)
		return reply
	}
	reply := importList("号码,姓名,登录名\n3000,孟川,mc\n")
	if _, err := userOf(s.House, "mc"); err == nil || !strings.Contains(reply, "admin_users") {
		t.Errorf("the key has made a user: %t; %s", err == nil, reply)
	}
	reply = importList("号码,姓名\n3000,孟川\n")
	if _, made := state.Find(s.Record, (*state.View).Unit, 13000); !made {
		t.Errorf("the key can't import a person: %s", reply)
	}
}
