package imports

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Import is one import, as one administrator has found it. It serves one request.
type Import struct {
	Info wire.Import

	service *Service
	caller  *dispatch.Actor
	job     *job // nil unless this node has the list
}

// Find finds an import at this node or in the record.
func (s *Service) Find(c *dispatch.Actor, id fusion.ID) (Import, error) {
	if err := Allowed(c); err != nil {
		return Import{}, err
	}
	all, err := s.allImports(c, id)
	if err != nil {
		return Import{}, err
	}
	i := slices.IndexFunc(all, func(x wire.Import) bool { return x.ID == id })
	if i < 0 {
		return Import{}, fusion.E(fusion.NotFound, "import_unknown",
			"there is no such import here; until it is started, a list is only at the node that received it")
	}
	j := s.lists.find(id)
	if j != nil {
		j.change(func(*wire.Import) { j.lastUsed = s.Now() })
	}
	return Import{Info: all[i], service: s, caller: c, job: j}, nil
}

// checkLocal fails unless this node has the list.
func (x Import) checkLocal() error {
	if x.job == nil {
		return fusion.E(fusion.NotFound, "list_gone", "the list %q is at no node any more: choose the file again",
			x.Info.Name)
	}
	return nil
}

// Start imports a checked list in the background.
func (x Import) Start() (wire.Import, error) {
	if err := x.checkLocal(); err != nil {
		return wire.Import{}, err
	}
	if err := x.job.begin(x.caller); err != nil {
		return wire.Import{}, err
	}
	return x.job.state(), nil
}

// Answer says whom the rows with a question mean, and checks the list again.
func (x Import) Answer(q wire.ImportAnswers) (wire.Import, error) {
	if err := x.checkLocal(); err != nil {
		return wire.Import{}, err
	}
	err := x.job.answer(x.caller, q.Answers)
	return x.job.state(), err
}

// Drop stops the import, or drops a list that isn't being imported.
func (x Import) Drop() error {
	if err := x.checkLocal(); err != nil {
		return err
	}
	x.service.lists.drop(x.Info.ID)
	return nil
}

// Rows gives a page of the list's rows, or of those with an error, a warning or a question. next is the following
// page's first row, or 0 after the last page.
func (x Import) Rows(first, limit int, onlyWrong bool) (rows []wire.ImportLine, next int, _ error) {
	if err := x.checkLocal(); err != nil {
		return nil, 0, err
	}
	x.job.mu.Lock()
	defer x.job.mu.Unlock()
	for i, row := range x.job.rows {
		flagged := row.outcome.Error != "" || len(row.outcome.Warnings) > 0 || row.outcome.Question != nil
		if i < first || (onlyWrong && !flagged) {
			continue
		}
		if len(rows) == limit {
			return rows, i, nil
		}
		rows = append(rows, x.job.row(i))
	}
	return rows, 0, nil
}

// AddGroups creates the list's missing groups under a request's ID, and checks the list again.
func (x Import) AddGroups(ctx context.Context, request fusion.ID, q wire.ImportGroupsRequest) (wire.Import, error) {
	if err := x.checkLocal(); err != nil {
		return wire.Import{}, err
	}
	s, j := x.service, x.job
	names, people, err := j.claimMissingGroups(x.caller)
	if err != nil || len(names) == 0 {
		return j.state(), err
	}
	b := s.Commit.Batch(x.caller, request)
	err = s.Record.View(func(v *state.View) error {
		return s.Rules.AddGroups(v, b, names, people, q.DispatchersAssign)
	})
	if err == nil {
		err = b.Commit(ctx)
	}
	// Check after a failure too, since the groups may have been committed anyway.
	if !s.Go(j.checkRows) {
		return wire.Import{}, errStopping
	}
	return j.state(), err
}
