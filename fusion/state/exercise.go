package state

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has exercises, their scripted events (injects), and the rules that tell what is real during one. The mark
// of a message or an alert is its field Exercise: the exercise's name, or empty if it is real.

// Exercise (演练) is a time in which everything at the site is marked with the exercise's name (Site.Exercise).
type Exercise struct {
	ID       fusion.ID `json:"id"`
	Name     string    `json:"name"`     // marks everything in it
	Director string    `json:"director"` // the user who began it
	// Gateways are those that take part. Nothing with the exercise's mark leaves through any other.
	Gateways []string `json:"gateways,omitempty"`
	Began    Millis   `json:"began"`              // when it began
	Until    Millis   `json:"until,omitempty"`    // it ends by itself then; 0: only by hand
	Ended    Millis   `json:"ended,omitempty"`    // when it ended
	EndedBy  string   `json:"ended_by,omitempty"` // the user who ended it
}

// ExerciseBeginning begins an exercise.
type ExerciseBeginning struct {
	Name     string   `json:"name"`
	Gateways []string `json:"gateways,omitempty"`
	Lasts    int      `json:"lasts,omitempty"` // seconds
	Injects  []Inject `json:"injects,omitempty"`
}

// MaxExercise is the longest time that an exercise can be set to, in seconds.
const MaxExercise = 7 * 24 * 3600

// Admits reports whether something with this mark may leave through a gateway during the exercise x. Real things, which
// have no mark, always may. Things of an earlier exercise, or of another site's exercise, never may.
func (x Exercise) Admits(gateway, mark string) bool {
	return mark == "" || (mark == x.Name && slices.Contains(x.Gateways, gateway))
}

// ExerciseHeading ("[exercise]") stands before whatever belongs to an exercise.
const ExerciseHeading = "【演练】"

// MarkedText puts the exercise's mark before a text, for devices that show nothing but the text.
func MarkedText(mark, text string) string {
	if mark == "" {
		return text
	}
	return ExerciseHeading + text
}

// CurrentExercise returns the exercise that is under way, and whether there is one.
func CurrentExercise(r kv.Source) (Exercise, bool) {
	return kv.Get[Exercise](r, ExerciseKey(kv.IDAt(r, CurrentExerciseKey())))
}

// PresentExercise returns the exercise that goes on. Its ID is zero if there is none.
func (v *View) PresentExercise() (Exercise, error) {
	return kv.Ask(v.r, func(r kv.Source) Exercise {
		x, _ := CurrentExercise(r)
		return asShown(v, x)
	})
}

// Exercises lists the exercises that began in [from, to), the newest first. If before isn't zero, the list
// continues after that exercise.
func (v *View) Exercises(from, to Millis, before fusion.ID, limit int) ([]Exercise, error) {
	return newest(v, table.ExerciseTime.Key(), span{from, to, before, limit}, v.Exercise, func(x Exercise) Millis { return x.Began }, nil)
}

// Exercise returns an exercise.
func (v *View) Exercise(id fusion.ID) (Exercise, error) {
	return one[Exercise](v, ExerciseKey(id), "exercise_unknown", "exercise")
}

// EndedWithExercise is the result of a scripted alert that was still open when its exercise ended.
const EndedWithExercise = "演练结束" // "exercise ended"

// MadeReal is the result of an exercise's alert that goes on as a real one: "changed to a real emergency".
const MadeReal = "改为真实险情"

// Inject (导调事件) is an event of a double-blind exercise's scenario. Only the director may know of it in advance,
// so its changes make neither events nor audit entries.
type Inject struct {
	N      int             `json:"n"`                // from 1
	Kind   InjectKind      `json:"kind"`             // what it sends
	Title  string          `json:"title"`            // names it in the review
	From   fusion.Number   `json:"from"`             // the unit in whose name it comes
	To     []fusion.Number `json:"to,omitempty"`     // of an alert: at most one group
	Text   string          `json:"text"`             // of its message or alert
	Urgent bool            `json:"urgent,omitempty"` // its message is urgent
	Lat    *float64        `json:"lat,omitempty"`    // WGS 84 degrees
	Lon    *float64        `json:"lon,omitempty"`    // WGS 84 degrees
	After  int             `json:"after"`            // seconds after the exercise began, drawn at random
	Within int             `json:"within,omitempty"` // seconds in which somebody must take it

	Due     Millis    `json:"due,omitempty"`     // when it is to be played
	At      Millis    `json:"at,omitempty"`      // when it was played or dropped
	Dropped bool      `json:"dropped,omitempty"` // the director left it out
	Object  fusion.ID `json:"object,omitzero"`   // its message or alert
	Reason  string    `json:"reason,omitempty"`  // why it couldn't be played
}

// InjectKind says how an inject appears.
type InjectKind string

// The kinds of inject.
const (
	MessageInject InjectKind = "message" // a message that must be signed for
	AlertInject   InjectKind = "alert"
)

