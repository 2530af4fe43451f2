package spoken

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// callerName is what consoles and the call record show.
const callerName = "预警叫应"

// Switchboard makes the calls: a switchboard.Switchboard.
type Switchboard interface {
	PlaceRobot(switchboard.RobotCall, switchboard.Robot) (fusion.ID, error)
	HangRobot(fusion.ID)
	PickUp(fusion.ID, switchboard.User) (switchboard.Call, error)
}

// CallerDeps are what a Caller needs.
type CallerDeps struct {
	Board  Switchboard
	Talks  Talks
	Voice  *Voice
	Admits notify.Admits // which trunks are part of an exercise
}

// Caller implements notify.Caller. The sender decides how many calls it makes at once.
type Caller struct {
	cfg    CallSettings
	deps   CallerDeps
	trunks atomic.Pointer[[]string]
	counts [len(outcomes)]atomic.Uint64

	mu    sync.Mutex
	calls map[fusion.ID]fusion.ID // maps notify's call IDs to the switchboard's
}

var outcomes = [...]notify.Outcome{notify.Confirmed, notify.Answered, notify.NoAnswer, notify.Busy, notify.TakenOver}

// NewCaller makes a Caller.
func NewCaller(cfg CallSettings, d CallerDeps) *Caller {
	c := &Caller{cfg: cfg, deps: d, calls: make(map[fusion.ID]fusion.ID)}
	c.SetTrunks(cfg.Trunks)
	return c
}

// SetTrunks replaces CallSettings.Trunks for later calls.
func (c *Caller) SetTrunks(names []string) { c.trunks.Store(&names) }

// Trunks returns the trunks for outside numbers, the best first.
func (c *Caller) Trunks() []string { return *c.trunks.Load() }

// Call implements notify.Caller.
func (c *Caller) Call(ctx context.Context, call notify.Call) (notify.Outcome, error) {
	targets, err := c.targets(call)
	if err != nil {
		return "", err
	}
	speech, err := c.deps.Voice.Sound(ctx, call.Speech)
	sounds := callSounds{speech: speech, closing: c.deps.Voice.prompts.confirmed()}
	if err != nil && fusion.ReasonOf(err) == state.NoSpeech { // the telephone must still ring
		// A built-in sentence replaces the text that can't be read out.
		speech = c.deps.Voice.withExerciseMark(c.deps.Voice.prompts.unspoken(), call.Exercise != "")
		err = nil
		// A key press may not count as a confirmation here, so it is answered by the same sentence, not by
		// 已确认 (confirmed).
		sounds = callSounds{speech: speech, closing: speech}
		if call.Unspoken != nil {
			call.Unspoken()
		}
	}
	if err != nil {
		return "", err
	}
	defer c.forget(call.ID)
	var outcome notify.Outcome
	for _, to := range targets {
		if outcome, err = c.dial(ctx, call, to, sounds); !tryNextTrunk(err) || ctx.Err() != nil {
			break
		}
	}
	for i, o := range outcomes {
		if o == outcome {
			c.counts[i].Add(1)
		}
	}
	return outcome, err
}

func tryNextTrunk(err error) bool {
	return fusion.FaultOf(err) == fusion.Busy || fusion.FaultOf(err) == fusion.CutOff
}

// NoTrunk reports whether no trunk may carry calls of an exercise. An empty name stands for real calls.
func (c *Caller) NoTrunk(exercise string) bool {
	admitted := func(trunk string) bool { return c.deps.Admits.Check(trunk, exercise) == nil }
	return !slices.ContainsFunc(c.Trunks(), admitted)
}

