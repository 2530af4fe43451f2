package escalation

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Alarms turns the alarms of devices, such as a radio's red key, into emergency alerts. If the record doesn't
// take an alert at once, it sounds at this node's consoles, and is tried again until it is recorded.
type Alarms struct {
	record     Record
	newID      func() fusion.ID
	sound      func(state.Alert)
	log        *slog.Logger
	raised     chan alarm    // buffered for maxAlarms, so sending never blocks
	backlogged chan struct{} // the backlog has a device that hasn't sounded yet

	mu         sync.Mutex
	inFlight   map[string]bool // keys of the alarms that are being recorded
	backlog    backlog         // the alarms beyond maxAlarms
	unrecorded []alarm         // those that were left when Run ended
}

// Record is what Alarms need of the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error)
	ProposeOrHold(ctx context.Context, cmd command.Command) (res state.Result, held bool, err error)
}

// alarm is an alarm that a device may repeat, always with the same key.
type alarm struct {
	key   string
	at    state.Millis
	alert func() state.Alert
}

const (
	maxAlarms       = 1024             // alarms that are being recorded at once
	soundAfter      = time.Second      // an alert sounds if it isn't recorded by then
	firstRetryPause = time.Second      // wait before the second attempt, doubled after each
	maxRetryPause   = 30 * time.Second // each attempt also tells consoles that have connected since
	attemptTimeout  = 30 * time.Second
)

// NewAlarms makes Alarms. sound lets an alert sound at this node's consoles.
func NewAlarms(r Record, newID func() fusion.ID, sound func(state.Alert), log *slog.Logger) *Alarms {
	return &Alarms{
		record: r, newID: newID, sound: sound, log: log,
		raised: make(chan alarm, maxAlarms), backlogged: make(chan struct{}, 1), inFlight: make(map[string]bool),
	}
}

// Raise is RaiseOf for a device whose alarms all have the same key.
func (a *Alarms) Raise(key string, alert func() state.Alert) { a.RaiseOf(key, key, alert) }

// RaiseOf raises the alert for a device's alarm. It doesn't wait, and calls alert later, which may read the
// record. A repetition of an alarm that isn't recorded yet is left out.
func (a *Alarms) RaiseOf(device, key string, alert func() state.Alert) {
	a.add(device, alarm{key, state.Millis(time.Now().UnixMilli()), alert})
}

func (a *Alarms) add(device string, x alarm) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.inFlight[x.key]:
	case len(a.inFlight) < maxAlarms:
		a.inFlight[x.key] = true
		a.raised <- x
	default:
		a.backlog.add(device, x, a.newID)
		select {
		case a.backlogged <- struct{}{}:
		default:
		}
	}
}

// Run records alerts until ctx ends. Then it tries each of them once more.
func (a *Alarms) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	for {
		select {
		case x := <-a.raised:
			running.Go(func() { a.work(ctx, x) })
		case <-a.backlogged:
			a.soundBacklog()
		case <-ctx.Done():
			for len(a.raised) > 0 {
				x := <-a.raised
				running.Go(func() { a.work(ctx, x) })
			}
			return nil
		}
	}
}

// soundBacklog sounds the alarms of devices that are new in the backlog, since recording them may take long.
func (a *Alarms) soundBacklog() {
	a.mu.Lock()
	fresh := a.backlog.takeUnheard()
	a.mu.Unlock()
	for _, x := range fresh {
		alert := x.alert()
		alert.Raised = x.at
		a.sound(alert)
	}
}

// work records an alarm, and then those of the backlog.
func (a *Alarms) work(ctx context.Context, x alarm) {
	for more := true; more; {
		a.recordWithRetries(ctx, x)
		a.mu.Lock()
		delete(a.inFlight, x.key)
		if x, more = a.backlog.next(); more {
			a.inFlight[x.key] = true
		}
		a.mu.Unlock()
	}
}

func (a *Alarms) recordWithRetries(ctx context.Context, x alarm) {
	alert := x.alert()
	alert.Raised = x.at
	if alert.ID.IsZero() {
		alert.ID = a.newID()
	}
	for wait := firstRetryPause; !a.try(ctx, &alert); wait = min(2*wait, maxRetryPause) {
		if !jobs.Pause(ctx, wait) {
			if !a.try(ctx, &alert) {
				a.log.Error("this node stops, and an alarm is not recorded", "unit", alert.Unit, "text", alert.Text)
				a.addUnrecorded(alarm{x.key, x.at, func() state.Alert { return alert }})
			}
			return
		}
	}
}

// try reports whether the record or the outbox has the alert now. The alert sounds at this node
// unless the record itself takes it within soundAfter.
func (a *Alarms) try(ctx context.Context, alert *state.Alert) bool {
	shown := *alert
	soundTimer := time.AfterFunc(soundAfter, func() { a.sound(shown) })
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), attemptTimeout)
	defer cancel()
	held, err := a.write(ctx, alert)
	notSoundedYet := soundTimer.Stop()
	if notSoundedYet && (held || err != nil) {
		a.sound(shown)
	}
	if err != nil {
		a.log.Error("an alarm is not recorded yet", "unit", shown.Unit, "text", shown.Text, "error", err)
	}
	return err == nil
}

// write writes an alert into the record, or into the outbox if there is no quorum. After a refusal it changes
// the alert so that another attempt can succeed.
func (a *Alarms) write(ctx context.Context, alert *state.Alert) (held bool, err error) {
	sanitise(a.record, alert)
	cmd, err := a.record.Command(command.AlertRaise, alert.ID, "system", *alert)
	if err != nil {
		return false, err
	}
	res, held, err := a.record.ProposeOrHold(ctx, cmd)
	if err != nil || held {
		return held, err
	}
	if err = res.Err(); err != nil {
		alert.ID = a.newID() // the record repeats a refusal for the same ID
	}
	return false, err
}

// sanitise removes what the record would refuse from an alert.
func sanitise(r state.Record, a *state.Alert) {
	*a = a.Mended()
	_, err := state.Look(r, func(v *state.View) (state.Group, error) { return v.Group(a.Group) })
	if fusion.FaultOf(err) == fusion.NotFound {
		a.Group = 0
	}
}
