package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MergedNumbers gives the present number of those on a list whose entry was merged into another.
func (v *View) MergedNumbers(list []RollEntry) (map[fusion.Number]fusion.Number, error) {
	return kv.Ask(v.r, func(s kv.Source) map[fusion.Number]fusion.Number { return mergedNumbers(s, list) })
}

func mergedNumbers(s kv.Source, list []RollEntry) map[fusion.Number]fusion.Number {
	merged := make(map[fusion.Number]fusion.Number)
	for _, e := range list {
		if n := currentNumber(s, e.Unit); n != e.Unit {
			merged[e.Unit] = n
		}
	}
	return merged
}

// FollowMerges leaves one row for each merged person, under the present number. Another site's order keeps the former
// row too, since that site waits for it. So does a full list, whose length says that there are more people.
func (r *RollCall) FollowMerges(merged map[fusion.Number]fusion.Number) (changed bool) {
	for i := len(r.Called) - 1; i >= 0; i-- {
		former, present := r.Called[i], RollEntry{Unit: merged[r.Called[i].Unit], State: r.Called[i].State, Absent: true}
		if present.Unit == 0 || former.Net != "" {
			continue
		}
		j := slices.IndexFunc(r.Called, present.Same)
		switch {
		case j < 0 && r.givenHere():
			r.Called[i].Unit, changed = present.Unit, true
		case j < 0:
			if former.State != RollAnswered && !r.ListIsFull() {
				r.Called, changed = append(r.Called, present), true
			}
		case r.givenHere() && !r.ListIsFull():
			r.Called[j].takeAnswer(former)
			r.Called[j].Absent = r.Called[j].Absent && former.Absent
			r.Called, changed = slices.Delete(r.Called, i, i+1), true
		default:
			changed = r.Called[j].takeAnswer(former) || r.Called[i].takeAnswer(r.Called[j]) || changed
		}
	}
	return changed
}

// WithoutDoubles joins the rows that a stored list keeps for one merged person.
func (v *View) WithoutDoubles(list []RollEntry) ([]RollEntry, error) {
	merged, err := v.MergedNumbers(list)
	rows, rowOf := make([]RollEntry, 0, len(list)), make(map[fusion.Number]int)
	for _, e := range list {
		person := cmp.Or(merged[e.Unit], e.Unit)
		if i, listed := rowOf[person]; listed && person != 0 && e.Net == rows[i].Net {
			rows[i].Unit = person
			rows[i].takeAnswer(e)
			continue
		}
		rowOf[person], rows = len(rows), append(rows, e)
	}
	return rows, err
}

func (e *RollEntry) takeAnswer(from RollEntry) (taken bool) {
	if taken = from.State == RollAnswered && e.State != RollAnswered; taken {
		e.State, e.At, e.How = from.State, from.At, from.How
	}
	return taken
}

// signatureOf returns when a person signed for a message, under any of their numbers.
func signatureOf(s kv.Source, message fusion.ID, unit fusion.Number) (at Millis, signed bool) {
	for _, n := range samePerson(s, unit) {
		if r, _ := kv.Get[Receipt](s, receiptKey(message, n)); r.State == Signed {
			return r.Steps[len(r.Steps)-1].At, true
		}
	}
	return 0, false
}
