package partnerlink_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestARemovalIsNotShownAsACut(t *testing.T) {
	for _, byInviter := range []bool{true, false} {
		a, b := newSite(t), newSite(t)
		id, invitation := a.invite("文县")
		if atB := b.accept("青川", invitation); !byInviter {
			a, b, id = b, a, atB
		}
		a.await("/partners", `"up":true`)
		b.await("/partners", `"up":true`)
		call[any](a, "DELETE /partners/"+id.String(), nil)
		b.await("/partners", `"fault":"removed"`)
	}
}

func TestAPartnersPlacesAreOnOurMapUntilTheyAreWithdrawn(t *testing.T) {
	a, b := newSite(t), newSite(t)
	id, invitation := a.invite("文县")
	b.accept("青川", invitation)
	d := call[state.Disclosure](a, "POST /disclosures", state.DisclosureScope{Partner: id, Groups: []fusion.Number{group},
		Kinds: []state.DisclosedKind{state.DisclosedLocations}, Since: 1, Until: state.MillisOf(time.Now().Add(time.Hour))})
	call[any](a, fmt.Sprintf("POST /disclosures/%s/approve", d.ID), struct{}{})
	a.Do(command.FixSet, state.Fix{Unit: 12001, Lat: 30.5, Lon: 120})
	if places := b.await("/partners/places", `"lat":30.5`); !strings.Contains(places, "青川") {
		t.Errorf("they lack the partner's name: %s", places)
	}
	call[any](a, "DELETE /disclosures/"+d.ID.String(), nil)
	b.await("/partners/places", `"locations":[]`)
}

func TestAMessageThatAPartnerWouldNotSeeIsRefused(t *testing.T) {
	s := newSite(t)
	add := func(name string, kind state.PartnerKind) fusion.Number {
		return call[wire.PartnerReply](s, "POST /partners", wire.PartnerRequest{Name: name, Kind: kind}).Partner.Unit
	}
	site, account := add("文县", state.PartnerSite), add("蓝天", state.PartnerAccount)
	for want, to := range map[string][]fusion.Number{
		"partner_reads_groups": {site, group}, "到渡口": {account, group},
	} {
		_, reply := s.send("POST /messages", wire.MessageRequest{To: to, Text: "到渡口", Precedence: fusion.Routine})
		if !strings.Contains(reply, want) {
			t.Errorf("to %v: %s, want %s", to, reply, want)
		}
	}
}

func TestAnOrderInAJointGroupIsUrgentAtTheOtherSite(t *testing.T) {
	a, b := newSite(t), newSite(t)
	join(a, b, "青川", "文县")
	order := state.RollCall{ID: apitest.NewID(), Group: group, Lines: 1, Start: 1, Order: "上山",
		Called: []state.RollEntry{{Unit: 12001}}}
	a.DoAs(order.ID, command.RollCallSet, order)
	a.DoAs(state.OrderMessageIDs(order.ID)[0], command.MessagePost,
		state.Message{From: 12001, To: []fusion.Number{group}, Text: "上山", Precedence: fusion.Flash, Sign: true})
	b.await("/partners/places", `"order":true`)
	if messages := b.await("/messages", "撤离令"); !strings.Contains(messages, `"precedence":"flash"`) {
		t.Error(messages)
	}
	b.await("/entries", "协同单位 青川 → 一组")

	b.await("/queue", "上山")
	list := call[struct{ Items []state.RollCall }](b, "GET /roll-calls", nil).Items[0]
	b.await("/deliveries/"+list.ID.String(), list.ID.String())
	a.Do(command.OrderCallOff, state.OrderCallOff{Order: order.ID, From: 12001, Text: "可以返回"})
	b.await("/roll-calls", `"called_off":`)
}

func TestAnAccountIsAwayUntilItLooks(t *testing.T) {
	s := newSite(t)
	reply := call[wire.PartnerReply](s, "POST /partners", wire.PartnerRequest{Name: "蓝天", Kind: state.PartnerAccount})
	s.await("/partners", `"away":true`)
	account := &site{House: s.House, t: t, token: reply.Secret}
	s.until("it counts as looking", func() bool {
		account.await("/partner/picture", "site")
		return !strings.Contains(s.await("/partners", "蓝天"), "away")
	})
}

func TestAFlashMessageCrossesAsFlashAndPassesChatter(t *testing.T) {
	a, b := newSite(t), newSite(t)
	join(a, b, "青川", "文县")
	m := state.Message{From: 12001, To: []fusion.Number{group}, Precedence: fusion.Routine}
	for i := range 99 {
		m.Text = fmt.Sprint("水位", i)
		a.Do(command.MessagePost, m)
	}
	m.Text, m.Precedence = "塌方", fusion.Flash
	a.Do(command.MessagePost, m)
	got := b.await("/messages", "塌方")
	if !strings.Contains(got, `"precedence":"flash"`) || strings.Contains(got, "水位98") {
		t.Error(got)
	}
	a.await("/partners/places", "塌方") // it may correct an order of the other side
}

func TestANodeWithoutAQuorumGetsOnlyALinkThatNoLeaderWants(t *testing.T) {
	a, b := newSite(t), newSite(t)
	a.StandsIn.Store(true)
	_, invitation := a.invite("文县")
	b.accept("青川", invitation)
	b.await("/partners", `"up":true`)
	partners, err := state.Look(b.Record, (*state.View).Partners)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{partnerlink.StandInHeader, partnerlink.LeaderOnlyHeader} {
		header := http.Header{"Authorization": {"Bearer " + invitation.Secret}, name: {"1"},
			partnerlink.KeyHeader: {partners[0].Dial.Key}}
		dialer := websocket.Dialer{TLSClientConfig: partnerlink.Pinned(invitation.Pin)}
		_, reply, err := dialer.DialContext(t.Context(), "wss://"+invitation.Addresses[0]+partnerlink.Path, header)
		if reply == nil || reply.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("a second caller with %s: %v, %v", name, reply, err)
		}
	}
}
