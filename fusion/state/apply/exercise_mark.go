package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file decides what belongs to an exercise, and so gets its name as a "mark", and what is real. In doubt, a note
// in the text asks dispatchers to check. A "denial" is a text from the field that says "this is no exercise".

// markAlert leaves a new alert real, since a villager's SOS looks just like a participant's. Only an alert from the
// scenario or from an exercise's danger zone keeps its mark. If the sender may be taking part, the text gets a note.
func (c *Change) markAlert(a *state.Alert) {
	exercise, goesOn := state.CurrentExercise(c)
	isOutside := a.IsOutside(exercise) || c.SaidNoExercise(a.Unit) || IsPartnersUnit(c, a.Unit)
	takesPart := !isOutside && !c.BeforeExercise(c.pressedAt(*a))
	if !state.IsUpgraded(c) {
		c.markAsPlay(a, takesPart) // the previous release's rule
		return
	}
	losesMark := a.Exercise != a.OwnMark()
	a.Exercise = a.OwnMark()
	a.Text = c.WithLateNote(a.Text, a.Exercise, c.pressedAt(*a))
	if losesMark || (goesOn && takesPart && a.Exercise == "") {
		a.Text = c.WithMayBeRealNote(a.Text)
	}
	if goesOn && a.Exercise == "" && c.hasMarkedDrawings(a.Unit) {
		a.Text = c.withDrawingsNote(a.Text)
	}
}

// declarePlay is a dispatcher's decision that an alert belongs to the present exercise. It marks the alert and
// acknowledges it. Other sites see it as taken, and a further press raises a real alert.
func (c *Change) declarePlay(x state.AlertChange) error {
	a, err := c.alert(x.ID)
	switch site := c.Self(); {
	case err != nil:
		return err
	case a.State == state.AlertCleared:
		return refuse.Conflict("alert_over", "the alert has ended")
	case a.Exercise != "":
		return nil
	case site.Exercise == "":
		return refuse.Conflict("exercise_over", "the exercise has ended")
	case a.Unit.Site() != site.Number:
		return refuse.Conflict("alert_elsewhere", "only site %d knows whether its alert is real", a.Unit.Site())
	case a.Carries != "":
		return refuse.Conflict("alert_carries", "the alert stands for texts or reports that nobody has read; read those")
	}
	if err := a.CheckSeen(x); err != nil {
		return err
	}
	a.Exercise = c.Self().Exercise
	if a.State == state.AlertRaised {
		a.State, a.AckedAt, a.AckedBy = state.AlertAcknowledged, c.At(), c.Cmd.By
	}
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
}

// declareReal replaces an alert that got an exercise's mark by one without it. As a new alert it sounds again,
// and every site that had the old one learns of it, whatever its release.
func (c *Change) declareReal(k state.IDKey) error {
	old, err := c.alert(k.ID)
	switch {
	case err != nil:
		return err
	case old.State == state.AlertCleared:
		return refuse.Conflict("alert_over", "the alert has ended")
	case old.Exercise == "":
		return nil
	case old.Unit.Site() != c.Self().Number:
		return refuse.Conflict("alert_elsewhere", "only site %d knows whether its alert is real", old.Unit.Site())
	case slices.Contains(scriptedAlerts(c, kv.IDAt(c, state.CurrentExerciseKey())), old.ID):
		return refuse.Conflict("alert_scripted", "the alert is an event of the exercise's scenario")
	}
	c.MadeObject = true
	c.replaceByRealAlert(old, c.Cmd.ID)
	return nil
}

func (c *Change) replaceByRealAlert(old state.Alert, id fusion.ID) {
	actual := old
	actual.Exercise, actual.Pressed = "", cmp.Or(old.Pressed, old.Raised)
	actual.Text = withoutMayBeRealNote(old.Text)
	if c.hasMarkedDrawings(old.Unit) {
		actual.Text = c.withDrawingsNote(actual.Text)
	}
	c.replaceAlert(old, actual, id)
	old, _ = kv.Get[state.Alert](c, table.Alert.OfID(old.ID))
	old.ClearedBy, old.Result = c.Cmd.By, state.MadeReal
	c.saveAlert(old)
}

// staysReal reports whether a message that is posted during an exercise gets no mark from it.
func (c *Change) staysReal(m state.Message) bool {
	switch {
	case m.Outside != nil: // its gateway has marked it, if it belongs to the exercise
		return true
	case m.Real, c.BeforeExercise(c.WrittenAt(m)), c.InRealDanger(m.From),
		m.Exercise == "" && IsPartnersUnit(c, m.From):
		return true
	case c.isFromField(m) && state.DeniesExercise(m.Text):
		return true
	}
	// An answer that also goes to others may well belong to the exercise.
	return len(m.To) == 1 && c.InRealDanger(m.To[0])
}

