package timeline

import (
	"cmp"
	"context"
	"io"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Site is what a timeline is read from.
type Site struct {
	Record state.Record
	// File opens a stored file, and Audio a burst's recording as Ogg Opus.
	File  func(ctx context.Context, hash string) (io.ReadSeekCloser, error)
	Audio func(ctx context.Context, b state.Burst) (io.ReadSeekCloser, error)
	// KeepMessages and KeepRecordings are the retention; 0: for ever.
	KeepMessages, KeepRecordings time.Duration
}

// Reader reads one timeline as it is at one moment.
type Reader struct {
	site     Site
	timeline state.Timeline
	self     state.Site
	now      Millis
	from, to Millis
	goesOn   bool // it ends now, because its subject hasn't ended
	subject  Subject
	filed    map[string]bool // the IDs of the objects of its incident
	copies   map[fusion.Site]*siteCopy
	erased   []state.ErasedPerson // whom the copies may still have
}

// Subject is the incident, response or exercise that a timeline is about.
type Subject struct {
	Title, Exercise string
	Began, Ended    Millis
	Learned         Millis // when the site learned of an incident, which may be before it was opened; 0: unknown
}

// SubjectOf looks a subject up.
func SubjectOf(v *state.View, kind state.TimelineSubject, id fusion.ID) (Subject, error) {
	switch kind {
	case state.IncidentTimeline:
		x, err := v.Incident(id)
		chain, _ := v.ReportChain(id) // an incident without reports has none
		return Subject{x.Title, x.Exercise, cmp.Or(x.Began, x.Opened), x.Closed, chain.Learned}, err
	case state.ResponseTimeline:
		x, err := v.PlanRun(id)
		return Subject{x.Name, x.Exercise, x.Started, x.Ended, 0}, err
	case state.ExerciseTimeline:
		x, err := v.Exercise(id)
		return Subject{x.Name, x.Name, x.Began, x.Ended, 0}, err
	}
	return Subject{}, nil
}

const (
	minute = Millis(60e3)
	hour   = 60 * minute
	day    = 24 * hour
)

// Open returns the reader of a stored timeline.
func (s Site) Open(id fusion.ID, now Millis) (*Reader, error) {
	r := &Reader{site: s, now: now, filed: make(map[string]bool)}
	return r, s.Record.View(func(v *state.View) (err error) {
		if r.timeline, err = v.Timeline(id); err != nil {
			return err
		}
		r.self, err = v.Site()
		return cmp.Or(err, r.readSubject(v), r.readCopies(v))
	})
}

// readSubject finds the span. A timeline outlasts its subject, and then ends at the limit.
func (r *Reader) readSubject(v *state.View) (err error) {
	t := r.timeline
	if r.subject, err = SubjectOf(v, t.Kind, t.About); err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return err
	}
	end := t.From + state.MaxTimelineSpan
	if t.To != 0 {
		end = t.To
	} else if r.subject.Ended != 0 {
		end = min(end, r.subject.Ended+minute) // the end's own messages follow it
	}
	r.from, r.to, r.goesOn = t.From, max(min(end, r.now), t.From+1), end > r.now
	if t.Kind != state.IncidentTimeline {
		return nil
	}
	r.filed[t.About.String()] = true
	items, err := v.IncidentItems(t.About)
	for _, x := range items {
		r.filed[x.Key] = true
	}
	return err
}

// Span returns the timeline's start, and the first millisecond after it.
func (r *Reader) Span() (from, to Millis) { return r.from, r.to }

// Title returns the timeline's title.
func (r *Reader) Title() string { return r.timeline.Title }

// Page has all matching items from its start up to Until.
type Page struct {
	Items []Item `json:"items"`          // the matching items
	Until Millis `json:"until"`          // where the next page starts
	Last  bool   `json:"last,omitempty"` // no page follows
}

// Read returns about limit items from a time on. It never splits a millisecond, so a page may be longer. It may also
// be short or empty, if many items didn't match.
func (r *Reader) Read(ctx context.Context, from Millis, limit int, f Filter) (Page, error) {
	p := r.newReading(max(from, r.from), r.to, limit, f)
	err := p.read(ctx, p.positions, p.bursts, p.messages, p.lateMessages, p.calls, p.entries, p.gathered,
		p.alerts, p.orders, p.notices, p.reports, p.runs, p.exercises, p.conferences, p.outages, p.downtimes)
	p.trim()
	return Page{Items: p.items, Until: p.until, Last: p.until >= r.to}, err
}

// walk visits all matching items, a page at a time.
func (r *Reader) walk(ctx context.Context, f Filter, visit func(Page) error) error {
	// Each page reads a part of every gathered site, so with pages of one size the work would grow with their square.
	pageSize := max(5000, chunkItems/16*len(r.copies))
	for page := (Page{Until: r.from}); !page.Last; {
		var err error
		if page, err = r.Read(ctx, page.Until, pageSize, f); err != nil {
			return err
		}
		if err := visit(page); err != nil {
			return err
		}
	}
	return nil
}
