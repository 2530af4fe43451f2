package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// noteMissingGroups adds names to those that the list offers to create. j.mu is held.
func (j *importJob) noteMissingGroups(names []string) {
	for _, name := range names {
		if key := input.Compact(name); !j.missingGroups[key] && len(j.missingGroups) < enrolment.MaxMissingGroups {
			j.missingGroups[key] = true
			j.info.MissingGroups = append(j.info.MissingGroups, name)
		}
	}
}

// addImportGroups creates the missing groups of a list, and checks the list again.
func (s *importRoutes) addImportGroups(r *http.Request, id fusion.ID, q wire.ImportGroupsRequest) (wire.Import, error) {
	j, err := s.localImport(r)
	if err != nil {
		return wire.Import{}, err
	}
	names, people, err := j.claimMissingGroups(actorOf(r))
	if err != nil || len(names) == 0 {
		return j.state(), err
	}
	b := s.commit.Batch(actorOf(r), id)
	err = s.record.View(func(v *state.View) error {
		return s.importRules.AddGroups(v, b, names, people, q.DispatchersAssign)
	})
	if err == nil {
		err = b.Commit(r.Context())
	}
	// Check after a failure too, since the groups may have been committed anyway.
	if !s.tasks.Go(j.checkRows) {
		return wire.Import{}, fusion.E(fusion.Busy, "shutting_down", "this node stops")
	}
	return j.state(), err
}

// claimMissingGroups returns the groups to create, and the numbers of the list's people. If there are such
// groups, it discards the check's results, so a repeated request gets none.
func (j *importJob) claimMissingGroups(c *dispatch.Actor) (names []string, people []fusion.Number, _ error) {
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
