package recorder

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// fetch is a recording of a camera's own device that is being copied into ours. Recorder.mu guards the first
// fields.
type fetch struct {
	source   fusion.ID // the source that plays it; zero: the device hasn't answered yet
	camera   video.Info
	from, to int64 // in ms since 1970

	// Only for the writer. The device sends faster than real time, so times follow its clock.
	begun bool
	stamp uint32 // RTP timestamp of the last picture
	at    int64  // time of the last picture, in ticks of video.ClockRate since from
}

const (
	usualRate   = 250_000       // assumed rate of a clip of unknown size, in octets a second: 2 Mbit/s
	minTimeStep = -10 * second  // between two pictures, in ticks
	maxTimeStep = 3600 * second // a longer pause means that the device's clock has jumped
)

var (
	errFetching        = fusion.E(fusion.Busy, "fetch_running", "another recording of this camera is being fetched")
	errRecordedAlready = fusion.E(fusion.Conflict, "recorded_already", "all of this is among the recordings")
)

// Fetch copies a recording of the camera's own device into ours. It takes the first part of the period that
// ours lack, and returns it. That part is protected from deletion, since it would be the oldest. Errors:
// Conflict recorded_already, Busy fetch_running, Full kept_full, and those of Source.Replay.
func (r *Recorder) Fetch(ctx context.Context, src *video.Source, c video.Clip) (video.Clip, error) {
	camera := src.Info()
	whole := c.To.Sub(c.From)
	c.From, c.To = r.missing(camera.ID, c.From, c.To)
	if !c.From.Before(c.To) {
		return c, errRecordedAlready
	}
	octets := int64(c.To.Sub(c.From).Seconds() * usualRate)
	if c.Octets > 0 {
		octets = int64(float64(c.Octets) * float64(c.To.Sub(c.From)) / float64(whole))
	}
	if _, kept := r.catalogue.totalSizes(); r.cfg.Kept > 0 && kept+octets > r.cfg.Kept {
		return c, errKeptFull
	}
	f := &fetch{camera: camera, from: c.From.UnixMilli(), to: c.To.UnixMilli()}
	r.mu.Lock()
	_, running := r.fetches[camera.ID]
	if !running {
		r.fetches[camera.ID] = f
	}
	r.mu.Unlock()
	if running {
		return c, errFetching
	}
	c.Fetch = true
	id, err := src.Replay(ctx, c)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		delete(r.fetches, camera.ID)
		return c, err
	}
	f.source = id
	return c, nil
}

// missing returns the first part of a period that a source's recordings lack, or an empty one. It begins with
// a whole second, since devices can't be asked more precisely.
func (r *Recorder) missing(id fusion.ID, from, to time.Time) (time.Time, time.Time) {
	spans := r.Spans(id, from, to)
	for _, s := range spans {
		if s.From.Sub(from).Milliseconds() > maxGapMS {
			return from, s.From
		}
		if s.To.After(from) {
			from = s.To.Add(time.Second - time.Nanosecond).Truncate(time.Second)
		}
	}
	if len(spans) > 0 && to.Sub(from).Milliseconds() <= maxGapMS {
		return to, to // the rest is too short to count as a gap
	}
	return from, to
}

// addFetchSources adds the replay sources of running fetches to want, and forgets finished fetches. r.mu is
// held.
func (r *Recorder) addFetchSources(want map[fusion.ID]bool) {
	for camera, f := range r.fetches {
		switch {
		case f.source.IsZero(): // still waiting for the device
		case r.cfg.Switch.Source(f.source) != nil:
			want[f.source] = true
		case r.captures[f.source] == nil:
			delete(r.fetches, camera)
		}
	}
}

// fetchFor returns the fetch that a source is played for, or nil. r.mu is held.
func (r *Recorder) fetchFor(source fusion.ID) *fetch {
	for _, f := range r.fetches {
		if f.source == source {
			return f
		}
	}
	return nil
}

// filmedAt returns the time at which a picture was filmed, in ms since 1970. It returns false for pictures
// after the requested period, which the device may send as well.
func (f *fetch) filmedAt(stamp uint32) (int64, bool) {
	if !f.begun {
		f.begun, f.stamp = true, stamp
	}
	step := int64(int32(stamp - f.stamp))
	if step < minTimeStep || step > maxTimeStep {
		step = frameTicks // the usual duration of one picture
	}
	f.at, f.stamp = f.at+step, stamp
	at := f.now()
	return at, at < f.to
}

// now returns when the last picture was filmed, in ms since 1970.
func (f *fetch) now() int64 { return f.from + ticksToMS(max(f.at, 0)) }
