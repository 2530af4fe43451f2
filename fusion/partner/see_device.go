package partner

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// addGroupsOf gives a device the temporary groups that it was put in.
func (s *survey) addGroupsOf(d state.TAKDevice) {
	for _, added := range d.Added {
		m, noMember := s.view.Member(added.Group, d.Unit)
		g, noGroup := s.view.Group(added.Group)
		if !s.note(noMember) || !s.note(noGroup) || g.Ends == 0 || s.view.TimeLeft(g.Ends, s.now) <= 0 {
			continue
		}
		s.Added[s.id("group", g.Number)] = true
		x := scope{seesMarked: true, DisclosureScope: state.DisclosureScope{Groups: []fusion.Number{g.Number},
			Kinds: []state.DisclosedKind{state.DisclosedMessages}, Since: added.At, Write: true, EarlierOrders: true}}
		if _, noConference := s.view.ConferenceOf(g.Number); m.Talk && noConference != nil {
			x.Kinds = append(x.Kinds, state.DisclosedSpeech)
		}
		s.scopes = append(s.scopes, x)
		if !g.Alert.IsZero() {
			s.addRescue(g)
		}
	}
}

// addRescue shows the caller's alert and where the helpers are, until that alert is cleared.
func (s *survey) addRescue(g state.Group) {
	alert, err := s.view.AlertOfRescue(g)
	if !s.note(err) || alert.ClearedAt != 0 {
		return
	}
	helpers := s.resolve(state.Disclosure{DisclosureScope: state.DisclosureScope{Groups: []fusion.Number{g.Number},
		Kinds: []state.DisclosedKind{state.DisclosedLocations}}})
	helpers.seesMarked = true
	s.scopes = append(s.scopes, helpers, scope{seesMarked: true, alerts: map[string]bool{alert.ID.String(): true},
		DisclosureScope: state.DisclosureScope{Kinds: []state.DisclosedKind{state.DisclosedAlerts}}})
}
