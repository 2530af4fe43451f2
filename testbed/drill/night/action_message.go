package night

import (
	"fmt"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (n *night) messageToGroup() error {
	s := n.anySite()
	from := pick(n, []*person{s.withRole(dispatcher), s.withRole(dispatcher), s.withRole(warden)})
	return n.writeToGroup(from, pick(n, []*group{s.everybody, s.patrol}), pick(n, ordinaryPrecedences()))
}

func (n *night) messageToAllSites() error {
	return n.writeToGroup(n.anySite().withRole(dispatcher), n.shared, fusion.Immediate)
}

func (n *night) messageFromTownship() error {
	return n.writeToGroup(n.township().withRole(dispatcher), n.shared, fusion.Flash)
}

func (n *night) messageToPerson() error {
	s := n.anySite()
	to := pick(n, s.present())
	return n.writeTo(s.withRole(dispatcher), n.newTag(), to.unit, to.name, []*person{to}, pick(n, ordinaryPrecedences()))
}

// ordinaryPrecedences are those that everybody may use.
func ordinaryPrecedences() []fusion.Precedence {
	return []fusion.Precedence{fusion.Routine, fusion.Immediate}
}

func (n *night) writeToGroup(from *person, g *group, urgency fusion.Precedence) error {
	tag := n.newTag()
	g.sentTags = append(g.sentTags, tag)
	return n.writeTo(from, tag, g.number, n.describe(g), g.members, urgency)
}

func (n *night) describe(g *group) string {
	if g == n.shared {
		return "the group that all sites share"
	}
	return "the group " + g.name
}

func (n *night) writeTo(
	from *person, tag string, to fusion.Number, name string, people []*person, p fusion.Precedence,
) error {
	id := sdk.NewID()
	m := wire.MessageRequest{To: []fusion.Number{to}, Text: tag + " 请报告水位", Precedence: p, Sign: n.rand.IntN(3) == 0}
	if err := n.post(from, id, "/messages", m, nil); err != nil {
		return err
	}
	a := Action{Tag: tag, What: fmt.Sprintf("sends a message (%s) to %s", p, name), Meant: recipients(tag, from, people)}
	n.trackAction(from, a, func(l *Look) error { return n.readMessage(l, from, id) }, messageView(to, id))
	return nil
}

func (n *night) order() error { return n.orderAt(n.anySite()) }

func (n *night) orderAt(s *place) error {
	from, tag, g := s.withRole(dispatcher), n.newTag(), pick(n, []*group{s.everybody, s.patrol})
	g.sentTags = append(g.sentTags, tag)
	if g == s.everybody {
		s.withRole(keeper).telephone.expectOrder(tag)
	}
	var order state.RollCall
	request := map[string]any{"group": g.number, "text": tag + " 立即撤离"}
	if err := n.post(from, sdk.NewID(), "/orders", request, &order); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "orders " + n.describe(g) + " to evacuate", Meant: recipients(tag, from, g.members)}
	view := messageView(g.number, order.ID.Derive("message")) // the answer comes before its message is written
	n.trackAction(from, a, func(l *Look) error { return n.readOrder(l, from, order.ID) }, view)
	return nil
}
