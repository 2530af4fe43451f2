package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A checkup tests a site's equipment before the flood season. Its sheet has a line for each thing that a node probes. A
// line is pending until it passes or fails; it is unproved if the probe shows neither.

// Checkup is the sheet of one test before the season (汛前检查).
type Checkup struct {
	ID      fusion.ID     `json:"id"`
	Serial  uint64        `json:"serial"`
	By      string        `json:"by"`
	Node    string        `json:"node"` // probes what belongs to no single node
	Began   Millis        `json:"began"`
	Ended   Millis        `json:"ended,omitempty"`
	Stopped string        `json:"stopped,omitempty"` // the cause, if it was ended early
	Lines   []CheckupLine `json:"lines"`
	Omitted int           `json:"omitted,omitempty"` // lines beyond MaxCheckupLines
}

// CheckupLine is one thing that is probed. Package checkup has the words for its kinds and causes.
type CheckupLine struct {
	Key    string        `json:"key"`              // the same in every checkup
	Kind   string        `json:"kind"`             // the kind of probe
	Name   string        `json:"name"`             // what is probed
	Node   string        `json:"node"`             // sends the probe
	Result CheckupResult `json:"result"`           // how the probe went
	Cause  string        `json:"cause,omitempty"`  // why it has this result
	Detail string        `json:"detail,omitempty"` // explains Cause
	At     Millis        `json:"at,omitempty"`     // when it got its result
}

// CheckupResult is the verdict on a line.
type CheckupResult string

// The results.
const (
	CheckupPending  CheckupResult = "pending"
	CheckupPassed   CheckupResult = "passed" // the other end has said so
	CheckupFailed   CheckupResult = "failed"
	CheckupUnproved CheckupResult = "unproved"
)

// Limits of checkups.
const (
	MaxCheckups     = 60  // the oldest sheet goes when another begins
	MaxCheckupLines = 500 // further lines are only counted
	MaxCheckupText  = 200 // octets of each text in a line
)

// CheckupStart begins a checkup.
type CheckupStart struct {
	Nodes []string `json:"nodes"` // the first becomes Checkup.Node
}

// CheckupReport adds pending lines, and gives results to lines that are still pending.
type CheckupReport struct {
	ID    fusion.ID     `json:"id"`
	Lines []CheckupLine `json:"lines"`
}

// CheckupStop ends a checkup early. Its pending lines are then unproved.
type CheckupStop struct {
	ID    fusion.ID `json:"id"`
	Cause string    `json:"cause"`
}

// CheckupConfirmation passes an unproved line of the last checkup, because its other end has told a person.
type CheckupConfirmation struct {
	ID   fusion.ID `json:"id"`
	Key  string    `json:"key"`
	Note string    `json:"note"` // who said so, and how
}

// CheckupNodeLine returns the line by which a node says that it takes part.
func CheckupNodeLine(node string) CheckupLine {
	return CheckupLine{Key: "node/" + node, Kind: "node", Name: node, Node: node, Result: CheckupPending}
}

// Invalid reports whether a line lacks its key, has too long a text, or has an unknown result.
func (l CheckupLine) Invalid() bool {
	longest := max(len(l.Key), len(l.Kind), len(l.Name), len(l.Node), len(l.Cause), len(l.Detail))
	results := []CheckupResult{CheckupPending, CheckupPassed, CheckupFailed, CheckupUnproved}
	return l.Key == "" || longest > MaxCheckupText || !slices.Contains(results, l.Result)
}

// Line returns the line with a key, or nil.
func (x Checkup) Line(key string) *CheckupLine {
	if i := slices.IndexFunc(x.Lines, func(l CheckupLine) bool { return l.Key == key }); i >= 0 {
		return &x.Lines[i]
	}
	return nil
}

// Count returns how many lines have a result. Omitted lines are unproved.
func (x Checkup) Count(result CheckupResult) (n int) {
	if result == CheckupUnproved {
		n = x.Omitted
	}
	for _, l := range x.Lines {
		if l.Result == result {
			n++
		}
	}
	return n
}

// LastCheckup returns the newest checkup, or the zero value.
func LastCheckup(r kv.Source) Checkup {
	serial, _ := kv.Get[uint64](r, CheckupSerialKey())
	x, _ := kv.Get[Checkup](r, CheckupSheetsKey().U64(serial))
	return x
}

// Running reports whether the checkup has begun and not ended.
func (x Checkup) Running() bool { return x.Count(CheckupPending) > 0 }

// LastCheckup returns the newest checkup, or the zero value.
func (v *View) LastCheckup() (Checkup, error) { return kv.Ask(v.r, LastCheckup) }

// Checkups lists the checkups, the oldest first.
func (v *View) Checkups() ([]Checkup, error) { return all[Checkup](v, CheckupSheetsKey()) }

// Checkup returns a checkup.
func (v *View) Checkup(id fusion.ID) (Checkup, error) {
	if last, err := v.LastCheckup(); err != nil || (last.ID == id && last.Serial > 0) {
		return last, err
	}
	list, err := v.Checkups()
	if i := slices.IndexFunc(list, func(x Checkup) bool { return x.ID == id }); i >= 0 {
		return list[i], nil
	}
	if err == nil {
		err = refuse.Missing("checkup_unknown", "no checkup %s", id)
	}
	return Checkup{}, err
}

// CheckupFailures lists the lines that have failed and not passed since. At is their first failure.
func (v *View) CheckupFailures() ([]CheckupLine, error) {
	return all[CheckupLine](v, CheckupFailuresKey())
}

func CheckupSheetsKey() kv.Key   { return table.Checkup.Named("s") } // with a serial → Checkup
func CheckupFailuresKey() kv.Key { return table.Checkup.Named("f") } // with a line's key → CheckupLine
func CheckupSerialKey() kv.Key   { return table.Checkup.Named("n") } // → the last serial
