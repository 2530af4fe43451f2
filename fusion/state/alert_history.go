package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A further press changes an open alert's text and place. A review must tell when each was known.

// AlertPress is what one press has added to an alert.
type AlertPress struct {
	At   Millis   `cbor:"1,keyasint"` // of a further press at another site only the arrival is known
	Came Millis   `cbor:"2,keyasint"`
	Text string   `cbor:"3,keyasint,omitempty"` // the new lines
	Lat  *float64 `cbor:"4,keyasint,omitempty"`
	Lon  *float64 `cbor:"5,keyasint,omitempty"`
}

// Beyond these limits a press takes the one before it in, so nothing is dated too early.
const (
	maxAlertPresses     = 32
	maxAlertPressOctets = 2 * MaxText
)

func alertPressesKey(id fusion.ID) kv.Key { return tTimeline.Named("p").ID(id) }

func (a Alert) firstPress() AlertPress {
	return AlertPress{At: a.Raised, Came: cmp.Or(a.Came, a.Raised), Text: a.Text, Lat: a.Lat, Lon: a.Lon}
}

// notePress is called before an alert is saved.
func (c *change) notePress(a Alert) {
	old, there := kv.Get[Alert](c, tAlert.OfID(a.ID))
	pressedHere := a.Presses > old.Presses
	if !there || (!pressedHere && a.sameTextAndPlace(old)) || !c.clusterReached(TimelinesSince) || c.isTerminal() {
		return
	}
	press := AlertPress{At: c.at(), Came: c.at(), Text: NewLines(old.Text, a.Text), Lat: a.Lat, Lon: a.Lon}
	if pressedHere && a.Pressed > cmp.Or(old.Pressed, old.Raised) {
		press.At = min(a.Pressed, c.at())
	}
	list, octets := alertPresses(c, old), 0
	for _, x := range list {
		octets += len(x.Text)
	}
	if last := len(list) - 1; len(list) == maxAlertPresses || octets > maxAlertPressOctets {
		press.Text, list = AddLine(list[last].Text, press.Text), list[:last]
	}
	c.Save(alertPressesKey(a.ID), append(list, press))
}

// NewLines returns the lines of an alert's text that an earlier text lacks.
func NewLines(earlier, text string) string {
	isOld := func(line string) bool { return strings.Contains(earlier, line) }
	return strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), isOld), "\n")
}

func alertPresses(r kv.Source, a Alert) []AlertPress {
	if list, _ := kv.Get[[]AlertPress](r, alertPressesKey(a.ID)); len(list) > 0 {
		return list
	}
	return []AlertPress{a.firstPress()}
}

// AlertPresses lists an alert's presses, from the one that raised it.
func (v *View) AlertPresses(a Alert) ([]AlertPress, error) {
	return kv.Ask(v.r, func(r kv.Source) []AlertPress { return alertPresses(r, a) })
}
