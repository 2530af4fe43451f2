package imports

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Deps are what a Service needs.
type Deps struct {
	Record state.Record
	Commit *dispatch.Committer
	Audit  *dispatch.Auditor
	Rules  *enrolment.Imports
	Server func() roster.Server // is asked for each import, since the configuration may be reloaded
	Go     func(func()) bool    // starts a goroutine, unless the node stops
	NewID  func() fusion.ID
	Now    func() time.Time
	Log    *slog.Logger
}

// Service runs one node's imports. It is safe for concurrent use.
type Service struct {
	Deps
	lists lists
}

// New makes a Service.
func New(d Deps) *Service {
	return &Service{Deps: d, lists: lists{jobs: make(map[fusion.ID]*job), sheets: make(map[fusion.ID]sheetCount)}}
}

var errStopping = fusion.E(fusion.Busy, "shutting_down", "this node stops")

// Sweep drops lists that nobody has asked for in a while.
func (s *Service) Sweep(now time.Time) { s.lists.sweep(now) }

// Stop stops all imports because the node stops.
func (s *Service) Stop() { s.lists.stopAll() }

// Upload takes a list and checks it in the background. Only Start imports it. A repeated request doesn't read
// the file again.
func (s *Service) Upload(
	ctx context.Context, c *dispatch.Actor, id fusion.ID, name string, read func() ([]byte, error),
) (wire.Import, error) {
	if err := Allowed(c); err != nil {
		return wire.Import{}, err
	}
	if j := s.lists.find(id); j != nil {
		return j.state(), nil
	}
	file, err := read()
	if err != nil {
		return wire.Import{}, err
	}
	j := &job{service: s, caller: c, lastUsed: s.Now(), outcomes: make(map[string]*wire.ImportRow),
		missingGroups: make(map[string]bool), answers: make(map[string]string)}
	j.info = wire.Import{ID: id, Name: name, By: c.User.Name, At: state.MillisOf(s.Now()), State: "reading"}
	j.ctx, j.stop = context.WithCancel(context.WithoutCancel(ctx))
	if err := s.lists.add(j); err != nil {
		return wire.Import{}, err
	}
	if !s.Go(func() { j.check(file) }) {
		return wire.Import{}, errStopping
	}
	return j.state(), nil
}

// List lists the imports in the record and this node's lists, the newest first.
func (s *Service) List(c *dispatch.Actor) ([]wire.Import, error) {
	if err := Allowed(c); err != nil {
		return nil, err
	}
	return s.allImports(c, fusion.ID{})
}

// allImports is List. If onlyID isn't zero, the record's other imports are skipped, and its account sheets are
// counted without the cache.
func (s *Service) allImports(c *dispatch.Actor, onlyID fusion.ID) ([]wire.Import, error) {
	onlyOne := !onlyID.IsZero()
	// Read the jobs before the record: if a job has ended by now, the record has all its account sheets.
	local := s.lists.states()
	known := make(map[fusion.ID]wire.Import)
	err := s.Record.View(func(v *state.View) error {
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
func (s *Service) importOf(x state.PeopleImport) wire.Import {
	i := wire.Import{ID: x.ID, Name: x.Name, By: x.By, At: x.At, State: "done", Rows: x.Rows, Done: x.Done,
		Errors: x.Failed}
	if !x.Ended {
		i.State = "running"
		sinceProgress := s.Now().UnixMilli() - int64(x.Last)
		if sinceProgress > importStallTimeout.Milliseconds() {
			i.State = "stopped"
		}
	}
	return i
}
