package state

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A recipient of a warning or a call list can say three things: whether they are at their post, how many people they
// have moved to safety, and whether they need help. This file has these answers, and adds them up by administrative
// division. A message here is one notice of a warning: its issue, or an update.

// Answers are what a recipient has said beyond "received" (反馈). Each is the latest of its kind.
type Answers struct {
	AtPost Answer `json:"at_post,omitzero" cbor:"1,keyasint,omitzero"` // whether the person is at the post
	Moved  Answer `json:"moved,omitzero" cbor:"2,keyasint,omitzero"`   // how many people were moved to safety
	Help   Answer `json:"help,omitzero" cbor:"3,keyasint,omitzero"`    // whether the person needs help
}

// Answer is one of a recipient's answers.
type Answer struct {
	Value int    `json:"value" cbor:"1,keyasint,omitempty"`         // a number of people, or 1 for yes and 0 for no
	At    Millis `json:"at" cbor:"2,keyasint"`                      // when it was given
	Means Medium `json:"means" cbor:"3,keyasint"`                   // how it came
	Via   string `json:"via,omitempty" cbor:"4,keyasint,omitempty"` // the dispatcher who entered it
	// Whole says that the number covers the person's whole division, and so includes what others there report.
	Whole bool `json:"whole,omitempty" cbor:"5,keyasint,omitempty"`
	// Version orders answers, also when the wall clock is set back. It is 0 if there is no answer.
	Version uint64 `json:"-" cbor:"6,keyasint"`
}

// Statement is what somebody says at one time. An answer that it leaves out stays as it was.
type Statement struct {
	AtPost *bool `json:"at_post,omitempty"` // the person is at the post
	Moved  *int  `json:"moved,omitempty"`   // the total so far; it replaces the person's earlier number
	Whole  bool  `json:"whole,omitempty"`   // Moved covers the person's whole division
	Help   *bool `json:"help,omitempty"`    // the person needs help
}

// MaxMoved limits the number of moved people in one answer.
const MaxMoved = 99_999

// Empty reports whether the statement has no answer.
func (s Statement) Empty() bool { return s.AtPost == nil && s.Moved == nil && s.Help == nil }

// NeedsHelp reports whether the statement calls for help.
func (s Statement) NeedsHelp() bool { return s.Help != nil && *s.Help }

// Check returns the refusal that the record would give.
func (s Statement) Check() error {
	if s.Empty() || (s.Moved != nil && (*s.Moved < 0 || *s.Moved > MaxMoved)) {
		return refuse.Bad("bad_answer", "an answer has at_post, help, or moved from 0 to %d", MaxMoved)
	}
	return nil
}

// Answers turns the statement into answers. Each starts as a copy of origin, which has the time, means and version.
func (s Statement) Answers(origin Answer) Answers {
	yesOrNo := func(said *bool) Answer {
		if said == nil {
			return Answer{}
		}
		a := origin
		SetIf(&a.Value, 1, *said)
		return a
	}
	x := Answers{AtPost: yesOrNo(s.AtPost), Help: yesOrNo(s.Help)}
	if s.Moved != nil {
		x.Moved = origin
		x.Moved.Value, x.Moved.Whole = *s.Moved, s.Whole
	}
	return x
}

// Given reports whether there is such an answer.
func (a Answer) Given() bool { return a.Means != "" }

// Yes reports whether the answer is yes.
func (a Answer) Yes() bool { return a.Value > 0 }

// With returns the later answer of each kind.
func (x Answers) With(other Answers) Answers {
	SetIf(&x.AtPost, other.AtPost, other.AtPost.Version > x.AtPost.Version)
	SetIf(&x.Moved, other.Moved, other.Moved.Version > x.Moved.Version)
	SetIf(&x.Help, other.Help, other.Help.Version > x.Help.Version)
	return x
}

