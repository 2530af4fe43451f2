package state

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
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
	isOutside := a.isOutside(exercise) || c.saidNoExercise(a.Unit) || isPartnersUnit(c, a.Unit)
	takesPart := !isOutside && !c.beforeExercise(c.pressedAt(*a))
	if !isUpgraded(c) {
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

// staysReal reports whether a message that is posted during an exercise gets no mark from it.
func (c *change) staysReal(m Message) bool {
	switch {
	case m.Outside != nil: // its gateway has marked it, if it belongs to the exercise
		return true
	case m.Real, c.beforeExercise(c.writtenAt(m)), c.inRealDanger(m.From),
		m.Exercise == "" && isPartnersUnit(c, m.From):
		return true
	case c.isFromField(m) && deniesExercise(m.Text):
		return true
	}
	// An answer that also goes to others may well belong to the exercise.
	return len(m.To) == 1 && c.inRealDanger(m.To[0])
}

// isFromField reports whether a message comes from a terminal, a phone, or a user who is no dispatcher. These
// writers can't set Message.Real.
func (c *change) isFromField(m Message) bool {
	writer, isUser := kv.Get[User](c, tUser.Named(c.cmd.By))
	byFieldUser := isUser && !writer.dispatches()
	return c.isFromTerminal(m) || c.byPhone || byFieldUser
}

func (c *change) isFromTerminal(m Message) bool {
	return m.From.Valid() && c.isOurTerminal(m.From)
}

// promptArrival is the longest delay of a terminal's message that hasn't waited for a link.
const promptArrival Millis = 5000

// mayBeReal reports whether dispatchers should check a marked message. A terminal may not have heard of the exercise.
func (c *change) mayBeReal(m Message) bool {
	if c.saidNoExercise(m.From) && c.isFromField(m) { // the sender has written earlier that this is no exercise
		return true
	}
	if !c.isFromTerminal(m) {
		return false
	}
	untold := c.ledger().Owes(m.From.Terminal(), aboutExercise) // it hasn't acknowledged the news of the exercise
	waited := c.at()-m.At > promptArrival                       // the news may have come only after it was written
	return untold || waited || (m.Outside == nil && (m.InDistress() || (m.DutyRoom && m.Sign)))
}

func withMayBeRealNote(text string) string {
	if len(text)+len(mayBeRealNote) > MaxText {
		return text
	}
	return text + mayBeRealNote
}

// ExerciseOfMessage returns the exercise's mark that a held message will have when it is recorded: see staysReal.
func (v *View) ExerciseOfMessage(m Message) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		site, _ := kv.Get[Site](r, tSite.Key())
		// A text from outside was marked by its gateway, and the sender of a Real message has declined the
		// mark.
		if site.Exercise == "" || m.Exercise != "" || m.Outside != nil || m.Real {
			return m.Exercise
		}
		exercise, _ := currentExercise(r)
		writer, _ := kv.Get[User](r, tUser.Named(m.By))
		writtenBefore := m.Written != 0 && m.Written < exercise.Began
		saysReal := (m.DutyRoom || !writer.dispatches()) && deniesExercise(m.Text) // DutyRoom: written on a phone
		aboutRealAlert := slices.ContainsFunc(openAlerts(r), func(a Alert) bool {
			return a.Exercise == "" && (a.Unit == m.From || (len(m.To) == 1 && a.Unit == m.To[0]))
		})
		if writtenBefore || saysReal || aboutRealAlert {
			return ""
		}
		return site.Exercise
	})
}

// mayBeRealNote ends a text whose writer may not know of the exercise. It says: "Received during the
// exercise; may be a real emergency, please verify".
const mayBeRealNote = "（演练期间收到，可能是真实险情，请核实）"

// CameInExercise handles a text from outside that came by a gateway of an exercise. Only a routine text (an
// understood one) gets the mark. Any other may be a call for help, so it stays real, and a note is appended
// to the text itself, where no page, export or other site can lose it.
func (m *Message) CameInExercise(name string) {
	if m.Precedence == fusion.Routine {
		m.Exercise = name
	} else {
		m.Text += mayBeRealNote
	}
}

