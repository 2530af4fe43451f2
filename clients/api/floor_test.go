package api_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
)

func awaitFloor(t *testing.T, c <-chan talk.Indication, kind talk.Kind) talk.Indication {
	t.Helper()
	limit := time.After(5 * time.Second)
	for {
		select {
		case i := <-c:
			if i.Kind == kind {
				return i
			}
		case <-limit:
			t.Fatalf("no %s came", kind)
		}
	}
}

func TestOnePressesAndTheOthersAreTold(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	group := fusion.GroupTalk(group1)
	open := func(user string) (*sdk.Session, <-chan talk.Indication) {
		floor := make(chan talk.Indication, 64)
		s := must[*sdk.Session](t)(login(t, h, user).Open(t.Context(), newEventsOnly,
			sdk.Handler{Floor: func(i talk.Indication) { floor <- i }}))
		must[wire.TalkState](t)(s.Join(t.Context(), group, false))
		return s, floor
	}
	alice, toAlice := open("alice")
	bob, toBob := open("bob")
	id := must[fusion.ID](t)(alice.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}}))
	if got := awaitFloor(t, toAlice, talk.Granted); got.Request != id {
		t.Errorf("granted %+v for request %s", got, id)
	}
	if got := awaitFloor(t, toBob, talk.Taken); got.Name != "alice" || got.Talker != aliceUnit {
		t.Errorf("taken by %+v", got)
	}
	must[fusion.ID](t)(bob.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}}))
	if err := alice.Release(t.Context(), group); err != nil {
		t.Fatal(err)
	}
	awaitFloor(t, toBob, talk.Granted)
	// A dispatcher breaks in.
	dora, toDora := open("dora")
	must[fusion.ID](t)(dora.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}, BreakIn: true}))
	awaitFloor(t, toDora, talk.Granted)
	awaitFloor(t, toBob, talk.Revoked)
}

func TestOneRefusedGroupDoesNotBlockTheOthersOfAPress(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	h.Do(command.GroupSet, state.Group{Number: 11003, Name: "抢险", Kind: state.TalkGroup, Precedence: fusion.Immediate})
	h.Do(command.MemberSet, state.Member{Group: 11003, Unit: aliceUnit, Talk: true})
	urgent, routine, gone := fusion.GroupTalk(11003), fusion.GroupTalk(group1), fusion.GroupTalk(11009)
	floor := make(chan talk.Indication, 64)
	handler := sdk.Handler{Floor: func(i talk.Indication) { floor <- i }}
	alice := must[*sdk.Session](t)(login(t, h, "alice").Open(t.Context(), newEventsOnly, handler))
	must[wire.TalkState](t)(alice.Join(t.Context(), urgent, false))
	must[wire.TalkState](t)(alice.Join(t.Context(), routine, false))
	immediate := fusion.Immediate

	// The press fails if all its groups are refused.
	_, err := alice.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{routine, gone}, Precedence: &immediate})
	wantReason(t, err, "precedence")

	// With one allowed group it succeeds, and the others are denied one by one.
	all := sdk.Press{Talks: []fusion.Talk{gone, routine, urgent}, Precedence: &immediate}
	press := must[fusion.ID](t)(alice.Press(t.Context(), all))
	for _, want := range []talk.Indication{{Talk: gone, Cause: "not_joined"}, {Talk: routine, Cause: "precedence"}} {
		if i := awaitFloor(t, floor, talk.Denied); i.Talk != want.Talk || i.Cause != want.Cause || i.Request != press {
			t.Errorf("denied: %+v, want %s for %s", i, want.Cause, want.Talk)
		}
	}
	if st, _ := h.Talks.State(urgent); st.Talker != aliceUnit {
		t.Errorf("the talker in the allowed group is %d, want alice", st.Talker)
	}
	if st, _ := h.Talks.State(routine); !st.Burst.IsZero() {
		t.Errorf("%s talks where the press was refused", st.Name)
	}
}

// Nobody can speak under the ID of another's burst.
func TestABurstIsTheTalkersOwnWhateverRequestIDIsGiven(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	group := fusion.GroupTalk(group1)
	request := sdk.NewID()
	talkOnce := func(user string) (burst fusion.ID) {
		floor := make(chan talk.Indication, 64)
		s := must[*sdk.Session](t)(login(t, h, user).Open(t.Context(), newEventsOnly,
			sdk.Handler{Floor: func(i talk.Indication) { floor <- i }}))
		must[wire.TalkState](t)(s.Join(t.Context(), group, false))
		must[fusion.ID](t)(s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}, Request: request}))
		got := awaitFloor(t, floor, talk.Granted)
		if got.Request != request {
			t.Errorf("granted %+v for request %s", got, request)
		}
		if err := s.Release(t.Context(), group); err != nil {
			t.Fatal(err)
		}
		awaitFloor(t, floor, talk.Idle)
		return got.Burst
	}
	aliceBurst, bobBurst := talkOnce("alice"), talkOnce("bob")
	if aliceBurst == bobBurst || aliceBurst == request || bobBurst == request {
		t.Errorf("alice speaks as %s, bob as %s, both asked as %s", aliceBurst, bobBurst, request)
	}
}
