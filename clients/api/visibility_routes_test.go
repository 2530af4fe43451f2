package api_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnAuditorGetsNoMobileNumberOnAnyRoute(t *testing.T) {
	s := newStrictSite(t, identity.Rules{MaskNumbers: true})
	bob := must[state.User](t)(state.Look(s.Record, func(v *state.View) (state.User, error) { return v.User("bob") }))
	bob.Roles = []fusion.Role{fusion.Auditor}
	s.Do(command.UserSet, state.UserChange{User: bob})
	hourAgo := strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10)
	s.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{carolUnit}, Text: "请回电13912340001"})
	dora := login(t, s.House, "dora").Token()
	id := s.idIn(s.want(dora, `POST /timelines {"title":"台风","from":`+hourAgo+`}`, "20"))
	s.pass(time.Second)
	for _, path := range []string{"/messages", "/timelines/" + id.String() + "/items", "/events"} {
		s.want(dora, "GET "+path, "200", "13912340001")
		if reply := s.want(s.token("bob"), "GET "+path, "200", "139****0001"); strings.Contains(reply, "13912340001") {
			t.Errorf("%s: %s", path, reply)
		}
	}
}

func TestASelfNamedPersonSeesOnlyTheDrawingsThatProtectThem(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	team := wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}
	stranger, _ := enrolPhone(t, s.House, invite(t, login(t, s.House, "dora"), team).Code, "志愿者")
	for symbol, text := range map[string]string{"shelter": "村小学", "command": "前线指挥部"} {
		s.Do(command.AnnotationSet, state.AnnotationChange{ID: sdk.NewID(), Shape: state.AnnotationShape{Kind: "point",
			Points: []state.AnnotationPoint{{Lat: 28, Lon: 120}}, Symbol: symbol, Text: text}})
	}
	for _, path := range []string{"GET /annotations", "GET /events"} {
		s.want(s.token("alice"), path, "200", "前线指挥部")
		if reply := s.want(stranger.Token(), path, "200", "村小学"); strings.Contains(reply, "前线指挥部") {
			t.Errorf("%s: %s", path, reply)
		}
	}
}
