package server

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
)

// addSMSOperator returns a function that lists the numbers which the operator has texted.
func addSMSOperator(t *testing.T, n *siteNode) (texted func() []string) {
	operator := outside.NewSMSGateway(nil)
	t.Cleanup(operator.Close)
	id := fusion.ID{}.Derive("sms")
	changeByAPI(t, n, http.MethodPut, "/equipment/"+id.String(), wire.EquipmentChange{
		Form: "warnings_out.sms_gateways", Secrets: map[string]string{"token_file": outside.Token},
		Settings: map[string]any{"name": "短信", "url": operator.URL, "plain": true, "answer.http": true}})
	return func() (numbers []string) {
		for _, x := range operator.Got() {
			numbers = append(numbers, x.To)
		}
		return slices.Sorted(slices.Values(numbers))
	}
}

func TestAPersonInBothAddressBooksIsWarnedOnceAndConfirmsOnce(t *testing.T) {
	t.Parallel()
	const wang, zhang = "13900000002", "13900000003" // 王五 gets an account at the township
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	town.startTownship(n, town.Command(n, "init", "-join", townshipCode(t, top, false).Text))
	byCounty, byTown := addSMSOperator(t, top), addSMSOperator(t, n)
	book := itemsAt[state.Contact](t, n, "/contacts")
	changeByAPI(t, n, http.MethodPut, "/users/wang",
		wire.UserPut{User: state.User{Name: "wang", Unit: book[0].Unit, Roles: []fusion.Role{fusion.UnitRole}}})
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	for site, node := range map[*realSite]*siteNode{county: top, town: n} {
		site.Until(time.Minute, "the operator, and a way between the sites", func() bool {
			network := callAPI[wire.Network](t, node, http.MethodGet, "/network", nil)
			draft := notify.CallListDraft{Title: "试", Text: "试", Audience: state.Audience{Units: []fusion.Number{70202}}}
			if node == n {
				draft.Audience.Units = []fusion.Number{book[0].Unit}
			}
			forecast := callAPI[notify.Forecast](t, node, http.MethodPost, "/call-lists/forecast", draft)
			return len(network.Sites) == 2 && forecast.Unreachable == 0
		})
	}

	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	overlapAt := func(n *siteNode) state.OverlapCounts {
		var info wire.NoticeInfo
		_ = n.Session.Load().Call(t.Context(), http.MethodGet, path, nil, &info) // it may not have come yet
		return info.Overlap
	}
	county.Until(time.Minute, "both sites to know of each other's list", func() bool {
		return overlapAt(top).Twice == 1 && overlapAt(n).Above == 1 && len(byCounty()) == 2 && len(byTown()) > 0
	})
	if below := overlapAt(top).Below; !slices.Equal(below, []state.SiteCount{{Site: 8, People: 1}}) {
		t.Errorf("the county warns for its townships: %+v", below)
	}
	if waiting := callAPI[wire.NoticeInfo](t, n, http.MethodGet, path, nil).WaitingAbove; len(waiting) != 1 ||
		waiting[0].Name != "张三" || waiting[0].Stuck {
		t.Errorf("the township is told that these wait at the county: %+v", waiting)
	}
	changeByAPI(t, top, http.MethodPost, path+"/recipients/70202/confirm", struct{}{})
	town.Until(time.Minute, "the county's confirmation", func() bool {
		return slices.ContainsFunc(itemsAt[state.Recipient](t, n, path+"/recipients"), func(r state.Recipient) bool {
			return r.Name == "王五" && r.Confirmed.Means == state.BySite
		})
	})
	if !slices.Equal(byCounty(), []string{wang, zhang}) || !slices.Equal(byTown(), []string{wang}) {
		t.Errorf("the county has texted %q, and the township %q", byCounty(), byTown())
	}

	listedAtTown := func() (names []string) {
		for _, r := range itemsAt[state.Recipient](t, n, path+"/recipients") {
			if r.Name == "张三" {
				names = append(names, r.Name+" "+string(r.Sent.Means)+string(r.Unreachable))
			}
		}
		return names
	}
	for range 2 { // the township lists him while its county is dead, and doesn't repeat the text
		top.Kill()
		town.Until(time.Minute, "the township to take over", func() bool {
			return slices.Equal(listedAtTown(), []string{"张三 site"})
		})
		county.Restart(top)
		county.Until(time.Minute, "the county to have him back", func() bool {
			return listedAtTown() == nil && overlapAt(top).Twice == 1 && overlapAt(n).Above == 1
		})
	}
	if !slices.Equal(byTown(), []string{wang}) {
		t.Errorf("the township has texted %q", byTown())
	}

	top.Kill()
	own := callAPI[wire.NoticeInfo](t, n, http.MethodPost, "/warnings", notify.WarningDraft{Hazard: "11B01", Colour: warning.Red})
	town.Until(time.Minute, "the township's own warning "+own.Title, func() bool { return slices.Contains(byTown(), zhang) })
}
