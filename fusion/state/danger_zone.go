package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	// ZoneDevice is the prefix of Alert.Device for a danger zone's alert. The zone's ID follows.
	ZoneDevice = "zone "
	// ZoneHeading begins each line of such an alert. Older sites go by this.
	ZoneHeading = "【危险区】"
	// MaxZoneVisits limits the people who are remembered in one zone.
	MaxZoneVisits = 10_000

	zoneAlertedAgain = "危险区有新情况，已并入新的告警" // "news from the zone; merged into a new alert"
)

// dangerZoneSubject declares who has been reported in danger zones. Package dangerzone decides that.
func dangerZoneSubject() subject {
	return subject{commands: commands{
		command.ZoneVisitsSet: onCommand[ZoneVisits]{
			run: (*change).setZoneVisits, class: FollowUp, repeatable: true,
		},
	}, ops: ops{op.ZoneSketched: onOp[zoneSketchOp]{thin: op.Words, fromSite: (*change).takeZoneSketch}}}
}

// ZoneVisits lists the people whom this site has reported in a danger zone, and who haven't left it.
type ZoneVisits struct {
	Zone     fusion.ID   `json:"zone"`
	Revision uint64      `json:"revision"`
	Visits   []ZoneVisit `json:"visits,omitempty"`
}

// ZoneVisit is one person's stay in a danger zone.
type ZoneVisit struct {
	Unit    fusion.Number `json:"unit"`
	Stale   bool          `json:"stale,omitempty"`   // only an old location was reported
	Vague   bool          `json:"vague,omitempty"`   // only a very inaccurate one was
	Ordered Millis        `json:"ordered,omitempty"` // start of the last order after which they were reported
}

// setZoneVisits ignores a list that comes after a newer one, or after the zone's end.
func (c *change) setZoneVisits(x ZoneVisits) error {
	if len(x.Visits) > MaxZoneVisits {
		return bad("bad_payload", "a danger zone lists at most %d people", MaxZoneVisits)
	}
	zone, _ := kv.Get[storedAnnotation](c, annotationKey(x.Zone))
	old, _ := kv.Get[ZoneVisits](c, tZoneVisits.OfID(x.Zone))
	if zone.Latest.Annotation.Danger && x.Revision > old.Revision {
		c.Save(tZoneVisits.OfID(x.Zone), x)
	}
	return nil
}

// ZoneVisits returns the people who were reported in a danger zone.
func (v *View) ZoneVisits(zone fusion.ID) (ZoneVisits, error) {
	x, _, err := kv.Find[ZoneVisits](v.r, tZoneVisits.OfID(zone))
	x.Zone = zone
	return x, err
}

// OfZone reports whether a danger zone raised the alert, so that it is nobody's call for help.
func (a Alert) OfZone() bool {
	switch {
	case a.Device != "":
		return a.isFrom(ZoneDevice)
	case a.Zone != nil:
		return *a.Zone
	}
	return frozenZoneByText(a)
}

// zoneField returns Alert.Zone for other sites, which aren't told the device. It is nil for a person's alert, where
// the unit says enough, and if one of the sites is too old for the field.
func (c *change) zoneField(a Alert, to []fusion.Site) *bool {
	isOlder := func(s fusion.Site) bool { return s.Terminal() || mayRun03(c, s) }
	switch {
	case a.Unit != DutyRoom(a.Unit), slices.ContainsFunc(to, isOlder):
		return nil
	case a.Device != "":
		return new(a.isFrom(ZoneDevice))
	}
	return a.Zone
}

// InAlertedZone reports whether a person is in a danger zone whose alert is open.
func (v *View) InAlertedZone(unit fusion.Number) (bool, error) {
	open, err := v.OpenAlerts()
	for _, a := range open {
		zone, noZone := fusion.ParseID(strings.TrimPrefix(a.Device, ZoneDevice))
		if !a.isFrom(ZoneDevice) || noZone != nil {
			continue
		}
		x, err := v.ZoneVisits(zone)
		if err != nil || slices.ContainsFunc(x.Visits, func(visit ZoneVisit) bool { return visit.Unit == unit }) {
			return err == nil, err
		}
	}
	return false, err
}
