package tak_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fake/takapp"
)

func (r *rig) messagesWith(text string) []state.Message {
	return slices.DeleteFunc(r.messages(), func(m state.Message) bool { return !strings.Contains(m.Text, text) })
}

func TestATextToARoomOfTheAppArrivesOnce(t *testing.T) {
	r := newRig(t)
	r.appOf(bob)
	a := r.appOf(alice)
	a.await(`callsign="bob"`)
	for _, x := range []struct {
		room, text string
		members    []string
		to         []fusion.Number
		toDutyRoom int
	}{
		{room: takapp.Team, text: "桥已冲断", to: []fusion.Number{first}, toDutyRoom: 1},
		{room: takapp.Team, text: "有人被困", to: []fusion.Number{first}, toDutyRoom: 1},
		{room: "HQ", text: "改走北线", to: []fusion.Number{first}, toDutyRoom: 1},
		{room: "Team Member", text: "跟上", to: []fusion.Number{bob}},
		{room: "7f1c", text: "带绳子", members: []string{"guantong-12002", "guantong-11001"}, to: []fusion.Number{first, bob}},
	} {
		a.chat(x.room, x.text, x.members...)
		a.chat("guantong-duty", "完"+x.room+x.text[:3]) // follows all the copies
		r.message("完" + x.room + x.text[:3])
		var to []fusion.Number
		toDutyRoom := 0
		for _, m := range r.messagesWith(x.text) {
			if m.DutyRoom {
				toDutyRoom++
			}
			to = append(to, slices.DeleteFunc(m.To, func(n fusion.Number) bool { return n != first && n != bob })...)
		}
		if slices.Sort(to); !slices.Equal(to, x.to) || toDutyRoom != x.toDutyRoom {
			t.Errorf("%s to %s reaches %v, and the duty room %d times", x.text, x.room, to, toDutyRoom)
		}
	}
	a.neverGot("没有发出")
}

func TestAnyNodeDeletesWhatHasEndedWhileADeviceWasAway(t *testing.T) {
	r := newRig(t)
	r.mark("安置点", 30)
	r.appOf(bob).alert()
	alert, p := r.raised("911"), r.pack(wire.TAKRequest{Unit: alice})
	a := r.join(p)
	a.await("安置点") // the record notes what was sent, which may not have come yet
	a.await(cot.Alert)
	r.until("the record knows what the device has", func() bool {
		items, _ := state.Find(r.Record, (*state.View).TAKItems, p.ID)
		return len(items) == 2
	})
	r.ok(a.conn.Close())
	a.awaitEnd()
	if a.atak.Restart(); a.names() != "安置点" {
		t.Fatalf("after a restart without network the app shows %q", a.names())
	}
	a.atak.Receive(a.await(cot.Alert))
	r.ok(r.desk.Call(r.ctx, "POST", "/alerts/"+alert.ID.String()+"/clear", wire.AlertDeed{}, nil))
	r.Do(command.AnnotationDelete, state.IDKey{ID: look(r, (*state.View).Annotations)[0].ID})
	back := newNode(t, apitest.Options{Beside: r.House}).dialWith(tlsOf(p), a.atak)
	r.until("both are gone", func() bool { return back.names() == "bob 一组 值班室" })
}

func TestBothEndsLearnThatABeaconIsStillOnAfterItsAlert(t *testing.T) {
	r := newRig(t)
	a := r.appOf(alice)
	a.alert()
	alert := r.raised("911")
	a.await("求救已发出")
	r.ok(r.desk.Call(r.ctx, "POST", "/alerts/"+alert.ID.String()+"/clear", wire.AlertDeed{}, nil))
	a.await("你的报警还开着")
	if m := r.message("报警开关仍未关闭"); !m.DutyRoom || len(look(r, (*state.View).OpenAlerts)) > 0 {
		t.Errorf("%+v", m)
	}
}

func TestThreeRingsAreToldByTheOuterOne(t *testing.T) {
	r := newRig(t)
	rings := cot.Tag("shape")
	for _, metres := range []string{"100", "200", "300"} {
		rings = rings.With(cot.Tag("ellipse", "major", metres, "minor", metres, "angle", "360"))
	}
	r.appOf(alice).send("rings", cot.Circle, bridge, rings, remarks("最外圈以内全部撤离"), sentTo("值班室"))
	if m := r.message("最外圈以内全部撤离"); !strings.Contains(m.Text, "半径 300 米") {
		t.Error(m.Text)
	}
}
