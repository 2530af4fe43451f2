package clips

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// A picture request asks for a still (Seconds is 0) or a clip of a source. Any node that has a recording of
// that time answers it. If none does, the leader films the source: it records it just for this request.

// Times of a Runner.
const (
	pollEvery = 2 * time.Second
	// Time for a node that has recorded the source to answer, before the leader has it filmed.
	leaderGrace   = 3 * time.Second
	flushDelay    = 4 * time.Second  // after this long, filmed pictures are on disk
	maxSourceWait = 90 * time.Second // how long a request may wait for its source, plus the length of the clip
	stillSpan     = 3 * time.Second  // how long to film for a still
	retryDelay    = 30 * time.Second // pause after a failure
	never         = 365 * 24 * time.Hour
)

// Recordings are this node's recordings (recorder.Recorder).
type Recordings interface {
	Source(fusion.ID) (video.Info, bool)
	Recording(source fusion.ID) (running, switchedOn bool)
	Spans(source fusion.ID, from, to time.Time) []recorder.Span
	Open(source fusion.ID, from, to time.Time) (*recorder.Clip, error)
}

// Deps are what a Runner needs.
type Deps struct {
	Site       fusion.Site // our own site
	Recordings Recordings
	Live       func(fusion.ID) (info video.Info, online bool) // a source of this site, at any node
	// Leads reports whether this node is the leader, which answers the requests that no node can serve.
	Leads      func() bool
	Requests   func() ([]state.PictureRequest, error)
	Transcoder *Transcoder // nil: pictures stay as recorded
	// Store stores a file, so that a message can refer to it.
	Store func(ctx context.Context, name, kind string, r io.Reader) (state.Attachment, error)
	// Reply answers a request and so closes it.
	Reply func(ctx context.Context, q state.PictureRequest, reply state.PictureReply) error
	Now   func() time.Time
	Log   *slog.Logger
}

// Runner serves the picture requests of one node.
type Runner struct {
	deps Deps
	wake chan struct{}

	mu      sync.Mutex
	films   map[fusion.ID]film      // by request
	retryAt map[fusion.ID]time.Time // when to try failed requests again
}

// film is the period in which a source is filmed for a request.
type film struct {
	source   fusion.ID
	from, to time.Time
}

// New makes a Runner.
func New(d Deps) *Runner {
	return &Runner{deps: d, wake: make(chan struct{}, 1), films: make(map[fusion.ID]film),
		retryAt: make(map[fusion.ID]time.Time)}
}

// Wake says that there may be a new request. It doesn't block.
func (r *Runner) Wake() { jobs.Poke(r.wake) }

// Films reports whether a source must be recorded now for a request.
func (r *Runner) Films(source fusion.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.films {
		if f.source == source {
			return true
		}
	}
	return false
}

// Run serves requests until ctx ends.
func (r *Runner) Run(ctx context.Context) error {
	tick := jobs.NewTicker(ctx, pollEvery)
	for {
		for r.Serve(ctx) { // until no request can be answered
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.Next():
		case <-r.wake:
		}
	}
}

// Serve answers the most urgent request that can be answered now, and reports whether there was one.
func (r *Runner) Serve(ctx context.Context) bool {
	open, err := r.openRequests()
	if err != nil {
		r.deps.Log.Error("requests for pictures are not read", "error", err)
		return false
	}
	for _, q := range open {
		if ctx.Err() != nil {
			return false
		}
		reply, ready := r.fetch(ctx, q)
		if !ready {
			continue
		}
		err := r.deps.Reply(ctx, q, reply)
		if err == nil || fusion.FaultOf(err) == fusion.Conflict { // a conflict means that another node was faster
			r.stopFilming(q.ID)
			return true
		}
		r.deps.Log.Warn("pictures are not sent", "request", q.ID.String(), "error", err)
		r.postpone(q.ID, retryDelayAfter(err))
	}
	return false
}

// openRequests returns our open requests that aren't postponed, the most urgent first. It also forgets the
// films and retry times of closed requests.
func (r *Runner) openRequests() ([]state.PictureRequest, error) {
	all, err := r.deps.Requests()
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(q state.PictureRequest) bool {
		return q.State != state.PicturesAsked || q.Site != r.deps.Site
	})
	slices.SortStableFunc(all, func(a, b state.PictureRequest) int {
		return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.At, b.At))
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range r.films {
		if !slices.ContainsFunc(all, func(q state.PictureRequest) bool { return q.ID == id }) {
			delete(r.films, id)
		}
	}
	for id := range r.retryAt {
		if !slices.ContainsFunc(all, func(q state.PictureRequest) bool { return q.ID == id }) {
			delete(r.retryAt, id)
		}
	}
	now := r.deps.Now()
	return slices.DeleteFunc(all, func(q state.PictureRequest) bool { return now.Before(r.retryAt[q.ID]) }), nil
}

