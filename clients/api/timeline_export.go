package api

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline/export"
)

func (s *timelineRoutes) exportTimeline(w http.ResponseWriter, r *http.Request) error {
	x, err := s.timelineExport(r)
	if err != nil {
		return err
	}
	leave, free := s.exports.Enter("") // one key, since all callers share the limit
	if !free {
		return fusion.E(fusion.Busy, "export_busy", "other exports are under way")
	}
	defer leave()
	c, title := actorOf(r), x.Timeline.Title()
	s.audit.Action(c, "export", title, fmt.Sprintf("from %d to %d", x.Overview.From, x.Overview.To))
	w.Header().Set("Content-Type", "application/zip")
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", x.Folder+".zip"))
	hash, err := x.Write(r.Context(), w)
	if err != nil {
		s.log.Error("export broke off", "by", c.User.Name, "error", err)
		panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
	}
	s.audit.Action(c, "timeline.export", title, "sha256:"+hash)
	return nil
}

func (s *timelineRoutes) timelineExport(r *http.Request) (x export.Export, err error) {
	if s.signingKey == nil || s.reviewPage == nil {
		return x, fusion.E(fusion.NotFound, "no_export", "this server makes no exports of reviews")
	}
	id, err := pathID(r, "id")
	if err != nil {
		return x, err
	}
	c, q := actorOf(r), query{r: r}
	x = export.Export{By: c.User.Name, Who: c.Unit.Name, At: s.now(),
		Mask: q.flag("mask") || s.masks.MasksFor(c),
		Key:  s.signingKey, Viewer: s.reviewPage}
	if x.Timeline, err = s.timelines.Reader(id); err != nil {
		return x, err
	}
	if s.library != nil {
		x.Maps = s.library
	}
	if q.flag("video") {
		x.Video = func(w io.Writer, ref string) error { return s.copyVideo(w, r, ref) }
	}
	var layersErr error
	x.Layers, layersErr = view(s, (*state.View).Layers)
	x.Overview, err = s.overviewOf(r, x.Timeline)
	name := strings.TrimSuffix(exportName(x.Overview.From, x.Overview.To), ".zip")
	x.Folder = strings.Replace(name, "guantong", "guantong_review", 1)
	return x, cmp.Or(err, layersErr)
}
