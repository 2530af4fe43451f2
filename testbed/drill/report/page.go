package report

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strconv"
	"time"
)

// Page is the content of a report. A drill may play a long scenario faster than life; "story time" is the
// time within that scenario.
type Page struct {
	Name   string // of the drill, as on the command line
	Title  string // for people; empty: the name
	About  string
	Seed   uint64
	Passed bool
	Began  time.Time
	Took   time.Duration
	Ran    string   // describes the machine that the drill ran on
	Notes  []string // what a reader must know about the results: what was scaled, what is emulated

	Checks  []Check
	Figures []Figure
	Events  []Event
	Bands   []Band
	Lines   []Line
	Spreads []Spread
	Pace    float64 // story seconds per real second; 0 or 1: there is no story time, and events have no Story
}

// Check is one comparison.
type Check struct {
	What, Want, Got string
	Label           string // what it means, for people; may be empty
	OK              bool
}

// Figure is one number.
type Figure struct {
	Name, Label string
	Value       float64
}

// Event is something that happened.
type Event struct {
	At     time.Duration // since the beginning; negative: during the preparations
	Story  time.Duration // the same in story time
	What   string
	Main   bool // shown on the timeline; other events are only in the log
	Failed bool
}

// Band is the state of something over time, such as a link.
type Band struct {
	Name  string
	Spans []Span
}

// Span is a part of a band.
type Span struct {
	From, To time.Duration // To 0: until the end
	State    string        // up, thin, down
	Text     string
}

// Line is a number over time.
type Line struct {
	Name   string
	Points []Point
}

// Point is a number at a time.
type Point struct {
	At    time.Duration
	Value float64
}

// Spread is a set of values whose distribution is shown, such as delays.
type Spread struct {
	Name, Unit string
	Values     []float64
	Limit      float64 // for the 95th percentile; 0: no limit
}

const maxLog = 400 // lines of the log, so that the page can be mailed

//go:embed page.html
var pageText string

// Write writes the page as HTML.
func (p *Page) Write(w io.Writer) error {
	t, err := template.New("page").Funcs(template.FuncMap{
		"clock": clock, "number": number, "story": story, "add": func(a, b int) int { return a + b }, "when": func(t time.Time) string { return t.In(shanghai()).Format("2006-01-02 15:04") },
	}).Parse(pageText)
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	if err := t.Execute(w, p); err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}

// shanghai returns the readers' time zone.
func shanghai() *time.Location { return time.FixedZone("北京时间", 8*3600) }

// Good returns the number of checks that passed.
func (p *Page) Good() int {
	n := 0
	for _, c := range p.Checks {
		if c.OK {
			n++
		}
	}
	return n
}

// Main returns the events on the timeline.
func (p *Page) Main() []Event {
	return slices.DeleteFunc(slices.Clone(p.Events), func(e Event) bool { return !e.Main })
}

// Log returns the events in the log, at most maxLog.
func (p *Page) Log() []Event { return p.Events[:min(len(p.Events), maxLog)] }

// Cut returns the number of events that aren't shown.
func (p *Page) Cut() int { return len(p.Events) - len(p.Log()) }

// story formats a time in hours and minutes.
func story(at time.Duration) string {
	return fmt.Sprintf("%d:%02d", int(at.Hours()), int(at.Minutes())%60)
}

// clock formats a time in minutes and seconds.
func clock(d time.Duration) string {
	if d < 0 {
		return "准备" // "preparations"
	}
	s := d.Seconds()
	return fmt.Sprintf("%d:%04.1f", int(s)/60, math.Mod(s, 60))
}

// number formats a figure for people, with grouped thousands and no more digits than are useful.
func number(v float64) string {
	digits := 0
	switch a := math.Abs(v); {
	case v == math.Trunc(v):
	case a < 1:
		digits = 3
	case a < 100:
		digits = 1
	}
	text := strconv.FormatFloat(v, 'f', digits, 64)
	whole := len(text)
	if digits > 0 {
		whole -= digits + 1
	}
	// Put a space before each three digits of the whole part, but none after the sign.
	for i := whole - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + " " + text[i:]
	}
	return text
}

// Missed returns the number of checks that failed.
func (p *Page) Missed() int { return len(p.Checks) - p.Good() }

// Story reports whether the drill has a story time.
func (p *Page) Story() bool { return p.Pace > 1 }