// isFromField reports whether a message comes from a terminal, a phone, or a user who is no dispatcher. These
// writers can't set Message.Real.
func (c *Change) isFromField(m state.Message) bool {
	writer, isUser := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	byFieldUser := isUser && !writer.Dispatches()
	return c.isFromTerminal(m) || c.byPhone || byFieldUser
}

func (c *Change) isFromTerminal(m state.Message) bool {
	return m.From.Valid() && c.isOurTerminal(m.From)
}

// promptArrival is the longest delay of a terminal's message that hasn't waited for a link.
const promptArrival state.Millis = 5000

// mayBeReal reports whether dispatchers should check a marked message. A terminal may not have heard of the exercise.
func (c *Change) mayBeReal(m state.Message) bool {
	if c.SaidNoExercise(m.From) && c.isFromField(m) { // the sender has written earlier that this is no exercise
		return true
	}
	if !c.isFromTerminal(m) {
		return false
	}
	untold := c.Ledger().Owes(m.From.Terminal(), aboutExercise) // it hasn't acknowledged the news of the exercise
	waited := c.At()-m.At > promptArrival                       // the news may have come only after it was written
	return untold || waited || (m.Outside == nil && (m.InDistress() || (m.DutyRoom && m.Sign)))
}

// WithMayBeRealNote appends the note that asks dispatchers whether an alert or a report is real.
func (c *Change) WithMayBeRealNote(text string) string {
	return c.withNote(text, state.MayBeRealNote, octetsOf)
}

func octetsOf(text string) int { return len(text) }

// withNote appends a note to a text whose size is limited to MaxText. If the note doesn't fit, characters are cut from
// the middle. The text's end stays, since it may have earlier notes.
func (c *Change) withNote(text, note string, size func(string) int) string {
	const gap, keptAtEnd = "……", 200 // characters
	switch {
	case len(text)+len(note) <= state.MaxText:
		return text + note
	case !state.IsUpgraded(c), size(text) > state.MaxText: // a text that is too long by itself is refused
		return text
	case size(text+note) <= state.MaxText:
		return text + note
	}
	characters := []rune(text)
	cut := len(characters) - keptAtEnd
	end := gap + string(characters[cut:]) + note
	for size(string(characters[:cut])+end) > state.MaxText {
		cut--
	}
	return string(characters[:cut]) + end
}

func (c *Change) markOfOrder() string {
	return c.Self().Exercise
}

// markOfIncident returns the mark of a new incident. An incident that is opened from a real message, alert, call or
// order is real during an exercise too.
func (c *Change) markOfIncident(o state.IncidentOpening) string {
	present := c.Self().Exercise
	if present == "" {
		return present
	}
	id, _ := fusion.ParseID(o.Key)
	var isReal bool
	switch o.Kind {
	case state.MessageItem:
		m, there := kv.Get[state.Message](c, table.Message.OfID(id))
		isReal = there && m.Exercise == ""
	case state.AlertItem:
		a, there := kv.Get[state.Alert](c, table.Alert.OfID(id))
		isReal = there && a.Exercise == ""
	case state.CallItem:
		r, there := kv.Get[state.CallRecord](c, table.Call.OfID(id))
		isReal = o.RealCall || (there && r.Exercise == "")
	case state.OrderItem:
		r, there := state.FindRollCall(c, id)
		isReal = there && r.Exercise == ""
	}
	if isReal {
		return ""
	}
	return present
}

// markOfEntry returns the mark of a new entry of the duty log. Failures are always real, and an incident's
// entries are as real as the incident, whenever they are written.
func (c *Change) markOfEntry(e state.Entry) string {
	if e.Outage() {
		return ""
	}
	if x, there := kv.Get[state.Incident](c, table.Incident.OfID(e.Incident)); there {
		return x.Exercise
	}
	return c.Self().Exercise
}

// InRealDanger reports whether a unit has an open alert without a mark during an exercise. Its messages and reports
// are real then, and so are the answers to it.
func (c *Change) InRealDanger(unit fusion.Number) bool {
	return c.Self().Exercise != "" && c.HasRealAlert(unit)
}

