package state

import (
	"cmp"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A timeline is a review of what happened in a span of time. A site may gather the timelines of the sites below: it
// sends each a TimelineQuestion, and keeps the files of the answer as a TimelineCopy. Their clocks may differ from
// ours, so each Gathering also has a measured or entered offset.

// Timeline names the span of time that a review looks at. Its items are read from the record when they are needed.
type Timeline struct {
	ID    fusion.ID       `json:"id"`
	Title string          `json:"title"`          // the review's title
	Kind  TimelineSubject `json:"kind"`           // what it is about
	About fusion.ID       `json:"about,omitzero"` // the incident, the plan's run or the exercise
	From  Millis          `json:"from"`           // the beginning of its span
	To    Millis          `json:"to,omitempty"`   // 0: until what it is about ends
	By    string          `json:"by"`             // the user who opened it
	At    Millis          `json:"at"`             // when it was opened
}

// TimelineSubject says what a timeline is about.
type TimelineSubject string

// The kinds of timeline.
const (
	IncidentTimeline TimelineSubject = "incident"
	ResponseTimeline TimelineSubject = "response"
	ExerciseTimeline TimelineSubject = "exercise"
	PeriodTimeline   TimelineSubject = "period"
)

// TimelineMark is a note on one moment of a timeline.
type TimelineMark struct {
	ID       fusion.ID `json:"id"`
	Timeline fusion.ID `json:"timeline"` // the timeline's ID
	At       Millis    `json:"at"`       // the moment
	Text     string    `json:"text"`     // the note
	By       string    `json:"by"`       // the user who wrote it
	Written  Millis    `json:"written"`  // when it was written
}

// Limits of timelines.
const (
	MaxTimelines     = 500
	MaxTimelineMarks = 1000 // of one timeline
	MaxTimelineSpan  = Millis(92 * 24 * 3600e3)
)

// Timelines lists the timelines, the one that begins last first.
func (v *View) Timelines() ([]Timeline, error) {
	list, err := all[Timeline](v, TimelinesKey())
	slices.SortStableFunc(list, func(a, b Timeline) int { return cmp.Compare(b.From, a.From) })
	return list, err
}

// Timeline returns a timeline.
func (v *View) Timeline(id fusion.ID) (Timeline, error) {
	return one[Timeline](v, TimelinesKey().ID(id), "timeline_unknown", "timeline")
}

// TimelineMarks lists a timeline's marks by their moments.
func (v *View) TimelineMarks(timeline fusion.ID) ([]TimelineMark, error) {
	list, err := all[TimelineMark](v, TimelineMarksKey(timeline))
	slices.SortStableFunc(list, func(a, b TimelineMark) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// This is the side of the site that is asked for its timeline. A job packs the answer, since Apply writes no files.

// TimelineQuestion asks a site below for what happened there.
type TimelineQuestion struct {
	Timeline fusion.ID `cbor:"1,keyasint"`
	Request  fusion.ID `cbor:"2,keyasint"`
	From     Millis    `cbor:"3,keyasint"`
	To       Millis    `cbor:"4,keyasint"`
	Media    bool      `cbor:"5,keyasint,omitempty"`
	By       string    `cbor:"6,keyasint"`
}

// TimelineAnswer names the files that hold a site's timeline. They travel like attachments.
type TimelineAnswer struct {
	Timeline fusion.ID      `cbor:"1,keyasint"`
	Request  fusion.ID      `cbor:"2,keyasint"`
	Asker    fusion.Site    `cbor:"3,keyasint"`
	Parts    []TimelinePart `cbor:"4,keyasint,omitempty"` // in order of time
	Gaps     []TimelineGap  `cbor:"5,keyasint,omitempty"`
	Failure  string         `cbor:"6,keyasint,omitempty"` // a reason; then there are no parts
}

// TimelinePart is a file with all items of [From, To).
type TimelinePart struct {
	From Millis `cbor:"1,keyasint"`
	To   Millis `cbor:"2,keyasint"`
	Hash string `cbor:"3,keyasint"`
	Size int64  `cbor:"4,keyasint"`
}

// TimelineGap is a span in which a timeline lacks something of a site.
type TimelineGap struct {
	Reason string `json:"reason" cbor:"1,keyasint"` // why something is missing
	From   Millis `json:"from" cbor:"2,keyasint"`   // its beginning
	To     Millis `json:"to" cbor:"3,keyasint"`     // its end
}

// OwedTimeline is the latest question of a site above about one of its timelines.
type OwedTimeline struct {
	Asker    fusion.Site      `cbor:"1,keyasint"`
	Question TimelineQuestion `cbor:"2,keyasint"`
	Came     Millis           `cbor:"3,keyasint"`
	Answer   *TimelineAnswer  `cbor:"4,keyasint,omitempty"` // its files are kept for the asker to fetch
}

// MaxTimelineParts limits the files of one answer.
const MaxTimelineParts = 400

// Attachment describes the part as a stored file.
func (p TimelinePart) Attachment() Attachment {
	return Attachment{Hash: p.Hash, Name: "timeline.zip", Type: "application/zip", Size: p.Size}
}

// OwedTimelines lists the questions of the sites above, answered or not.
func (v *View) OwedTimelines() ([]OwedTimeline, error) {
	return all[OwedTimeline](v, OwedTimelinesKey())
}

// This is the side of the site that gathers. It first compares clocks, so that it can ask for the right span.

// GatherRequest asks sites below for their part of a timeline.
type GatherRequest struct {
	Timeline fusion.ID     `json:"timeline"`
	Sites    []fusion.Site `json:"sites"`
	From     Millis        `json:"from"`
	To       Millis        `json:"to"`
	Media    bool          `json:"media,omitempty"` // with recordings of speech, and attachments
}

// Gathering is what one site below was asked for a timeline, and what it has sent.
type Gathering struct {
	Site     fusion.Site      `cbor:"1,keyasint"`
	Asked    Millis           `cbor:"2,keyasint"`
	Question TimelineQuestion `cbor:"3,keyasint"` // the latest one, by our clock
	Clock    ClockBounds      `cbor:"4,keyasint"`
	Probes   int              `cbor:"5,keyasint,omitempty"` // that were answered
	Answered bool             `cbor:"6,keyasint,omitempty"`
	Failure  string           `cbor:"7,keyasint,omitempty"` // why the site couldn't answer the latest question
	// Copy stays while a later question is open or has failed.
	Copy TimelineCopy `cbor:"8,keyasint"`
	// Dropped says why the copy is gone: CopyExpired or CopyErased.
	Dropped string        `cbor:"9,keyasint,omitempty"`
	Entered *EnteredClock `cbor:"10,keyasint,omitempty"`
}

// TimelineCopy is another site's answer. Its times are those of that site's clock.
type TimelineCopy struct {
	TimelineAnswer `cbor:"1,keyasint"`
	Clock          ClockBounds `cbor:"2,keyasint"`
	Came           Millis      `cbor:"3,keyasint"`
	Media          bool        `cbor:"4,keyasint,omitempty"`
	From           Millis      `cbor:"5,keyasint,omitempty"` // as it was asked for, by our clock
}

// ClockBounds says by how much another site's clock is ahead of ours, at least and at most.
type ClockBounds struct {
	Least Millis `cbor:"1,keyasint"`
	Most  Millis `cbor:"2,keyasint"`
}

// Ahead returns the best estimate. If the bounds include 0 it is 0, since most clocks follow a time server.
func (b ClockBounds) Ahead() Millis {
	if b.Least <= 0 && b.Most >= 0 {
		return 0
	}
	return (b.Least + b.Most) / 2
}

// Doubt returns how wrong Ahead can be.
func (b ClockBounds) Doubt() Millis { return max(b.Most-b.Ahead(), b.Ahead()-b.Least) }

// ClockCorrection says by hand how much a site's clock was ahead during a timeline. Comparing clocks can't tell that
// if one was set afterwards.
type ClockCorrection struct {
	Timeline fusion.ID   `json:"timeline"`
	Site     fusion.Site `json:"site"`
	Ahead    Millis      `json:"ahead,omitempty"`
	Measured bool        `json:"measured,omitempty"` // go back to the comparison of the clocks
}

// EnteredClock is a ClockCorrection as a gathering keeps it.
type EnteredClock struct {
	Ahead Millis `cbor:"1,keyasint"`
	By    string `cbor:"2,keyasint"`
	At    Millis `cbor:"3,keyasint"`
}

// AheadBy returns the correction that counts: the entered one, and else the measured one.
func (g Gathering) AheadBy(measured ClockBounds) Millis {
	if g.Entered != nil {
		return g.Entered.Ahead
	}
	return measured.Ahead()
}

// CopyAhead returns by how much the times of the copy are ahead of ours.
func (g Gathering) CopyAhead() Millis { return g.AheadBy(g.Copy.Clock) }

const (
	// MaxGathered limits the sites of one timeline, since each page of it reads from all.
	MaxGathered = 256
	// MaxGatheredAtOnce limits the sites of one command.
	MaxGatheredAtOnce = 64
)

// ErrTooManyGathered is the refusal of more than MaxGathered sites.
func ErrTooManyGathered() error {
	return refuse.Conflict("too_many_gathered", "a timeline gathers at most %d sites", MaxGathered)
}

// Gatherings lists the sites that were asked for a timeline, by number.
func (v *View) Gatherings(timeline fusion.ID) ([]Gathering, error) {
	return kv.Ask(v.r, func(r kv.Source) []Gathering {
		list := kv.List[Gathering](r, GatheringsKey(timeline))
		if kv.Any(r, ErasuresKey()) {
			for i, g := range list {
				list[i], _ = g.AfterErasure(ErasedAt(r, g.Site))
			}
		}
		return list
	})
}

// A gathered copy is a set of files that can't be edited, so retention drops it whole.

// The reasons why a copy was dropped.
const (
	CopyExpired = "copy_expired"
	CopyErased  = "copy_erased"
)

// copyGrace is how long retention spares a new copy, so that a review can read items that we would have deleted.
const copyGrace = Millis(7 * 24 * 3600e3)

// CopyCutOff returns the time before which a copy has something that this site no longer keeps.
func CopyCutOff(r kv.Source, x ExpireChange, media bool) Millis {
	cutOff := max(x.Messages, TrackPolicyOf(r).CutOff(x.Now))
	if media {
		return max(cutOff, x.Recordings)
	}
	return cutOff
}

// Begins returns the copy's start by our clock, or the latest time if there is no copy.
func (x TimelineCopy) Begins() Millis {
	if len(x.Parts) == 0 {
		return math.MaxInt64
	}
	return cmp.Or(x.From, x.Parts[0].From-x.Clock.Ahead())
}

// Expired reports whether retention drops the copy: its grace is over, and it begins before the cut-off.
func (x TimelineCopy) Expired(r kv.Source, e ExpireChange) bool {
	return x.Came < e.Now-copyGrace && x.Begins() < CopyCutOff(r, e, x.Media)
}

// Release 0.4 doesn't say whom it has erased, so such an erasure hides all copies of that site at once. Retention
// deletes them later, since they may be too many for one command.

// ErasedAt returns the time of an erasure at a site or here that retention hasn't carried out yet, or 0.
func ErasedAt(r kv.Source, site fusion.Site) Millis {
	self, _ := kv.Get[Site](r, table.Site.Key())
	here, _ := kv.Get[Millis](r, ErasuresKey().Site(self.Number))
	there, _ := kv.Get[Millis](r, ErasuresKey().Site(site))
	return max(here, there)
}

// AfterErasure drops a gathering's copy or open question if it may concern the data that was erased at a time. It
// reports whether it dropped anything.
func (g Gathering) AfterErasure(at Millis) (Gathering, bool) {
	hasCopy, askedBefore := len(g.Copy.Parts) > 0, g.Asked <= at
	cameBefore := hasCopy && g.Copy.Came <= at
	mayBePackedBefore := askedBefore && (hasCopy || !g.Answered)
	if cameBefore || mayBePackedBefore {
		g.Copy, g.Dropped, g.Answered = TimelineCopy{}, CopyErased, g.Answered || askedBefore
		return g, true
	}
	return g, false
}

func TimelinesKey() kv.Key                    { return table.Timeline.Named("t") }
func TimelineMarksKey(id fusion.ID) kv.Key    { return table.Timeline.Named("m").ID(id) }
func OwedTimelinesKey() kv.Key                { return table.Timeline.Named("o") }
func GatheringsKey(timeline fusion.ID) kv.Key { return table.Timeline.Named("g").ID(timeline) }

// ErasuresKey is the prefix of site → when a person was last erased there. An entry stays until retention has
// deleted the copies.
func ErasuresKey() kv.Key { return table.Timeline.Named("e") }