// Chinese puts the answers into Chinese words, such as 已到岗，已转移 35 人，需要支援
// ("at the post, 35 people moved, needs help"). It is empty if there are none.
func (x Answers) Chinese() string {
	moved := fmt.Sprintf("已转移 %d 人", x.Moved.Value)
	if x.Moved.Whole {
		moved = "辖区合计" + moved // "in the whole division"
	}
	var parts []string
	add := func(a Answer, yes, no string) {
		words := no
		SetIf(&words, yes, a.Yes())
		if a.Means == ByOperator {
			words += "（值班员登记）" // "(entered by a dispatcher)"
		}
		if a.Given() {
			parts = append(parts, words)
		}
	}
	add(x.AtPost, "已到岗", "未到岗")
	add(x.Moved, moved, moved)
	add(x.Help, "需要支援", "求助已结束")
	return strings.Join(parts, "，")
}

// Answering records a statement of one of this site's recipients.
type Answering struct {
	Notice fusion.ID     `json:"notice"` // any message of the warning, or a call list
	Unit   fusion.Number `json:"unit"`
	Said   Statement     `json:"said"`
	Means  Medium        `json:"means"`
	Age    Millis        `json:"age,omitempty"` // how long it has waited in the client
}

// TakesAnswers reports whether the recipients of such a notice have answers.
func (k NoticeKind) TakesAnswers() bool { return k.Warns() || k == CallList }

