package api

import (
	"bytes"
	"context"
	"io"
	"maps"
	"mime"
	"net/http"
	"path"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// importRoutes serves imports of people from lists.
type importRoutes struct {
	base
	importRules *enrolment.Imports
	machine     *apply.Machine
	lines       func() Lines
	hasher      *identity.Hasher
	masks       *dispatch.Masks
	tasks       *jobs.Group
	imports     *imports
}

func (s *importRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /imports", handler: answer(s.listImports),
				summary: "The imports that are under way, and those whose account sheets aren't printed yet."},
			{pattern: "POST /imports", handler: upload(mediaOctets, answer(s.uploadList)),
				limit: maxList, timeout: uploadTimeout, query: "name",
				summary: "Upload a list of people: CSV or .xlsx, with up to 100,000 rows. It is checked in the " +
					"background, but not imported yet."},
			{pattern: "GET /imports/{id}", handler: answer(s.getImport),
				summary: "The progress of an import."},
			{pattern: "DELETE /imports/{id}", handler: answer(s.dropImport),
				summary: "Stop an import, or discard its list. Rows that were imported stay."},
			{pattern: "GET /imports/{id}/rows", handler: answer(s.listImportRows), query: "wrong cursor limit",
				summary: "The rows of a list, each with its result. `wrong=1` gives only rows with an error or a " +
					"warning."},
			{pattern: "POST /imports/{id}/groups", handler: withKey(s, s.addImportGroups),
				right: identity.AdminObjects, limit: 1 << 10,
				summary: "Create the `missing_groups` of a checked list, which is then checked again."},
			{pattern: "POST /imports/{id}/start", handler: answer(s.startImport), limit: 1 << 10,
				summary: "Import a checked list in the background."},
			{pattern: "GET /imports/{id}/sheets", handler: answer(s.listSheets), query: "cursor limit",
				summary: "The account sheets of an import, with passwords. They can be fetched until they are marked " +
					"as printed."},
			{pattern: "POST /imports/{id}/printed", handler: answer(s.markSheetsPrinted), limit: 1 << 10,
				summary: "Mark the account sheets as printed. Their passwords can't be fetched again."},
			{pattern: "POST /import", handler: upload("text/csv", answer(s.importNow)),
				limit: maxImport, timeout: importTimeout, query: "check own",
				summary: "Import units, contacts, users, extensions and memberships from a CSV file. Nothing is " +
					"imported if a row is wrong, or with `check=1`. A row without a number means the person of that " +
					"name, or a new one. `own=1` imports the parts that you have the right to change, and names " +
					"those left to another administrator."},
		},
		sweep: s.imports.sweep,
		stop:  s.imports.stopAll,
	}
}

const (
	maxPeople = 100_000
	maxList   = 32 << 20 // octets of the file
	// maxLists is how many lists a node keeps in memory. One with 100,000 people takes some 30 MB.
	maxLists           = 3
	idleListTTL        = time.Hour        // for a list that nobody asks for
	finishedListTTL    = 10 * time.Minute // for a list that is imported or refused
	importStallTimeout = 30 * time.Second // another node's import counts as stopped after so long without progress
)

// imports holds the uploaded lists of people that this node has in memory, one job for each list.
type imports struct {
	mu             sync.Mutex
	jobs           map[fusion.ID]*importJob
	sheets         map[fusion.ID]sheetCount // a cache of how many account sheets of each import are unprinted
	activeLists    int                      // lists being read or imported
	usualGCPercent int
}

func newImports() *imports {
	return &imports{jobs: make(map[fusion.ID]*importJob), sheets: make(map[fusion.ID]sheetCount)}
}

// importGCPercent is the garbage collector's percentage while a list is read or imported.
const importGCPercent = 50

// lowerGCPercent makes the garbage collector run more often until restore is called. A long list makes
// gigabytes of garbage, and small machines run other programs too.
func (m *imports) lowerGCPercent() (restore func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.activeLists++
	if m.activeLists == 1 {
		m.usualGCPercent = debug.SetGCPercent(importGCPercent)
	}
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.activeLists--
		if m.activeLists == 0 {
			debug.SetGCPercent(m.usualGCPercent)
		}
	}
}

func (m *imports) find(id fusion.ID) *importJob {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.jobs[id]
}

// states gives the state of all jobs.
func (m *imports) states() map[fusion.ID]wire.Import {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make(map[fusion.ID]wire.Import, len(m.jobs))
	for id, j := range m.jobs {
		all[id] = j.state()
	}
	return all
}

