package partner

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice"
)

// This file keeps partners apart. A partner is another organisation, such as the army or a rescue team, that is shown a
// part of our work. It either has an account here, or runs a site of its own. Accounts that share a group work together
// in it, so they read and hear each other. A site has agreed to a joint group with us alone, so nothing passes between
// it and any other partner.
//
// A survey (see.go) works out what one partner is shown, and a scope is one grant of that, such as the places in an area.

// findPartners notes which units belong to partners with accounts, and which devices are other partners'.
func (s *survey) findPartners() {
	partners, err := s.view.Partners()
	s.note(err)
	s.devices, err = s.view.TAKDevices()
	s.note(err)
	s.former, err = s.view.FormerTAKDevices()
	s.note(err)
	revoked := slices.DeleteFunc(slices.Clone(s.former), func(d state.TAKDevice) bool {
		u, err := s.view.Unit(d.Unit) // its number may be another's by now
		return !s.note(err) || !u.Revoked || u.Name != d.Name
	})
	own := map[fusion.Number]bool{}
	s.others, s.accounts = map[fusion.Number]bool{}, map[fusion.Number]bool{}
	for _, p := range partners {
		s.accounts[p.Unit] = p.Kind == state.PartnerAccount
	}
	for _, d := range append(revoked, s.devices...) {
		if !d.Partner.IsZero() {
			s.accounts[d.Unit], s.others[d.Unit] = true, d.Partner != s.Partner.ID
		}
		if d.Partner == s.Partner.ID {
			own[d.Unit] = true
		}
	}
	if len(own) > 0 { // a team sees its own people, and their calls for help, without our leave
		kinds := []state.DisclosedKind{state.DisclosedLocations, state.DisclosedAlerts}
		s.scopes = append(s.scopes, scope{DisclosureScope: state.DisclosureScope{Kinds: kinds, Since: s.Partner.At},
			units: own, seesMarked: true})
	}
}

// DeviceUser begins the name under which a partner's device acts. Its drawings keep that at other sites, and after
// the device's end.
const DeviceUser = "TAK "

// isChosen reports whether a unit's place or alert may be shown. An area alone doesn't choose another partner's
// device: the army's aren't ours to show to volunteers.
func (s *survey) isChosen(k state.DisclosedKind, n fusion.Number, alert string) bool {
	names := func(x scope) bool { return x.units[n] || x.alerts[alert] }
	return !s.others[n] || slices.ContainsFunc(s.scopesOf(k), names)
}

// readsGuest reports whether the partner reads what a partner's unit puts into a group.
func (s *survey) readsGuest(n fusion.Number) bool {
	return n == s.Partner.Unit || (s.Partner.Kind == state.PartnerAccount && s.accounts[n])
}

// Speech is marked with the radio net that it came from, and keeps that mark at all nodes and sites. So a partner's
// speech gets a made-up net with this prefix, by which any listener can tell whose it is.
const netPrefix = state.PartnerNet

// IsNet reports whether a net stands for a partner's site or device.
func IsNet(net string) bool { return strings.HasPrefix(net, netPrefix) }

// SiteNet returns the net of a partner's site. Among those who must confirm an order, it also names an account.
func SiteNet(partner fusion.ID) string { return netPrefix + partner.String() }

// VoiceID identifies a device's Mumble app. It differs from the device's ID, or the TAK app would count as connected.
func VoiceID(d state.TAKDevice) fusion.ID { return d.ID.Derive("mumble") }

// DeviceNet returns the net of a partner's device, by its VoiceID.
func DeviceNet(device fusion.ID) string { return state.PartnerDeviceNet + device.String() }

// Listener is a partner's site or device in one of our groups.
type Listener struct {
	Group     fusion.Number
	Device    bool
	Exercises bool // they are disclosed too
}

// Hears reports whether a burst is disclosed. Of groups that are patched to the disclosed one, only the alarm tone of an
// evacuation order is: the order's text goes to all of them.
func (l Listener) Hears(info voice.Info) bool {
	isOtherPartner := IsNet(info.Net) && (!l.Device || !strings.HasPrefix(info.Net, state.PartnerDeviceNet))
	isSignal := info.Talker == 0 && info.Net == "" &&
		(info.Name == state.OrderSignalName || info.Name == state.OrderReminderName)
	return (info.Talk.Group == l.Group || isSignal) && !isOtherPartner && (info.Exercise == "" || l.Exercises)
}
