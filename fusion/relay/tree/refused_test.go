package tree_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) wantCarriage(from fusion.Site, id fusion.ID, want state.CarriageState) {
	p.t.Helper()
	if c, err := p.Sites[from].State().Carriages(id); err != nil || len(c) != 1 || c[0].State != want {
		p.t.Errorf("%+v, want %s: %v", c, want, err)
	}
}

func TestTheAuthorLearnsThatItsRecipientIsGone(t *testing.T) {
	for _, from := range []fusion.Site{county, centre} {
		p := newProvince(t, 2, 2, 2)
		person := p.enrol(everybody, township, 101)
		p.run(10 * time.Second)
		p.Sites[township].Isolate()
		p.Sites[township].Do(command.UnitDelete, state.NumberKey{Number: person})
		id := p.Sites[from].Do(command.MessagePost, state.Message{From: fusion.NewNumber(from, 1),
			To: []fusion.Number{person}, Text: "转移"})
		p.Sites[township].Connect(p.Sites[county])
		p.run(5 * time.Minute)
		p.wantCarriage(from, id, state.RefusedThere)
	}
}

func TestTheAuthorLearnsThatItsGroupHasEndedOnTheWay(t *testing.T) {
	for _, from := range []fusion.Site{centre, city} {
		p := newProvince(t, 1)
		p.Sites[city].Isolate()
		id := p.Sites[from].Do(command.MessagePost, state.Message{From: fusion.NewNumber(from, 1),
			To: []fusion.Number{everybody}, Text: "收队", Precedence: fusion.Routine})
		p.run(time.Second)
		p.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: everybody})
		p.Sites[city].Connect(p.Sites[centre])
		p.run(5 * time.Minute)
		p.wantEverywhere(id, centre+city-from)
		p.wantCarriage(from, id, state.RefusedThere)
	}
}
