package partner

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice"
)

// This file keeps partners apart. Accounts that share a group work together in it, so they read and hear each other.
// A site has agreed to a joint group with us alone, so nothing passes between it and any other partner.

func (s *survey) findPartners() {
	partners, err := s.view.Partners()
	s.note(err)
	s.devices, err = s.view.TAKDevices()
	s.note(err)
	s.others, s.accounts = map[fusion.Number]bool{}, map[fusion.Number]bool{}
	for _, p := range partners {
		s.accounts[p.Unit] = p.Kind == state.PartnerAccount
	}
	for _, d := range s.devices {
		if !d.Partner.IsZero() {
			s.accounts[d.Unit], s.others[d.Unit] = true, d.Partner != s.Partner.ID
		}
	}
}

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

// Partners talk as radio nets, since a burst keeps its net at all nodes and sites.
const (
	netPrefix       = "partner/"
	deviceNetPrefix = netPrefix + "device/"
)

// SiteNet returns the net of a partner's site.
func SiteNet(partner fusion.ID) string { return netPrefix + partner.String() }

// DeviceNet returns the net of a partner's device.
func DeviceNet(device fusion.ID) string { return deviceNetPrefix + device.String() }

// Listener is a partner's site or device in one of our groups.
type Listener struct {
	Group     fusion.Number
	Device    bool
	Exercises bool // they are disclosed too
}

// Hears reports whether a burst is disclosed. Those of groups that are patched to the disclosed one aren't.
func (l Listener) Hears(info voice.Info) bool {
	isOtherPartner := strings.HasPrefix(info.Net, netPrefix) && (!l.Device || !strings.HasPrefix(info.Net, deviceNetPrefix))
	return info.Talk.Group == l.Group && !isOtherPartner && (info.Exercise == "" || l.Exercises)
}
