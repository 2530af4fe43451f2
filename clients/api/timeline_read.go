package api

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/fusion/timeline/export"
)

func (s *timelineRoutes) timelineOverview(r *http.Request, id fusion.ID) (timeline.Overview, error) {
	reader, err := s.timelines.Reader(id)
	if err != nil {
		return timeline.Overview{}, err
	}
	return s.overviewOf(r, reader)
}

func (s *timelineRoutes) overviewOf(r *http.Request, reader *timeline.Reader) (timeline.Overview, error) {
	o, err := reader.Overview()
	if s.signingKey != nil {
		o.Signer = export.Fingerprint(s.signingKey.Public().(ed25519.PublicKey))
	}
	s.addVideos(r, &o)
	return o, err
}

// maxFilterText limits the texts of a filter, in octets.
const maxFilterText = 256

func (q *query) timelineFilter() timeline.Filter {
	text := func(name string) string {
		if len(q.text(name)) > maxFilterText {
			q.fail(name)
		}
		return strings.TrimSpace(q.text(name))
	}
	f := timeline.Filter{Group: text("group"), Person: text("person"), Words: text("words"), Only: text("only"),
		Masked: actorOf(q.r).Masked}
	for kind := range strings.FieldsFuncSeq(text("kinds"), func(r rune) bool { return r == ',' }) {
		if f.Kinds = append(f.Kinds, timeline.Kind(kind)); !slices.Contains(timeline.Kinds(), timeline.Kind(kind)) {
			failChoice(q, "kinds", timeline.Kinds())
		}
	}
	if area := text("area"); area != "" {
		f.Area = new([4]float64)
		if _, err := fmt.Sscanf(area, "%g,%g,%g,%g", &f.Area[0], &f.Area[1], &f.Area[2], &f.Area[3]); err != nil {
			q.fail("area")
		}
	}
	if values := []string{"", "real", "exercise", "filed"}; !slices.Contains(values, f.Only) {
		failChoice(q, "only", values)
	}
	return f
}

func (s *timelineRoutes) timelineItems(r *http.Request, id fusion.ID) (timeline.Page, error) {
	q := query{r: r}
	from, limit, filter := q.millis("from"), q.limit(), q.timelineFilter()
	if q.err != nil {
		return timeline.Page{}, q.err
	}
	reader, err := s.timelines.Reader(id)
	if err != nil {
		return timeline.Page{}, err
	}
	s.audit.Reading(actorOf(r), "timeline.read", reader.Title())
	return reader.Read(r.Context(), from, limit, filter)
}

func (s *timelineRoutes) timelineScene(r *http.Request, id fusion.ID) (page[timeline.Item], error) {
	q := query{r: r}
	at := q.millis("at")
	if q.err != nil {
		return page[timeline.Item]{}, q.err
	}
	reader, err := s.timelines.Reader(id)
	if err != nil {
		return page[timeline.Item]{}, err
	}
	s.audit.Reading(actorOf(r), "timeline.read", reader.Title())
	items, err := reader.Scene(r.Context(), at)
	return pageOf(items), err
}

func (s *timelineRoutes) gatheredFile(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	reader, err := s.timelines.Reader(id)
	if err != nil {
		return err
	}
	f, err := reader.OpenFile(r.Context(), "part:"+r.PathValue("hash")+":"+r.PathValue("n"))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	s.audit.Reading(actorOf(r), "timeline.read", reader.Title())
	disposition, contentType := dispositionFor(r.URL.Query().Get("type"))
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition", disposition)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("Cache-Control", "private, max-age=3600")
	http.ServeContent(w, r, "", time.Time{}, f)
	return nil
}