// HasRealAlert reports whether a unit has an open alert without an exercise's mark.
func (c *Change) HasRealAlert(unit fusion.Number) bool {
	return slices.ContainsFunc(state.OpenAlerts(c), func(a state.Alert) bool {
		return a.Exercise == "" && a.Unit == unit
	})
}

// denialKey holds the ID of the last exercise in which a unit wrote a denial. It borrows the table of plans.
func denialKey(unit fusion.Number) kv.Key { return table.Plan.Named("D").Number(unit) }

// BelieveDenial remembers a unit's denial, and makes its marked alerts real, except those that the exercise's
// scenario has raised.
func (c *Change) BelieveDenial(unit fusion.Number) {
	exercise, goesOn := state.CurrentExercise(c)
	if goesOn {
		c.Set(denialKey(unit), exercise.ID[:])
	}
	for _, a := range state.OpenAlerts(c) {
		if a.Unit == unit && a.Exercise != "" && !slices.Contains(scriptedAlerts(c, exercise.ID), a.ID) {
			c.replaceByRealAlert(a, a.ID.Derive("real"))
		}
	}
}

// SaidNoExercise reports whether a unit has written a denial in the present exercise. It holds for the rest of the
// exercise, since a person in danger won't repeat it in every message.
func (c *Change) SaidNoExercise(unit fusion.Number) bool {
	denied := kv.IDAt(c, denialKey(unit))
	return !denied.IsZero() && denied == kv.IDAt(c, state.CurrentExerciseKey())
}

// lateNote ends a text that was written during an exercise and arrived after its end. It says: "Please
// verify: sent during the exercise, received only after its end".
const lateNote = "（请核实：演练期间发出，演练结束后才收到）"

// WrittenAt returns when a message was written, or 0 if it didn't wait for a link.
func (c *Change) WrittenAt(m state.Message) state.Millis {
	// A field terminal dates its messages itself.
	if m.Written == 0 && c.isOurTerminal(m.From) {
		return m.At
	}
	return m.Written
}

// pressedAt returns when an alert's key was pressed, or 0 if the alert didn't wait for a link.
func (c *Change) pressedAt(a state.Alert) state.Millis {
	if a.Came == 0 {
		return 0
	}
	return a.Raised
}

// BeforeExercise reports whether a time is known, and lies before the beginning of the present exercise. A
// text that was written then is real.
func (c *Change) BeforeExercise(at state.Millis) bool {
	if at == 0 {
		return false
	}
	x, _ := state.CurrentExercise(c)
	return at < x.Began
}

// WithLateNote adds lateNote to a text that needs it. The text gets no mark: its writer may be in real danger,
// and nobody looks at an exercise that has ended.
func (c *Change) WithLateNote(text, mark string, written state.Millis) string {
	if !c.needsLateNote(mark, written) {
		return text
	}
	return c.withNote(text, lateNote, octetsOf)
}

func (c *Change) needsLateNote(mark string, written state.Millis) bool {
	return mark == "" && written != 0 && c.inEndedExercise(written)
}

func (c *Change) inEndedExercise(at state.Millis) (within bool) {
	kv.Scan(c, table.ExerciseTime.Key(), nil, kv.Descending, func(k kv.Key, _ []byte) bool {
		x, _ := kv.Get[state.Exercise](c, state.ExerciseKey(k.LastID()))
		within = x.Began <= at && at < x.Ended
		return at < x.Began // go on to the exercise before it
	})
	return within
}

// markedDrawingsNote is added to a real alert whose sender has marked drawings. It says that those will be deleted with
// the exercise, and asks whether they are real.
const markedDrawingsNote = "（此人此前的标绘或后送请求标为演练，随演练结束删除，请核实是否真实）"

func (c *Change) withDrawingsNote(text string) string {
	if noted := state.AddLine(text, markedDrawingsNote); strings.HasPrefix(noted, text) || !state.IsUpgraded(c) {
		return noted
	}
	return c.withNote(text, "\n"+markedDrawingsNote, octetsOf) // AddLine would drop the caller's words
}

func (c *Change) hasMarkedDrawings(unit fusion.Number) bool {
	isMarked := func(id fusion.ID) bool {
		stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(id))
		return stored.Latest.Annotation.Shown() && stored.Latest.Annotation.Exercise != ""
	}
	return slices.ContainsFunc(kv.List[state.TAKDevice](c, table.TAK.Key()), func(d state.TAKDevice) bool {
		user, _ := kv.Get[state.User](c, table.User.Named(d.User))
		return user.Unit == unit && slices.ContainsFunc(d.Drawings, isMarked)
	})
}
