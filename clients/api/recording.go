package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// recordingRoutes serves recorded pictures.
type recordingRoutes struct {
	base
	recordings Recordings
	archive    *recordingArchive
	forwarder  *forwarder
	cameras    *calls.Cameras
}

func (s *recordingRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /video/sources/{id}/record", handler: s.forwarder.atSource(withID(s.recordState)),
				summary: "Whether a source is being recorded at its node."},
			{pattern: "POST /video/sources/{id}/record", handler: s.forwarder.atSource(s.recordSource(true)),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Record a source from now on, also after a restart. It has no effect on a source that is " +
					"always recorded."},
			{pattern: "DELETE /video/sources/{id}/record", handler: s.forwarder.atSource(s.recordSource(false)),
				right:   identity.TalkAnywhere,
				summary: "Stop recording a source."},
			{pattern: "GET /video/recordings", handler: answer(s.listRecordings),
				query: "source calls from to limit cursor",
				summary: "The video recordings at all nodes of the site, the newest first. Each can be played as one " +
					"file. With `calls=1`, only those of video calls."},
			{pattern: "GET /video/recordings/{source}/file",
				handler: s.forwarder.atNode(download("video/mp4", s.recordingFile)),
				timeout: downloadTimeout, query: "from to node",
				summary: "A recording as MP4, beginning at a key frame. It has the same clock as talk bursts: second " +
					"10 of the file is 10 s after `from`. Range requests work."},
			{pattern: "GET /video/recordings/{source}/turns", handler: s.forwarder.atNode(answer(s.recordingTurns)),
				query: "from to node groups",
				summary: "The talk bursts during a recording, in the source's groups or in `groups`. Each has its " +
					"time in the file with the same `from` and `to`."},
			{pattern: "POST /video/recordings/{source}/keep", handler: s.forwarder.atNode(withReader(s.keepRecording)),
				right: identity.Export, limit: 1 << 10, query: "node",
				summary: "Protect a period of a recording from deletion by age, or end that."},
		},
	}
}

// Recordings are the pictures that this node has recorded (package recorder).
type Recordings interface {
	// Record begins or ends recording a source.
	Record(source fusion.ID, on bool) error
	Recording(source fusion.ID) (now, asked bool) // it is being recorded; somebody asked for that with Record
	Sources() []video.Info
	Source(fusion.ID) (info video.Info, recorded bool)
	Spans(source fusion.ID, from, to time.Time) []recorder.Span
	Open(source fusion.ID, from, to time.Time) (*recorder.Clip, error)
	Keep(source fusion.ID, from, to time.Time, keep bool) error
	// Fetch copies a recording from a camera's own device into these, and gives the part that is being
	// copied.
	Fetch(ctx context.Context, src *video.Source, c video.Clip) (video.Clip, error)
	Age() time.Duration // after which recordings are deleted; 0: never
}

// seesRecording reports whether the caller may see recorded pictures of a source.
func seesRecording(vis *visibility, i video.Info) bool {
	return vis.SeesAll() || vis.IsOwn(i.Unit) || (vis.HearsAny(i.Groups) && !vis.Unit.SelfNamed)
}

func (s *recordingRoutes) recordSource(on bool) handler {
	return withID(func(r *http.Request, id fusion.ID) (empty, error) {
		if on {
			if err := s.recordable(actorOf(r), id); err != nil {
				return empty{}, err
			}
		}
		if err := s.recordings.Record(id, on); err != nil {
			return empty{}, err
		}
		s.audit.Action(actorOf(r), "record_pictures", id.String(), strconv.FormatBool(on))
		return empty{}, nil
	})
}

func (s *recordingRoutes) recordState(r *http.Request, id fusion.ID) (wire.RecordState, error) {
	if err := s.recordable(actorOf(r), id); err != nil {
		return wire.RecordState{}, err
	}
	var st wire.RecordState
	st.Now, st.Asked = s.recordings.Recording(id)
	return st, nil
}

// recordable checks that the caller may watch a source. It may be offline if this node has recorded it
// before.
func (s *recordingRoutes) recordable(c *dispatch.Actor, id fusion.ID) error {
	_, err := viewAs(s, c, func(_ *state.View, vis *visibility) (bool, error) {
		if info, recorded := s.recordings.Source(id); recorded && seesRecording(vis, info) {
			return true, nil
		}
		_, err := s.cameras.Source(vis, id)
		return err == nil, err
	})
	return err
}

// listRecordings lists the recordings of one source, or of all that the caller may see.
func (s *recordingRoutes) listRecordings(r *http.Request) (wire.VideoRecordings, error) {
	q := query{r: r}
	from, to := time.UnixMilli(q.integer("from")), time.UnixMilli(q.integer("to"))
	before, limit := q.millis("cursor"), int(min(q.integer("limit"), maxRecordingsPerPage))
	onlyCalls := q.flag("calls")
	var onlySource fusion.ID
	if q.text("source") != "" {
		onlySource = q.id("source")
	}
	if q.err != nil {
		return wire.VideoRecordings{}, q.err
	}
	if to.UnixMilli() == 0 {
		to = s.now().Add(time.Minute)
	}
	seen, err := viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) ([]video.Info, error) {
		return dispatch.Filter(s.recordings.Sources(), seenWith(vis, seesRecording)), nil
	})
	if err != nil {
		return wire.VideoRecordings{}, err
	}
	all := s.archive.recordedElsewhere(r, r.URL.Query())
	for _, info := range seen {
		if (onlySource.IsZero() || info.ID == onlySource) && (!onlyCalls || info.Kind == video.Call) {
			all.list = append(all.list, s.archive.recordedHere(info, from, to)...)
		}
	}
	return all.page(before, cmp.Or(limit, maxRecordingsPerPage)), nil
}

