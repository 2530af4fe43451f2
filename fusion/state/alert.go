package state

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the methods and queries of Alert, which model.go declares. A press is one call for help, such as a push
// of an SOS key. The first press raises an alert. Further presses of that device are gathered into the same alert,
// until a dispatcher takes (acknowledges) it.

// Holds reports whether a request ID is one of the alert's presses: the first, or one of the latest further ones.
func (a Alert) Holds(request fusion.ID) bool {
	return a.ID == request || slices.Contains(a.Gathered, request)
}

// LastPress returns the request ID of the latest press that has come.
func (a Alert) LastPress() fusion.ID {
	if len(a.Gathered) == 0 {
		return a.ID
	}
	return a.Gathered[len(a.Gathered)-1]
}

// CheckSeen refuses to end an open alert for somebody who hasn't seen all its presses. Comparing the last press's ID
// isn't enough: another node may insert a press before it, and other sites send no IDs. So the count is compared too.
func (a Alert) CheckSeen(x AlertChange) error {
	unseen := (!x.Press.IsZero() && x.Press != a.LastPress()) || (x.Presses != 0 && a.Presses > x.Presses)
	if unseen && a.State != AlertCleared {
		return refuse.Conflict("alert_pressed_again", "the caller has called for help again; read the alert first")
	}
	return nil
}

// IsFrom reports whether the alert's Device begins with one of the prefixes.
func (a Alert) IsFrom(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(a.Device, p) })
}

// EmergencyCall is the prefix of Alert.Device for an emergency call that nobody answered. Such an alert is
// real during an exercise too.
const EmergencyCall = "emergency call"

// OutsideText is the prefix of Alert.Device for a text from outside. The sender's number follows.
const OutsideText = "text from "

// CameraAlarm is the prefix of Alert.Device for an alert that a camera has raised.
const CameraAlarm = "camera "

// The prefixes of Alert.Device for a field terminal and for a radio.
const (
	TerminalDevice = "terminal"
	RadioPrefix    = "radio "
)

// RadioDevice returns the Device of the alert for a radio's red key.
func RadioDevice(radio uint32, gateway string) string {
	return fmt.Sprintf("%s%d %s", RadioPrefix, radio, gateway)
}

// AlertOfRequest returns the alert that holds a request. A gathered request is only found among the open alerts
// and those that ended within the last day.
func (v *View) AlertOfRequest(request fusion.ID) (Alert, error) {
	a, notFound := v.Alert(request)
	if notFound == nil {
		return a, nil
	}
	current, err := kv.Ask(v.r, func(r kv.Source) []Alert { return append(OpenAlerts(r), CurrentAlerts(r, 0)...) })
	for _, a := range current {
		if a.Holds(request) {
			return a, nil
		}
	}
	return a, cmp.Or(err, notFound)
}

// CurrentAlerts lists the open alerts, and those that were cleared since a time and are still in table.AlertEnded.
func CurrentAlerts(r kv.Source, clearedFrom Millis) []Alert {
	list := OpenAlerts(r)
	kv.Scan(r, table.AlertEnded.Key(), table.AlertEnded.Key().Time(int64(clearedFrom)), kv.Ascending, func(k kv.Key, _ []byte) bool {
		if a, there := kv.Get[Alert](r, table.Alert.OfID(k.LastID())); there {
			list = append(list, a)
		}
		return true
	})
	return list
}

// AlertPress is what one press has added to an alert. Further presses change the text and the place, and a review must
// tell when each was known.
type AlertPress struct {
	At   Millis   `cbor:"1,keyasint"` // for a further press at another site this is its arrival here
	Came Millis   `cbor:"2,keyasint"`
	Text string   `cbor:"3,keyasint,omitempty"` // the new lines
	Lat  *float64 `cbor:"4,keyasint,omitempty"`
	Lon  *float64 `cbor:"5,keyasint,omitempty"`
}

// AlertPresses lists an alert's presses, from the one that raised it.
func (v *View) AlertPresses(a Alert) ([]AlertPress, error) {
	return kv.Ask(v.r, func(r kv.Source) []AlertPress { return AlertPresses(r, a) })
}

// AlertPresses lists an alert's presses. If none are stored, it derives the only one from the alert.
func AlertPresses(r kv.Source, a Alert) []AlertPress {
	if list, _ := kv.Get[[]AlertPress](r, AlertPressesKey(a.ID)); len(list) > 0 {
		return list
	}
	return []AlertPress{a.firstPress()}
}

func (a Alert) firstPress() AlertPress {
	return AlertPress{At: a.Raised, Came: cmp.Or(a.Came, a.Raised), Text: a.Text, Lat: a.Lat, Lon: a.Lon}
}