// targets returns the extension, or the outside number by each trunk that may be used.
func (c *Caller) targets(call notify.Call) (list []switchboard.Target, err error) {
	if call.Digits == "" {
		return []switchboard.Target{{Unit: call.Unit, From: c.cfg.From}}, nil
	}
	for _, trunk := range c.Trunks() {
		if err = c.deps.Admits.Check(trunk, call.Exercise); err == nil {
			list = append(list, switchboard.Target{Digits: input.Telephone(call.Digits), Trunk: trunk, From: c.cfg.From})
		}
	}
	if len(list) == 0 {
		return nil, cmp.Or[error](err, fusion.E(fusion.NotFound, "no_trunk", "no trunk leads outside"))
	}
	for i := range len(list) - 1 {
		list[i].Hasty = true // give up early on a silent trunk, since another one follows
	}
	return list, nil
}

func (c *Caller) forget(id fusion.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.calls, id)
}

// dial makes one call, and stays with it until it is over.
func (c *Caller) dial(ctx context.Context, call notify.Call, to switchboard.Target, sounds callSounds) (notify.Outcome, error) {
	r := newRobot()
	r.request = call
	r.progress.keypad = keypad{takesHelp: call.Said != nil, asks: call.Said != nil && call.AsksAnswers && c.cfg.Answers}
	id, err := c.deps.Board.PlaceRobot(switchboard.RobotCall{Name: cmp.Or(sounds.talker, callerName), To: to,
		Ring: call.Ring, Exercise: call.Exercise, Test: sounds.talker != ""}, r)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	c.calls[call.ID] = id
	c.mu.Unlock()
	// Wait until the call is connected or over.
	for p := r.snapshot(); !p.over() && p.call.Talk.IsZero() && ctx.Err() == nil; p = r.snapshot() {
		select {
		case <-r.changed:
		case <-ctx.Done():
		}
	}
	if p := r.snapshot(); !p.call.Answered.IsZero() {
		if call.Answered != nil {
			call.Answered()
		}
		err = c.converse(ctx, r, sounds, call.Heard)
	}
	c.deps.Board.HangRobot(id)
	r.reportLastKeys()
	return r.snapshot().outcome(err)
}

// outcome says how a call ended. A trunk that is full or down says nothing about the person, so that is an
// error.
func (p progress) outcome(failure error) (notify.Outcome, error) {
	switch cause := p.call.Cause; {
	case p.confirmed:
		return notify.Confirmed, nil
	case p.takenOver:
		return notify.TakenOver, nil
	case failure != nil:
		return "", fusion.E(fusion.Broken, "speech_failed", "the call was answered, but nothing could be said: %v", failure)
	case !p.call.Answered.IsZero():
		return notify.Answered, nil
	case fusion.ReasonOf(p.dialErr) == "not_registered":
		return "", fusion.E(fusion.NotFound, "not_registered", "the extension is switched off, or not connected")
	case p.dialErr != nil:
		return "", p.dialErr
	case cause == switchboard.BusyHere, cause == switchboard.Refused:
		return notify.Busy, nil
	case cause == switchboard.NotFound, cause == switchboard.NotAllowed:
		return "", fusion.E(fusion.NotFound, "number_refused", "the exchange does not know the number, or bars it")
	case cause == switchboard.Failed, cause == switchboard.Overloaded:
		return "", fusion.E(fusion.CutOff, "call_failed", "the network did not put the call through")
	}
	return notify.NoAnswer, nil
}

// TakeOver implements notify.Caller. The dispatcher's console then has the call as if it had made it.
func (c *Caller) TakeOver(_ context.Context, call fusion.ID, user string, unit fusion.Number) error {
	c.mu.Lock()
	id := c.calls[call]
	c.mu.Unlock()
	if id.IsZero() {
		return fusion.E(fusion.NotFound, "call_unknown", "the call has ended, or hasn't been dialled yet")
	}
	_, err := c.deps.Board.PickUp(id, switchboard.User{Name: user, Unit: unit})
	return err
}

// Counts returns how many calls have ended with each outcome, and how many lines are in use.
func (c *Caller) Counts() (ended map[notify.Outcome]uint64, lines int) {
	ended = make(map[notify.Outcome]uint64)
	for i, o := range outcomes {
		ended[o] = c.counts[i].Load()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return ended, len(c.calls)
}
