package api

import (
	"io"
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap"
)

func (s *baseMapRoutes) appendToMap(r *http.Request, id fusion.ID) (basemap.Job, error) {
	q := query{r: r}
	offset := q.integer("offset")
	if q.err != nil {
		return basemap.Job{}, q.err
	}
	piece, err := io.ReadAll(r.Body)
	if err != nil {
		return basemap.Job{}, readError(err)
	}
	return s.library.Append(id, offset, piece)
}

func (s *baseMapRoutes) continueMapJob(r *http.Request, id fusion.ID) (basemap.Job, error) {
	if err := s.maps.MayChangeJob(actorOf(r), id); err != nil {
		return basemap.Job{}, err
	}
	q := query{r: r}
	return s.library.Continue(id, q.flag("insist"))
}
