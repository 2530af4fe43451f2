package partner

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// Ordered returns an order's entries for the partners that read its groups, and for their devices that work here.
// They equal the entries of those that listen, but are absent.
func Ordered(v *state.View, groups []fusion.Number, exercise string, now time.Time) ([]state.RollEntry, error) {
	partners, err := v.PartnersOrdered(groups, exercise, state.MillisOf(now))
	if len(partners) == 0 {
		return nil, err
	}
	s, list := survey{view: v}, slices.Clone(partners)
	devices, err := v.TAKDevices()
	for _, d := range devices {
		net := SiteNet(d.Partner)
		if !slices.ContainsFunc(partners, func(e state.RollEntry) bool { return e.Net == net }) {
			continue
		}
		u, noUnit := v.Unit(d.Unit)
		if f, noFix := v.Fix(d.Unit); s.note(noUnit) && s.note(noFix) && notify.WorksHere(f, now) {
			list = append(list, state.RollEntry{Unit: d.Unit, Name: u.Name, Net: DeviceNet(VoiceID(d)),
				State: state.RollWaiting, Absent: true})
		}
	}
	return list, cmp.Or(err, s.err)
}
