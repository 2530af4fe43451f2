package imports

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// commitTimeout limits one attempt to note the progress in the record.
const commitTimeout = 15 * time.Second

// job is an uploaded list of people in this node's memory. Its info.State goes from "reading" to
// "checked" and, when its user starts the import, through "running" (or "waiting" for a retry) to "done".
// It ends as "refused" if the list can't be used, or as "stopped" if the import breaks off.
type job struct {
	service *Service
	caller  *dispatch.Actor // the list's user, with the rights that apply
	ctx     context.Context
	stop    context.CancelFunc

	mu       sync.Mutex
	info     wire.Import
	list     *roster.List
	rows     []rowResult
	outcomes map[string]*wire.ImportRow // shared by all rows with the same result; see rowResult
	lastUsed time.Time                  // when somebody last asked for the list

	missingGroups map[string]bool   // the compact forms of info.MissingGroups
	answers       map[string]string // by the questions' IDs; they change only while the list is "checked"
}

// change changes the job's state under its lock.
func (j *job) change(f func(*wire.Import)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	f(&j.info)
}

func (j *job) state() wire.Import {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.info
}

// finished reports whether nothing more will happen to the list. j.mu is held.
func (j *job) finished() bool {
	return j.info.State == "done" || j.info.State == "refused" || j.info.State == "stopped"
}

// refuse ends the job because the whole list can't be used.
func (j *job) refuse(err error) {
	f := j.service.Server().Fault(err)
	if f.Reason == "internal" { // our own fault, not the list's
		j.service.Log.Error("import", "error", err)
	}
	j.change(func(i *wire.Import) { i.State, i.Error, i.Detail = "refused", f.Reason, f.Detail })
}

func (j *job) newImport() roster.Import {
	im := j.service.newImport(j.caller, j.info.ID, j.list)
	im.OwnParts = true // parts of a row that this user may not change are left to other administrators
	im.Again, im.Answers = j.waitToRetry, j.answers
	return im
}

// check reads the file and finds out what an import would do with each row. The sheets here are the
// worksheets of a spreadsheet, not account sheets.
func (j *job) check(file []byte) {
	defer j.service.lists.lowerGCPercent()()
	list, err := roster.Read(file, maxPeople, func(rows int) { j.change(func(i *wire.Import) { i.Rows = rows }) })
	if err != nil {
		j.refuse(err)
		return
	}
	j.change(func(i *wire.Import) {
		i.Worksheets, i.Ignored, i.Omitted = list.Sheets, list.Ignored, list.Omitted()
		if len(list.Sheets) > 0 {
			i.Sheet = list.Sheets[0]
		}
		j.list, j.rows = list, make([]rowResult, 0, list.Len())
	})
	j.checkRows()
}

// checkRows compares the list with the record.
func (j *job) checkRows() {
	defer j.service.lists.lowerGCPercent()()
	if err := j.newImport().Check(j.ctx, j.addResults); err != nil {
		j.refuse(err)
		return
	}
	j.change(func(i *wire.Import) { i.State = "checked" })
}

// rowResult is the result for a row. Rows with the same result share its text, which saves memory.
type rowResult struct {
	number  fusion.Number
	outcome *wire.ImportRow
}

func (j *job) resultOf(r *wire.ImportRow) rowResult {
	outcome := wire.ImportRow{Action: r.Action, Error: r.Error, Detail: r.Detail, Warning: r.Warning,
		Warnings: r.Warnings, Left: r.Left, Column: r.Column, Value: r.Value, Question: r.Question}
	if r.Question != nil { // no other row has the same
		return rowResult{r.Number, &outcome}
	}
	key := fmt.Sprint(outcome)
	if j.outcomes[key] == nil {
		j.outcomes[key] = &outcome
	}
	return rowResult{r.Number, j.outcomes[key]}
}

