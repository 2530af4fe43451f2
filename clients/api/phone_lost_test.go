package api_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAVolunteerWhoLostAPhoneComesBackAsOnePerson(t *testing.T) {
	for _, way := range []string{"personal code", "team's code"} {
		t.Run(way, func(t *testing.T) {
			h, dora, _ := siteWithBook(t)
			ctx, team := t.Context(), invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group2}})
			_, lost := enrolPhone(t, h, team.Code, "王芳")
			people := len(activeUnits(t, dora))
			order := state.RollCall{ID: sdk.NewID(), Group: group2, Lines: 1, By: "dora", Order: "撤离",
				Start: state.MillisOf(time.Now()), Called: []state.RollEntry{{Unit: lost.Unit, State: state.RollWaiting}}}
			count := func(unit fusion.Number) {
				h.Do(command.OrderConfirm, state.OrderConfirmation{Order: order.ID,
					Entries: []state.RollEntry{{Unit: unit, How: "message", Moved: 30, Counted: 1}}})
			}
			start := must[command.Command](t)(
				command.New(command.RollCallSet, order.ID, uint64(order.Start)<<16, int64(order.Start), "dora", order))
			if res, err := h.Record.Propose(ctx, start); err != nil || res.Err() != nil {
				t.Fatal(err, res.Err())
			}
			count(lost.Unit)
			must[any](t)(nil, dora.RevokePhone(ctx, lost.ID))

			code := team.Code
			if way == "personal code" {
				own := invite(t, dora, wire.PhoneInvitationRequest{People: []fusion.Number{lost.Unit}})
				code = must[[]wire.PersonalCode](t)(dora.PersonalCodes(ctx, own.ID))[0].Code
			}
			_, fresh := enrolPhone(t, h, code, "王芳")
			if way == "team's code" {
				p := must[state.EnrolledPhone](t)(state.Look(h.Record,
					func(v *state.View) (state.EnrolledPhone, error) { return v.EnrolledPhone(fresh.ID) }))
				if fresh.Unit == lost.Unit || p.Claim != lost.Unit {
					t.Fatalf("a typed name must only claim the person: %+v", p)
				}
				must[state.Unit](t)(dora.MergePeople(ctx, state.PeopleMerge{From: p.Unit, Into: p.Claim}))
			}
			phone := patientClient(h)
			me := must[wire.LoginReply](t)(phone.LoginPhone(ctx, fresh)).Me.Unit
			groups := must[[]state.Group](t)(phone.Groups(ctx))
			if me.Number != lost.Unit || len(groups) != 1 || len(activeUnits(t, dora)) != people {
				t.Errorf("came back as %+v, in %v", me, groups)
			}
			count(me.Number)
			if got := must[[]state.RollCall](t)(dora.CurrentRollCalls(ctx))[0].Totals; got.Moved != 30 || got.Reporters != 1 {
				t.Errorf("the order counts %+v", got)
			}
			_, err := patientClient(h).LoginPhone(ctx, lost)
			wantReason(t, err, "phone_revoked")

			wantReason(t, login(t, h, "bob").RevokePhoneOwner(ctx, fresh.ID), "right_missing")
			must[any](t)(nil, dora.RevokePhoneOwner(ctx, fresh.ID))
			_, err = patientClient(h).LoginPhone(ctx, fresh)
			if wantReason(t, err, "phone_revoked"); len(activeUnits(t, dora)) != people-1 {
				t.Error("the revoked person is still there")
			}
		})
	}
}

func TestPastNamesAreListedWithTheirTimes(t *testing.T) {
	h, _, _ := siteWithBook(t)
	u := must[state.Unit](t)(state.Look(h.Record, func(v *state.View) (state.Unit, error) { return v.Unit(inBook) }))
	u.Name = "网格员乙"
	h.Do(command.UnitSet, u)
	var list sdk.Page[state.PastNames]
	code, text := fetch(t, h, "dora", "/past-names")
	if code != http.StatusOK || json.Unmarshal([]byte(text), &list) != nil || len(list.Items) != 1 {
		t.Fatal(code, text)
	}
	past := list.Items[0]
	if until := past.Names[0].Until; past.Unit != inBook || past.At(until-1) != "网格员甲" || past.At(until) != "" {
		t.Errorf("%+v", past)
	}
}
