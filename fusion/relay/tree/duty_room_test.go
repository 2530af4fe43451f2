package tree_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAFarDutyRoomMustConfirmAMessageWhichADeskSendsAtItsOwnPrecedence(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	desk := func(s fusion.Site) fusion.Number { return fusion.NewNumber(s, 901) }
	for _, s := range []fusion.Site{centre, township} {
		p.Sites[s].Do(command.PositionSet, state.Position{Number: desk(s), Name: "值班席"})
	}
	for position, want := range map[fusion.Number]fusion.Precedence{desk(centre): fusion.Routine, 0: fusion.Immediate} {
		id := p.Sites[centre].Do(command.MessagePost, state.Message{From: fusion.NewNumber(centre, 1), Position: position,
			To: []fusion.Number{fusion.NewNumber(township, 0)}, Text: "请报告水位", Precedence: fusion.Routine})
		p.run(20 * time.Second)
		m, err := p.Sites[township].State().Message(id)
		if err != nil || !m.Sign || m.To[0] != desk(township) || m.Precedence != want || (position != 0 && m.WaitsForReader()) {
			t.Errorf("from position %d: %+v, %v", position, m, err)
		}
	}
}

func TestTheWriterOfAnInstructionSeesItsWayAndItsSignature(t *testing.T) {
	const note = "全力搜救被困人员"
	p := newProvince(t, 1, 1, 2)
	town, county := p.Sites[dark], p.Sites[valleyCounty]
	desk, writer := fusion.NewNumber(dark, 901), fusion.NewNumber(valleyCounty, 1)
	town.Do(command.PositionSet, state.Position{Number: desk, Name: "值班席"})
	county.Do(command.UserSet, state.UserChange{User: state.User{Name: "zhiban", Unit: writer},
		Secret: &state.UserSecret{Password: "$argon2id$x"}})
	report := p.report(dark)
	p.run(20 * time.Second)
	restore := town.Backup()
	town.Isolate()
	county.Do(command.ReportReceive, state.ReportReceiving{ID: report, Note: note})
	taken, _ := county.State().Report(report)
	id := taken.Receipt.Message
	want := func(carriage state.CarriageState, receipt state.ReceiptState) {
		t.Helper()
		p.run(time.Minute)
		ways, _ := county.State().Carriages(id)
		r, err := county.State().Receipt(id, fusion.NewNumber(dark, 0))
		if len(ways) != 1 || ways[0].State != carriage || r.State != receipt {
			t.Fatalf("the county sees %+v and %+v: %v", ways, r, err)
		}
	}
	want(state.Waiting, state.Accepted)
	town.Connect(county)
	want(state.Arrived, state.Accepted)
	all, _ := town.State().Messages(state.MessageFilter{})
	if len(all) != 1 || all[0].From != writer || !strings.Contains(all[0].Text, note) || all[0].Plea != nil {
		t.Fatalf("the township has %+v", all)
	}
	town.Do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: desk, State: state.Signed})
	want(state.Arrived, state.Signed)
	restore()
	town.Connect(county)
	p.run(5 * time.Minute)
	if all, _ = town.State().Messages(state.MessageFilter{}); len(all) != 1 || all[0].Seq != 1 {
		t.Errorf("after a restore, the township has %+v", all)
	}
}
