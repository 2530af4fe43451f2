package api_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// wantReply sends a new request, and fails unless the reply has a status and contains a text.
func wantReply(t *testing.T, h *apitest.House, c *sdk.Client, route, body string, status int, text string) string {
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	r := must[*http.Request](t)(
		http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1"+path, strings.NewReader(body)))
	if c != nil {
		r.Header.Set("Authorization", "Bearer "+c.Token())
	}
	code, reply := doRequest(t, h, r)
	if code != status || !strings.Contains(reply, text) {
		t.Fatalf("%s: %d %.300s, want %d %s", route, code, reply, status, text)
	}
	return reply
}

func TestDispatchersMovePeopleOnlyWhereThatIsAllowed(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	alice, dora, dave := login(t, h, "alice"), login(t, h, "dora"), login(t, h, "dave")
	const route, move = "POST /members/move", `{"units":[12001],"from":11001,"to":11002}`
	for _, g := range must[[]state.Group](t)(dave.Groups(t.Context())) {
		wantReply(t, h, dora, route, move, 403, "members_fixed")
		g.DispatchersAssign = true
		must[state.Group](t)(dave.PutGroup(t.Context(), g))
	}
	wantReply(t, h, alice, route, move, 403, "right_missing")
	wantReply(t, h, dora, route, move, 204, "")
	got := listOf[state.Member](t, h, dora, "/units/12001/groups", nil).Items
	if len(got) != 1 || got[0].Group != group2 {
		t.Errorf("alice is in %+v", got)
	}
	wantReply(t, h, alice, "GET /units/12002/groups", "", 403, "right_missing")
	if !slices.ContainsFunc(must[[]state.Audit](t)(dave.Audit(t.Context(), 1, 0)), func(a state.Audit) bool {
		return a.Action == "member.move" && a.Result == "ok" && a.Target == "11001 → 11002" && a.Detail == "12001"
	}) {
		t.Error("the move isn't audited")
	}
}

func TestOnlyAClientThatKnowsTheAssignmentEndsIt(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	dave := login(t, h, "dave")
	g := must[state.Group](t)(dave.PutGroup(t.Context(),
		state.Group{Number: 11003, Name: "三组", Kind: state.TalkGroup, Precedence: fusion.Routine,
			DispatchersAssign: true}))
	older := must[[]byte](t)(json.Marshal(map[string]any{"name": "四组", "revision": g.Revision}))
	reply := wantReply(t, h, dave, "PUT /groups/11003", string(older), 200, `"dispatchers_assign":true`)
	if err := json.Unmarshal([]byte(reply), &g); err != nil {
		t.Fatal(err)
	}
	g.DispatchersAssign = false
	must[state.Group](t)(dave.PutGroup(t.Context(), g))
	const add = `{"units":[12001],"to":11003}`
	wantReply(t, h, login(t, h, "dora"), "POST /members/move", add, 403, "members_fixed")
	wantReply(t, h, dave, "POST /members/move", add, 204, "")
}

func TestATemporaryGroupNamesThoseItLeavesOut(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{})
	h.Do(command.UnitSet, state.Unit{Number: 12100, Name: "停用", Kind: state.PersonUnit, Revoked: true})
	h.Do(command.UnitSet, state.Unit{Number: fusion.FirstInBook, Name: "户主", Kind: state.PersonUnit})
	dora, odd := login(t, h, "dora"), []fusion.Number{12100, fusion.FirstInBook, 12777, dutyPosition}
	first := makeTemporary(t, h, dora, append(odd, aliceUnit))
	again := makeTemporary(t, h, dora, append(odd, aliceUnit))
	members := must[[]state.Member](t)(dora.Members(t.Context(), first.Number))
	if len(members) != 2 || !slices.Equal(first.LeftOut, odd) {
		t.Errorf("%+v has %+v", first, members)
	}
	if again.Number != first.Number || !slices.Equal(again.LeftOut, odd) {
		t.Errorf("the repeated request gives %+v", again)
	}
	wantReply(t, h, dora, "GET /groups/"+first.Number.String()+"/left-out", "", 200, odd[1].String())
}

func TestATemporaryGroupLeavesPeopleOutOnlyIfAskedTo(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	wantReply(t, h, dora, "POST /groups/temporary", `{"name":"圈选","units":[12001,12777]}`, 404, "unit_unknown")
	g := makeTemporary(t, h, dora, []fusion.Number{12777})
	if members := must[[]state.Member](t)(dora.Members(t.Context(), g.Number)); len(members) != 1 {
		t.Errorf("%+v has %+v", g, members)
	}
}

func TestATemporaryGroupTakesTwoThousandPeople(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	var units []fusion.Number
	for i := range fusion.Number(state.MaxMembersAtOnce) {
		units = append(units, 13000+i)
		h.Do(command.UnitSet, state.Unit{Number: 13000 + i, Name: "村民", Kind: state.PersonUnit})
	}
	g := makeTemporary(t, h, dora, units)
	if n := len(must[[]state.Member](t)(dora.Members(t.Context(), g.Number))); n != len(units) || len(g.LeftOut) > 0 {
		t.Errorf("%d members, without %v", n, g.LeftOut)
	}
	must[state.Message](t)(dora.Send(t.Context(), sdk.NewID(),
		sdk.Message{To: []fusion.Number{g.Number}, Text: "转移", Sign: true}))
	h.Do(command.Expire, state.ExpireChange{Now: g.Ends})
	_, err := dora.Members(t.Context(), g.Number)
	wantReason(t, err, "group_unknown")
}

// makeTemporary creates a temporary group. With the same units it repeats the request.
func makeTemporary(t *testing.T, h *apitest.House, c *sdk.Client, units []fusion.Number) (g groups.TemporaryReply) {
	t.Helper()
	body := must[[]byte](t)(json.Marshal(groups.Temporary{Name: "圈选", Units: units, Minutes: 10, Partial: true}))
	code, reply := bearerRequest(t, h, "POST", "/groups/temporary", c.Token(), string(body))
	if err := json.Unmarshal([]byte(reply), &g); err != nil || code != http.StatusOK {
		t.Fatalf("%d %s", code, reply)
	}
	return g
}

func TestAPhoneIsToldOnlyOfItsOwnPlaceInATemporaryGroup(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	phone, p := enrolPhone(t, h,
		invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "队员")
	key := `"key":"` + makeTemporary(t, h, dora, []fusion.Number{aliceUnit, p.Unit}).Number.String() + "/"
	events := wantReply(t, h, phone, "GET /events?after=0", "", 200, key+p.Unit.String())
	if n := strings.Count(events, key); n != 1 {
		t.Errorf("the phone is told of %d members", n)
	}
}
