package server

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func editContact(t *testing.T, n *siteNode, unit fusion.Number, edit func(*state.Contact)) {
	t.Helper()
	c := callAPI[state.Contact](t, n, http.MethodGet, "/contacts/"+unit.String(), nil)
	edit(&c)
	changeByAPI(t, n, http.MethodPut, "/contacts/"+unit.String(), c)
}

func TestATownshipFollowsItsCountysAddressBookAndKeepsItsOwnChanges(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	town.startTownship(n, town.Command(n, "init", "-join", townshipCode(t, top, false).Text))
	book := itemsAt[state.Contact](t, n, "/contacts")
	wang, zhang := book[0].Unit, book[1].Unit
	editContact(t, n, zhang, func(c *state.Contact) { c.Duty = "网格员" })
	gone := callAPI[state.Unit](t, n, http.MethodGet, "/units/"+wang.String(), nil)
	changeByAPI(t, n, http.MethodDelete, fmt.Sprint("/units/", wang, "?revision=", gone.Revision), nil)

	editContact(t, top, 70202, func(c *state.Contact) { c.Duty = "镇长" })
	changeByAPI(t, top, http.MethodPut, "/units/70204", state.Unit{Name: "赵六", Kind: state.PersonUnit})
	changeByAPI(t, top, http.MethodPut, "/contacts/70204",
		state.Contact{Division: "331124100202", Mobiles: []string{"13900000004"}})
	editContact(t, top, 70203, func(c *state.Contact) { c.Mobiles, c.Superior = []string{"13700000003"}, 70204 })
	town.Until(time.Minute, "the county's changes", func() bool {
		book = itemsAt[state.Contact](t, n, "/contacts")
		return len(book) == 2 && book[0].Mobiles[0] == "13700000003" && book[0].Superior == book[1].Unit
	})
	if book[0].Unit != zhang || book[0].Duty != "网格员" || book[1].Mobiles[0] != "13900000004" {
		t.Errorf("the township's address book: %+v", book)
	}

	for _, mobile := range []string{"13600000001", "13600000002"} {
		editContact(t, n, zhang, func(c *state.Contact) { c.Mobiles = []string{mobile} })
		county.Until(time.Minute, "the township's correction", func() bool {
			c := callAPI[state.Contact](t, top, http.MethodGet, "/contacts/70203", nil)
			return slices.Equal(c.Mobiles, []string{mobile}) && c.Duty == ""
		})
	}

	editContact(t, top, 70203, func(c *state.Contact) { c.Division = "331124101000" })
	town.Until(time.Minute, "the news that he has moved away", func() bool {
		return callAPI[state.Contact](t, n, http.MethodGet, "/contacts/"+zhang.String(), nil).Division == "331124101000"
	})
}

func TestATownshipKeepsItsMembersOverAWrongClickAndItsNumberOverANewServer(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	town.startTownship(n, town.Command(n, "init", "-join", townshipCode(t, top, false).Text))
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	zhang := itemsAt[state.Contact](t, n, "/contacts")[1].Unit
	isMemberAt := func(n *siteNode) bool {
		var members struct{ Items []state.Member }
		_ = n.Session.Load().Call(t.Context(), http.MethodGet, "/groups/70001/members", nil, &members) // it may be gone
		return slices.ContainsFunc(members.Items, func(m state.Member) bool { return m.Unit == zhang })
	}
	changeByAPI(t, n, http.MethodPut, "/groups/70001/members/"+zhang.String(), state.Member{})
	county.Until(time.Minute, "the township's member", func() bool { return isMemberAt(top) })
	changeByAPI(t, top, http.MethodDelete, "/sharings/70001/below", nil)
	town.Until(time.Minute, "the group to go", func() bool { return !town.hasGroup(t, 70001) })
	changeByAPI(t, top, http.MethodPut, "/sharings/70001/below", nil)
	town.Until(time.Minute, "the member to return", func() bool { return isMemberAt(n) && isMemberAt(top) })

	var code wire.NewJoinCode
	ask := func(replace bool) error {
		return top.Session.Load().Call(t.Context(), http.MethodPost, "/join-codes", wire.JoinCodeRequest{
			Township: &wire.TownshipRequest{Name: "古市镇", Code: "331124100", Replace: replace}}, &code)
	}
	county.Until(time.Minute, "the page to show the township's link", func() bool { // it follows a moment later
		return slices.ContainsFunc(itemsAt[wire.SiteState](t, top, "/sites"), func(s wire.SiteState) bool {
			return s.Site == 8 && slices.ContainsFunc(s.Links, wire.SiteLink.Connected)
		})
	})
	for reason, replace := range map[string]bool{"division_taken": false, "site_alive": true} {
		if err := ask(replace); err == nil || !strings.Contains(err.Error(), reason) {
			t.Fatalf("got %v, want %s", err, reason)
		}
	}
	n.Kill()
	county.Until(time.Minute, "a code for a new server", func() bool { return ask(true) == nil })
	box, second := freshBox(county)
	box.startTownship(second, box.Command(second, "init", "-join", code.Text))
	box.Until(time.Minute, "the shared group at the new server", func() bool { return box.hasGroup(t, 70001) })
	book := itemsAt[state.Contact](t, second, "/contacts")
	if code.Code.Site != 8 || len(book) != 2 || book[0].Unit <= zhang || rowInTree(t, top, 8).Parent != 7 {
		t.Errorf("the new server is site %d, and has %+v", code.Code.Site, book)
	}
}