// AddLine appends a line to an alert's text unless it is there already. The oldest lines make room for it.
func AddLine(text, line string) string {
	if strings.Contains(text, line) {
		return text
	}
	for text != "" && len(text)+1+len(line) > MaxText {
		_, text, _ = strings.Cut(text, "\n")
	}
	if text == "" {
		return line
	}
	return text + "\n" + line
}

// NewLines returns the lines of an alert's text that an earlier text lacks.
func NewLines(earlier, text string) string {
	isOld := func(line string) bool { return strings.Contains(earlier, line) }
	return strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), isOld), "\n")
}

// MovedTo reports whether a later fix shows that the caller has clearly left the alert's place. That applies only to an
// alert from a person's own device: any other may be about a place where its sender never was.
func (a Alert) MovedTo(f Fix) bool {
	const (
		metresPerDegree = 111e3
		scatter         = 100 // metres by which fixes of one place may differ
	)
	fromOwnDevice := a.IsFrom("phone ", "user ", TerminalDevice, RadioPrefix)
	isLaterFixOfCaller := f.Unit == a.Unit && f.At > max(a.Raised, a.Pressed)
	if !fromOwnDevice || a.Lat == nil || a.Lon == nil || !isLaterFixOfCaller {
		return false
	}
	degrees := math.Hypot(f.Lat-*a.Lat, (f.Lon-*a.Lon)*math.Cos(f.Lat*math.Pi/180))
	return degrees*metresPerDegree > scatter+f.Accuracy
}

// Following moves an alert to its caller's last fix, if the caller has moved or the alert has no place. It then puts a
// note before the text, which says that the place is from the last fix.
func (a Alert) Following(f Fix) Alert {
	const maxAge = Millis(3600e3)
	switch {
	case a.MovedTo(f): // the note says "(moved since the call for help; place from the last fix)"
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（求救后已移动，位置取自最后一次定位）"+a.Text
	case (a.Lat == nil || a.Lon == nil) && f.At >= a.Raised-maxAge: // "(place from the last fix)"
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（位置取自最后一次定位）"+a.Text
	}
	return a
}

// Mended returns the alert without the details that the record would refuse. An alert with fewer details is
// better than none.
func (a Alert) Mended() Alert {
	if !a.placeValid() {
		a.Lat, a.Lon = nil, nil
	}
	a.Text = fusion.Shorten(withoutControls(a.Text, "\n\r\t"), MaxText)
	a.Exercise = fusion.Shorten(withoutControls(a.Exercise, ""), MaxName)
	a.Device = fusion.Shorten(withoutControls(a.Device, ""), MaxName)
	return a
}

func (a Alert) placeValid() bool {
	if a.Lat == nil || a.Lon == nil {
		return a.Lat == a.Lon
	}
	return math.Abs(*a.Lat) <= 90 && math.Abs(*a.Lon) <= 180
}