// InjectChange plays an inject now, or drops it.
type InjectChange struct {
	Exercise fusion.ID `json:"exercise"`
	N        int       `json:"n"`
	Drop     bool      `json:"drop,omitempty"`
}

// MaxInjects limits the events of a scenario.
const MaxInjects = 200

// InjectsOf returns the key prefix of an exercise's injects. They share the table of plans, under the tag
// "i".
func InjectsOf(exercise fusion.ID) kv.Key { return table.Plan.Named("i").ID(exercise) }

// Check returns the refusal that the record would give for the inject.
func (i Inject) Check() error {
	switch {
	case i.Kind != MessageInject && i.Kind != AlertInject:
		return refuse.Bad("bad_inject", "an event is a message or an alert, not %.20q", string(i.Kind))
	case i.Kind == MessageInject && (len(i.To) == 0 || len(i.To) > MaxRecipients || Blank(i.Text)):
		return refuse.Bad("bad_inject", "a message has a text and 1 to %d recipients", MaxRecipients)
	case i.Kind == AlertInject && len(i.To) > 1:
		return refuse.Bad("bad_inject", "an alert belongs to one group at most")
	case min(i.After, i.Within) < 0 || max(i.After, i.Within) > MaxExercise:
		return refuse.Bad("bad_inject", "an event's times are 0 to 7 days")
	}
	return cmp.Or(CheckName("event's title", i.Title), CheckText(i.Text))
}

// Injects lists the events of an exercise's scenario. Only its director may see those that weren't played.
func (v *View) Injects(exercise fusion.ID) ([]Inject, error) {
	return all[Inject](v, InjectsOf(exercise))
}

// OwnMark returns the exercise's mark that a new alert keeps. A request for help in answer to an exercise's warning
// loses its mark, since the person may really need help. So does a field terminal's alert, since terminals of earlier
// releases mark every alert during an exercise.
func (a Alert) OwnMark() string {
	if a.IsFrom(AnswerDevice, TerminalDevice) {
		return ""
	}
	return a.Exercise
}

// IsOutside reports whether an alert's sender takes no part in an exercise, or says that this is no exercise.
func (a Alert) IsOutside(x Exercise) bool {
	if radio, is := strings.CutPrefix(a.Device, RadioPrefix); is {
		_, gateway, _ := strings.Cut(radio, " ")
		return !slices.Contains(x.Gateways, gateway)
	}
	return a.IsFrom(EmergencyCall, OutsideText, AnswerDevice, ZoneDevice) || DeniesExercise(a.Text)
}

// ExerciseOfMessage returns the exercise's mark that a message in a node's outbox will have when it is recorded. It
// predicts the rule staysReal of package apply.
func (v *View) ExerciseOfMessage(m Message) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		site, _ := kv.Get[Site](r, table.Site.Key())
		// A text from outside was marked by its gateway, and the sender of a Real message has declined the
		// mark.
		if site.Exercise == "" || m.Exercise != "" || m.Outside != nil || m.Real {
			return m.Exercise
		}
		exercise, _ := CurrentExercise(r)
		writer, _ := kv.Get[User](r, table.User.Named(m.By))
		writtenBefore := m.Written != 0 && m.Written < exercise.Began
		saysReal := (m.DutyRoom || !writer.Dispatches()) && DeniesExercise(m.Text) // DutyRoom: written on a phone
		aboutRealAlert := slices.ContainsFunc(OpenAlerts(r), func(a Alert) bool {
			return a.Exercise == "" && (a.Unit == m.From || (len(m.To) == 1 && a.Unit == m.To[0]))
		})
		if writtenBefore || saysReal || aboutRealAlert {
			return ""
		}
		return site.Exercise
	})
}

// MayBeRealNote ends a text whose writer may not know of the exercise. It says: "Received during the
// exercise; may be a real emergency, please verify".
const MayBeRealNote = "（演练期间收到，可能是真实险情，请核实）"

// CameInExercise handles a text from outside that came by a gateway of an exercise. Only a routine text (an
// understood one) gets the mark. Any other may be a call for help, so it stays real, and a note is appended
// to the text itself, where no client, export or other site can lose it.
func (m *Message) CameInExercise(name string) {
	if m.Precedence == fusion.Routine {
		m.Exercise = name
	} else {
		m.Text += MayBeRealNote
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
func (m Message) DeniesExercise() bool { return DeniesExercise(m.Text) }

// DeniesExercise reports whether a text says that this is no exercise.
func DeniesExercise(text string) bool {
	if !strings.Contains(text, "演") { // every message is checked, and the patterns are slow
		return false
	}
	return exerciseDenial.MatchString(exerciseQuestion.ReplaceAllString(text, ""))
}

// Exercises share the table of plans. The tag "e" holds each exercise, and "E" the ID of the present one.
func ExerciseKey(id fusion.ID) kv.Key { return table.Plan.Named("e").ID(id) }
func CurrentExerciseKey() kv.Key      { return table.Plan.Named("E") }