// add adds a job. It drops the same user's lists that aren't being imported, and all that are finished or
// long unused.
func (m *imports) add(j *importJob) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dropMatching(func(old *importJob) bool {
		now := j.lastUsed // the new job was made just now
		return old.info.By == j.info.By || old.finished() || now.Sub(old.lastUsed) > idleListTTL
	})
	if len(m.jobs) >= maxLists {
		return fusion.E(fusion.Busy, "imports_busy", "%d lists are being imported: try again later", maxLists)
	}
	m.jobs[j.info.ID] = j
	return nil
}

// dropMatching drops the matching lists, unless they are being imported. m.mu is held.
func (m *imports) dropMatching(match func(*importJob) bool) {
	for id, j := range m.jobs {
		j.mu.Lock()
		droppable := !isImporting(j.info) && match(j)
		j.mu.Unlock()
		if droppable {
			j.stop()
			delete(m.jobs, id)
		}
	}
}

// sweep drops lists that nobody has asked for in a while.
func (m *imports) sweep(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dropMatching(func(j *importJob) bool {
		age := now.Sub(j.lastUsed)
		return age > idleListTTL || (age > finishedListTTL && j.finished())
	})
	maps.DeleteFunc(m.sheets, func(_ fusion.ID, n sheetCount) bool { return now.Sub(n.at) > sheetCountTTL })
}

// drop drops a list. If it is being imported, the import stops, but the list stays to show its progress.
func (m *imports) drop(id fusion.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	j := m.jobs[id]
	if j == nil {
		return
	}
	if !isImporting(j.state()) {
		delete(m.jobs, id)
	}
	j.stop()
}

// isImporting reports whether a list is being imported.
func isImporting(i wire.Import) bool { return i.State == "running" || i.State == "waiting" }

// stopAll stops all imports because the node stops.
func (m *imports) stopAll() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, j := range m.jobs {
		j.stop()
	}
}

