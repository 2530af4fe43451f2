package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Step is one action of a plan. Kind says which fields it uses.
type Step struct {
	// Level is the response level from which on it runs: 4 (IV, the lowest) to 1. AtEnd runs it at the end.
	Level uint8    `json:"level"`
	Kind  StepKind `json:"kind"`  // what it does
	Title string   `json:"title"` // also the name of the group, patch or conference that it opens
	// To names roles of the plan, numbers, groups, positions, people or duties (职务); for CamerasStep cameras.
	To     []string `json:"to,omitempty"`
	Text   string   `json:"text,omitempty"`   // of its message, call, warning or task
	After  int      `json:"after,omitempty"`  // seconds from the change of level to its start
	Within int      `json:"within,omitempty"` // seconds that people have to answer or to sign
	Again  bool     `json:"again,omitempty"`  // it runs again at each change of level
	Urgent bool     `json:"urgent,omitempty"` // a message is flash (特急) instead of immediate (加急)

	Hazard    string   `json:"hazard,omitempty"`    // of a warning, by its event code or its name
	Colour    string   `json:"colour,omitempty"`    // of a warning
	Divisions []string `json:"divisions,omitempty"` // empty: the site's own
	Lasts     int      `json:"lasts,omitempty"`     // seconds that a warning is valid
	Every     int      `json:"every,omitempty"`     // seconds between reports
	At        []string `json:"at,omitempty"`        // instead: the times of day at which they are due, such as 07:00
}

// AtEnd is the level of the steps that run when the response ends.
const AtEnd = 0

// StepKind says what a step does.
type StepKind string

// The kinds of step.
const (
	GroupStep      StepKind = "group"      // opens a temporary group for To
	PatchStep      StepKind = "patch"      // joins the groups in To
	CallStep       StepKind = "call"       // calls To until each has confirmed Text (叫应)
	MessageStep    StepKind = "message"    // sends Text, to be signed for if Within is set
	WarningStep    StepKind = "warning"    // issues a warning with Text
	ConferenceStep StepKind = "conference" // opens a conference and calls To
	CamerasStep    StepKind = "cameras"    // shows cameras on the board and in the run's conferences
	ReportsStep    StepKind = "reports"    // sets when reports to the site above are due
	TaskStep       StepKind = "task"       // asks To for Text, by a deadline
)

const (
	maxStepNames = 200            // entries of Step.To
	maxStepTime  = 30 * 24 * 3600 // seconds
)

// Check returns the refusal that the record would give for the step.
func (s Step) Check() error {
	err := cmp.Or(CheckName("step's title", s.Title), CheckText(s.Text), CheckNames("recipient", s.To),
		CheckNames("division", s.Divisions), CheckNames("time", s.At), CheckLabel("hazard", s.Hazard), CheckLabel("colour", s.Colour))
	switch {
	case err != nil:
		return err
	case s.Level > LowestLevel:
		return refuse.Bad("bad_level", "a step's level is 1 to %d, or %d for the end", LowestLevel, AtEnd)
	case min(s.After, s.Within, s.Lasts, s.Every) < 0 || max(s.After, s.Within, s.Lasts, s.Every) > maxStepTime:
		return refuse.Bad("bad_step_time", "a step's times are 0 to 30 days")
	}
	return s.checkKind()
}

func (s Step) checkKind() error {
	var needsText, needsTo, lastsForRun bool
	switch s.Kind {
	case GroupStep, PatchStep:
		needsTo, lastsForRun = true, true
	case ReportsStep:
		lastsForRun = true
	case ConferenceStep, CamerasStep:
		needsTo = true
	case CallStep, MessageStep, TaskStep:
		needsTo, needsText = true, true
	case WarningStep:
		needsText = true
	default:
		return refuse.Bad("bad_step_kind", "no kind of step %.20q", string(s.Kind))
	}
	atIntervals, atTimesOfDay := s.Every >= 60, len(s.At) > 0
	switch {
	case needsTo && len(s.To) == 0:
		return refuse.Bad("step_to_missing", "a %s step says whom or what it is for", s.Kind)
	case needsText && Blank(s.Text):
		return refuse.Bad("step_text_missing", "a %s step has a text", s.Kind)
	case s.Kind == TaskStep && s.Within == 0:
		return refuse.Bad("step_deadline_missing", "a task has a deadline")
	case s.Kind == ReportsStep && atIntervals == atTimesOfDay:
		return refuse.Bad("step_interval_missing", "reports are due either at intervals of a minute or more, or at times of day")
	case s.Every > MaxReportMinutes*60 || len(s.At) > maxTimesOfDay:
		return refuse.Bad("bad_times", "reports are due at least once a week, and at most at %d times of day", maxTimesOfDay)
	case s.Kind == WarningStep && (s.Hazard == "" || s.Colour == ""):
		return refuse.Bad("step_hazard_missing", "a warning has a hazard and a colour")
	case lastsForRun && s.Level == AtEnd:
		return refuse.Bad("bad_level", "a %s step lasts as long as the response, so it can't run at its end", s.Kind)
	}
	return nil
}

