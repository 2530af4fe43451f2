package api_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video"
)

func TestAConferenceIsLedByItsChairAndSeenByThoseWhoAreCalled(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, carol, alice := login(t, h, "dora"), login(t, h, "carol"), login(t, h, "alice")
	me := must[wire.Me](t)(carol.Me(t.Context()))
	id := sdk.NewID()
	q := wire.ConferenceRequest{Name: "防汛会商", Units: []fusion.Number{me.Unit.Number}}
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), id, q))
	if again := must[state.Conference](t)(dora.OpenConference(t.Context(), id, q)); again.ID != x.ID {
		t.Errorf("the repeated request opened another conference: %+v", again)
	}
	_, err := alice.OpenConference(t.Context(), sdk.NewID(), q)
	wantReason(t, err, "right_missing")
	_, err = alice.Conference(t.Context(), x.ID)
	wantReason(t, err, "conference_unknown")
	if list := must[[]state.Conference](t)(carol.Conferences(t.Context())); len(list) != 1 || list[0].ID != x.ID {
		t.Errorf("carol, who was called, sees %+v", list)
	}
	_, err = carol.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActLock, On: true})
	wantReason(t, err, "not_the_chair")
	_ = must[state.Conference](t)(carol.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActHand, On: true}))
	_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActDecide, Text: "转移群众"}))
	info := must[wire.ConferenceInfo](t)(carol.Conference(t.Context(), x.ID))
	hands := 0
	for _, a := range info.Attendees {
		if a.Hand.On {
			hands++
		}
	}
	if hands != 1 || len(info.Minutes) != 1 || info.Minutes[0].Text != "转移群众" {
		t.Errorf("%+v", info)
	}
}

func TestTheMicrophoneGoesIntoAConferenceOnlyWhileItIsOnForIt(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora := login(t, h, "dora")
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商"}))
	floor := make(chan talk.Indication, 16)
	s := must[*sdk.Session](t)(dora.Open(t.Context(), newEventsOnly, sdk.Handler{Floor: func(i talk.Indication) { floor <- i }}))
	wantReason(t, s.Mic(t.Context(), fusion.GroupTalk(x.Group), true), "not_joined")
	_ = must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(x.Group), false))
	for _, on := range []bool{false, true} {
		if err := s.Mic(t.Context(), fusion.GroupTalk(x.Group), on); err != nil {
			t.Error(err)
		}
	}
	_ = must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(group1), false))
	wantReason(t, s.Mic(t.Context(), fusion.GroupTalk(group1), true), "not_joined")
}

// Anybody may be the chair, so it may show only what it may watch itself. Others may watch a shown camera as
// long as it is shown.
func TestAChairShowsOnlyWhatItMayWatch(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, carol := login(t, h, "dora"), login(t, h, "carol")
	unit := must[wire.Me](t)(carol.Me(t.Context())).Unit.Number
	camera := fusion.ID{7}
	_ = must[*video.Source](t)(h.Video.Add(video.Info{ID: camera, Name: "坝顶", Groups: []fusion.Number{group1},
		Online: true}, &fakeCamera{}))
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商", Units: []fusion.Number{unit}}))
	h.Do(command.ConferenceAttend, state.Attendance{Conference: x.ID, Node: "a", People: []state.Presence{{Unit: unit, Name: "carol", Via: "console"}}})
	show := wire.ConferenceDeed{Act: state.ActShow, Source: camera, On: true}
	_, err := carol.Act(t.Context(), x.ID, sdk.NewID(), show)
	wantReason(t, err, "source_unknown")
	_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), show))

	slots := make(chan wire.VideoSlot, 100)
	s := must[*sdk.Session](t)(carol.Open(t.Context(), newEventsOnly, sdk.Handler{VideoSlot: func(v wire.VideoSlot) {
		slots <- v
	}}))
	if err := s.Watch(t.Context(), 0, camera, 0); err != nil {
		t.Fatal(err)
	}
	show.On = false
	_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), show))
	select {
	case v := <-slots:
		if v.Why != "not_allowed" {
			t.Errorf("%+v", v)
		}
	case <-time.After(20 * time.Second):
		t.Error("carol still watches a camera that is no longer shown")
	}
}

func TestWhoIsCutOffIsToldToLeaveAConferenceAndDoesNotEndItForAll(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{9}, ed25519.SeedSize))
	h.Do(command.PeerSet, state.Peer{Site: 9, Name: "省", CA: []byte{1}, Key: key.Public().(ed25519.PublicKey)})
	const group = 99001
	id := fusion.ID{8}
	// Site 9 defines a temporary group that it shares with us, and opens a conference in it.
	for i, o := range []op.Op{
		{ID: fusion.ID{7}, Type: op.GroupDefined,
			Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: group, 2: "联合会商", 3: "temporary", 7: 1 << 50,
				8: []int{1, 9}}))},
		{ID: id, Type: op.ConferenceOpened, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: group, 2: "联合会商"}))},
	} {
		o.Origin, o.Incarnation, o.HLC, o.At, o.Version, o.Audience = 9, 1<<32, 5, 5, 1, []op.Sequence{{Site: 1, Seq: uint64(i + 1)}}
		h.Do(command.RelayTake, state.RelayTaking{From: 9, Letters: []state.RelayLetter{{Dest: 1, Data: must[[]byte](t)(op.Seal(&o, op.Key(key)))}}})
	}
	dora := login(t, h, "dora")
	h.Do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 9, On: true})
	end := wire.ConferenceDeed{Act: state.ActEnd}
	_, err := dora.Act(t.Context(), id, sdk.NewID(), end)
	wantReason(t, err, "sites_away")
	// Once site 9 is back, the conference can be ended.
	h.Do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 9})
	if x := must[state.Conference](t)(dora.Act(t.Context(), id, sdk.NewID(), end)); x.End == 0 {
		t.Errorf("%+v", x)
	}
}

func TestWhoWasRemovedFromAConferenceSeesNothingMoreOfIt(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora, carol := login(t, h, "dora"), login(t, h, "carol")
	unit := must[wire.Me](t)(carol.Me(t.Context())).Unit.Number
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商", Units: []fusion.Number{unit}}))
	camera := fusion.ID{7}
	_ = must[*video.Source](t)(h.Video.Add(video.Info{ID: camera, Name: "坝顶", Groups: []fusion.Number{group1},
		Online: true}, &fakeCamera{}))
	act := func(q wire.ConferenceDeed) {
		_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), q))
	}
	act(wire.ConferenceDeed{Act: state.ActShow, Source: camera, On: true})
	slots := make(chan wire.VideoSlot, 100)
	s := must[*sdk.Session](t)(carol.Open(t.Context(), newEventsOnly, sdk.Handler{VideoSlot: func(v wire.VideoSlot) {
		slots <- v
	}}))
	if err := s.Watch(t.Context(), 0, camera, 0); err != nil {
		t.Fatal(err)
	}
	act(wire.ConferenceDeed{Act: state.ActRemove, Who: unit.String(), On: true})
	select {
	case v := <-slots:
		if v.Why != "not_allowed" {
			t.Errorf("%+v", v)
		}
	case <-time.After(20 * time.Second):
		t.Error("carol still watches after her removal")
	}
	_, err := carol.Conference(t.Context(), x.ID)
	wantReason(t, err, "conference_unknown")
	// Calling her again lets her back in.
	act(wire.ConferenceDeed{Act: state.ActCall, Units: []fusion.Number{unit}})
	_ = must[wire.ConferenceInfo](t)(carol.Conference(t.Context(), x.ID))
}
