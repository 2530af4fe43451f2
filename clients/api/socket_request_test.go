package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (c rawClient) request(method, path, body string, key fusion.ID) rawFrame {
	c.t.Helper()
	c.say(fmt.Sprintf(`{"t":"request","id":7,"method":%q,"path":%q,"body":%q,"request":"%s"}`, method, path, body, key))
	list := c.until(func(f rawFrame) bool { return f.Re == 7 })
	return list[len(list)-1]
}

func TestARequestOverTheSocketIsMadeOnceAndWithTheUsersRights(t *testing.T) {
	h := patientHouse(t)
	alice := openRaw(t, h, "alice", "own=1")
	for range 2 {
		if f := alice.request("POST", "/messages", `{"to":[11001],"text":"到场"}`, fusion.ID{9}); f.Status != http.StatusOK {
			t.Fatalf("%d %s %v", f.Status, f.Body, f.Error)
		}
	}
	write(h, carolUnit, bobUnit)
	var list struct{ Items []state.Message }
	err := json.Unmarshal(alice.request("GET", "/messages?limit=60", "", fusion.ID{1}).Body, &list)
	if len(list.Items) != 1 || list.Items[0].From != aliceUnit {
		t.Errorf("%+v, %v", list, err)
	}
	if f := alice.request("DELETE", "/groups/11001", "", fusion.ID{2}); f.Status != http.StatusForbidden {
		t.Errorf("%d %s", f.Status, f.Body)
	}
	if f := alice.request("POST", "/alerts", `{"text":"被困"}`, fusion.ID{3}); f.Status != http.StatusOK {
		t.Errorf("%d %s %v", f.Status, f.Body, f.Error)
	}
}

func TestTheSocketLeavesFilesLogInsAndLongRepliesToHTTP(t *testing.T) {
	h := patientHouse(t)
	for range 40 {
		write(h, bobUnit, group1)
	}
	alice := openRaw(t, h, "alice", "own=1")
	for _, line := range []string{"GET /messages?limit=60", "POST /login", "POST /me/token", "GET /ws",
		"GET /../../metrics", "GET /files/" + strings.Repeat("0", 64), "GET /nothing"} {
		method, path, _ := strings.Cut(line, " ")
		if f := alice.request(method, path, "", fusion.ID{1}); f.Error.Reason != "use_http" {
			t.Errorf("%s: %d %s %v", line, f.Status, f.Body, f.Error)
		}
	}
}
