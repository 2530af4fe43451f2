package peer

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion/jobs"
)

//go:embed console.js
var consoleTap string

//go:embed sparing.js
var sparingRecorder string

// tap returns the script that records a page's sound and events, and that runs before the page's own.
// The script provides window.__drill. recorder is this browser's JavaScript function for recording a track.
// With sparing, it records only received tracks that carry speech.
func tap(recorder string, sparing bool) string {
	if sparing {
		recorder = "(" + sparingRecorder + ")(" + recorder + ")"
	}
	return "(" + consoleTap + ")(" + recorder + ")"
}

// driver controls a browser's only page.
type driver interface {
	navigate(ctx context.Context, url string) error
	evaluate(ctx context.Context, expression string) (json.RawMessage, error)
	typeInto(ctx context.Context, id, text string) error
	click(ctx context.Context, id string) error
	mouse(ctx context.Context, down bool, x, y float64) error
	screenshot(ctx context.Context) ([]byte, error)
	processGroup() int
	close()
}

// Page is a page in any browser.
type Page struct {
	driver driver
	clock  Clock
}

// Close ends the browser and all its processes.
func (p *Page) Close() { p.driver.close() }

// Renice sets the nice value of all the browser's threads. Only root can lower it.
func (p *Page) Renice(nice int) error {
	if err := syscall.Setpriority(syscall.PRIO_PGRP, p.driver.processGroup(), nice); err != nil {
		return fmt.Errorf("peer: renice a browser: %w", err)
	}
	return nil
}

// Open loads a page and measures its clock. It must not run concurrently with other methods.
func (p *Page) Open(ctx context.Context, url string) error {
	if err := p.driver.navigate(ctx, url); err != nil {
		return err
	}
	var err error
	p.clock, err = p.measureClock(ctx)
	return err
}

func (p *Page) evaluate(ctx context.Context, expression string) (json.RawMessage, error) {
	return p.driver.evaluate(ctx, expression)
}

// evaluator is a page or a browser with one.
type evaluator interface {
	evaluate(ctx context.Context, expression string) (json.RawMessage, error)
}

// Eval returns the JSON value of an expression, which may be a promise.
func Eval[T any](ctx context.Context, p evaluator, expression string) (T, error) {
	var v T
	raw, err := p.evaluate(ctx, expression)
	if err == nil && len(raw) > 0 {
		err = json.Unmarshal(raw, &v)
	}
	if err != nil {
		return v, fmt.Errorf("peer: page: eval %.60s: %w", expression, errors.Join(err, ctx.Err()))
	}
	return v, nil
}

func selector(id string) string { return `[data-testid="` + id + `"]` }

// Type types into the field with this data-testid.
func (p *Page) Type(ctx context.Context, id, text string) error {
	return p.driver.typeInto(ctx, id, text)
}

// Has reports whether the page shows an element with this data-testid.
func (p *Page) Has(ctx context.Context, id string) (bool, error) {
	return Eval[bool](ctx, p, fmt.Sprintf(`!!document.querySelector(%q)`, selector(id)))
}

// Attribute returns an attribute of an element, or an empty string.
func (p *Page) Attribute(ctx context.Context, id, name string) (string, error) {
	return Eval[string](ctx, p, fmt.Sprintf(`document.querySelector(%q)?.getAttribute(%q) ?? ''`, selector(id), name))
}

// Until waits until an expression is true in the page.
func (p *Page) Until(ctx context.Context, expression string) error {
	for {
		ok, err := Eval[bool](ctx, p, "!!("+expression+")")
		if err != nil || ok {
			return err
		}
		if !jobs.Pause(ctx, 20*time.Millisecond) {
			return fmt.Errorf("peer: page: waiting for %s: %w", expression, ctx.Err())
		}
	}
}

// MouseDown presses the mouse button on an element and holds it.
func (p *Page) MouseDown(ctx context.Context, id string) error { return p.mouseOn(ctx, id, true) }

// MouseUp releases the mouse button on an element.
func (p *Page) MouseUp(ctx context.Context, id string) error { return p.mouseOn(ctx, id, false) }

func (p *Page) mouseOn(ctx context.Context, id string, down bool) error {
	x, y, err := p.centre(ctx, id)
	if err != nil {
		return err
	}
	return p.driver.mouse(ctx, down, x, y)
}

