package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// EmergencyCall begins the Device of an alert for an emergency call that nobody answered. Such an alert is real
// during an exercise too.
const EmergencyCall = "emergency call"

// OutsideText begins the Device of an alert that stands for a text from outside. The sender's number follows.
const OutsideText = "text from "

// CameraAlarm begins the Device of an alert that a camera has raised.
const CameraAlarm = "camera "

const (
	terminalDevice = "terminal"
	radioPrefix    = "radio "
)

// RadioDevice returns the Device of the alert for a radio's red key.
func RadioDevice(radio uint32, gateway string) string {
	return fmt.Sprintf("%s%d %s", radioPrefix, radio, gateway)
}

// markAlert gives a new alert the mark of the present exercise, unless it must be real.
func (c *change) markAlert(a *Alert) {
	exercise, _ := currentExercise(c)
	isOutside := c.gatheringEnabled() && (a.isOutside(exercise) || c.hasDenied(a.Unit))
	if !isOutside && !c.beforeExercise(c.pressedAt(*a)) {
		a.Exercise = cmp.Or(a.Exercise, c.self().Exercise)
	}
	a.Text = c.withLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	// Radios and cameras show no mark, and over a thin link a terminal shows it late.
	if a.Exercise != "" && c.gatheringEnabled() && a.isFrom(terminalDevice, radioPrefix, CameraAlarm) {
		a.Text = withMayBeRealNote(a.Text)
	}
}

// isOutside reports whether an alert's sender takes no part in an exercise, or says so.
func (a Alert) isOutside(x Exercise) bool {
	if radio, is := strings.CutPrefix(a.Device, radioPrefix); is {
		_, gateway, _ := strings.Cut(radio, " ")
		return !slices.Contains(x.Gateways, gateway)
	}
	return a.isFrom(EmergencyCall, OutsideText) || deniesExercise(a.Text)
}

func (a Alert) isFrom(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(a.Device, p) })
}
