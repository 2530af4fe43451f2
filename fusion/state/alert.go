package state

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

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

// QuietCopy is an SOS of a site below, which that site is still expected to take. It is no alert here.
type QuietCopy struct {
	Alert fusion.ID
	From  fusion.Site
	Came  Millis
}

type KeptCopy struct {
	Op       AlertOp `cbor:"1,keyasint"`
	Came     Millis  `cbor:"2,keyasint"`
	Exercise string  `cbor:"3,keyasint,omitempty"`
}

func KeptCopiesKey() kv.Key { return table.AlertCopy.Named("k") }

// QuietCopies lists the copies that this site keeps.
func (v *View) QuietCopies() ([]QuietCopy, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []QuietCopy) {
		for _, kept := range kv.List[KeptCopy](r, KeptCopiesKey()) {
			list = append(list, QuietCopy{Alert: kept.Op.Alert, From: kept.Op.Unit.Site(), Came: kept.Came})
		}
		return list
	})
}

// MovedTo reports whether a later location of its caller is clearly away from an alert's place. Other alerts than
// those of a person's own key tell of a place where the sender needn't be.
func (a Alert) MovedTo(f Fix) bool {
	const (
		metresPerDegree = 111e3
		scatter         = 100 // metres
	)
	isOwnKey := a.IsFrom("phone ", "user ", TerminalDevice, RadioPrefix)
	if !isOwnKey || a.Lat == nil || a.Lon == nil || f.Unit != a.Unit || f.At <= max(a.Raised, a.Pressed) {
		return false
	}
	degrees := math.Hypot(f.Lat-*a.Lat, (f.Lon-*a.Lon)*math.Cos(f.Lat*math.Pi/180))
	return degrees*metresPerDegree > scatter+f.Accuracy
}

// Following puts an alert at its caller's last location, if they have moved or it has no place, and says so.
func (a Alert) Following(f Fix) Alert {
	const maxAge = Millis(3600e3)
	switch {
	case a.MovedTo(f):
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（求救后已移动，位置取自最后一次定位）"+a.Text
	case (a.Lat == nil || a.Lon == nil) && f.At >= a.Raised-maxAge:
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（位置取自最后一次定位）"+a.Text
	}
	return a
}

// Holds reports whether a request raised the alert, or is one of the latest that were gathered into it.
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

// CheckSeen refuses to end an open alert for somebody who hasn't seen all its presses. The count reveals one that
// another node has put before the last, and one at another site, whose ID doesn't come here.
func (a Alert) CheckSeen(x AlertChange) error {
	unseen := (!x.Press.IsZero() && x.Press != a.LastPress()) || (x.Presses != 0 && a.Presses > x.Presses)
	if unseen && a.State != AlertCleared {
		return refuse.Conflict("alert_pressed_again", "the caller has called for help again; read the alert first")
	}
	return nil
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

// A further press changes an open alert's text and place. A review must tell when each was known.

// AlertPress is what one press has added to an alert.
type AlertPress struct {
	At   Millis   `cbor:"1,keyasint"` // of a further press at another site only the arrival is known
	Came Millis   `cbor:"2,keyasint"`
	Text string   `cbor:"3,keyasint,omitempty"` // the new lines
	Lat  *float64 `cbor:"4,keyasint,omitempty"`
	Lon  *float64 `cbor:"5,keyasint,omitempty"`
}

func AlertPressesKey(id fusion.ID) kv.Key { return table.Timeline.Named("p").ID(id) }

func (a Alert) firstPress() AlertPress {
	return AlertPress{At: a.Raised, Came: cmp.Or(a.Came, a.Raised), Text: a.Text, Lat: a.Lat, Lon: a.Lon}
}

// NewLines returns the lines of an alert's text that an earlier text lacks.
func NewLines(earlier, text string) string {
	isOld := func(line string) bool { return strings.Contains(earlier, line) }
	return strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), isOld), "\n")
}

func AlertPresses(r kv.Source, a Alert) []AlertPress {
	if list, _ := kv.Get[[]AlertPress](r, AlertPressesKey(a.ID)); len(list) > 0 {
		return list
	}
	return []AlertPress{a.firstPress()}
}

// AlertPresses lists an alert's presses, from the one that raised it.
func (v *View) AlertPresses(a Alert) ([]AlertPress, error) {
	return kv.Ask(v.r, func(r kv.Source) []AlertPress { return AlertPresses(r, a) })
}

// An alert reaches another site through a shared group, or it "climbs": a site asks a site above to take it,
// and leaves the group out. Alert.Calls lists these requests; they are no telephone calls. So an op
// with Group 0 is treated as having climbed. The error ErrWaits keeps an op until the object named has come.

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
	First     Millis        `cbor:"14,keyasint,omitempty"` // only among members of the tree: an older site would hold the op
	Carries   uint8         `cbor:"15,keyasint,omitempty"` // see carriedCode
}

func AlertRef(id fusion.ID) string { return "alert " + id.String() }

// A faulty or compromised site must not drown the others. So once it has caused MaxAlerts open alerts here, only
// a unit's first one is accepted, up to maxFirstAlerts.
const MaxAlerts = 200

// alertOutcome is the outcome of an alert so far.
type alertOutcome struct {
	state              AlertState
	acked, cleared     Millis
	ackedBy, clearedBy string
}

func (a Alert) Outcome() alertOutcome {
	return alertOutcome{state: a.State, acked: a.AckedAt, cleared: a.ClearedAt, ackedBy: a.AckedBy, clearedBy: a.ClearedBy}
}

// QualifiedName adds the site to another site's user name, unless it already names one.
func QualifiedName(name string, from fusion.Site) string {
	if strings.Contains(name, "@") {
		return name
	}
	return ForeignName(name, from)
}

// CurrentAlerts lists the open alerts, and those of the index that were cleared from a time on.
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

// HelpersOf returns the group that was made for an alert. Its number is 0 if there is none.
func (v *View) HelpersOf(alert fusion.ID) (Group, error) {
	return kv.Ask(v.r, func(r kv.Source) Group {
		if groups := HelperGroups(r, alert); len(groups) > 0 {
			return groups[0]
		}
		return Group{}
	})
}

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

// AlertOfRescue returns the alert that a group was made for, or the one in which later presses continue it.
func (v *View) AlertOfRescue(g Group) (Alert, error) {
	alert, err := v.Alert(g.Alert)
	for seen := []fusion.ID{}; err == nil && !alert.Into.IsZero() && !slices.Contains(seen, alert.Into); {
		seen = append(seen, alert.Into)
		alert, err = v.Alert(alert.Into)
	}
	return alert, err
}

// These functions work out alerts that aren't in the record yet, for example while the disk is full.

// UntakenAlertsIn returns the alerts that some ops of other sites would open here, unless one of the ops says that
// somebody has taken them. It returns no more than one site may open.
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
