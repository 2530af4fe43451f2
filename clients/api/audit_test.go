package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// searchAudit searches as a browser does, page by page.
func searchAudit(t *testing.T, h *apitest.House, token string, q url.Values) (found []state.Audit) {
	t.Helper()
	for {
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "GET", h.URL+"/api/v1/audit?"+q.Encode(), nil))
		r.Header.Set("Authorization", "Bearer "+token)
		res := must[*http.Response](t)(h.Client.Do(r))
		var page struct {
			Items []state.Audit
			Next  string
		}
		err := json.NewDecoder(res.Body).Decode(&page)
		if err = errors.Join(err, res.Body.Close()); err != nil || res.StatusCode != 200 {
			t.Fatal(res.StatusCode, err)
		}
		found = append(found, page.Items...)
		if page.Next == "" {
			return found
		}
		q.Set("cursor", page.Next)
	}
}

func TestTheAuditIsSearchedByPersonTimeAndKind(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	for i := range 30 {
		h.Do(command.AuditAdd, state.Audit{By: []string{"alice", "bob"}[i%2], Action: []string{"login", "call.place", "call.hang"}[i%3], Target: fmt.Sprint(i), Result: "ok", At: state.Millis(1000 * (i + 1))})
	}
	users := must[[]state.User](t)(dave.Users(t.Context()))
	alice := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == "alice" })]
	units := must[[]state.Unit](t)(dave.Units(t.Context()))
	unit := units[slices.IndexFunc(units, func(u state.Unit) bool { return u.Number == alice.Unit })]
	unit.Name = "张丽"
	h.Do(command.UnitSet, unit)
	for _, x := range []struct {
		what string
		q    url.Values
		want int
	}{
		{"a log-in", url.Values{"who": {"ALICE"}, "until": {"30000"}}, 15},
		{"the person's name", url.Values{"who": {"张丽"}, "until": {"30000"}}, 15},
		{"a time", url.Values{"since": {"5000"}, "until": {"9000"}}, 5},
		{"an action", url.Values{"kind": {"login"}, "until": {"30000"}}, 10},
		{"a kind of action", url.Values{"kind": {"call,export"}, "until": {"30000"}}, 20},
		{"all of them", url.Values{"who": {"bob"}, "kind": {"call.hang"}, "since": {"6000"}, "until": {"18000"}}, 3},
		{"nobody", url.Values{"who": {"mallory"}}, 0},
	} {
		x.q.Set("limit", "4")
		got := searchAudit(t, h, dave.Token(), x.q)
		if len(got) != x.want {
			t.Errorf("%s: %d entries, not %d", x.what, len(got), x.want)
		}
		for i := 1; i < len(got); i++ {
			if got[i].Seq >= got[i-1].Seq {
				t.Errorf("%s: entry %d comes after %d", x.what, got[i].Seq, got[i-1].Seq)
			}
		}
	}
}
