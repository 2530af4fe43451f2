package api

import (
	"net/http"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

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
