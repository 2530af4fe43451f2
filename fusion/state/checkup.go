package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// checkupSubject declares the tests before the season.
func checkupSubject() subject {
	return subject{commands: commands{
		command.CheckupBegin: onCommand[CheckupStart]{
			run: (*change).beginCheckup, audit: "checkup.begin"},
		command.CheckupReport: onCommand[CheckupReport]{run: (*change).reportCheckup},
		command.CheckupStop: onCommand[CheckupStop]{
			run: (*change).stopCheckup, audit: "checkup.stop"},
		command.CheckupConfirm: onCommand[CheckupConfirmation]{
			run: (*change).confirmCheckup, audit: "checkup.confirm"},
	}}
}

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

func (c *change) beginCheckup(s CheckupStart) error {
	c.target = c.cmd.ID.String()
	last := lastCheckup(c)
	if last.Running() {
		return conflict("checkup_running", "a checkup is under way")
	}
	if len(s.Nodes) == 0 || len(s.Nodes) > MaxCheckupLines {
		return bad("bad_checkup", "a checkup has 1 to %d nodes", MaxCheckupLines)
	}
	x := Checkup{ID: c.cmd.ID, Serial: last.Serial + 1, By: c.cmd.By, Node: s.Nodes[0], Began: c.at()}
	for _, node := range s.Nodes {
		x.Lines = append(x.Lines, CheckupNodeLine(node))
	}
	if x.Serial > MaxCheckups {
		c.Delete(checkupSheetsKey().U64(x.Serial - MaxCheckups))
	}
	c.Save(checkupSerialKey(), x.Serial)
	c.logCheckup(x, "开始，将试呼值班电话和电台。")
	c.saveCheckup(x)
	return nil
}

func (c *change) runningCheckup(id fusion.ID) (Checkup, error) {
	c.target = id.String()
	x := lastCheckup(c)
	if x.ID != id || !x.Running() {
		return x, conflict("checkup_over", "this checkup isn't under way")
	}
	return x, nil
}

func (l CheckupLine) invalid() bool {
	longest := max(len(l.Key), len(l.Kind), len(l.Name), len(l.Node), len(l.Cause), len(l.Detail))
	results := []CheckupResult{CheckupPending, CheckupPassed, CheckupFailed, CheckupUnproved}
	return l.Key == "" || longest > MaxCheckupText || !slices.Contains(results, l.Result)
}

func (c *change) reportCheckup(r CheckupReport) error {
	x, err := c.runningCheckup(r.ID)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(r.Lines, CheckupLine.invalid) {
		return bad("bad_checkup", "a line has a key, a result, and texts of at most %d octets", MaxCheckupText)
	}
	for _, l := range r.Lines {
		switch known := x.Line(l.Key); {
		case l.Result != CheckupPending:
			if known != nil && known.Result == CheckupPending {
				c.settleCheckupLine(known, l.Result, l.Cause, l.Detail)
			}
		case known != nil: // another node probes it
		case len(x.Lines) < MaxCheckupLines:
			x.Lines = append(x.Lines, l)
		default:
			x.Omitted++
		}
	}
	c.saveCheckup(x)
	return nil
}

func (c *change) stopCheckup(s CheckupStop) error {
	x, err := c.runningCheckup(s.ID)
	if err != nil {
		return err
	}
	if err := checkName("cause", s.Cause); err != nil {
		return err
	}
	x.Stopped = s.Cause
	for i, l := range x.Lines {
		if l.Result == CheckupPending {
			c.settleCheckupLine(&x.Lines[i], CheckupUnproved, s.Cause, "")
		}
	}
	c.saveCheckup(x)
	return nil
}

func (c *change) confirmCheckup(q CheckupConfirmation) error {
	c.target = q.ID.String()
	x := lastCheckup(c)
	l := x.Line(q.Key)
	if x.ID != q.ID || l == nil || l.Result != CheckupUnproved {
		return conflict("checkup_not_unproved", "only an unproved line of the last checkup can be confirmed")
	}
	if blank(q.Note) || len(q.Note) > MaxCheckupText {
		return bad("checkup_note", "write who confirmed it, in at most %d octets", MaxCheckupText)
	}
	c.target = l.Key
	c.settleCheckupLine(l, CheckupPassed, "witnessed", c.cmd.By+"："+fusion.Label(q.Note, MaxCheckupText))
	c.logCheckup(x, fmt.Sprintf("：%s 经人工核实合格（%s）。", l.Name, l.Detail))
	c.saveCheckup(x)
	return nil
}

