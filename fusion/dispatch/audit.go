package dispatch

import (
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Auditor writes audit entries for what isn't a command: log-ins, rights used in live conversations,
// refusals. Nobody waits for it, since a break-in must not depend on a quorum. Without one, entries are held
// on this node's disk.
type Auditor struct {
	record  Record
	stamp   func() (hlc uint64, at int64)
	newID   func() fusion.ID
	lost    func(entries int)
	log     *slog.Logger
	mu      sync.Mutex
	queue   []command.Command
	repeats map[refusalKey]*repeatedRefusal
	wake    chan struct{}

	readings readings
	now      func() time.Time
}

type refusalKey struct{ by, action, result, from string }

type repeatedRefusal struct {
	entry state.Audit
	more  int // repetitions since the entry was written
}

const (
	maxAudit      = 8192 // waiting entries
	maxAuditBatch = 64   // entries in one command
	maxRepeated   = 1024 // kinds of refusal with their own count
	refusalPeriod = 10 * time.Second
	holdTimeout   = 5 * time.Second // for writing entries to this node's disk
)

// Note queues an audit entry. It doesn't block.
func (a *Auditor) Note(e state.Audit) {
	hlc, at := a.stamp()
	e.At = state.Millis(at)
	cmd, err := command.New(command.AuditAdd, a.newID(), hlc, at, e.By, e)
	if err != nil {
		a.log.Error("audit entry lost", "action", e.Action, "error", err)
		return
	}
	cmd.From = e.From
	a.mu.Lock()
	lost := len(a.queue) >= maxAudit
	if !lost {
		a.queue = append(a.queue, cmd)
	}
	a.mu.Unlock()
	if lost {
		a.lost(1)
		a.log.Error("audit entry lost: the record does not take any", "by", e.By, "action", e.Action,
			"target", e.Target, "result", e.Result)
	}
	jobs.Poke(a.wake)
}

// Action notes an action of an actor.
func (a *Auditor) Action(by *Actor, action, target, detail string) {
	a.Note(state.Audit{By: by.User.Name, Action: action, Target: input.Excerpt(target), Result: "ok", From: by.Address,
		Detail: input.Excerpt(detail)})
}

// Refusal writes a refusal once, and counts its repetitions, so that they don't flood the audit log.
func (a *Auditor) Refusal(e state.Audit) {
	key := refusalKey{e.By, e.Action, e.Result, SourceOf(e.From)}
	a.mu.Lock()
	x := a.repeats[key]
	if x == nil && len(a.repeats) >= maxRepeated {
		// The table is full: count this refusal together with those of other users and addresses.
		key = refusalKey{action: e.Action, result: e.Result}
		e = state.Audit{By: "system", Action: e.Action, Result: e.Result, Detail: "from many addresses"}
		x = a.repeats[key]
	}
	first := x == nil
	if first {
		a.repeats[key] = &repeatedRefusal{entry: e}
	} else {
		x.more++
	}
	a.mu.Unlock()
	if first {
		a.Note(e)
	}
}

// flush writes how often refusals were repeated.
func (a *Auditor) flush() {
	a.mu.Lock()
	old := a.repeats
	a.repeats = make(map[refusalKey]*repeatedRefusal)
	a.mu.Unlock()
	for _, x := range old {
		if x.more > 0 {
			x.entry.Detail = fmt.Sprintf("and %d times more within %d s", x.more, int(refusalPeriod.Seconds()))
			a.Note(x.entry)
		}
	}
}

// Login notes a log-in or a failed attempt.
func (a *Auditor) Login(user, address string, err error) {
	e := state.Audit{By: input.Excerpt(user), Action: "login", Result: "ok", From: address}
	if err == nil {
		a.Note(e)
		return
	}
	e.Result = fusion.ReasonOf(err)
	a.Refusal(e)
}

// RightUsed notes that an actor has used a right in a live conversation.
func (a *Auditor) RightUsed(by *Actor, r identity.Right, target string) {
	a.Action(by, string(r), target, "")
}

// readingPause is the time between two audit entries for one user who keeps reading the same thing.
const readingPause = 10 * time.Minute

// readings remembers which readings were audited lately. The zero value is ready for use.
type readings struct {
	mu      sync.Mutex
	audited map[[3]string]time.Time // by user, action and target
}

// Reading audits a reading that takes many requests, such as playing a timeline.
func (a *Auditor) Reading(by *Actor, action, target string) {
	if a.readings.due([3]string{by.User.Name, action, target}, a.now()) {
		a.Action(by, action, target, "")
	}
}

func (r *readings) due(key [3]string, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if at, known := r.audited[key]; known && now.Sub(at).Abs() < readingPause {
		return false
	}
	const tidyAt = 4096
	if len(r.audited) >= tidyAt {
		maps.DeleteFunc(r.audited, func(_ [3]string, at time.Time) bool { return now.Sub(at).Abs() >= readingPause })
	}
	if r.audited == nil || len(r.audited) >= tidyAt { // forgetting only costs another entry
		r.audited = make(map[[3]string]time.Time)
	}
	r.audited[key] = now
	return true
}
