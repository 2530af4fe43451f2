package video

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	// EndingLasts is how long the flaw of a stream that has ended stays. An app that tries again renews it.
	EndingLasts = 5 * time.Minute
	maxEndings  = 200
)

// Fault is a camera of this node whose pictures can't be shown, or not well.
type Fault struct {
	Source fusion.ID
	Name   string
	Flaw   Flaw
	Since  time.Time
}

// Faults returns the cameras that have a flaw or have lately ended with one, the worst first.
func (sw *Switch) Faults() []Fault {
	sw.expireEndings(sw.deps.Now())
	found := make(map[fusion.ID]Fault)
	for _, e := range sw.endings.all() {
		found[e.Source] = e.Fault
	}
	for _, s := range sw.all() {
		s.mu.Lock()
		if f := s.fault(); f.Flaw != NoFlaw {
			found[f.Source] = f
		}
		s.mu.Unlock()
	}
	return slices.SortedFunc(maps.Values(found), func(a, b Fault) int {
		return cmp.Or(cmp.Compare(b.Flaw, a.Flaw), cmp.Compare(a.Name, b.Name))
	})
}

// fault has no flaw unless the source is a camera that is judged here. mu is held.
func (s *Source) fault() Fault {
	if !s.isJudged() || !slices.Contains(CameraKinds(), s.info.Kind) {
		return Fault{}
	}
	return Fault{s.id, s.info.Name, s.health.flaw, s.health.flawSince}
}

// keepFault keeps the flaw of a source that goes offline or leaves. mu is held.
func (s *Source) keepFault() {
	if f := s.fault(); f.Flaw.Fatal() {
		s.videoSwitch.endings.note(f, s.now())
	}
}

// NoteEnd gives the flaw for which a gateway has refused or ended a camera's stream. The camera needn't be in the
// switch. The flaw stays for EndingLasts, or until the camera works. NoFlaw ends it at once.
func (sw *Switch) NoteEnd(camera Info, flaw Flaw) {
	now := sw.deps.Now()
	if sw.endings.note(Fault{camera.ID, camera.Name, flaw, now}, now) {
		sw.changed()
	}
}

func (sw *Switch) expireEndings(now time.Time) {
	for _, e := range sw.endings.all() {
		if s := sw.find(e.Source); now.Sub(e.at) > EndingLasts || (s != nil && s.Works()) {
			sw.NoteEnd(Info{ID: e.Source}, NoFlaw)
		}
	}
}

// endings are the faults of streams that have ended. Its lock comes after a source's.
type endings struct {
	mu   sync.Mutex
	byID map[fusion.ID]ending
}

type ending struct {
	Fault
	at time.Time
}

func (e *endings) note(f Fault, now time.Time) (changed bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	old := e.byID[f.Source]
	if old.Flaw == f.Flaw {
		f.Since = old.Since
	}
	delete(e.byID, f.Source)
	if f.Flaw != NoFlaw && len(e.byID) < maxEndings {
		e.byID[f.Source] = ending{f, now}
	}
	return old.Flaw != f.Flaw
}

func (e *endings) flawOf(id fusion.ID) Flaw {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.byID[id].Flaw
}

func (e *endings) all() []ending {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Collect(maps.Values(e.byID))
}
