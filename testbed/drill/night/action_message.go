package night

import (
	"fmt"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// These steps send messages and orders. Each text holds a tag, such as 夜017, by which the simulated
// devices recognise it. trackAction logs who was meant, and watches what the API and the console claim
// about it.

func (n *night) messageToGroup() error {
	s := n.anySite()
	// The dispatcher is listed twice, to send two messages in three.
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
	mustSign := n.rand.IntN(3) == 0
	m := wire.MessageRequest{To: []fusion.Number{to}, Text: tag + " 请报告水位", Precedence: p, Sign: mustSign}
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
		// The keeper's telephone stays in this group. It hears only the order's signal, which has no tag.
		s.withRole(keeper).telephone.expectOrder(tag)
	}
	var order state.RollCall
	request := map[string]any{"group": g.number, "text": tag + " 立即撤离"}
	if err := n.post(from, sdk.NewID(), "/orders", request, &order); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "orders " + n.describe(g) + " to evacuate", Meant: recipients(tag, from, g.members)}
	// The API answers before the order's message is written, so the message's ID must be derived.
	view := messageView(g.number, order.ID.Derive("message"))
	n.trackAction(from, a, func(l *Look) error { return n.readOrder(l, from, order.ID) }, view)
	return nil
}
