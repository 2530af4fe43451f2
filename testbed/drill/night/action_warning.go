package night

import (
	"slices"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (n *night) warning() error { return n.warningAt(n.anySite()) }

func (n *night) warningAt(s *place) error {
	return n.warn(s, "/warnings", sdk.NewID(), n.newTag(), "issues")
}

// warningUpdated replaces a warning while it is still on its way.
func (n *night) warningUpdated() error {
	s := n.anySite()
	path, err := n.shortLivedWarning(s)
	if err != nil {
		return err
	}
	return n.warn(s, path+"/update", sdk.NewID(), n.newTag(), "updates")
}

func (n *night) warningCancelled() error {
	s := n.anySite()
	path, err := n.shortLivedWarning(s)
	if err != nil {
		return err
	}
	n.Say("%s cancels that warning", s.withRole(dispatcher).name)
	return n.post(s.withRole(dispatcher), sdk.NewID(), path+"/cancel", wire.NoticeNote{Note: "雨势减弱"}, nil)
}

// shortLivedWarning issues a warning that the caller is about to update or cancel, and returns its API
// path.
func (n *night) shortLivedWarning(s *place) (path string, err error) {
	id, tag := sdk.NewID(), n.newTag()
	err = n.warn(s, "/warnings", id, tag, "issues")
	n.pause(n.seconds(0, 2))
	n.markEnded(tag) // from now on the server needn't show whom it hasn't reached
	return "/warnings/" + id.String(), err
}

// warn warns the people of a site and of the sites below. The simulated devices recognise the warning by the tag in
// its texts. verb describes the action in the log.
func (n *night) warn(s *place, path string, id fusion.ID, tag, verb string) error {
	from := s.withRole(dispatcher)
	draft := notify.WarningDraft{
		Hazard: "11B03", Colour: pick(n, []warning.Colour{warning.Red, warning.Orange}), Place: "全境", Issuer: "气象台",
		Headline: tag + " 暴雨预警", Short: tag + " 暴雨，请转移", Spoken: tag + " 暴雨，请转移", Actual: true,
	}
	for _, below := range n.below(s) {
		warned, _ := below.parts()
		draft.Divisions = append(draft.Divisions, warned)
	}
	if err := n.post(from, id, path, draft, nil); err != nil {
		return err
	}
	var people []*person
	for _, below := range n.below(s) {
		people = append(people, slices.DeleteFunc(below.present(), func(p *person) bool { return p.role == radios })...)
	}
	a := Action{Tag: tag, What: verb + " a warning for " + s.name, Meant: recipients(tag, from, people)}
	n.trackAction(from, a, func(l *Look) error { return n.readNotice(l, from, id) }, noticeView(id))
	return nil
}

func (n *night) callList() error {
	s := n.anySite()
	from, tag, id, people := s.withRole(dispatcher), n.newTag(), sdk.NewID(), n.dutyHoldersPlusOne(s)
	draft := notify.CallListDraft{Title: tag + " 到岗", Text: tag + " 请立即到岗", Actual: true}
	draft.Audience = state.Audience{NamedOnly: true, Units: unitsOf(people)}
	if err := n.post(from, id, "/call-lists", draft, nil); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "starts a call list", Meant: recipients(tag, from, people)}
	n.trackAction(from, a, func(l *Look) error { return n.readNotice(l, from, id) }, callListView(id))
	return nil
}

// dutyHoldersPlusOne returns the people with a duty, among them the head and the deputy, and one random other.
func (n *night) dutyHoldersPlusOne(s *place) []*person {
	other := pick(n, s.present(driver, sleeper, villager, farmer, fisher))
	return append(s.present(warden, office, head, deputy), other)
}

func unitsOf(people []*person) (units []fusion.Number) {
	for _, p := range people {
		units = append(units, p.unit)
	}
	return units
}
