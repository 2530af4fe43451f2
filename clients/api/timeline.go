package api

import (
	"cmp"
	"crypto/ed25519"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/fusion/timeline/export"
)

// timelineRoutes serves the reviews (复盘). Their readers have the right to see everything.
type timelineRoutes struct {
	base
	timelines  *dutyroom.Timelines
	exports    *quota.Tally
	signingKey ed25519.PrivateKey
	reviewPage fs.FS
	masks      *dispatch.Masks
	library    *basemap.Library
	archive    *recordingArchive
	recordings Recordings
	node       string
}

func (s *timelineRoutes) subject() subject {
	const all, small = identity.ReplayAll, 1 << 10
	return subject{routes: []route{
		{pattern: "GET /timelines", handler: answer(s.listTimelines), right: all,
			summary: "The timelines of reviews, the one that begins last first."},
		{pattern: "POST /timelines",
			handler: withBody(asRequest1(s, s.timelines.Open)),
			right:   all, limit: small,
			summary: "Open the timeline of an incident, a response, an exercise or a period. An existing one is returned."},
		{pattern: "GET /timelines/{id}", handler: withID(s.timelineOverview), right: all, canWait: true,
			summary: "A timeline's span, marks, cameras' recordings and gaps, and what the sites below have sent."},
		{pattern: "PUT /timelines/{id}",
			handler: withIDBody(asRequest2(s, s.timelines.Change)),
			right:   all, limit: small,
			summary: "Change a timeline's title and span."},
		{pattern: "DELETE /timelines/{id}",
			handler: withID(asActor1(noReply1(s.timelines.Drop))),
			right:   all,
			summary: "Delete a timeline with its marks and gathered copies. What happened stays in the record."},
		{pattern: "GET /timelines/{id}/items", handler: withID(s.timelineItems), right: all, canWait: true,
			query: "from limit kinds group person words area only",
			summary: "What happened from a time on. Continue at `until`, also after an empty page. `area` is " +
				"west,south,east,north; `only` is real, exercise or filed."},
		{pattern: "GET /timelines/{id}/scene", handler: withID(s.timelineScene), right: all, canWait: true, query: "at",
			summary: "The last positions and the open alerts just before a moment."},
		{pattern: "GET /timelines/{id}/figures", handler: withID(asActor1(s.timelines.Figures)),
			right: all, canWait: true,
			timeout: downloadTimeout,
			summary: "The figures of the report: times to answer and to confirm, who was missed, and outages."},
		{pattern: "GET /timelines/{id}/files/{hash}/{n}", handler: download(mediaOctets, s.gatheredFile), right: all,
			timeout: downloadTimeout, query: "type",
			summary: "A recording or an attachment that a site below has sent. Range requests work."},
		{pattern: "POST /timelines/{id}/marks",
			handler: withIDBody(asRequest2(s, noReply3(s.timelines.Mark))),
			right:   all, limit: 64 * small,
			summary: "Add a note to a moment."},
		{pattern: "DELETE /timelines/{id}/marks/{mark}", handler: withID(s.dropTimelineMark), right: all,
			summary: "Delete one's own note."},
		{pattern: "POST /timelines/{id}/gather",
			handler: withKeyAndID(s, asActor3(noReply3(s.timelines.Gather))),
			right:   all, limit: 4 * small,
			summary: "Ask sites below for their share. The question waits for a link. Their answers replace earlier ones."},
		{pattern: "PUT /timelines/{id}/clocks/{site}", handler: withIDBody(s.enterClock), right: all, limit: small,
			summary: "Enter by how many milliseconds a gathered site's clock was ahead. It replaces the measured value."},
		{pattern: "DELETE /timelines/{id}/clocks/{site}", handler: withID(s.dropEnteredClock), right: all,
			summary: "Correct a gathered site's times by the measured value again."},
		{pattern: "GET /timelines/{id}/export", handler: download("application/zip", s.exportTimeline),
			right: identity.Export, timeout: exportTimeout, query: "mask video",
			summary: "A signed ZIP whose folder opens in a browser. `mask=1` hides mobile numbers in texts; " +
				"`video=1` adds the cameras' recordings."},
	}}
}

func (s *timelineRoutes) listTimelines(*http.Request) (page[state.Timeline], error) {
	list, err := view(s, (*state.View).Timelines)
	return pageOf(list), err
}

func (s *timelineRoutes) dropTimelineMark(r *http.Request, id fusion.ID) (empty, error) {
	mark, err := pathID(r, "mark")
	if err == nil {
		_, err = s.change(r, command.TimelineMarkDrop, state.TimelineMark{Timeline: id, ID: mark})
	}
	return empty{}, err
}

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

func (s *timelineRoutes) enterClock(r *http.Request, id fusion.ID, q wire.ClockRequest) (empty, error) {
	return s.correctClock(r, state.ClockCorrection{Timeline: id, Ahead: q.Ahead})
}

func (s *timelineRoutes) dropEnteredClock(r *http.Request, id fusion.ID) (empty, error) {
	return s.correctClock(r, state.ClockCorrection{Timeline: id, Measured: true})
}

func (s *timelineRoutes) correctClock(r *http.Request, x state.ClockCorrection) (_ empty, err error) {
	x.Site, err = pathSite(r)
	if err = cmp.Or(err, s.timelines.MayChange(actorOf(r), x.Timeline)); err == nil {
		_, err = s.change(r, command.TimelineClockSet, x)
	}
	return empty{}, err
}
