package api_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// A number that the chair types may mean people, who are called, or cameras, which are shown.
func TestAChairCallsByNumber(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, carol := login(t, h, "dora"), login(t, h, "carol")
	unit := must[wire.Me](t)(carol.Me(t.Context())).Unit.Number
	const camera, recorder = "34020000001320000001", "34020000001180000001"
	for i, info := range []video.Info{
		{Name: "坝顶", Numbers: []string{camera, "34020000001320000009"}, Online: true},
		{Name: "执法仪", Kind: video.Body, Unit: unit, Online: true},
		{Name: "席位", Kind: video.Console, Unit: unit, Online: true},
		{Name: "离线", Numbers: []string{"34020000001320000002"}},
		{Name: "1", Numbers: []string{recorder}, Online: true}, {Name: "2", Numbers: []string{recorder}, Online: true}, {Name: "3", Numbers: []string{recorder}, Online: true},
		{Name: "4", Numbers: []string{recorder}, Online: true}, {Name: "5", Numbers: []string{recorder}, Online: true},
	} {
		info.ID = fusion.ID{byte(i + 1)}
		_ = must[*video.Source](t)(h.Video.Add(info, &fakeCamera{}))
	}
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商"}))
	call := func(number string) (state.Conference, error) {
		return dora.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActCall, Number: number})
	}
	if x = must[state.Conference](t)(call("3402 0000 0013 2000 0001")); !slices.Equal(x.Sources, []fusion.ID{{1}}) {
		t.Errorf("after the camera's own number %v are shown", x.Sources)
	}
	if x = must[state.Conference](t)(call(unit.String())); !slices.Equal(x.Sources, []fusion.ID{{1}, {2}}) {
		t.Errorf("after calling a unit with a body camera, %v are shown", x.Sources)
	}
	info := must[wire.ConferenceInfo](t)(dora.Conference(t.Context(), x.ID))
	if !slices.ContainsFunc(info.Attendees, func(a state.Attendee) bool { return a.Unit == unit && a.Called != 0 }) {
		t.Errorf("the camera's wearer is not called: %+v", info.Attendees)
	}
	if !slices.ContainsFunc(info.Minutes, func(m state.Minute) bool { return m.Kind == "show" && m.Text == "坝顶" }) {
		t.Errorf("the minutes do not say which camera was shown: %+v", info.Minutes)
	}
	for number, reason := range map[string]string{"34020000001320000002": "source_offline", "34020000001320000077": "camera_unknown", recorder: "many_cameras", "11001": "whom", "坝顶": "bad_number"} {
		_, err := call(number)
		wantReason(t, err, reason)
	}
}

// People who were called may enter a locked conference. An outside telephone has no unit, so it is recognised
// by its name.
func TestATelephoneOutsideIsCalledByTheNameThatItsLineHas(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora := login(t, h, "dora")
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商"}))
	// It doesn't matter here whether the call succeeds.
	_, _ = dora.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActCall, Number: "１３８-0000 (0000)", Trunk: "pstn"})
	info := must[wire.ConferenceInfo](t)(dora.Conference(t.Context(), x.ID))
	if !slices.ContainsFunc(info.Attendees, func(a state.Attendee) bool { return a.Who == "~13800000000" && a.Called != 0 }) {
		t.Errorf("%+v", info.Attendees)
	}
}

// unreachableDesk can't reach any telephone.
type unreachableDesk struct{ api.Desk }

func (unreachableDesk) Subscribe(func(wire.CallInfo)) func() { return func() {} }
func (unreachableDesk) Calls() []wire.CallInfo               { return nil }
func (unreachableDesk) Place(context.Context, fusion.ID, api.Actor, wire.Placing) (wire.CallInfo, error) {
	return wire.CallInfo{}, fusion.E(fusion.Busy, "not_reachable", "it has no telephone that is reachable now")
}

func TestATelephoneOfAnotherSiteIsLeftToThatSiteToRing(t *testing.T) {
	h := apitest.New(t, apitest.Options{Desk: unreachableDesk{}})
	addTelephoneOfSite9(t, h)
	dora := login(t, h, "dora")
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商", Sites: []fusion.Site{9}}))
	call := wire.ConferenceDeed{Act: state.ActCall, Number: "90821"}
	_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), call))
	// While site 9 is cut off, the call fails.
	h.Do(command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActAway, Site: 9, On: true})
	_, err := dora.Act(t.Context(), x.ID, sdk.NewID(), call)
	wantReason(t, err, "not_reachable")
}

func addTelephoneOfSite9(t *testing.T, h *apitest.House) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{9}, ed25519.SeedSize))
	h.Do(command.PeerSet, state.Peer{Site: 9, Name: "县", CA: []byte{1}, Key: key.Public().(ed25519.PublicKey)})
	// Site 9 defines its unit 90821. The payload's keys are 1: number, 2: name, 3: kind.
	o := op.Op{ID: fusion.ID{7}, Origin: 9, Incarnation: 1 << 32, HLC: 5, At: 5, Type: op.UnitDefined, Version: 1,
		Audience: []op.Sequence{{Site: 1, Seq: 1}},
		Payload:  must[[]byte](t)(op.MarshalPayload(map[int]any{1: 90821, 2: "县话机", 3: "person"}))}
	h.Do(command.RelayTake, state.RelayTaking{From: 9,
		Letters: []state.RelayLetter{{Dest: 1, Data: must[[]byte](t)(op.Seal(&o, op.Key(key)))}}})
}

func TestAPlansConferenceIsSharedWithTheSitesOfItsPeople(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: conference, title: 会商, to: [领导, "90821"]}
- {level: IV, do: conference, title: 碰头, to: [领导]}
- {level: IV, do: conference, title: 碰头, to: ["90821"]}`)
	addTelephoneOfSite9(t, r.House)
	run := r.start(4)
	r.runAndExpect(run, "done done done")
	steps := must[[]delivery.Summary](t)(r.dora.StepDeliveries(t.Context(), run))
	leftOut := func(u delivery.Unreached) bool { return u.Unit == 90821 && u.Reason == delivery.NotShared }
	if slices.ContainsFunc(steps[0].Unreached, leftOut) || !slices.ContainsFunc(steps[2].Unreached, leftOut) {
		t.Errorf("%+v", steps)
	}
}
