package night

import (
	"slices"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warning warns a site's whole division, so it means the people of the sites below too.
func (n *night) warning() error {
	s := n.anySite()
	from, tag, id := s.who(dispatcher), n.newTag(), sdk.NewID()
	draft := notify.WarningDraft{
		Hazard: "11B03", Colour: pick(n, []warning.Colour{warning.Red, warning.Orange}), Place: "全境", Issuer: "气象台",
		Headline: tag + " 暴雨预警", Short: tag + " 暴雨，请转移", Spoken: tag + " 暴雨，请转移", Actual: true,
	}
	if err := n.post(from, id, "/warnings", draft, nil); err != nil {
		return err
	}
	var people []*person
	for _, below := range n.below(s) {
		people = append(people, slices.DeleteFunc(below.present(), func(p *person) bool { return p.role == radios })...)
	}
	a := Action{Tag: tag, What: "issues a warning for " + s.name, Meant: parties(tag, from, people)}
	n.sent(from, a, func(l *Look) error { return n.readNotice(l, from, id) }, noticeView(id))
	return nil
}

func (n *night) callList() error {
	s := n.anySite()
	from, tag, id, people := s.who(dispatcher), n.newTag(), sdk.NewID(), n.someOf(s)
	draft := notify.CallListDraft{Title: tag + " 到岗", Text: tag + " 请立即到岗", Actual: true}
	draft.Audience = state.Audience{NamedOnly: true, Units: unitsOf(people)}
	if err := n.post(from, id, "/call-lists", draft, nil); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "starts a call list", Meant: parties(tag, from, people)}
	n.sent(from, a, func(l *Look) error { return n.readNotice(l, from, id) }, callListView(id))
	return nil
}

// someOf returns those with a duty, among them the head and the deputy, and one more person.
func (n *night) someOf(s *place) []*person {
	other := pick(n, s.present(driver, sleeper, villager, farmer, fisher))
	return append(s.present(warden, office, head, deputy), other)
}

func unitsOf(people []*person) (units []fusion.Number) {
	for _, p := range people {
		units = append(units, p.unit)
	}
	return units
}
