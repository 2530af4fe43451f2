package schedule

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const (
	statusFile = "backups.json" // in the data directory
	statusKey  = "status"
	// clockSlack is how far in the future a time may be before it counts as that of a wrong clock.
	clockSlack = 10 * time.Minute
)

// Status is what a node knows of backups.
type Status struct {
	Node    string         `json:"node"`
	Since   time.Time      `json:"since"`           // when this node began to watch
	Newest  time.Time      `json:"newest,omitzero"` // the site's newest backup: by any node, also by hand
	Targets []TargetStatus `json:"targets"`
}

// TargetStatus describes a target's last good backup, and its failure since.
type TargetStatus struct {
	Name       string    `json:"name"`
	Generation string    `json:"generation,omitempty"`
	Made       time.Time `json:"made,omitzero"`
	Reaches    time.Time `json:"reaches,omitzero"` // its last change, if the node was behind
	Release    string    `json:"release,omitempty"`
	Octets     int64     `json:"octets,omitempty"`
	Missing    int       `json:"missing,omitempty"` // files that the record names, but the node didn't have
	Mount      string    `json:"mount,omitempty"`
	OnDataDisk bool      `json:"on_data_disk,omitempty"`

	Error       string    `json:"error,omitempty"`
	ErrorZh     string    `json:"error_zh,omitempty"`
	Cause       string    `json:"cause,omitempty"` // of the error, if it is a known one
	FailedSince time.Time `json:"failed_since,omitzero"`
}

func (k *Keeper) load() {
	saved := Status{Since: k.cfg.Now().Round(0)}
	if text, err := os.ReadFile(filepath.Join(k.cfg.Data, statusFile)); err == nil {
		_ = json.Unmarshal(text, &saved) // without it, the next backup comes sooner
	}
	k.status = Status{Node: k.cfg.Node, Since: saved.Since, Newest: saved.Newest}
	for _, t := range k.targets {
		last := TargetStatus{Name: t.Name()}
		if i := slices.IndexFunc(saved.Targets, func(s TargetStatus) bool { return s.Name == t.Name() }); i >= 0 {
			last = saved.Targets[i]
		}
		k.status.Targets = append(k.status.Targets, last)
	}
}

// change changes the status, tells the other nodes and saves it.
func (k *Keeper) change(f func(*Status)) {
	k.saving.Lock()
	defer k.saving.Unlock()
	k.mu.Lock()
	f(&k.status)
	k.mu.Unlock()
	status := k.Status()
	k.others.Set(statusKey, status)
	text, err := json.Marshal(status)
	if err == nil {
		err = osdir.WriteFile(filepath.Join(k.cfg.Data, statusFile), text)
	}
	if err != nil {
		k.cfg.Log.Warn("the status of backups was not saved", "error", err)
	}
}

// Status returns this node's status.
func (k *Keeper) Status() Status {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.status
	s.Targets = slices.Clone(s.Targets)
	return s
}

func (k *Keeper) statusOf(t *target) TargetStatus { return k.Status().Targets[t.index] }

// Site returns the status of every node that is heard, in the order of their names.
func (k *Keeper) Site() []Status {
	all := []Status{k.Status()}
	k.others.Each(statusKey, func(_ string, s Status, _ bool) { all = append(all, s) })
	slices.SortFunc(all, func(a, b Status) int { return cmp.Compare(a.Node, b.Node) })
	return all
}

// HasSafeCopy reports whether any node has a recent backup on another disk than its data.
func (k *Keeper) HasSafeCopy() bool {
	isSafe := func(t TargetStatus) bool {
		return !t.OnDataDisk && !t.Made.IsZero() && k.cfg.Now().Sub(t.Made) < k.oldAfter()
	}
	return slices.ContainsFunc(k.Site(), func(s Status) bool { return slices.ContainsFunc(s.Targets, isSafe) })
}

func (k *Keeper) oldAfter() time.Duration { return cmp.Or(2*k.cfg.Every, oldWithoutSchedule) }

// NoteManual counts a backup that an operator has made.
func (k *Keeper) NoteManual(at time.Time) {
	k.change(func(s *Status) { s.Newest = later(s.Newest, at) })
}

// followSite adopts a newer backup of another node, and corrects the times of a clock that was ahead.
func (k *Keeper) followSite() {
	now := k.cfg.Now().Round(0)
	isFuture := func(t time.Time) bool { return t.Sub(now) > clockSlack }
	if own := k.Status(); isFuture(own.Newest) {
		k.change(func(s *Status) { s.Newest = now })
	} else if isFuture(own.Since) {
		k.change(func(s *Status) { s.Since = now })
	}
	for _, other := range k.Site() {
		if other.Newest.After(k.Status().Newest) && !isFuture(other.Newest) {
			k.change(func(s *Status) { s.Newest = later(s.Newest, other.Newest) })
		}
	}
}

// later returns the later time without its monotonic part: ages follow the wall clock, as they do after a restart.
func later(a, b time.Time) time.Time {
	if b = b.Round(0); b.After(a) {
		return b
	}
	return a
}