// centre returns the centre of an element in the window.
func (p *Page) centre(ctx context.Context, id string) (x, y float64, err error) {
	at, err := Eval[[]float64](ctx, p, fmt.Sprintf(`(() => { const r = document.querySelector(%q)?.getBoundingClientRect(); return r ? [r.x + r.width/2, r.y + r.height/2] : [] })()`, selector(id)))
	if err != nil {
		return 0, 0, err
	}
	if len(at) != 2 {
		return 0, 0, fmt.Errorf("peer: page has no %s", id)
	}
	return at[0], at[1], nil
}

// Screenshot returns a picture of the page, as PNG.
func (p *Page) Screenshot(ctx context.Context) ([]byte, error) { return p.driver.screenshot(ctx) }

// Event is an action of the user or a change of the page.
type Event struct {
	// Pointerdown, pointerup, click, keydown, keyup, data-state, data-connected, tap-failed.
	What  string  `json:"what"`
	ID    string  `json:"id"`    // data-testid
	Value string  `json:"value"` // key, or the attribute's new value
	At    float64 `json:"at"`    // ms of the monotonic clock
}

// Events returns all events since the page was loaded.
func (p *Page) Events(ctx context.Context) ([]Event, error) {
	list, err := Eval[[]Event](ctx, p, `window.__drill.events`)
	for i := range list {
		list[i].At += p.clock.Offset
	}
	return list, err
}

// TimeSilence starts to measure the longest time in which the page plays no received speech.
func (p *Page) TimeSilence(ctx context.Context) error {
	_, err := Eval[bool](ctx, p, `window.__drill.timeSilence()`)
	return err
}

// Silence returns the longest time without speech since TimeSilence, in ms.
func (p *Page) Silence(ctx context.Context) (float64, error) {
	return Eval[float64](ctx, p, `window.__drill.silence()`)
}

// Describe returns the state of the page's taps and peer connections, to explain why a drill heard nothing.
func (p *Page) Describe(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second) // ctx has often expired already
	defer cancel()
	s, err := Eval[string](ctx, p, `window.__drill.describe()`)
	if err != nil {
		return err.Error()
	}
	return s
}

// Clock relates a page's wall clock (performance.timeOrigin + now) to the machine's monotonic clock, so that
// pages can be compared.
type Clock struct {
	Offset float64 // ms: monotonic minus page
	Doubt  float64 // ms: half of the shortest round trip to the page
}

// Clock returns the page's clock as it was measured by Open.
func (p *Page) Clock() Clock { return p.clock }

// measureClock asks the page for its time 9 times, between two readings of our clock. The shortest round trip
// counts.
func (p *Page) measureClock(ctx context.Context) (Clock, error) {
	best := Clock{Doubt: 1e9}
	for range 9 {
		before := Monotonic()
		at, err := Eval[float64](ctx, p, `window.__drill.now()`)
		if err != nil {
			return Clock{}, err
		}
		after := Monotonic()
		if d := (after - before) / 2; d < best.Doubt {
			best = Clock{Offset: before + d - at, Doubt: d}
		}
	}
	return best, nil
}

// Monotonic returns the machine's CLOCK_MONOTONIC in ms.
func Monotonic() float64 {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &t); err != nil {
		return 0 // can't happen: Linux always has this clock
	}
	return float64(t.Sec)*1000 + float64(t.Nsec)/1e6
}

// Microphone returns what the page's newest microphone captured between two times, in ms of the monotonic
// clock.
func (p *Page) Microphone(ctx context.Context, from, to float64) (Capture, error) {
	all, err := p.captures(ctx, "mic", 0, from, to)
	if err != nil || len(all) == 0 {
		return Capture{}, err
	}
	return all[len(all)-1], nil
}

// Slot returns what a receive slot played: one of the page's incoming audio tracks. If the page has made
// several peer connections, it returns the loudest sound.
func (p *Page) Slot(ctx context.Context, slot int, from, to float64) (Capture, error) {
	all, err := p.captures(ctx, "slot", slot, from, to)
	var best Capture
	for _, c := range all {
		if c.Loud > best.Loud {
			best = c
		}
	}
	return best, err
}

func (p *Page) captures(ctx context.Context, kind string, slot int, from, to float64) ([]Capture, error) {
	taps, err := Eval[[]rawTap](ctx, p, fmt.Sprintf(`window.__drill.take(%q, %d, %f, %f)`, kind, slot, from-p.clock.Offset, to-p.clock.Offset))
	if err != nil {
		return nil, err
	}
	var out []Capture
	for _, t := range taps {
		c, err := t.capture()
		if err != nil {
			return nil, err
		}
		c.Begin += p.clock.Offset
		out = append(out, c)
	}
	return out, nil
}