// row gives a row with its result.
func (j *job) row(i int) wire.ImportLine {
	x, v := j.list.At(i), j.rows[i]
	out := wire.ImportLine{ImportRow: *v.outcome, Cells: x.Named()}
	out.Sheet, out.Line, out.Number, out.Name = x.Sheet, x.Line, v.number, x.Name()
	return out
}

// addResults keeps the results of some rows. It keeps no passwords: they are made again for the account
// sheets.
func (j *job) addResults(results []roster.Result) {
	j.change(func(i *wire.Import) {
		for _, x := range results {
			r := &x.Row
			j.rows = append(j.rows, j.resultOf(r))
			j.noteMissingGroups(x.MissingGroups)
			i.Done++
			countIf(&i.New, r.Action == "create")
			countIf(&i.Changed, r.Action == "change")
			countIf(&i.Errors, r.Error != "")
			countIf(&i.Questions, r.Question != nil && r.Question.Answer == "")
			countIf(&i.Warned, len(r.Warnings) > 0)
			countIf(&i.Left, len(r.Left) > 0) // rows with parts that are left to another administrator
		}
	})
}

func countIf(n *int, cond bool) {
	if cond {
		*n++
	}
}

// begin starts to import a checked list, with the present rights of its user.
func (j *job) begin(c *dispatch.Actor) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.info.By != c.User.Name { // the list was checked with that user's rights
		return fusion.E(fusion.NotAllowed, "list_of_other", "%s has chosen this list", j.info.By)
	}
	if j.info.State == "reading" {
		return fusion.E(fusion.Conflict, "import_not_ready", "the list is still being checked")
	}
	if j.info.State == "checked" && j.info.Questions > 0 {
		return fusion.E(fusion.Conflict, "import_not_ready", "it isn't sure whom %d of the rows mean: read their "+
			"questions at GET /imports/{id}/rows, and answer with POST /imports/{id}/answers", j.info.Questions)
	}
	if j.info.State != "checked" || j.info.Errors > 0 {
		return fusion.E(fusion.Conflict, "import_not_ready",
			"only a list in which nothing is wrong can be imported, and once")
	}
	j.caller = c
	j.restart("running")
	if !j.service.Go(j.run) {
		return errStopping
	}
	return nil
}

// restart discards the check's results, since the next state counts the rows afresh. j.mu is held.
func (j *job) restart(next string) {
	i := &j.info
	i.State, i.MissingGroups, i.Questions = next, nil, 0
	i.Done, i.New, i.Changed, i.Errors, i.Warned, i.Left = 0, 0, 0, 0, 0, 0
	j.rows = j.rows[:0]
	clear(j.missingGroups)
}

// run imports the list. The record notes the progress, so that another node can report it if this one dies.
func (j *job) run() {
	defer j.stop()
	defer j.service.lists.lowerGCPercent()()
	defer j.change(func(*wire.Import) { j.lastUsed = j.service.Now() })
	const atBeginning, atEnd = false, true
	err := j.makeRoom() // the record keeps only a limited number of imports
	if err == nil {
		err = j.commitProgress(atBeginning)
	}
	if err != nil && j.ctx.Err() == nil { // a cancelled import isn't refused: it ends as "stopped" below
		j.refuse(err)
		return
	}
	if err == nil {
		err = j.newImport().Apply(j.ctx, j.stepCommand, j.addResults)
	}
	if err == nil {
		err = j.commitProgress(atEnd)
	}
	j.service.Audit.Action(j.caller, "import", j.info.Name, "")
	if err != nil {
		f := j.service.Server().Fault(err)
		j.change(func(i *wire.Import) { i.State, i.Error, i.Detail = "stopped", f.Reason, f.Detail })
		return
	}
	j.change(func(i *wire.Import) { i.State = "done" })
}

// commitProgress notes the import's progress in the record.
func (j *job) commitProgress(ended bool) error {
	what := "begin"
	if ended {
		what = "end"
	}
	for {
		ctx, cancel := context.WithTimeout(j.ctx, commitTimeout)
		err := j.service.Commit.Propose(ctx, j.caller, j.info.ID.Derive(what), command.PeopleImport,
			state.ImportStep{Import: j.progress(0, ended)})
		cancel()
		if err == nil || !j.waitToRetry(err) {
			return err
		}
	}
}

