package server

import (
	"fmt"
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

// awaitOperator waits until a site could text a person.
func (r *realSite) awaitOperator(n *siteNode, unit fusion.Number) {
	r.Until(time.Minute, "the operator", func() bool {
		var forecast notify.Forecast
		draft := notify.CallListDraft{Title: "试", Text: "试", Audience: state.Audience{Units: []fusion.Number{unit}}}
		err := n.Session.Load().Call(r.T.Context(), http.MethodPost, "/call-lists/forecast", draft, &forecast)
		return err == nil && forecast.Unreachable == 0
	})
}

func overlapAt(t *testing.T, n *siteNode, path string) state.OverlapCounts {
	var info wire.NoticeInfo
	_ = n.Session.Load().Call(t.Context(), http.MethodGet, path, nil, &info) // it may not have come yet
	return info.Overlap
}

// twinsAt counts the people whom a county's townships list too.
func twinsAt(t *testing.T, county *siteNode, path string) (twins int) {
	for _, s := range callAPI[wire.NoticeInfo](t, county, http.MethodGet, path, nil).Sites {
		twins += s.Twins.Listed
	}
	return twins
}

// countedAt returns how often a site's list has a name, or 0 while its total differs from its list.
func countedAt(t *testing.T, n *siteNode, path, name string) (rows int, total state.Tally) {
	list := itemsAt[state.Recipient](t, n, path+"/recipients")
	total = callAPI[wire.NoticeInfo](t, n, http.MethodGet, path, nil).Tally
	if total.Listed != len(list) { // the tally and the rows travel apart
		return 0, total
	}
	return len(slices.DeleteFunc(list, func(r state.Recipient) bool { return r.Name != name })), total
}

// joinTownship returns when both sites know of their fast link, which only a first warning shows.
func joinTownship(t *testing.T, county *realSite, top *siteNode) (*realSite, *siteNode) {
	town, n := freshBox(county)
	town.startTownship(n, town.Command(n, "init", "-join", townshipCode(t, top, false).Text))
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	draft := notify.WarningDraft{Hazard: "11B04", Colour: warning.Blue}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	town.Until(time.Minute, "the county to warn both its people", func() bool { return overlapAt(t, n, path).Above == 2 })
	changeByAPI(t, n, http.MethodPost, path+"/stop", nil)
	changeByAPI(t, top, http.MethodPost, path+"/stop", nil)
	return town, n
}

func TestAPersonInBothAddressBooksIsWarnedOnceAndConfirmsOnce(t *testing.T) {
	t.Parallel()
	const countysOwn, wang, zhang = "13900000001", "13900000002", "13900000003" // 王五 gets an account at the township
	county, top := newCounty(t, "")
	town, n := joinTownship(t, county, top)
	byCounty := addSMSOperator(t, top)
	book := itemsAt[state.Contact](t, n, "/contacts")
	changeByAPI(t, n, http.MethodPut, "/users/wang",
		wire.UserPut{User: state.User{Name: "wang", Unit: book[0].Unit, Roles: []fusion.Role{fusion.UnitRole}}})
	county.awaitOperator(top, 70202)

	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	county.Until(time.Minute, "both sites to know of each other's list", func() bool {
		return twinsAt(t, top, path) == 1 && overlapAt(t, n, path).Above == 1 && len(byCounty()) == 3
	})
	if below := overlapAt(t, top, path).Below; !slices.Equal(below, []state.SiteCount{{Site: 8, People: 1}}) {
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
	county.Until(time.Minute, "the county to count him once", func() bool {
		rows, total := countedAt(t, top, path, "王五")
		return rows == 1 && total.Confirmed == 1
	})
	// It comes only now, since a township waits just some seconds for a slow county.
	byTown := addSMSOperator(t, n)
	town.awaitOperator(n, book[0].Unit)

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
			return listedAtTown() == nil && twinsAt(t, top, path) == 1 && overlapAt(t, n, path).Above == 1
		})
	}
	if !slices.Equal(byCounty(), []string{countysOwn, wang, zhang}) || len(byTown()) > 0 {
		t.Errorf("the county has texted %q, and the township %q", byCounty(), byTown())
	}

	top.Kill()
	changeByAPI(t, n, http.MethodPost, "/warnings", notify.WarningDraft{Hazard: "11B01", Colour: warning.Red})
	town.Until(time.Minute, "the township's own warning", func() bool { return slices.Contains(byTown(), zhang) })
}

func timesIn(texted []string, number string) int {
	return len(slices.DeleteFunc(texted, func(other string) bool { return other != number }))
}

