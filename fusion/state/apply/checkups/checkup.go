package checkups

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A checkup tests a site's equipment before the flood season. Its sheet has a line for each thing that is probed.
// Nodes add pending lines and then report their results; the checkup ends when no line is pending. A line is
// "unproved" if the probe neither passed nor failed. Failures are also kept in a list that outlasts the sheet.

func beginCheckup(c *apply.Change, s state.CheckupStart) error {
	c.Target = c.Cmd.ID.String()
	last := state.LastCheckup(c)
	if last.Running() {
		return refuse.Conflict("checkup_running", "a checkup is under way")
	}
	if len(s.Nodes) == 0 || len(s.Nodes) > state.MaxCheckupLines {
		return refuse.Bad("bad_checkup", "a checkup has 1 to %d nodes", state.MaxCheckupLines)
	}
	x := state.Checkup{ID: c.Cmd.ID, Serial: last.Serial + 1, By: c.Cmd.By, Node: s.Nodes[0], Began: c.At()}
	for _, node := range s.Nodes {
		x.Lines = append(x.Lines, state.CheckupNodeLine(node))
	}
	if x.Serial > state.MaxCheckups {
		c.Delete(state.CheckupSheetsKey().U64(x.Serial - state.MaxCheckups))
	}
	c.Save(state.CheckupSerialKey(), x.Serial)
	// "… has begun. The duty telephones and radios will get test calls."
	logCheckup(c, x, "开始，将试呼值班电话和电台。")
	saveCheckup(c, x)
	return nil
}

func runningCheckup(c *apply.Change, id fusion.ID) (state.Checkup, error) {
	c.Target = id.String()
	x := state.LastCheckup(c)
	if x.ID != id || !x.Running() {
		return x, refuse.Conflict("checkup_over", "this checkup isn't under way")
	}
	return x, nil
}

// reportCheckup adds a node's pending lines to the sheet, and records the results of its finished lines.
func reportCheckup(c *apply.Change, r state.CheckupReport) error {
	x, err := runningCheckup(c, r.ID)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(r.Lines, state.CheckupLine.Invalid) {
		return refuse.Bad("bad_checkup", "a line has a key, a result, and texts of at most %d octets", state.MaxCheckupText)
	}
	for _, l := range r.Lines {
		switch known := x.Line(l.Key); {
		case l.Result != state.CheckupPending:
			if known != nil && known.Result == state.CheckupPending {
				settleCheckupLine(c, known, l.Result, l.Cause, l.Detail)
			}
		case known != nil: // another node probes it
		case len(x.Lines) < state.MaxCheckupLines:
			x.Lines = append(x.Lines, l)
		default:
			x.Omitted++
		}
	}
	saveCheckup(c, x)
	return nil
}

func stopCheckup(c *apply.Change, s state.CheckupStop) error {
	x, err := runningCheckup(c, s.ID)
	if err != nil {
		return err
	}
	if err := state.CheckName("cause", s.Cause); err != nil {
		return err
	}
	x.Stopped = s.Cause
	for i, l := range x.Lines {
		if l.Result == state.CheckupPending {
			settleCheckupLine(c, &x.Lines[i], state.CheckupUnproved, s.Cause, "")
		}
	}
	saveCheckup(c, x)
	return nil
}

// confirmCheckup lets an unproved line pass, because a person has witnessed that it works.
func confirmCheckup(c *apply.Change, q state.CheckupConfirmation) error {
	c.Target = q.ID.String()
	x := state.LastCheckup(c)
	l := x.Line(q.Key)
	if x.ID != q.ID || l == nil || l.Result != state.CheckupUnproved {
		return refuse.Conflict("checkup_not_unproved", "only an unproved line of the last checkup can be confirmed")
	}
	if state.Blank(q.Note) || len(q.Note) > state.MaxCheckupText {
		return refuse.Bad("checkup_note", "write who confirmed it, in at most %d octets", state.MaxCheckupText)
	}
	c.Target = l.Key
	settleCheckupLine(c, l, state.CheckupPassed, "witnessed", c.Cmd.By+"："+fusion.Label(q.Note, state.MaxCheckupText))
	// "… has passed, as a person has verified."
	logCheckup(c, x, fmt.Sprintf("：%s 经人工核实合格（%s）。", l.Name, l.Detail))
	saveCheckup(c, x)
	return nil
}

// settleCheckupLine gives a line its result, and keeps the list of failures.
func settleCheckupLine(c *apply.Change, l *state.CheckupLine, result state.CheckupResult, cause, detail string) {
	l.Result, l.Cause, l.Detail, l.At = result, cause, detail, c.At()
	key := state.CheckupFailuresKey().Text(l.Key)
	switch result {
	case state.CheckupPassed:
		c.Delete(key)
	case state.CheckupFailed:
		failure := *l
		if first, there := kv.Get[state.CheckupLine](c, key); there {
			failure.At = first.At
		}
		c.Save(key, failure)
	}
}

// saveCheckup stores a checkup, and ends it when no line is pending.
func saveCheckup(c *apply.Change, x state.Checkup) {
	if !x.Running() && x.Ended == 0 {
		x.Ended = c.At()
		how := "中止" // "stopped"
		if x.Stopped == "" {
			how = "结束" // "finished"
			forgetRemovedFailures(c, x)
		}
		// The text counts the lines that have passed, have failed and are unproved.
		logCheckup(c, x, fmt.Sprintf("%s：合格 %d 项，不合格 %d 项，未证实 %d 项。", how,
			x.Count(state.CheckupPassed), x.Count(state.CheckupFailed), x.Count(state.CheckupUnproved)))
	}
	c.Save(state.CheckupSheetsKey().U64(x.Serial), x)
}

// forgetRemovedFailures drops the failures of things that the site no longer has. Only a sheet to which every
// node has added its lines can tell.
func forgetRemovedFailures(c *apply.Change, x state.Checkup) {
	for _, l := range x.Lines {
		nodeDidNotPass := l.Key == state.CheckupNodeLine(l.Node).Key && l.Result != state.CheckupPassed
		if x.Omitted > 0 || nodeDidNotPass {
			return
		}
	}
	for _, l := range kv.List[state.CheckupLine](c, state.CheckupFailuresKey()) {
		if x.Line(l.Key) == nil {
			c.Delete(state.CheckupFailuresKey().Text(l.Key))
		}
	}
}

// logCheckup writes "Pre-flood-season checkup number …" and a text into the duty log.
func logCheckup(c *apply.Change, x state.Checkup, text string) {
	c.SaveEntry(state.Entry{ID: c.OpID("checkup"), Kind: state.NoteEntry, Text: fmt.Sprintf("第 %d 次汛前检查%s", x.Serial, text)})
}
