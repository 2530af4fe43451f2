package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

const (
	wallFile      = "clock.json"
	maxClockJump  = 7 * day   // the clock is doubted if it is off by more
	wallSaveEvery = time.Hour // how often the file is written
)

// wallClock decides whether old things may be deleted by the wall clock. If somebody sets a wrong year,
// everything looks expired. So a clock that jumped is trusted only after the node has run with it for a day.
type wallClock struct {
	mu      sync.Mutex
	file    string
	trusted moment        // the last reading that was accepted as right
	jump    moment        // the first reading after a jump; zero if there was none
	waited  time.Duration // how long the node ran with the jumped clock in earlier runs
	savedAt time.Duration // uptime at which the file was last written

	steps stepLog
}

// stepLog has the jumps that the node has seen. It has its own lock, since every view asks and no disk may hold it up.
type stepLog struct {
	mu      sync.Mutex
	last    moment      // the latest reading; zero before the file was read
	jumps   clock.Jumps // never changed in place
	unsaved bool
}

// note compares a reading with the last one. The caller holds the lock.
func (l *stepLog) note(now moment) {
	by := l.last.driftUntil(now)
	step := clock.Jump{From: now.wall.Add(-by).UnixMilli(), By: by.Milliseconds()}
	if jumps, counts := l.jumps.With(step); counts && !l.last.wall.IsZero() {
		l.jumps, l.unsaved = jumps, true
	}
	l.last = now
}

// Jumps returns the steps of the node's wall clock up to now. The caller mustn't change them.
func (n *Node) Jumps() clock.Jumps {
	l := &n.wall.steps
	l.mu.Lock()
	defer l.mu.Unlock()
	l.note(n.moment())
	return l.jumps
}

// usableJumps returns the jumps that the site's cluster version lets a command carry.
func (n *Node) usableJumps() clock.Jumps {
	if n.fsm == nil || n.fsm.version.Load() <= state.PreviousVersion {
		return nil
	}
	return n.Jumps()
}

// takeUnsaved reports whether the clock has jumped since the last call.
func (l *stepLog) takeUnsaved() (jumps clock.Jumps, unsaved bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	unsaved, l.unsaved = l.unsaved, false
	return l.jumps, unsaved
}

// resume goes on from the last run. A later time than then may be the time that the node was off, so only an
// earlier one is a jump.
func (l *stepLog) resume(jumps clock.Jumps, shown time.Time, now moment) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.jumps, l.last = jumps, now
	if shown.After(now.wall) {
		l.last.wall = shown
		l.note(now)
		l.unsaved = false // the next start finds it again
	}
}

// moment is a reading of the wall clock, and the node's uptime at that moment.
type moment struct {
	wall   time.Time
	uptime time.Duration
}

// driftUntil returns how far the wall clock moved ahead relative to the monotonic clock.
func (m moment) driftUntil(now moment) time.Duration {
	return now.wall.Sub(m.wall) - (now.uptime - m.uptime)
}

// wallState is the content of the file. It keeps the trusted time, and the time already waited, across restarts.
type wallState struct {
	Believed time.Time     `json:"believed"`
	Waited   time.Duration `json:"waited"`
	Shown    time.Time     `json:"shown,omitzero"` // the clock's time, believed or not
	Jumps    clock.Jumps   `json:"jumps,omitempty"`
}

// openWall starts with the last trusted time from the file. Without a file it takes the time of the last
// event, and on an empty node the clock itself.
func (n *Node) openWall(v *state.View) error {
	w := &n.wall
	w.file = filepath.Join(n.cfg.Dir, wallFile)
	now := n.moment()
	w.trusted = now
	seq, err := v.LastEvent()
	if err != nil {
		return err
	}
	last, err := v.EventTime(seq)
	if err != nil {
		return err
	}
	if last > 0 {
		w.trusted.wall = time.UnixMilli(int64(last))
	}
	var s wallState
	if b, err := os.ReadFile(w.file); err == nil && json.Unmarshal(b, &s) == nil && !s.Believed.IsZero() {
		w.trusted.wall, w.waited = s.Believed, s.Waited
	}
	w.steps.resume(s.Jumps, cmp.Or(s.Shown, w.trusted.wall), now)
	w.update(now)
	return nil
}