func withoutControls(s, allowed string) string {
	return strings.Map(func(r rune) rune {
		if IsControl(r) && !strings.ContainsRune(allowed, r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(s, ""))
}

// AlertOp carries an alert to another site. It goes there through a shared group, or because that site is asked to take
// it (see alert_climb.go). In the second case Group is 0.
type AlertOp struct {
	Alert     fusion.ID     `cbor:"1,keyasint"`
	Unit      fusion.Number `cbor:"2,keyasint"`
	By        string        `cbor:"3,keyasint,omitempty"`
	Group     fusion.Number `cbor:"4,keyasint"`
	Text      string        `cbor:"5,keyasint,omitempty"`
	Lat       *float64      `cbor:"6,keyasint,omitempty"`
	Lon       *float64      `cbor:"7,keyasint,omitempty"`
	Zone      *bool         `cbor:"16,keyasint,omitempty"` // see zoneField
	Raised    Millis        `cbor:"8,keyasint"`
	AckedAt   Millis        `cbor:"9,keyasint,omitempty"`
	AckedBy   string        `cbor:"10,keyasint,omitempty"`
	AckedPos  fusion.Number `cbor:"11,keyasint,omitempty"`
	ClearedAt Millis        `cbor:"12,keyasint,omitempty"`
	ClearedBy string        `cbor:"13,keyasint,omitempty"`
	First     Millis        `cbor:"14,keyasint,omitempty"` // sent only to members of the tree: older sites can't read it
	Carries   uint8         `cbor:"15,keyasint,omitempty"` // see carriedCode
}

// AlertRef names an alert in the ledger, as what an op is about.
func AlertRef(id fusion.ID) string { return "alert " + id.String() }

// MaxAlerts keeps a faulty or compromised site from drowning the others. Once a site has caused so many open alerts
// here, only each unit's first one is accepted, up to maxFirstAlerts in package apply.
const MaxAlerts = 200

// QualifiedName adds the site to another site's user name, unless it already names one.
func QualifiedName(name string, from fusion.Site) string {
	if strings.Contains(name, "@") {
		return name
	}
	return ForeignName(name, from)
}

// UntakenAlertsIn returns the alerts that some ops of other sites would open here, so that they can be shown before
// they are recorded, as with a full disk. It omits those that an op reports as taken, and returns at most MaxAlerts.
func (v *View) UntakenAlertsIn(ops []*op.Op) ([]Alert, error) {
	var open []Alert
	taken := make(map[fusion.ID]bool)
	for _, o := range ops {
		x, err := OpPayload[AlertOp](o)
		if err != nil {
			continue // a bad payload is handled when the op is applied
		}
		taken[x.Alert] = taken[x.Alert] || x.AckedAt != 0 || x.ClearedAt != 0
		open = append(open, Alert{ID: x.Alert, Unit: x.Unit, By: QualifiedName(x.By, o.Origin), Group: x.Group, Text: x.Text,
			Lat: x.Lat, Lon: x.Lon, State: AlertRaised, Raised: x.Raised, First: x.First,
			Exercise: o.Exercise, Carries: x.Carried()}.Mended())
	}
	return kv.Ask(v.r, func(r kv.Source) (alerts []Alert) {
		for _, a := range open {
			if !taken[a.ID] && !kv.Has(r, table.Alert.OfID(a.ID)) && len(alerts) < MaxAlerts {
				alerts = append(alerts, a)
			}
		}
		return alerts
	})
}

// alertOutcome says who has taken and ended an alert, and when.
type alertOutcome struct {
	state              AlertState
	acked, cleared     Millis
	ackedBy, clearedBy string
}

// Outcome returns a value for comparing two versions of an alert: it changes when the alert is taken or ended.
func (a Alert) Outcome() alertOutcome {
	return alertOutcome{state: a.State, acked: a.AckedAt, cleared: a.ClearedAt, ackedBy: a.AckedBy, clearedBy: a.ClearedBy}
}

// HelpersOf returns the group that was made for an alert. Its number is 0 if there is none.
func (v *View) HelpersOf(alert fusion.ID) (Group, error) {
	return kv.Ask(v.r, func(r kv.Source) Group {
		if groups := HelperGroups(r, alert); len(groups) > 0 {
			return groups[0]
		}
		return Group{}
	})
}

// HelperGroups lists the groups that were made for an alert's sender and helpers.
func HelperGroups(r kv.Source, alert fusion.ID) (groups []Group) {
	if alert.IsZero() {
		return nil
	}
	for _, g := range kv.List[Group](r, table.Group.Key()) {
		if g.Alert == alert {
			groups = append(groups, g)
		}
	}
	return groups
}

// AlertOfRescue returns the alert that a helpers' group was made for. If a later press has opened a new alert in its
// place (Alert.Into), it returns that alert instead.
func (v *View) AlertOfRescue(g Group) (Alert, error) {
	alert, err := v.Alert(g.Alert)
	for seen := []fusion.ID{}; err == nil && !alert.Into.IsZero() && !slices.Contains(seen, alert.Into); {
		seen = append(seen, alert.Into)
		alert, err = v.Alert(alert.Into)
	}
	return alert, err
}

// ExerciseOfAlert returns the exercise's mark that an alert will have when it is recorded.
func (v *View) ExerciseOfAlert(a Alert) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		site, _ := kv.Get[Site](r, table.Site.Key())
		if a.Unit.Site() == site.Number && IsUpgraded(r) {
			return a.OwnMark()
		}
		exercise, _ := CurrentExercise(r)
		// Came is set only if the alert arrived later than its key was pressed.
		pressedBefore := a.Came != 0 && a.Raised < exercise.Began
		keepsOwnMark := a.Exercise != "" || a.Unit.Site() != site.Number
		if keepsOwnMark || a.IsOutside(exercise) || pressedBefore {
			return a.Exercise
		}
		return site.Exercise
	})
}

// QuietCopy is what we keep of an untaken SOS of a site below, in case that site falls silent. Until then the copy
// isn't shown here as an alert.
type QuietCopy struct {
	Alert fusion.ID
	From  fusion.Site
	Came  Millis
}

// KeptCopy is the stored form of a QuietCopy.
type KeptCopy struct {
	Op       AlertOp `cbor:"1,keyasint"`
	Came     Millis  `cbor:"2,keyasint"`
	Exercise string  `cbor:"3,keyasint,omitempty"`
}

// QuietCopies lists the copies that this site keeps.
func (v *View) QuietCopies() ([]QuietCopy, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []QuietCopy) {
		for _, kept := range kv.List[KeptCopy](r, KeptCopiesKey()) {
			list = append(list, QuietCopy{Alert: kept.Op.Alert, From: kept.Op.Unit.Site(), Came: kept.Came})
		}
		return list
	})
}

func KeptCopiesKey() kv.Key { return table.AlertCopy.Named("k") }

func AlertPressesKey(id fusion.ID) kv.Key { return table.Timeline.Named("p").ID(id) }
