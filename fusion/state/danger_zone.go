package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A danger zone is an area on the map (an Annotation) that raises an alert when somebody's location is inside it. The
// record remembers who has been reported in each zone.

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

const (
	// ZoneDevice is the prefix of Alert.Device for a danger zone's alert. The zone's ID follows.
	ZoneDevice = "zone "
	// ZoneHeading ("[danger zone]") begins each line of such an alert. Older sites recognise the alert by it.
	ZoneHeading = "【危险区】"
	// MaxZoneVisits limits the people who are remembered in one zone.
	MaxZoneVisits = 10_000
)

// ZoneVisits returns the people who were reported in a danger zone.
func (v *View) ZoneVisits(zone fusion.ID) (ZoneVisits, error) {
	x, _, err := kv.Find[ZoneVisits](v.r, table.ZoneVisits.OfID(zone))
	x.Zone = zone
	return x, err
}

// OfZone reports whether a danger zone raised the alert, so that it is nobody's call for help.
func (a Alert) OfZone() bool {
	switch {
	case a.Device != "":
		return a.IsFrom(ZoneDevice)
	case a.Zone != nil:
		return *a.Zone
	}
	return frozenZoneByText(a)
}

// InAlertedZone reports whether a person is in a danger zone whose alert is open.
func (v *View) InAlertedZone(unit fusion.Number) (bool, error) {
	open, err := v.OpenAlerts()
	for _, a := range open {
		zone, parseErr := fusion.ParseID(strings.TrimPrefix(a.Device, ZoneDevice))
		if !a.IsFrom(ZoneDevice) || parseErr != nil {
			continue
		}
		x, err := v.ZoneVisits(zone)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(x.Visits, func(visit ZoneVisit) bool { return visit.Unit == unit }) {
			return true, nil
		}
	}
	return false, err
}

// ZoneSketchRef names a zone's sketch in the ledger. That is a simplified outline, for thin links.
func ZoneSketchRef(id fusion.ID) string { return "sketch of " + AnnotationRef(id) }
