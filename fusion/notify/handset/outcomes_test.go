package handset

import (
	"errors"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestOutcomesTellASentTextFromAFailedOne(t *testing.T) {
	const ranger, chief fusion.Number = 10101, 10102
	c := newCounty(t)
	c.must(command.UnitSet, state.Unit{Number: ranger, Name: "护林员", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: chief, Name: "场长", Kind: state.PersonUnit})
	c.cfg.People, c.deps.Outcomes = []Person{{Unit: ranger, Number: "242407"}}, NewOutcomes(nil, nil)
	for _, x := range []struct {
		name        string
		network     func(Text)
		left, ended bool
	}{
		{"sent", func(x Text) { x.Done(nil) }, true, true},
		{"refused", func(x Text) { x.Done(errors.New("barred")) }, false, true},
		{"given up", func(x Text) { x.Done(nil); x.Delivered(false) }, false, true},
		{"postponed", func(x Text) { x.Done(fusion.E(fusion.Busy, "text_not_sent", "later")) }, false, false},
	} {
		c.deps.Send = func(text Text) (func(), error) {
			x.network(text)
			return nil, nil
		}
		c.must(command.MessagePost, state.Message{From: chief, To: []fusion.Number{ranger}, Text: x.name})
		c.offerUnsent()
		c.shareOutcomes()
		if left, ended := c.deps.Outcomes.Of(c.messages()[0].ID, ranger); left != x.left || ended != x.ended {
			t.Errorf("%s: left %v, ended %v", x.name, left, ended)
		}
	}
}