// moment reads the clocks. Round(0) strips Go's monotonic reading, which would hide jumps of the wall clock.
func (n *Node) moment() moment {
	if n.cfg.clocks != nil {
		wall, uptime := n.cfg.clocks()
		return moment{wall, uptime}
	}
	now := n.cfg.Now()
	return moment{wall: now.Round(0), uptime: now.Sub(n.started)}
}

// TrustClock returns an error while nothing may be deleted by age: the wall clock jumped ahead by more than a
// week, and the node hasn't run for a day since.
func (n *Node) TrustClock() error {
	n.Jumps() // notes a new one, for the file
	now := n.moment()
	w := &n.wall
	w.mu.Lock()
	defer w.mu.Unlock()
	ahead := w.update(now)
	if err := w.save(now); err != nil {
		n.log.Warn("which time was believed last is not written down", "error", err)
	}
	if ahead <= maxClockJump {
		return nil
	}
	return fmt.Errorf("cluster: the clock has gone ahead by %d days, to %s: is that right? Nothing is removed by its age until the node has run with it for a day",
		int(ahead/day), now.wall.UTC().Format(time.DateTime))
}

// saveJumps writes the file if the clock has jumped since it was last written.
func (n *Node) saveJumps() {
	n.Jumps()
	l := &n.wall.steps
	l.mu.Lock()
	unsaved := l.unsaved
	l.mu.Unlock()
	if unsaved {
		_ = n.TrustClock() // it logs a failed write
	}
}

// update notes a jump of the clock, and accepts it after a day. It returns how far the clock is ahead of the
// trusted time.
func (w *wallClock) update(now moment) time.Duration {
	drift := w.trusted.driftUntil(now)
	if drift.Abs() <= maxClockJump {
		w.jump, w.waited = moment{}, 0
		return drift
	}
	switch {
	case w.jump.wall.IsZero():
		w.jump = now
	case w.jump.driftUntil(now).Abs() > maxClockJump: // it jumped again, so the day starts anew
		w.jump, w.waited = now, 0
	}
	ranSinceJump := w.waited + now.uptime - w.jump.uptime
	if ranSinceJump < day {
		return drift
	}
	w.trusted, w.jump, w.waited = now, moment{}, 0
	return 0
}

// jumpedWhileRunning reports whether the clock jumped ahead while the node was running. A jump after a long
// power-off is normal for vehicles.
func (w *wallClock) jumpedWhileRunning() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.jump.uptime > w.trusted.uptime && w.trusted.driftUntil(w.jump) > 0
}

// save writes the file once an hour, and after a jump. It syncs the new file before renaming it: with a torn file the next
// start would fall back to the time of the last event, which may be in the wrong year. An outdated file does
// no harm.
func (w *wallClock) save(now moment) error {
	jumps, jumped := w.steps.takeUnsaved()
	if !jumped && w.savedAt != 0 && now.uptime-w.savedAt < wallSaveEvery {
		return nil
	}
	w.savedAt = max(now.uptime, 1) // 0 means never saved
	s := wallState{Believed: now.wall, Waited: w.waited}
	if !w.jump.wall.IsZero() { // the clock is in doubt: save the time that it would show without the jump
		s = wallState{Believed: w.trusted.wall.Add(now.uptime - w.trusted.uptime), Waited: w.waited + now.uptime - w.jump.uptime}
	}
	s.Shown, s.Jumps = now.wall, jumps
	b, err := json.Marshal(s)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(w.file+".new", os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(w.file+".new", w.file)
}
