package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestOnlyTheSenderAndDispatchersLearnWhomAMessageHasNotReached(t *testing.T) {
	h, dora := dutyHouse(t)
	h.Do(command.ContactSet, state.Contact{Unit: bobUnit, Mobiles: []string{"13900000002"}})
	alice, bob := login(t, h, "alice"), login(t, h, "bob")
	ctx := t.Context()
	id := h.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{group1}, Text: "到岗",
		Precedence: fusion.Routine})
	for c, telephone := range map[*sdk.Client]string{alice: "", dora: "13900000002"} {
		want := []delivery.Unreached{{Unit: bobUnit, Name: "bob", Reason: delivery.Offline, Advice: delivery.Call,
			Telephone: telephone}}
		if got := must[[]delivery.Summary](t)(c.Deliveries(ctx, id, sdk.NewID())); len(got) != 1 || !slices.Equal(got[0].Unreached, want) {
			t.Errorf("%+v", got)
		}
	}
	_, err := bob.Delivery(ctx, id)
	if len(must[[]delivery.Summary](t)(bob.Deliveries(ctx, id))) != 0 || fusion.ReasonOf(err) != "delivery_unknown" {
		t.Errorf("a recipient sees the others' receipts: %v", err)
	}
	if _, err := alice.Deliveries(ctx, slices.Repeat([]fusion.ID{id}, 51)...); fusion.ReasonOf(err) != "bad_query" {
		t.Errorf("51 IDs: %v", err)
	}
}

// addMobiles adds a person who has only a mobile and no number, and gives bob a mobile. Nobody has a
// connected page.
func (r *planSite) addMobiles() (inBook fusion.Number) {
	r.Do(command.UnitSet, state.Unit{Number: fusion.FirstInBook, Name: "县长", Kind: state.PersonUnit})
	r.Do(command.ContactSet, state.Contact{Unit: fusion.FirstInBook, Mobiles: []string{"13900000001"}})
	r.Do(command.ContactSet, state.Contact{Unit: bobUnit, Mobiles: []string{"13900000002"}})
	return fusion.FirstInBook
}

func (r *planSite) notice(id fusion.ID) state.Notice {
	return must[state.Notice](r.t)(state.Look(r.Record, func(v *state.View) (state.Notice, error) { return v.Notice(id) }))
}

func (r *planSite) firstStepDelivery(run fusion.ID) delivery.Summary {
	return must[[]delivery.Summary](r.t)(r.dora.StepDeliveries(r.t.Context(), run))[0]
}

func TestAStepsMessageGoesByTextOrCallAndIsDoneWhenEverybodyHasIt(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: message, title: 通报, to: [一组, 县长], text: 启动响应}")
	mayor := r.addMobiles()
	run := r.start(4)
	result := r.runAndExpect(run, "done")[0].Result
	list := r.notice(result.Notice)
	if !slices.Equal(list.Audience.Units, []fusion.Number{bobUnit, mayor}) || list.Text != "启动响应" ||
		list.Rules[0].Confirm || result.Missing != nil {
		t.Fatalf("%+v\n%+v", list, result)
	}
	x := r.firstStepDelivery(run)
	if x.Done || x.People != (delivery.Counts{Unreachable: 1, Waiting: 2}) || x.Unreached[0].Name != "alice" {
		t.Errorf("%+v", x)
	}
	var table strings.Builder
	if err := must[plan.Review](t)(r.dora.ReviewRun(t.Context(), run)).WriteCSV(&table); err != nil {
		t.Fatal(err)
	}
	if text := table.String(); !strings.Contains(text, "未全部送达") || !strings.Contains(text, ",alice\n") {
		t.Errorf("the review: %s", text)
	}

	// The step's recipients are fixed when it runs.
	r.Do(command.MemberDelete, state.Member{Group: group1, Unit: aliceUnit})
	if r.firstStepDelivery(run).People.Meant() != 3 {
		t.Error("somebody who has left the group since no longer counts")
	}
	// The step is done once everybody has the message or the text.
	r.Do(command.MemberSet, state.Member{Group: group1, Unit: aliceUnit})
	r.Do(command.ReceiptAdd, state.ReceiptChange{Message: result.Objects[0], Recipient: aliceUnit, State: state.Delivered})
	r.Do(command.NoticeList, state.NoticeListing{Notice: list.ID, Complete: true,
		Recipients: []state.Recipient{{Unit: bobUnit, Rule: 1}, {Unit: mayor, Rule: 1}}})
	for _, unit := range list.Audience.Units {
		if r.firstStepDelivery(run).Done {
			t.Errorf("done before %s has it", unit)
		}
		found := state.Finding{Notice: list.ID, Unit: unit, What: state.FoundDelivered, Means: state.ByText}
		r.Do(command.NoticeFind, state.Findings{Items: []state.Finding{found}})
	}
	if x := r.firstStepDelivery(run); !x.Done || x.People != (delivery.Counts{Delivered: 3}) {
		t.Errorf("%+v", x)
	}
}

func TestATaskIsTextedWithItsDeadlineUntilItIsAnswered(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: task, title: 渔船回港, to: [县长], text: 报告回港数量, within: 1h}")
	mayor := r.addMobiles()
	run := r.start(4)
	id := r.runAndExpect(run, "asked")[0].Result.Notice
	if list := r.notice(id); !strings.HasPrefix(list.Title, "【任务】渔船回港（请于") || !list.Rules[0].Confirm ||
		r.firstStepDelivery(run).Done {
		t.Errorf("%+v", list)
	}
	if err := r.dora.AnswerTask(t.Context(), run, 1, wire.TaskAnswer{Who: mayor}); err != nil {
		t.Fatal(err)
	}
	if x := r.firstStepDelivery(run); r.notice(id).Open() || !x.Done {
		t.Errorf("after the answer: %+v\n%+v", r.notice(id), x)
	}
}

func TestNoKindOfStepIsDoneWhileSomebodyIsMissing(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: group, title: 协调组, to: [领导, 副县长]}
- {level: IV, do: patch, title: 联通, to: [一组, 二组]}
- {level: IV, do: conference, title: 会商, to: [领导]}
- {level: IV, do: call, title: 叫应, to: [领导], text: 到岗}
- {level: IV, do: warning, title: 避险, hazard: 台风, colour: 红色, text: 不要外出, divisions: [331124], lasts: 6h}`)
	run := r.start(4)
	r.runAndExpect(run, "done done done done done")
	var got []string
	for _, x := range must[[]delivery.Summary](t)(r.dora.StepDeliveries(t.Context(), run)) {
		got = append(got, fmt.Sprint(x.Step, " ", x.State, " ", x.Done))
	}
	// The patch concerns nobody, so it has no summary.
	if want := "1 unreachable false, 3 sent false, 4 waiting false, 5 waiting false"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
