package api_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheDeskAndTheScreenLearnFromTheInboxWhatHasFollowedAnOrder(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	flash := func(from, to fusion.Number, text string) state.Message {
		return state.Message{From: from, To: []fusion.Number{to}, Text: text, Precedence: fusion.Flash}
	}
	start := state.MillisOf(time.Now())
	give := func(group, unit fusion.Number, text string) fusion.ID {
		id, m := apitest.NewID(), flash(12004, group, text)
		storeRollCallAs(t, h, id, state.RollCall{ID: id, Group: group, Lines: 1, Order: text, Start: start, By: "dora",
			Called: []state.RollEntry{{Unit: unit, State: state.RollWaiting}}})
		m.Sign = true
		h.DoAs(state.OrderMessageID(id), command.MessagePost, m)
		return id
	}
	h.Do(command.GroupSet, state.Group{Number: 11003, Name: "三组", Kind: state.TalkGroup})
	h.Do(command.MemberSet, state.Member{Group: 11003, Unit: aliceUnit, Talk: true})
	first := give(group1, aliceUnit, "撤到河边")
	give(group2, carolUnit, "别人的命令")
	h.Do(command.MessagePost, flash(12004, aliceUnit, "只给一个人"))
	h.Do(command.MessagePost, flash(12004, group1, "不要过桥"))
	give(11003, aliceUnit, "改撤到山上")

	path := "GET /orders/" + first.String() + "/later"
	var got wire.OrderSequels
	if err := json.Unmarshal([]byte(wantReply(t, h, login(t, h, "dora"), path, "", 200, "")), &got); err != nil {
		t.Fatal(err)
	}
	isOrder := map[string]bool{}
	for _, x := range got.Items {
		isOrder[fmt.Sprint(x.Text, x.To)] = !x.Order.IsZero()
	}
	if fmt.Sprint(isOrder) != "map[不要过桥[11001]:false 改撤到山上[11003]:true]" {
		t.Errorf("the desk is told of %+v", got)
	}
	wantReply(t, h, login(t, h, "alice"), path, "", 404, "order_unknown")
	for _, x := range itemsOfKind(plainScreen(t, h), "order") {
		if x.Followed != (x.ID == first.String()) {
			t.Errorf("the screen has %+v", x)
		}
	}
}