// Real danger can arise during an exercise. Phones and terminals ask their users to write 不是演练 ("this is
// no exercise") then. Such a text is called a denial.

// exerciseDenial matches a denial: 不是演练, 非演习. exerciseQuestion matches the same words in a
// question or a supposition, which is no denial: 不是演练吗 ("isn't it an exercise?"), 如果不是演练
// ("if it is no exercise").
var (
	exerciseDenial   = regexp.MustCompile(`(不是在?|非)演[练习]`)
	exerciseQuestion = regexp.MustCompile(`(是|如果?|若)(不是在?|非)演[练习]|不是在?演[练习]([吗吧么?？]|的话)`)
)

// DeniesExercise reports whether a message says that this is no exercise.
func (m Message) DeniesExercise() bool { return deniesExercise(m.Text) }

func deniesExercise(text string) bool {
	if !strings.Contains(text, "演") { // every message is checked, and the patterns are slow
		return false
	}
	return exerciseDenial.MatchString(exerciseQuestion.ReplaceAllString(text, ""))
}

// denialKey holds the ID of the last exercise in which a unit wrote a denial. Denials share the table of
// plans, under the tag "D".
func denialKey(unit fusion.Number) kv.Key { return tPlan.Named("D").Number(unit) }

// believeDenial remembers a unit's denial, and makes its marked alerts real, except those that the exercise's
// scenario has raised.
func (c *change) believeDenial(unit fusion.Number) {
	exercise, goesOn := currentExercise(c)
	if goesOn {
		c.Set(denialKey(unit), exercise.ID[:])
	}
	for _, a := range openAlerts(c) {
		if a.Unit == unit && a.Exercise != "" && !slices.Contains(scriptedAlerts(c, exercise.ID), a.ID) {
			c.replaceByRealAlert(a, a.ID.Derive("real"))
		}
	}
}

// saidNoExercise reports whether a unit has written a denial in the present exercise. It holds for the rest of the
// exercise, since a person in danger won't repeat it in every message.
func (c *change) saidNoExercise(unit fusion.Number) bool {
	denied := kv.IDAt(c, denialKey(unit))
	return !denied.IsZero() && denied == kv.IDAt(c, currentExerciseKey())
}

// lateNote ends a text that was written during an exercise and arrived after its end. It says: "Please
// verify: sent during the exercise, received only after its end".
const lateNote = "（请核实：演练期间发出，演练结束后才收到）"

// writtenAt returns when a message was written, or 0 if it didn't wait for a link.
func (c *change) writtenAt(m Message) Millis {
	// A field terminal dates its messages itself.
	if m.Written == 0 && c.isOurTerminal(m.From) {
		return m.At
	}
	return m.Written
}

// pressedAt returns when an alert's key was pressed, or 0 if the alert didn't wait for a link.
func (c *change) pressedAt(a Alert) Millis {
	if a.Came == 0 {
		return 0
	}
	return a.Raised
}

// beforeExercise reports whether a time is known, and lies before the beginning of the present exercise. A
// text that was written then is real.
func (c *change) beforeExercise(at Millis) bool {
	if at == 0 {
		return false
	}
	x, _ := currentExercise(c)
	return at < x.Began
}

// withLateNote adds lateNote to a text that needs it. The text gets no mark: its writer may be in real danger,
// and nobody looks at an exercise that has ended.
func (c *change) withLateNote(text, mark string, written Millis) string {
	if mark != "" || written == 0 || len(text)+len(lateNote) > MaxText || !c.inEndedExercise(written) {
		return text
	}
	return text + lateNote
}

func (c *change) inEndedExercise(at Millis) (within bool) {
	kv.Scan(c, tExerciseTime.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
		x, _ := kv.Get[Exercise](c, exerciseKey(k.LastID()))
		within = x.Began <= at && at < x.Ended
		return at < x.Began
	})
	return within
}
