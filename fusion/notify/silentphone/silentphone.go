package silentphone

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Config configures a Waker. Zero fields take the defaults in brackets.
type Config struct {
	// After is how long a page has to answer before the person's telephone rings. [20 s]
	After time.Duration
	Until time.Duration // older things ring no telephone [30 min]
	Lines int           // calls at once; negative: no telephone rings [8]
}

// Deps are the dependencies of a Waker.
type Deps struct {
	Record     state.Record
	Leads      func() bool
	Listening  func(unit fusion.Number) bool // a page of the unit is connected, at any node
	Registered func(unit fusion.Number) bool // its extension can ring
	Place      func(switchboard.User, switchboard.CallRequest) (switchboard.Call, error)
	Call       func(fusion.ID) (switchboard.Call, bool)
	Hang       func(fusion.ID, switchboard.User) error
	Talking    func(group fusion.Number) bool
	// Trunk returns the trunk for a call outside, or "", and how many of its lines such calls may take now.
	Trunk        func(switchboard.CallRequest) (name string, spare int)
	WarningWaits func() bool // a warning's call waits for an outside line
	// Push sends a push message to the unit's phones. It doesn't wait for them. It may be nil.
	Push func(unit fusion.Number, x Thing)
	Now  func() time.Time
	Log  *slog.Logger
}

// Waker rings the telephones of people whose phone's page is silent (not connected) while something urgent
// waits for them: a Thing, which is an order, an alert or a message.
type Waker struct {
	cfg         Config
	deps        Deps
	inboxes     inbox.Reader
	rung        map[fusion.ID]*ownCall               // calls of this node that may still be in progress
	crowd       state.Cached[map[fusion.Number]bool] // caches enrolled at a site with crowdSize phones or more
	enrolled    map[fusion.Number]bool               // the units that have a phone
	speech      lastSpeech
	waiting     atomic.Int64 // people for whom there was no line in the last round
	pushed      map[fusion.ID]state.Millis
	silentSince map[fusion.Number]time.Time // since when a unit's page is silent
	leaderSince time.Time                   // since when this node leads
	lastFailure string                      // why the last call wasn't possible
}

// roundEvery is how soon a page that has gone silent is noticed.
const roundEvery = 5 * time.Second

// New makes a Waker.
func New(cfg Config, d Deps) *Waker {
	cfg.After = cmp.Or(cfg.After, 20*time.Second)
	cfg.Until = cmp.Or(cfg.Until, 30*time.Minute)
	cfg.Lines = cmp.Or(cfg.Lines, 8)
	return &Waker{cfg: cfg, deps: d, rung: make(map[fusion.ID]*ownCall), pushed: make(map[fusion.ID]state.Millis),
		silentSince: make(map[fusion.Number]time.Time), speech: lastSpeech{at: make(map[fusion.Number]time.Time)}}
}

// Run works until ctx ends.
func (w *Waker) Run(ctx context.Context) error {
	for range jobs.Every(ctx, roundEvery) {
		w.round()
	}
	return nil
}

// target is a person with a silent page who must learn of an urgent thing.
type target struct {
	thing      Thing
	unit       fusion.Number
	call       switchboard.CallRequest
	shouldRing bool // there is a telephone, and it hasn't rung for this
}

// round reaches everybody who is due.
func (w *Waker) round() {
	now := w.deps.Now()
	if !w.deps.Leads() {
		w.leaderSince = time.Time{}
		clear(w.silentSince)
		w.waiting.Store(0)
		w.reviewCalls()
		w.makeRoom(len(w.rung), now) // the new leader may need the lines
		return
	}
	if w.leaderSince.IsZero() {
		w.leaderSince = now
	}
	list, err := state.Look(w.deps.Record, func(v *state.View) ([]target, error) { return w.find(v, now) })
	if err != nil {
		return // the next round reads again
	}
	var toRing []target
	for _, s := range list {
		w.push(s, now)
		waitedEnough := now.Sub(time.UnixMilli(int64(s.thing.At))) >= w.cfg.After &&
			now.Sub(w.silentSince[s.unit]) >= w.cfg.After
		if s.shouldRing && waitedEnough && w.cfg.Lines > 0 {
			toRing = append(toRing, s)
		}
	}
	w.reviewCalls()
	waiting := w.ringAll(toRing)
	w.makeRoom(len(waiting), now)
	realWaiting := slices.DeleteFunc(waiting, target.isExercise)
	w.waiting.Store(int64(len(realWaiting)))
	maps.DeleteFunc(w.pushed, func(_ fusion.ID, at state.Millis) bool { return at < state.MillisOf(now.Add(-w.cfg.Until)) })
}

// find lists those whose phone's page is silent.
func (w *Waker) find(v *state.View, now time.Time) (list []target, err error) {
	enrolled, err := w.phoneUnits(v, now)
	if err != nil {
		return nil, err
	}
	w.enrolled = enrolled
	if len(enrolled) == 0 {
		return nil, nil
	}
	for n := range enrolled {
		if w.deps.Listening(n) {
			delete(w.silentSince, n)
		} else if w.silentSince[n].IsZero() {
			w.silentSince[n] = now
		}
	}
	if list, err = w.due(v, now); err != nil {
		return nil, err
	}
	for i, s := range list {
		if list[i].call, list[i].shouldRing, err = w.planCall(v, s.thing, s.unit); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// push sends a push message once. It skips things from before this node led: the last leader pushed those.
func (w *Waker) push(s target, now time.Time) {
	id := callID(s.thing.ID, s.unit)
	if w.deps.Push == nil || w.pushed[id] != 0 || s.thing.At < state.MillisOf(w.leaderSince.Add(-2*roundEvery)) {
		return
	}
	w.pushed[id] = state.MillisOf(now)
	w.deps.Push(s.unit, s.thing)
}

// Urgent reports whether an event may call for a person's attention at once.
func Urgent(e state.Event) bool {
	switch x := e.Data.(type) {
	case state.Message:
		return x.Precedence <= fusion.Flash // a smaller precedence is more urgent
	case state.Concerned:
		return true
	case state.Alert:
		return x.State == state.AlertRaised
	case state.RollCall:
		return x.IsOpenOrder() && slices.ContainsFunc(x.Called, func(r state.RollEntry) bool { return r.State == state.RollWaiting })
	}
	return false
}

// crowdSize is the number of enrolled phones from which their list is cached, instead of read in each round. An expired
// enrolment then still counts until retention deletes it, within a minute.
const crowdSize = 500

func (w *Waker) phoneUnits(v *state.View, now time.Time) (map[fusion.Number]bool, error) {
	read := func(v *state.View) (map[fusion.Number]bool, error) { return v.PhoneUnits(state.MillisOf(now)) }
	if len(w.enrolled) < crowdSize {
		return read(v)
	}
	return w.crowd.Get(v, read, "phone", "user", "unit")
}