// retryDelayAfter returns how long to wait after a reply that failed. If the record refuses it, for example
// because the group has been deleted, it will always do so.
func retryDelayAfter(err error) time.Duration {
	switch fusion.FaultOf(err) {
	case fusion.BadRequest, fusion.NotAllowed, fusion.NotFound:
		return never
	}
	return retryDelay
}

func (r *Runner) postpone(id fusion.ID, wait time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.retryAt[id] = r.deps.Now().Add(wait)
}

func (r *Runner) stopFilming(id fusion.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.films, id)
}

// fetch gets the pictures for a request. ready is false while they are still being filmed, or if another node
// may have them.
func (r *Runner) fetch(ctx context.Context, q state.PictureRequest) (reply state.PictureReply, ready bool) {
	info, online := r.deps.Live(q.Source)
	recordedInfo, recorded := r.deps.Recordings.Source(q.Source)
	if !online {
		info = recordedInfo
	}
	// Another site gets pictures only for a group that may watch the source.
	sourceKnown := online || recorded
	fromOtherSite := q.Unit.Site() != r.deps.Site
	if sourceKnown && fromOtherSite && !slices.Contains(info.Groups, q.Group) {
		return state.PictureReply{Reason: "source_not_shown"}, true
	}
	from, to, wait := r.findOrFilm(q, online)
	if wait {
		return reply, false
	}
	reason := "nothing_recorded"
	if hasPictures := !from.IsZero(); hasPictures {
		a, err := r.cut(ctx, q, info, from, to)
		switch {
		case err == nil:
			return state.PictureReply{Files: []state.Attachment{a}}, true
		case ctx.Err() != nil:
			return reply, false
		case errors.Is(err, errTooLarge):
			return state.PictureReply{Reason: "clip_too_large"}, true
		}
		r.deps.Log.Warn("pictures are not cut", "request", q.ID.String(), "source", info.Name, "error", err)
		r.postpone(q.ID, retryDelay)
		if fusion.FaultOf(err) != fusion.NotFound {
			reason = "clip_failed"
		}
	}
	// Only the leader gives up on a request, and only after it has waited long enough.
	if !r.deps.Leads() || r.age(q) < maxSourceWait+time.Duration(q.Seconds)*time.Second {
		return reply, false
	}
	if !sourceKnown {
		return state.PictureReply{Reason: "source_offline"}, true
	}
	return state.PictureReply{Reason: reason}, true
}

func (r *Runner) age(q state.PictureRequest) time.Duration {
	return r.deps.Now().Sub(time.UnixMilli(int64(q.At)))
}

// findOrFilm returns the recorded period that answers a request; from is zero if this node has none. The
// leader may then start filming. wait says that the pictures are still being recorded.
func (r *Runner) findOrFilm(q state.PictureRequest, online bool) (from, to time.Time, wait bool) {
	now := r.deps.Now()
	r.mu.Lock()
	f, filming := r.films[q.ID]
	r.mu.Unlock()
	if filming {
		if now.Before(f.to.Add(flushDelay)) {
			return from, to, true
		}
		if len(r.deps.Recordings.Spans(f.source, f.from, f.to)) > 0 {
			return f.from, f.to, false
		}
		return time.Time{}, time.Time{}, false
	}
	recording, _ := r.deps.Recordings.Recording(q.Source)
	wantsStill := q.Seconds == 0
	if wantsStill && (recording || !online) { // filming couldn't give a newer picture
		from, to = r.newest(q.Source, now)
	} else if q.Seconds > 0 {
		from = time.UnixMilli(int64(min(q.From, q.At))) // a clip begins no later than it was requested
		to = from.Add(time.Duration(q.Seconds) * time.Second)
		if recording && now.Before(to.Add(flushDelay)) {
			return from, to, true
		}
		if len(r.deps.Recordings.Spans(q.Source, from, to)) == 0 {
			from = time.Time{}
		}
	}
	nothingRecorded := from.IsZero()
	if nothingRecorded && online && r.deps.Leads() && r.age(q) >= leaderGrace {
		r.startFilming(q, now)
		return from, to, true
	}
	return from, to, false
}

// newest returns the last recorded moment of a source.
func (r *Runner) newest(source fusion.ID, now time.Time) (from, to time.Time) {
	spans := r.deps.Recordings.Spans(source, time.UnixMilli(0), now.Add(time.Minute))
	if len(spans) == 0 {
		return from, to
	}
	to = spans[len(spans)-1].To
	return to.Add(-time.Millisecond), to
}

// startFilming starts to record a source for a request.
func (r *Runner) startFilming(q state.PictureRequest, now time.Time) {
	length := max(time.Duration(q.Seconds)*time.Second, stillSpan)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.films[q.ID] = film{source: q.Source, from: now, to: now.Add(length + time.Second)}
}