// uploadList receives a list and checks it in the background. Only startImport imports it.
func (s *importRoutes) uploadList(r *http.Request) (wire.Import, error) {
	c := actorOf(r)
	if err := mayImport(c); err != nil {
		return wire.Import{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return wire.Import{}, err
	}
	if j := s.imports.find(id); j != nil { // a repeated request
		return j.state(), nil
	}
	var file bytes.Buffer
	if r.ContentLength > 0 && r.ContentLength <= maxList {
		file.Grow(int(r.ContentLength) + bytes.MinRead)
	}
	if _, err := io.Copy(&file, r.Body); err != nil {
		return wire.Import{}, readError(err)
	}
	j := &importJob{routes: s, caller: c, lastUsed: s.now(), outcomes: make(map[string]*wire.ImportRow),
		missingGroups: make(map[string]bool)}
	j.info = wire.Import{ID: id, Name: fileName(r), By: c.User.Name, At: state.Millis(s.now().UnixMilli()), State: "reading"}
	j.ctx, j.stop = context.WithCancel(context.WithoutCancel(r.Context()))
	if err := s.imports.add(j); err != nil {
		return wire.Import{}, err
	}
	if !s.tasks.Go(func() { j.check(file.Bytes()) }) {
		return wire.Import{}, fusion.E(fusion.Busy, "shutting_down", "this node stops")
	}
	return j.state(), nil
}

// fileName gives the name of the list's file without folders, at most its last 40 characters.
func fileName(r *http.Request) string {
	q := query{r: r}
	name := []rune(path.Base(strings.ReplaceAll(input.Visible(q.text("name")), "\\", "/")))
	return string(name[max(0, len(name)-40):])
}

// findImport finds an import at this node or in the record. The job is nil unless this node has the list.
func (s *importRoutes) findImport(r *http.Request) (*importJob, wire.Import, error) {
	if err := mayImport(actorOf(r)); err != nil {
		return nil, wire.Import{}, err
	}
	id, err := pathID(r, "id")
	if err != nil {
		return nil, wire.Import{}, err
	}
	all, err := s.allImports(actorOf(r), id)
	if err != nil {
		return nil, wire.Import{}, err
	}
	i := slices.IndexFunc(all, func(x wire.Import) bool { return x.ID == id })
	if i < 0 {
		return nil, wire.Import{}, fusion.E(fusion.NotFound, "import_unknown",
			"there is no such import here; until it is started, a list is only at the node that received it")
	}
	j := s.imports.find(id)
	if j != nil {
		j.change(func(*wire.Import) { j.lastUsed = s.now() })
	}
	return j, all[i], nil
}

// allImports lists the imports in the record and this node's lists, the newest first. If onlyID isn't zero,
// the record's other imports are skipped, and its account sheets are counted without the cache.
func (s *importRoutes) allImports(c *dispatch.Actor, onlyID fusion.ID) ([]wire.Import, error) {
	onlyOne := !onlyID.IsZero()
	// Read the jobs before the record: if a job has ended by now, the record has all its account sheets.
	local := s.imports.states()
	known := make(map[fusion.ID]wire.Import)
	err := s.record.View(func(v *state.View) error {
		all, err := v.PeopleImports()
		for _, x := range all {
			if err != nil {
				return err
			}
			if onlyOne && x.ID != onlyID {
				continue
			}
			i := s.importOf(x)
			if !isImporting(i) { // sheets can be printed only after the import
				i.Sheets, err = s.sheetsFor(v, c, x.ID, onlyOne)
			}
			known[x.ID] = i
		}
		return err
	})
	for id, i := range local { // a job's own state replaces the record's, but lacks the count of sheets
		i.Sheets = known[id].Sheets
		known[id] = i
	}
	return slices.SortedFunc(maps.Values(known), func(a, b wire.Import) int { return int(b.At - a.At) }), err
}

// importOf describes an import from the record. The node that ran it may have died.
func (s *importRoutes) importOf(x state.PeopleImport) wire.Import {
	i := wire.Import{ID: x.ID, Name: x.Name, By: x.By, At: x.At, State: "done", Rows: x.Rows, Done: x.Done, Errors: x.Failed}
	if !x.Ended {
		i.State = "running"
		sinceProgress := s.now().UnixMilli() - int64(x.Last)
		if sinceProgress > importStallTimeout.Milliseconds() {
			i.State = "stopped"
		}
	}
	return i
}

func (s *importRoutes) listImports(r *http.Request) (page[wire.Import], error) {
	if err := mayImport(actorOf(r)); err != nil {
		return page[wire.Import]{}, err
	}
	all, err := s.allImports(actorOf(r), fusion.ID{})
	return pageOf(all), err
}

func (s *importRoutes) getImport(r *http.Request) (wire.Import, error) {
	_, info, err := s.findImport(r)
	return info, err
}

// localImport finds an import whose list is at this node.
func (s *importRoutes) localImport(r *http.Request) (*importJob, error) {
	j, info, err := s.findImport(r)
	if err == nil && j == nil {
		err = fusion.E(fusion.NotFound, "list_gone", "the list %q is at no node any more: choose the file again", info.Name)
	}
	return j, err
}

// startImport imports a checked list in the background.
func (s *importRoutes) startImport(r *http.Request) (wire.Import, error) {
	j, err := s.localImport(r)
	if err != nil {
		return wire.Import{}, err
	}
	if err := j.begin(actorOf(r)); err != nil {
		return wire.Import{}, err
	}
	return j.state(), nil
}

// dropImport stops an import, or drops a list that isn't being imported.
func (s *importRoutes) dropImport(r *http.Request) (empty, error) {
	j, err := s.localImport(r)
	if err != nil {
		return empty{}, err
	}
	s.imports.drop(j.info.ID)
	return empty{}, nil
}

// listImportRows gives rows of a list. With wrong=1 it gives only those with an error or a warning.
func (s *importRoutes) listImportRows(r *http.Request) (page[wire.ImportLine], error) {
	j, err := s.localImport(r)
	if err != nil {
		return page[wire.ImportLine]{}, err
	}
	q := query{r: r}
	after, limit, onlyWrong := int(q.integer("cursor")), q.limit(), q.flag("wrong")
	if q.err != nil {
		return page[wire.ImportLine]{}, q.err
	}
	out := page[wire.ImportLine]{Items: []wire.ImportLine{}}
	j.mu.Lock()
	defer j.mu.Unlock()
	for i, row := range j.rows {
		if i < after {
			continue
		}
		if onlyWrong && row.outcome.Error == "" && len(row.outcome.Warnings) == 0 {
			continue
		}
		if len(out.Items) == limit {
			out.Next = strconv.Itoa(i)
			break
		}
		out.Items = append(out.Items, j.row(i))
	}
	return out, nil
}

const (
	maxImport     = 2 << 20 // octets
	maxRows       = 2000
	importTimeout = 5 * time.Minute
	uploadTimeout = 15 * time.Minute // enough for 50 MB at 512 kbit/s
	// downloadTimeout and exportTimeout limit how long a slow client may take for a file.
	downloadTimeout = 30 * time.Minute
	exportTimeout   = time.Hour
)

// importNow imports a list and answers when it is in the record. startImport imports larger ones in the
// background.
func (s *importRoutes) importNow(r *http.Request) (wire.ImportReply, error) {
	c := actorOf(r)
	if err := mayImport(c); err != nil {
		return wire.ImportReply{}, err
	}
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || (kind != "text/csv" && kind != workbookType) {
		return wire.ImportReply{}, bad("bad_content_type", "the Content-Type must be text/csv or %s", workbookType)
	}
	id, err := s.requestID(r)
	if err == nil {
		err = s.importRules.CheckKeyUnused(id)
	}
	if err != nil {
		return wire.ImportReply{}, err
	}
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return wire.ImportReply{}, readError(err)
	}
	list, err := roster.Read(file, maxRows, func(int) {}) // nobody watches the progress
	if err != nil {
		return wire.ImportReply{}, err
	}
	if len(list.Ignored) > 0 {
		return wire.ImportReply{}, bad("unknown_column",
			"no column %q; there are number, name, kind, org, department, "+
				"duty, mobile, user, roles, extension, class, groups, division, deputy, superior",
			input.Excerpt(list.Ignored[0]))
	}
	q := query{r: r}
	im := s.newImport(c, id, list)
	im.OwnParts = q.flag("own") // skip the parts of a row that the caller may not change, and don't refuse them
	return s.importRows(r.Context(), c, im, q.flag("check"))
}

const workbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

func mayImport(c *dispatch.Actor) error {
	if !c.May(identity.AdminObjects) && !c.May(identity.AdminUsers) {
		return dispatch.Lacks(identity.AdminObjects)
	}
	return nil
}

// importRows checks a list, and imports it if nothing is wrong.
func (s *importRoutes) importRows(
	ctx context.Context, c *dispatch.Actor, im roster.Import, checkOnly bool,
) (out wire.ImportReply, err error) {
	collect := func(results []roster.Result) {
		for _, x := range results {
			out.Rows = append(out.Rows, x.Row)
			if x.Row.Error != "" {
				out.Errors++
			}
		}
	}
	// A check isn't audited, so it must not reveal the passwords of an earlier import.
	collectRedacted := func(results []roster.Result) {
		for i := range results {
			results[i].Row.Password, results[i].Row.Secret = "", ""
		}
		collect(results)
	}
	out.Rows, out.Omitted = []wire.ImportRow{}, im.List.Omitted()
	if err := im.Check(ctx, collectRedacted); err != nil || out.Errors > 0 || checkOnly {
		return out, err
	}
	out = wire.ImportReply{Rows: []wire.ImportRow{}, Applied: true, Omitted: out.Omitted}
	err = im.Apply(ctx, nil, collect)
	s.audit.Action(c, "import", "", "")
	return out, err
}

// newImport prepares the import of a list in a caller's name.
func (s *importRoutes) newImport(c *dispatch.Actor, id fusion.ID, list *roster.List) roster.Import {
	return roster.Import{
		Server: roster.Server{
			Record: s.record, Machine: s.machine, Emergency: s.lines().Emergency, Classes: s.lines().Classes,
			Password: s.importRules.Password, Hash: s.hasher.HashMade, Fault: wireFault, Mask: s.masks.ShownNumber,
		},
		ID: id, List: list,
		Administrator: func(v *state.View) (roster.Administrator, error) { return s.administratorNow(v, c) },
	}
}

// administrator is a caller as a roster.Administrator.
type administrator struct {
	routes *importRoutes
	caller *dispatch.Actor
}

// administratorNow gives the caller with its user's present rights.
func (s *importRoutes) administratorNow(v *state.View, c *dispatch.Actor) (administrator, error) {
	current := *c
	var err error
	current.User, current.Unit, err = dispatch.AccountOf(v, c.User.Name)
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return administrator{}, err
	}
	current.Rights = identity.RightsOf(current.User.Roles)
	if err != nil || current.User.Disabled || current.Unit.Revoked {
		current.Rights = nil
	}
	return administrator{s, &current}, mayImport(&current)
}

func (a administrator) May(r identity.Right) bool { return a.caller.May(r) }

func (a administrator) Need(r identity.Right) error { return a.caller.Need(r) }

func (a administrator) MayGiveRoles(u state.User, site state.Site) error {
	return account.CheckOwnRoles(a.caller, u, site)
}

func (a administrator) Command(id fusion.ID, t command.Type, payload any) (command.Command, error) {
	return a.routes.commit.Command(a.caller, id, t, payload)
}