// requestedRecording reads the source and the time in a request for a recording, and checks that the caller
// may see it.
func (s *recordingRoutes) requestedRecording(r *http.Request) (info video.Info, from, to time.Time, err error) {
	id, err := pathID(r, "source")
	if err != nil {
		return info, from, to, err
	}
	q := query{r: r}
	from, to = time.UnixMilli(q.integer("from")), time.UnixMilli(q.integer("to"))
	if q.err != nil {
		return info, from, to, q.err
	}
	_, err = viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) (bool, error) {
		var recorded bool
		if info, recorded = s.recordings.Source(id); !recorded || !seesRecording(vis, info) {
			return false, fusion.E(fusion.NotFound, "nothing_recorded", "there is no recording of this source")
		}
		return true, nil
	})
	return info, from, to, err
}

// growingWithin: a recording that ends less than this long ago may still be growing.
const growingWithin = 30 * time.Second

// recordingFile gives a recording as one MP4 file, in any range. If the recording still grows, it redirects
// to an address with an end, so that all ranges belong to the same file.
func (s *recordingRoutes) recordingFile(w http.ResponseWriter, r *http.Request) error {
	info, from, to, err := s.requestedRecording(r)
	if err != nil {
		return err
	}
	openEnded := to.UnixMilli() == 0
	if openEnded {
		to = s.now().Add(time.Minute)
	}
	clip, err := s.recordings.Open(info.ID, from, to)
	if err != nil {
		return err
	}
	defer func() { _ = clip.Close() }()
	if to.After(clip.To) && (openEnded || s.now().Sub(clip.To) < growingWithin) {
		q := url.Values{"from": {fmt.Sprint(clip.From.UnixMilli())}, "to": {fmt.Sprint(clip.To.UnixMilli())}}
		if node := r.URL.Query().Get("node"); node != "" {
			q.Set("node", node)
		}
		at := url.URL{Path: r.URL.Path, RawQuery: q.Encode()}
		http.Redirect(w, r, at.String(), http.StatusTemporaryRedirect)
		return nil
	}
	// Audit each replay once, not each of its range requests.
	if rg := r.Header.Get("Range"); rg == "" || strings.HasPrefix(rg, "bytes=0-") {
		s.audit.Action(actorOf(r), "replay", info.Name, clip.From.UTC().Format(time.RFC3339))
	}
	h := w.Header()
	h.Set("Content-Type", "video/mp4")
	h.Set("Cache-Control", "private, max-age=3600")
	h.Set("Content-Disposition", fmt.Sprintf(`inline; filename="%s.mp4"`, clip.From.UTC().Format("20060102T150405Z")))
	h.Set("ETag", fmt.Sprintf(`"%x-%x-%x"`, clip.From.UnixMilli(), clip.To.UnixMilli(), clip.Size()))
	http.ServeContent(w, r, "", time.Time{}, clip)
	return nil
}

// keepRecording protects a recording from deletion by age, or ends that.
func (s *recordingRoutes) keepRecording(r *http.Request, read bodyReader[wire.KeepRecording]) (empty, error) {
	info, _, _, err := s.requestedRecording(r)
	if err != nil {
		return empty{}, err
	}
	var q wire.KeepRecording
	if err := read(&q); err != nil {
		return empty{}, err
	}
	from, to := time.UnixMilli(int64(q.From)), time.UnixMilli(int64(q.To))
	if err := s.recordings.Keep(info.ID, from, to, q.Keep); err != nil {
		return empty{}, err
	}
	s.audit.Action(actorOf(r), "keep_pictures", info.Name, fmt.Sprintf("from %d to %d: %t", q.From, q.To, q.Keep))
	return empty{}, nil
}

// longestTurn is how long before a recording a talk burst may have begun and still be heard in it.
const longestTurn = time.Hour

// recordingTurns lists what was said during a recording, with times in the file that has the same from and
// to. That file begins with a key frame, and only this node knows which one.
func (s *recordingRoutes) recordingTurns(r *http.Request) (wire.VideoTurns, error) {
	info, from, to, err := s.requestedRecording(r)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	groups, err := s.groupsIn(r)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	if len(groups) == 0 {
		groups = info.Groups
	}
	if to.UnixMilli() == 0 { // the request names no end
		to = s.now().Add(time.Minute)
	}
	clip, err := s.recordings.Open(info.ID, from, to)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	if err := clip.Close(); err != nil { // only the clip's times are needed
		return wire.VideoTurns{}, err
	}
	out := wire.VideoTurns{From: state.Millis(clip.From.UnixMilli()), To: state.Millis(clip.To.UnixMilli()), Items: []wire.VideoTurn{}}
	bursts, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Burst, error) {
		f := state.BurstFilter{From: out.From - state.Millis(longestTurn.Milliseconds()), To: out.To}
		return dutyroom.AllMatching(v.AllBursts(f), func(b state.Burst) bool {
			return b.Start+state.Millis(b.Duration) > out.From && dutyroom.AnyChosen(groups, b.Groups) && vis.SeesBurst(b)
		})
	})
	if err != nil {
		return wire.VideoTurns{}, err
	}
	for _, b := range slices.Backward(bursts) {
		out.Items = append(out.Items, wire.VideoTurn{AtMS: int64(b.Start - out.From), Burst: b})
	}
	return out, nil
}
