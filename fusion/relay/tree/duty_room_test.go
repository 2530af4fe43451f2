package tree_test

import (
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