// progress describes the import for the record. extraRows are rows that addResults hasn't counted yet.
func (j *job) progress(extraRows int, ended bool) state.PeopleImport {
	i := j.state()
	return state.PeopleImport{ID: i.ID, Name: i.Name, Rows: i.Rows, Done: i.Done + extraRows, Failed: i.Errors,
		Ended: ended}
}

// stepCommand gives the command that records the progress after some more rows, and their account sheets.
// Rows go in batches, because each write waits for the disks of a majority.
func (j *job) stepCommand(results []roster.Result) (command.Command, error) {
	x := state.ImportStep{Import: j.progress(len(results), false)}
	for _, r := range results {
		if r.Sheet.User != "" || r.Sheet.Username != "" { // a new log-in, or a new telephone account
			x.Sheets = append(x.Sheets, r.Sheet)
		}
	}
	// The ID depends on the first row and the number of rows, so a retry is the same command.
	id := results[0].Sheet.Request.Derive(fmt.Sprint("step", len(results)))
	return j.service.Commit.Command(j.caller, id, command.PeopleImport, x)
}

// waitToRetry reports whether to try again after an error, and waits a second first. It tries again while the
// site has no quorum, is busy, or doesn't answer in time.
func (j *job) waitToRetry(err error) bool {
	fault := fusion.FaultOf(err)
	if fault != fusion.CutOff && fault != fusion.Busy && !errors.Is(err, context.DeadlineExceeded) {
		return false
	}
	j.change(func(i *wire.Import) { i.State = "waiting" })
	select {
	case <-j.ctx.Done():
		return false
	case <-time.After(time.Second):
	}
	j.change(func(i *wire.Import) { i.State = "running" })
	return true
}

// noteMissingGroups adds names to those that the list offers to create. j.mu is held.
func (j *job) noteMissingGroups(names []string) {
	for _, name := range names {
		if key := input.Compact(name); !j.missingGroups[key] && len(j.missingGroups) < enrolment.MaxMissingGroups {
			j.missingGroups[key] = true
			j.info.MissingGroups = append(j.info.MissingGroups, name)
		}
	}
}

// claimMissingGroups returns the groups to create, and the numbers of the list's people. If there are such
// groups, it discards the check's results, so a repeated request gets none.
func (j *job) claimMissingGroups(c *dispatch.Actor) (names []string, people []fusion.Number, _ error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.info.By != c.User.Name {
		return nil, nil, fusion.E(fusion.NotAllowed, "list_of_other", "%s has chosen this list", j.info.By)
	}
	names = j.info.MissingGroups
	if j.info.State != "checked" || len(names) == 0 {
		return nil, nil, nil
	}
	for _, row := range j.rows {
		people = append(people, row.number)
	}
	j.restart("reading")
	return names, people, nil
}

// answer takes the answers to the list's questions, and checks the list again. It passes over other answers.
func (j *job) answer(c *dispatch.Actor, answers map[string]string) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.info.By != c.User.Name {
		return fusion.E(fusion.NotAllowed, "list_of_other", "%s has chosen this list", j.info.By)
	}
	if j.info.State != "checked" {
		if hasAll(j.answers, answers) { // a repeated request
			return nil
		}
		return fusion.E(fusion.Conflict, "import_not_ready", "only a checked list takes answers")
	}
	for _, row := range j.rows {
		if q := row.outcome.Question; q != nil && answers[q.ID] != "" {
			j.answers[q.ID] = answers[q.ID]
		}
	}
	j.restart("reading")
	if !j.service.Go(j.checkRows) {
		return errStopping
	}
	return nil
}

func hasAll(have, wanted map[string]string) bool {
	for key, value := range wanted {
		if have[key] != value {
			return false
		}
	}
	return true
}
