package mumble_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
)

func TestAWordProvesNothingAboutTextsThatMayBeOnTheirWay(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	a := r.connect(mumbleapp.Config{Link: r.link(r.admin, alice), IgnoresProbes: true})
	older, newer := r.post(first, "关闸", true), r.post(first, "撤离", true)
	a.shows("撤离")
	r.ok(a.Ping(r.ctx), a.Ping(r.ctx), a.Write(first, "收到"))
	if r.message("收到"); r.receipt(older) >= state.Delivered || r.receipt(newer) >= state.Delivered {
		t.Fatal(r.receipt(older), r.receipt(newer))
	}
	a.shows("待确认：撤离")
	answer := regexp.MustCompile(`待确认：撤离.*?(收到 \d+)`).FindStringSubmatch(strings.Join(a.Screen().Texts, ""))[1]
	r.ok(a.Write(first, answer))
	if a.shows("已确认：撤离"); r.receipt(newer) != state.Signed || r.receipt(older) == state.Signed {
		t.Error(r.receipt(older), r.receipt(newer))
	}
}

func TestCountedPongsProveDeliveryOfEveryText(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	a := r.connect(mumbleapp.Config{Link: r.link(r.admin, alice), IgnoresProbes: true, Release: protocol.NodeRelease})
	r.ok(a.Ping(r.ctx))
	oldest := r.post(first, "第一条", false)
	for range 70 { // more than the session's queue for the record
		r.post(first, "水位", false)
	}
	newest := r.post(first, "最后一条", false)
	r.until("all are delivered", func() bool {
		r.ok(a.Ping(r.ctx))
		return r.receipt(oldest) == state.Delivered && r.receipt(newest) == state.Delivered
	})
}

func TestAWarningIsConfirmedOnlyWhenTheRecordSaysSo(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	a := r.app(alice)
	var n wire.NoticeInfo
	draft := notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red, Divisions: []string{"331124"}, Place: "松阳县"}
	r.ok(r.logIn("dora").Call(r.ctx, "POST", "/warnings", draft, &n))
	r.Do(command.NoticeList, state.NoticeListing{Notice: n.ID, Complete: true,
		Rules:      []state.CallRule{{Confirm: true, Rounds: 1}},
		Recipients: []state.Recipient{{Unit: alice, Name: "alice", Rule: 1}}})
	a.shows("暴雨红色预警")
	r.Record.Answers(fusion.E(fusion.Full, "disk_reserve", "full"), false)
	r.ok(a.Ping(r.ctx), a.Write(0, "收到"))
	if a.shows("确认尚未送达"); a.Screen().Shows("已确认") {
		t.Error("it is confirmed though nothing is stored")
	}
	r.Record.Answers(nil, true) // a node without a quorum stores it
	r.ok(a.Write(0, "收到"))
	a.shows("已确认")
	r.ok(r.Record.View(func(v *state.View) error {
		x, _, err := v.Recipient(n.ID, 1, alice)
		if x.Confirmed.Means != state.ByApp || x.Delivered.Means != state.ByApp {
			t.Errorf("%+v", x)
		}
		return err
	}))
}