// CheckNames refuses a list that is too long or has an invalid name. what says in the error what the names are.
func CheckNames(what string, names []string) error {
	if len(names) > maxStepNames {
		return refuse.Bad("too_many_names", "a list has at most %d entries", maxStepNames)
	}
	for _, n := range names {
		if err := CheckName(what, n); err != nil {
			return err
		}
	}
	return nil
}

// InForce reports whether a step belongs to a response level. Higher levels have lower numbers.
func (s Step) InForce(level uint8) bool { return s.Level != AtEnd && s.Level >= level }

// RunsOnChange reports whether a change of level starts a step. A new run changes from 0.
func (s Step) RunsOnChange(from, to uint8) bool {
	if to == AtEnd {
		return s.Level == AtEnd
	}
	return s.InForce(to) && (s.Again || from == 0 || !s.InForce(from))
}

// RunStep is a step in one run of a plan, with what became of it.
type RunStep struct {
	Run   fusion.ID `json:"run"`   // the run's ID
	N     int       `json:"n"`     // its number in the run, from 1
	Step  Step      `json:"step"`  // as the plan has it
	State StepState `json:"state"` // how far it is
	// By is the user whose rights it has: the one who started the run, changed its level, or added the step.
	// If that user is gone when the step begins, it is the dispatcher who takes it over.
	By      string `json:"by"`
	Added   bool   `json:"added,omitempty"`   // it isn't in the plan
	Repeats int    `json:"repeats,omitempty"` // the earlier step that it repeats
	Due     Millis `json:"due"`               // when it is to start
	Began   Millis `json:"began,omitempty"`   // when it began
	Ended   Millis `json:"ended,omitempty"`   // when it ended
	// EndedBy is the user who skipped it, and Note their reason.
	EndedBy string      `json:"ended_by,omitempty"`
	Note    string      `json:"note,omitempty"` // why it was skipped
	Result  StepOutcome `json:"result"`         // what it has made
	// Closed: its level is over, and what it had opened is closed.
	Closed   bool   `json:"closed,omitempty"`
	Exercise string `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// Key is the ID of the API key by which that user acted. The step has only the key's rights.
	Key fusion.ID `json:"-" cbor:"key,omitzero"`
}

// ID returns the step's ID, which is the same at every node. The request IDs of its commands are derived from it.
func (s RunStep) ID() fusion.ID { return s.Run.Derive("step " + s.Name()) }

// Deadline is when people must have answered, or 0.
func (s RunStep) Deadline() Millis {
	if s.Step.Within == 0 || s.Began == 0 {
		return 0
	}
	return s.Began + Millis(s.Step.Within)*1000
}

// StepState is how far a step has come.
type StepState string

// The states of a step.
const (
	StepWaiting   StepState = "waiting"   // 待执行
	StepRunning   StepState = "running"   // 执行中
	StepAsked     StepState = "asked"     // 待反馈: a task that some haven't answered; a warning before its sign-off
	StepDone      StepState = "done"      // 已完成
	StepFailed    StepState = "failed"    // 失败
	StepSkipped   StepState = "skipped"   // 已跳过
	StepCancelled StepState = "cancelled" // 已撤销: its level was over first
)

// StepOutcome is what a step has made, or why it failed.
type StepOutcome struct {
	Reason string `json:"reason,omitempty"` // empty: it worked
	Detail string `json:"detail,omitempty"` // explains Reason
	// Missing are the names that matched nobody. The step was done for the others.
	Missing []string `json:"missing,omitempty"`
	// Objects are its messages or cameras, or its one patch, conference, warning, call list or incident.
	Objects []fusion.ID     `json:"objects,omitempty"`
	Groups  []fusion.Number `json:"groups,omitempty"` // those that it has opened, or added to a patch
	Asked   []Asked         `json:"asked,omitempty"`  // those who must answer, sign or confirm
	Times   *ReportTimes    `json:"times,omitempty"`  // those that it has set for the incident in Objects
	// Notice is the call list that brings a message or a task to people without a connected page.
	Notice fusion.ID `json:"notice,omitzero"`
	// Meant are the people and positions that a message or a task was for, unless there were more than MaxNamed.
	Meant []fusion.Number `json:"meant,omitempty"`
}

// Asked is a person or a position that a step waits for.
type Asked struct {
	Number   fusion.Number `json:"number"`             // of the person or the position
	Name     string        `json:"name"`               // its name
	Answered Millis        `json:"answered,omitempty"` // when it answered
	By       string        `json:"by,omitempty"`       // the user who entered the answer
	Text     string        `json:"text,omitempty"`     // its answer
}

// MaxAsked limits the people and positions that a step waits for.
const MaxAsked = 200