func TestACountyTextsAPersonWhomOnlyATownshipHasEntered(t *testing.T) {
	t.Parallel()
	const own = "13900000009"
	county, top := newCounty(t, "")
	town, n := joinTownship(t, county, top)
	changeByAPI(t, n, http.MethodPut, "/units/80199", state.Unit{Name: "孙七", Kind: state.PersonUnit})
	changeByAPI(t, n, http.MethodPut, "/contacts/80199", state.Contact{Mobiles: []string{own}})
	byCounty := addSMSOperator(t, top)
	county.awaitOperator(top, 70202)
	county.Until(time.Minute, "the township's person", func() bool {
		return slices.ContainsFunc(itemsAt[state.Contact](t, top, "/contacts"), func(c state.Contact) bool {
			return slices.Contains(c.Mobiles, own) && c.Division == "331124100000"
		})
	})
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	town.Until(time.Minute, "the county to warn him", func() bool {
		rows, _ := countedAt(t, top, path, "孙七")
		return timesIn(byCounty(), own) == 1 && rows == 1 && overlapAt(t, n, path).Above == 3
	})
	editContact(t, n, 80199, func(c *state.Contact) { c.Mobiles = []string{"13900000008"} })
	county.Until(time.Minute, "a text to his corrected number", func() bool {
		return timesIn(byCounty(), "13900000008") == 1
	})
	if book := itemsAt[state.Contact](t, n, "/contacts"); len(book) != 3 {
		t.Errorf("he has come back as another person: %+v", book)
	}

	gone := callAPI[state.Unit](t, top, http.MethodGet, "/units/70203", nil)
	changeByAPI(t, top, http.MethodDelete, fmt.Sprint("/units/70203?revision=", gone.Revision), nil)
	draft.Hazard = "11B01"
	path = "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	county.Until(time.Minute, "the township to count a person whom its county has deleted", func() bool {
		rows, _ := countedAt(t, top, path, "张三")
		return rows == 1
	})
}

func TestACountyWithoutAnOperatorCountsTheTextsOfItsTownship(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	town, n := joinTownship(t, county, top)
	byTown := addSMSOperator(t, n)
	town.awaitOperator(n, itemsAt[state.Contact](t, n, "/contacts")[0].Unit)
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	county.Until(time.Minute, "the county's row to have the township's text", func() bool {
		rows, _ := countedAt(t, top, path, "张三")
		isSent := func(r state.Recipient) bool {
			return r.Name == "张三" && r.Sent.Means == state.BySite && r.Unreachable == ""
		}
		return len(byTown()) == 2 && twinsAt(t, top, path) == 2 && rows == 1 &&
			slices.ContainsFunc(itemsAt[state.Recipient](t, top, path+"/recipients"), isSent)
	})
}

func TestATownshipGoesOnWhereItsCountyHasLeftOff(t *testing.T) {
	t.Parallel()
	const zhang = "13900000003"
	county, top := newCounty(t, "")
	town, n := joinTownship(t, county, top)
	addSMSOperator(t, top)
	county.awaitOperator(top, 70202)
	warn := func(hazard warning.Hazard) (id string) {
		draft := notify.WarningDraft{Hazard: hazard, Colour: warning.Red}
		id = callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
		town.Until(time.Minute, "the county's word", func() bool { return overlapAt(t, n, "/notices/"+id).Above == 2 })
		return id
	}
	stopped := "/notices/" + warn("11B01")
	changeByAPI(t, top, http.MethodPost, stopped+"/stop", nil)
	town.Until(time.Minute, "the township to take over after the stop", func() bool {
		rows, _ := countedAt(t, n, stopped, "张三")
		return rows == 1 && overlapAt(t, n, stopped).Above == 0
	})
	changeByAPI(t, n, http.MethodPost, stopped+"/stop", nil)

	id := warn("11B03")
	changeByAPI(t, top, http.MethodPost, "/notices/"+id+"/recipients/70203/confirm", struct{}{})
	town.Until(time.Minute, "his confirmation", func() bool {
		return len(callAPI[wire.NoticeInfo](t, n, http.MethodGet, "/notices/"+id, nil).WaitingAbove) == 1
	})
	top.Kill()
	byTown := addSMSOperator(t, n)
	town.awaitOperator(n, itemsAt[state.Contact](t, n, "/contacts")[0].Unit)
	changeByAPI(t, n, http.MethodPost, "/warnings/"+id+"/cancel", struct{}{})
	town.Until(time.Minute, "the lifting", func() bool { return timesIn(byTown(), zhang) == 1 })
}
