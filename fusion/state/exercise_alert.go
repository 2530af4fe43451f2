package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// EmergencyCall is the prefix of Alert.Device for an emergency call that nobody answered. Such an alert is
// real during an exercise too.
const EmergencyCall = "emergency call"

// OutsideText is the prefix of Alert.Device for a text from outside. The sender's number follows.
const OutsideText = "text from "

// CameraAlarm is the prefix of Alert.Device for an alert that a camera has raised.
const CameraAlarm = "camera "

const (
	terminalDevice = "terminal"
	radioPrefix    = "radio "
)

// RadioDevice returns the Device of the alert for a radio's red key.
func RadioDevice(radio uint32, gateway string) string {
	return fmt.Sprintf("%s%d %s", radioPrefix, radio, gateway)
}

// markAlert gives a new alert the mark of the present exercise. The alert stays real if its key was pressed
// before the exercise. From cluster version GatherSince on, it also stays real if its
// sender takes no part, or has written that this is no exercise.
func (c *change) markAlert(a *Alert) {
	exercise, _ := currentExercise(c)
	isOutside := c.clusterReached(GatherSince) && (a.isOutside(exercise) || c.saidNoExercise(a.Unit) ||
		isPartnersUnit(c, a.Unit))
	if !isOutside && !c.beforeExercise(c.pressedAt(*a)) {
		a.Exercise = cmp.Or(a.Exercise, c.self().Exercise)
	}
	a.Text = c.withLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	// The sender may not know of the exercise: radios and cameras show no mark, and over a thin link a
	// terminal shows it late.
	if a.Exercise != "" && c.clusterReached(GatherSince) &&
		a.isFrom(terminalDevice, radioPrefix, CameraAlarm, answerDevice) {
		a.Text = withMayBeRealNote(a.Text)
	}
}

// isOutside reports whether an alert's sender takes no part in an exercise, or says so.
func (a Alert) isOutside(x Exercise) bool {
	if radio, is := strings.CutPrefix(a.Device, radioPrefix); is {
		_, gateway, _ := strings.Cut(radio, " ")
		return !slices.Contains(x.Gateways, gateway)
	}
	return a.isFrom(EmergencyCall, OutsideText, answerDevice, ZoneDevice) || deniesExercise(a.Text)
}

func (a Alert) isFrom(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(a.Device, p) })
}
