package handset

import (
	"errors"
	"strconv"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
)

func TestOutcomesTellASentTextFromAFailedOne(t *testing.T) {
	const ranger, chief fusion.Number = 10101, 10102
	c := newCounty(t)
	c.must(command.UnitSet, state.Unit{Number: ranger, Name: "护林员", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: chief, Name: "场长", Kind: state.PersonUnit})
	c.people = Config{People: []Person{{Unit: ranger, Number: "242407"}}}.Owners(nil)
	c.deps.Outcomes = NewOutcomes(nil, nil)
	for _, x := range []struct {
		name        string
		network     func(Text)
		left, ended bool
	}{
		{"sent", func(x Text) { x.Done(nil) }, true, true},
		{"refused", func(x Text) { x.Done(errors.New("barred")) }, false, true},
		{"given up", func(x Text) { x.Done(nil); x.Delivered(false) }, false, true},
		{"given up at once", func(x Text) { x.Delivered(false); x.Done(nil) }, false, true},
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

// wire passes what one node broadcasts to the other's topic of the same name.
type wire map[string][]gossip.Handler

func (w wire) open(name string, h gossip.Handler) gossip.Topic {
	w[name] = append(w[name], h)
	return wireEnd{w, name, h}
}

type wireEnd struct {
	wire wire
	name string
	own  gossip.Handler
}

func (wireEnd) Send(string, []byte) {}

func (e wireEnd) Broadcast(m []byte) {
	for _, h := range e.wire[e.name] {
		if h != e.own {
			h.Up("other")
			h.Hear("other", m)
		}
	}
}

func TestAGatewayThatMovesToAnotherNodeSendsOnlyWhatHasNotLeft(t *testing.T) {
	const ranger, chief fusion.Number = 10101, 10102
	c, site := newCounty(t), wire{}
	c.must(command.UnitSet, state.Unit{Number: ranger, Name: "护林员", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: chief, Name: "场长", Kind: state.PersonUnit})
	var sent []string
	desk := func() *Desk {
		d := c.deps
		d.Sent, d.Outcomes = &inboxtest.Memory{}, NewOutcomes(site.open, nil)
		d.Send = func(x Text) (func(), error) {
			sent = append(sent, x.Text)
			x.Done(nil)
			return nil, nil
		}
		return New(Config{Name: "PDT", Roams: true, People: []Person{{Unit: ranger, Number: "701"}}}, d)
	}
	for i, node := range []*Desk{desk(), desk()} {
		c.must(command.MessagePost, state.Message{From: chief, To: []fusion.Number{ranger}, Text: strconv.Itoa(i)})
		for range 2 {
			node.adoptSent()
			node.offerUnsent()
		}
	}
	if len(sent) != 2 || sent[0] == sent[1] {
		t.Errorf("sent %q", sent)
	}
}
