package api_test

import (
	"crypto/ed25519"
	"encoding/json"
	"net/http"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// siteAboveGushi makes a site whose tree has site 5, which has never said which release it runs.
func siteAboveGushi(t *testing.T) *apitest.House {
	h := addressBookSite(t)
	key := op.Key(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	h.Do(command.PeerSet, state.Peer{Site: 5, Name: "古市镇", CA: []byte{1}, Parent: fusion.Number(aliceUnit).Site(),
		Key: slices.Repeat([]byte{5}, ed25519.PublicKeySize)})
	due := func(v *state.View) (state.TreeStatements, error) { return v.DueStatements(key, tree.Links{}) }
	h.Do(command.TreeState, must[state.TreeStatements](t)(state.Look(h.Record, due)))
	return h
}

func TestLookupsAreForDispatchers(t *testing.T) {
	t.Parallel()
	h := siteAboveGushi(t)
	dora, question := login(t, h, "dora"), `{"text":"古市镇 镇长"}`
	var x state.Lookup
	reply := wantReply(t, h, dora, "POST /lookups", question, http.StatusOK, `"sites":1`)
	if err := json.Unmarshal([]byte(reply), &x); err != nil {
		t.Fatal(err)
	}
	path := "/lookups/" + x.ID.String()
	wantReply(t, h, dora, "GET "+path, "", http.StatusOK, `"name":"古市镇","reason":"old_release"`)
	wantReply(t, h, dora, "POST "+path+"/units/50001", "{}", http.StatusNotFound, "unit_unknown")
	wantReply(t, h, dora, "POST /lookups", `{"text":"镇"}`, http.StatusBadRequest, "bad_lookup")
	alice := login(t, h, "alice")
	for _, route := range []string{"POST /lookups", "GET " + path, "POST " + path + "/units/50001"} {
		wantReply(t, h, alice, route, "", http.StatusForbidden, "right_missing")
	}
}

func TestATemporaryGroupIsSharedWithTheSitesThatItNames(t *testing.T) {
	t.Parallel()
	h := siteAboveGushi(t)
	dora, route := login(t, h, "dora"), "POST /groups/temporary"
	wantReply(t, h, dora, route, `{"name":"对讲","sites":[6]}`, http.StatusNotFound, "peer_unknown")
	wantReply(t, h, dora, route, `{"name":"对讲","below":[6]}`, http.StatusNotFound, "not in this site's tree")
	wantReply(t, h, dora, route, `{"name":"对讲","sites":[5],"partial":true}`, http.StatusBadRequest, "bad_query")
	wantReply(t, h, dora, route, `{"name":"对讲","sites":[5]}`, http.StatusOK, "对讲")
	shared := must[[]state.GroupSharing](t)(state.Look(h.Record, (*state.View).Sharings))
	if len(shared) != 1 || !slices.Equal(shared[0].Sites, []fusion.Site{5}) {
		t.Errorf("shared: %+v", shared)
	}
}
