package api

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline"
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

const (
	videoPiece = state.Millis(3600e3) // a longer recording is listed in pieces, since a player loads a file's index first
	maxVideos  = 5000
)

// addVideos adds the cameras' recordings at all nodes to an overview, or names them as a gap.
func (s *timelineRoutes) addVideos(r *http.Request, o *timeline.Overview) {
	r = r.Clone(r.Context())
	r.URL.RawQuery = fmt.Sprintf("from=%d&to=%d", o.From, o.To)
	list, unreached := s.archive.allRecordedElsewhere(r)
	for _, info := range s.recordings.Sources() {
		list = append(list, s.archive.recordedHere(info, timeOf(o.From), timeOf(o.To))...)
	}
	for _, x := range list {
		for at, end := max(x.From, o.From), min(x.To, o.To); at < end; at += videoPiece {
			until := min(at+videoPiece, end)
			ref := fmt.Sprintf("video:%s:%d:%d:%s", x.Source, at, until, x.Node)
			o.Videos = append(o.Videos, timeline.Item{Key: fmt.Sprint(x.Source, " ", at, " ", x.Node), Site: o.Site,
				Kind: timeline.Picture, What: "video", At: at, Until: until, Known: at, Who: x.Name,
				Files: []timeline.File{{Name: x.Name + ".mp4", Type: "video/mp4", Ref: ref}}})
		}
	}
	slices.SortFunc(o.Videos, func(a, b timeline.Item) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Key, b.Key))
	})
	lacks := state.TimelineGap{Reason: "videos", From: o.From, To: o.To}
	if len(o.Videos) > maxVideos {
		lacks.From, o.Videos = o.Videos[maxVideos].At, o.Videos[:maxVideos]
	} else if len(unreached) == 0 {
		return
	}
	o.Gaps = append(o.Gaps, timeline.Gap{Site: o.Site, Name: o.SiteName, TimelineGap: lacks})
}

// copyVideo copies the recording that a Ref of addVideos names.
func (s *timelineRoutes) copyVideo(w io.Writer, r *http.Request, ref string) error {
	var from, to state.Millis
	parts := strings.SplitN(ref, ":", 5)
	source, err := fusion.ParseID(parts[1])
	if _, timeErr := fmt.Sscan(parts[2]+" "+parts[3], &from, &to); cmp.Or(err, timeErr) != nil {
		return cmp.Or(err, timeErr)
	}
	if node := parts[4]; node != "" && node != s.node {
		return s.archive.copyFrom(w, r, node, fmt.Sprintf("/api/v1/video/recordings/%s/file?from=%d&to=%d", source, from, to))
	}
	return s.archive.copyPictures(w, source, timeOf(from), timeOf(to))
}
