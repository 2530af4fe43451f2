package filesync

import (
	"fmt"
	"testing"
)

func TestUrgentFileGoesFirstOnAFullList(t *testing.T) {
	n := newSite(t, t.TempDir(), 1, false).nodes[0]
	for i := range maxWanted + 5 {
		name := nameOf(fmt.Append(nil, "old ", i))
		n.addToRecord(name, Worth{Keep: true, At: int64(i)})
		n.Want(name, Worth{Keep: true, At: int64(i)})
	}
	urgent, routine := nameOf([]byte("urgent")), nameOf([]byte("routine"))
	expect := func(when string) {
		t.Helper()
		w, _, _ := n.next()
		if w == nil || w.name != urgent {
			t.Fatalf("%s: %+v goes first", when, w)
		}
		w.fetching = false
		if s := n.Stats(); len(n.want.byName) != maxWanted || s.Lacking != maxWanted+7 {
			t.Errorf("%s: %d on the list, %d lacking", when, len(n.want.byName), s.Lacking)
		}
	}
	n.Want(urgent, Worth{Urgent: true, At: 1})
	n.Want(routine, Worth{At: 1 << 40})
	expect("it is wanted")
	n.addToRecord(urgent, Worth{At: 1}) // the record doesn't know that it is urgent because somebody is opening it
	n.addToRecord(routine, Worth{At: 1 << 40})
	if err := n.surveyOnce(); err != nil {
		t.Fatal(err)
	}
	expect("after a survey")
	// On a full list, even a routine file displaces those that no node has.
	for _, w := range n.want.byName {
		w.nowhere = true
	}
	n.Want(routine, Worth{At: 1 << 40})
	if n.want.byName[routine] == nil {
		t.Error("the routine file isn't on the list")
	}
}

// The record named the file after the survey had read it.
func TestSurveyKeepsFilesThatAreWantedMeanwhile(t *testing.T) {
	n := newSite(t, t.TempDir(), 1, false).nodes[0]
	name := nameOf([]byte("new"))
	if err := n.surveyOnce(); err != nil {
		t.Fatal(err)
	}
	n.Want(name, Worth{})
	if err := n.applySurvey(nil); err != nil || n.want.byName[name] == nil {
		t.Error("the survey dropped a file that was wanted while it ran", err)
	}
	if err := n.surveyOnce(); err != nil || n.want.byName[name] != nil {
		t.Error("the next survey kept a file that isn't in the record", err)
	}
}