// MessagesOf lists the messages of n's warning that take answers, the newest first.
func MessagesOf(r kv.Source, n Notice) []Notice {
	// Walk the chain in both directions. The zero ID counts as seen, since it stands for "not replaced".
	list, seen := []Notice{n}, map[fusion.ID]bool{n.ID: true, {}: true}
	for i := 0; i < len(list) && len(list) < MaxFollowed; i++ {
		for _, id := range append([]fusion.ID{list[i].ReplacedBy}, list[i].Replaces...) {
			if !seen[id] {
				seen[id] = true
				other, _ := kv.Get[Notice](r, NoticeKey(id))
				list = append(list, other)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Notice) int { return cmp.Compare(b.At, a.At) })
	return slices.DeleteFunc(list, func(m Notice) bool { return !m.Kind.TakesAnswers() || m.Exercise != n.Exercise })
}

// AnswerDevice is the prefix of Alert.Device for a recipient who needs help. The recipient's number follows, since
// Alert.Unit can't name somebody who is only in the address book.
const AnswerDevice = "answer of "

// HelpAlert returns the alert for a recipient who needs help. how says by which way they have said so. The alert
// is real if the notice is, also during an exercise.
func HelpAlert(n Notice, r Recipient, how string) Alert {
	return Alert{Unit: r.Unit, Device: AnswerDevice + strconv.Itoa(int(r.Unit)), Exercise: n.Exercise,
		Text: strings.TrimSpace(r.Duty+" "+r.Name) + " 需要支援（" + n.Title + "）。" + how}.Mended()
}

// PersonInNeed returns the unit of the person whom an alert is about.
func (a Alert) PersonInNeed() fusion.Number {
	if digits, is := strings.CutPrefix(a.Device, AnswerDevice); is {
		unit, _ := strconv.ParseUint(digits, 10, 32)
		return fusion.Number(unit)
	}
	return a.Unit
}

// IsFollowedBy reports whether a message has further words of the person who raised an SOS.
func (a Alert) IsFollowedBy(m Message) bool {
	isSOS := a.Carries == "" && !a.OfZone()
	realOrSameExercise := a.Exercise == "" || a.Exercise == m.Exercise
	return isSOS && a.PersonInNeed() == m.From && m.At >= cmp.Or(a.First, a.Raised) && realOrSameExercise
}

// AnswerRow repeats a recipient's answers, so that a sum needn't read the people who have none.
type AnswerRow struct {
	Division warning.Division `cbor:"1,keyasint,omitempty"`
	Answers  Answers          `cbor:"2,keyasint"`
	Merged   bool             `cbor:"3,keyasint,omitempty"` // the person counts under another number
}

// AnswerSum adds up answers.
type AnswerSum struct {
	AtPost    int `json:"at_post"`   // have said that they are at their post
	Away      int `json:"away"`      // have said that they aren't at their post
	Moved     int `json:"moved"`     // people who were moved to safety
	Reporters int `json:"reporters"` // recipients who have given such a number
	Help      int `json:"help"`      // have said that they need help
}

func (s AnswerSum) plus(t AnswerSum) AnswerSum {
	return AnswerSum{s.AtPost + t.AtPost, s.Away + t.Away, s.Moved + t.Moved,
		s.Reporters + t.Reporters, s.Help + t.Help}
}

// sum counts one person's answers. It leaves out a number for a whole division, which sumAnswers handles.
func (x Answers) sum() (s AnswerSum) {
	SetIf(&s.AtPost, 1, x.AtPost.Yes())
	SetIf(&s.Away, 1, x.AtPost.Given() && !x.AtPost.Yes())
	SetIf(&s.Moved, x.Moved.Value, !x.Moved.Whole)
	SetIf(&s.Reporters, 1, x.Moved.Given())
	SetIf(&s.Help, 1, x.Help.Yes())
	return s
}

// AnswerSums are the answers to all messages of a warning, at this site and below. Each person counts once.
type AnswerSums struct {
	Total  AnswerSum      `json:"total"`            // of all divisions
	Places []PlaceAnswers `json:"places,omitempty"` // sorted by code, so each division precedes its parts
}

// PlaceAnswers adds up the answers in one division and its parts.
type PlaceAnswers struct {
	Division warning.Division `json:"division"` // the division's code
	AnswerSum
}

// AnswerSums adds up the answers to a notice. It reads the warning's other messages too: a site that is cut off
// has answered only an earlier one.
func (v *View) AnswerSums(n Notice) (AnswerSums, error) {
	return kv.Ask(v.r, func(r kv.Source) AnswerSums { return sumAnswers(maps.Values(answerRows(r, n))) })
}

// answerRows returns each person's latest answers, by their site and unit.
func answerRows(r kv.Source, n Notice) map[string]AnswerRow {
	people := make(map[string]AnswerRow)
	for _, m := range slices.Backward(MessagesOf(r, n)) {
		prefix := ListKey(m.ID, AnswerTag)
		kv.Each(r, prefix, nil, kv.Ascending, func(k kv.Key, row AnswerRow) bool {
			person := string(k[len(prefix):])
			row.Answers, row.Merged = row.Answers.With(people[person].Answers), row.Merged || people[person].Merged
			people[person] = row
			return true
		})
	}
	return people
}

// sumAnswers adds up the answers level by level, from the villages upwards. If somebody has given a number of moved
// people for a whole division, that number counts where it exceeds the sum of the division's parts.
func sumAnswers(people iter.Seq[AnswerRow]) (out AnswerSums) {
	sums, whole := make(map[warning.Division]AnswerSum), make(map[warning.Division]int)
	for p := range people {
		if p.Merged {
			continue
		}
		d := placeAt(p.Division, warning.Village)
		sums[d] = sums[d].plus(p.Answers.sum())
		if p.Answers.Moved.Whole {
			whole[d] = max(whole[d], p.Answers.Moved.Value)
		}
	}
	final := func(d warning.Division) AnswerSum {
		s := sums[d]
		s.Moved = max(s.Moved, whole[d])
		return s
	}
	for level := warning.Village; level > warning.Nation; level-- {
		for _, d := range slices.Collect(maps.Keys(sums)) {
			if parent := placeAt(d, level-1); d.Level() == level {
				sums[parent] = sums[parent].plus(final(d))
			}
		}
	}
	out.Total = final("")
	delete(sums, "")
	for _, d := range slices.Sorted(maps.Keys(sums)) {
		out.Places = append(out.Places, PlaceAnswers{d, final(d)})
	}
	return out
}

// placeAt is d.At, but the whole country is the same as no division.
func placeAt(d warning.Division, level warning.Level) warning.Division {
	if d = d.At(level); d.Level() != warning.Nation {
		return d
	}
	return ""
}
