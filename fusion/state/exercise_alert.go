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

// markAlert leaves a new alert real, since a villager's SOS looks like a player's. It keeps only the mark that a
// script or an exercise's danger zone has given it. A note says if its sender may be playing.
func (c *change) markAlert(a *Alert) {
	exercise, goesOn := currentExercise(c)
	isOutside := c.clusterReached(GatherSince) && (a.isOutside(exercise) || c.saidNoExercise(a.Unit) ||
		isPartnersUnit(c, a.Unit))
	takesPart := !isOutside && !c.beforeExercise(c.pressedAt(*a))
	if !c.clusterReached(HelpSince) {
		c.markAsPlay(a, takesPart)
		return
	}
	cameMarked := a.Exercise != a.ownMark()
	a.Exercise = a.ownMark()
	a.Text = c.withLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	if cameMarked || (goesOn && takesPart && a.Exercise == "") {
		a.Text = withMayBeRealNote(a.Text)
	}
	if goesOn && a.Exercise == "" && c.hasMarkedDrawings(a.Unit) {
		a.Text = AddLine(a.Text, markedDrawingsNote)
	}
}

// ownMark returns the mark that a new alert brings. A person who answers an exercise's warning may really need help,
// and field terminals of earlier releases mark every alert.
func (a Alert) ownMark() string {
	if a.isFrom(answerDevice, terminalDevice) {
		return ""
	}
	return a.Exercise
}

// markAsPlay is markAlert before cluster version HelpSince.
func (c *change) markAsPlay(a *Alert, takesPart bool) {
	if takesPart {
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

// declarePlay gives an alert the mark of the present exercise, and takes it. Other sites that have it see it taken,
// and a further press raises a real alert.
func (c *change) declarePlay(x AlertChange) error {
	a, err := c.alert(x.ID)
	switch site := c.self(); {
	case err != nil:
		return err
	case a.State == AlertCleared:
		return conflict("alert_over", "the alert has ended")
	case a.Exercise != "":
		return nil
	case site.Exercise == "":
		return conflict("exercise_over", "the exercise has ended")
	case a.Unit.Site() != site.Number:
		return conflict("alert_elsewhere", "only site %d knows whether its alert is real", a.Unit.Site())
	case a.Carries != "":
		return conflict("alert_carries", "the alert stands for texts or reports that nobody has read; read those")
	}
	if err := a.CheckSeen(x); err != nil {
		return err
	}
	a.Exercise = c.self().Exercise
	if a.State == AlertRaised {
		a.State, a.AckedAt, a.AckedBy = AlertAcknowledged, c.at(), c.cmd.By
	}
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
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