// Limits of checkups.
const (
	MaxCheckups     = 60  // the oldest sheet goes when another begins
	MaxCheckupLines = 500 // further lines are only counted
	MaxCheckupText  = 200 // octets of each text in a line
)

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

// CheckupResult is the verdict on a line.
type CheckupResult string

// The results.
const (
	CheckupPending  CheckupResult = "pending"
	CheckupPassed   CheckupResult = "passed" // the other end has said so
	CheckupFailed   CheckupResult = "failed"
	CheckupUnproved CheckupResult = "unproved"
)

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

// CheckupNodeLine returns the line by which a node says that it takes part.
func CheckupNodeLine(node string) CheckupLine {
	return CheckupLine{Key: "node/" + node, Kind: "node", Name: node, Node: node, Result: CheckupPending}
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

func checkupSheetsKey() kv.Key   { return tCheckup.Named("s") } // with a serial → Checkup
func checkupFailuresKey() kv.Key { return tCheckup.Named("f") } // with a line's key → CheckupLine
func checkupSerialKey() kv.Key   { return tCheckup.Named("n") } // → the last serial

func lastCheckup(r kv.Source) Checkup {
	serial, _ := kv.Get[uint64](r, checkupSerialKey())
	x, _ := kv.Get[Checkup](r, checkupSheetsKey().U64(serial))
	return x
}

// Running reports whether the checkup has begun and not ended.
func (x Checkup) Running() bool { return x.Count(CheckupPending) > 0 }

// LastCheckup returns the newest checkup, or the zero value.
func (v *View) LastCheckup() (Checkup, error) { return kv.Ask(v.r, lastCheckup) }

// Checkups lists the checkups, the oldest first.
func (v *View) Checkups() ([]Checkup, error) { return all[Checkup](v, checkupSheetsKey()) }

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
		err = missing("checkup_unknown", "no checkup %s", id)
	}
	return Checkup{}, err
}

// CheckupFailures lists the lines that have failed and not passed since. At is their first failure.
func (v *View) CheckupFailures() ([]CheckupLine, error) {
	return all[CheckupLine](v, checkupFailuresKey())
}

// settleCheckupLine gives a line its result, and keeps the list of failures.
func (c *change) settleCheckupLine(l *CheckupLine, result CheckupResult, cause, detail string) {
	l.Result, l.Cause, l.Detail, l.At = result, cause, detail, c.at()
	key := checkupFailuresKey().Text(l.Key)
	switch result {
	case CheckupPassed:
		c.Delete(key)
	case CheckupFailed:
		failure := *l
		if first, there := kv.Get[CheckupLine](c, key); there {
			failure.At = first.At
		}
		c.Save(key, failure)
	}
}

// saveCheckup stores a checkup, and ends it when no line is pending.
func (c *change) saveCheckup(x Checkup) {
	if !x.Running() && x.Ended == 0 {
		x.Ended = c.at()
		how := "中止"
		if x.Stopped == "" {
			how = "结束"
			c.forgetRemovedFailures(x)
		}
		c.logCheckup(x, fmt.Sprintf("%s：合格 %d 项，不合格 %d 项，未证实 %d 项。", how,
			x.Count(CheckupPassed), x.Count(CheckupFailed), x.Count(CheckupUnproved)))
	}
	c.Save(checkupSheetsKey().U64(x.Serial), x)
}

// forgetRemovedFailures drops the failures of things that the site no longer has. Only a sheet to which every
// node has added its lines can tell.
func (c *change) forgetRemovedFailures(x Checkup) {
	for _, l := range x.Lines {
		if x.Omitted > 0 || (l.Key == CheckupNodeLine(l.Node).Key && l.Result != CheckupPassed) {
			return
		}
	}
	for _, l := range kv.List[CheckupLine](c, checkupFailuresKey()) {
		if x.Line(l.Key) == nil {
			c.Delete(checkupFailuresKey().Text(l.Key))
		}
	}
}

func (c *change) logCheckup(x Checkup, text string) {
	c.saveEntry(Entry{ID: c.opID("checkup"), Kind: NoteEntry, Text: fmt.Sprintf("第 %d 次汛前检查%s", x.Serial, text)})
}
