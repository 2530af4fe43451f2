package imports

import (
	"maps"
	"runtime/debug"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

const (
	maxPeople = 100_000
	// maxLists is how many lists a node keeps in memory. One with 100,000 people takes some 30 MB.
	maxLists           = 3
	idleListTTL        = time.Hour        // for a list that nobody asks for
	finishedListTTL    = 10 * time.Minute // for a list that is imported or refused
	importStallTimeout = 30 * time.Second // another node's import counts as stopped after so long without progress
)

// lists holds the uploaded lists of people that this node has in memory, one job for each list.
type lists struct {
	mu             sync.Mutex
	jobs           map[fusion.ID]*job
	sheets         map[fusion.ID]sheetCount // a cache of how many account sheets of each import are unprinted
	activeLists    int                      // lists being read or imported
	usualGCPercent int
}

// importGCPercent is the garbage collector's percentage while a list is read or imported.
const importGCPercent = 50

// lowerGCPercent makes the garbage collector run more often until restore is called. A long list makes
// gigabytes of garbage, and small machines run other programs too.
func (m *lists) lowerGCPercent() (restore func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.activeLists++
	if m.activeLists == 1 {
		m.usualGCPercent = debug.SetGCPercent(importGCPercent)
	}
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.activeLists--
		if m.activeLists == 0 {
			debug.SetGCPercent(m.usualGCPercent)
		}
	}
}

func (m *lists) find(id fusion.ID) *job {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.jobs[id]
}

// states gives the state of all jobs.
func (m *lists) states() map[fusion.ID]wire.Import {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make(map[fusion.ID]wire.Import, len(m.jobs))
	for id, j := range m.jobs {
		all[id] = j.state()
	}
	return all
}

// add adds a job. It drops the same user's lists that aren't being imported, and all that are finished or
// long unused.
func (m *lists) add(j *job) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dropMatching(func(old *job) bool {
		now := j.lastUsed // the new job was made just now
		return old.info.By == j.info.By || old.finished() || now.Sub(old.lastUsed) > idleListTTL
	})
	if len(m.jobs) >= maxLists {
		return fusion.E(fusion.Busy, "imports_busy", "%d lists are being imported: try again later", maxLists)
	}
	m.jobs[j.info.ID] = j
	return nil
}

// dropMatching drops the matching lists, unless they are being imported. m.mu is held.
func (m *lists) dropMatching(match func(*job) bool) {
	for id, j := range m.jobs {
		j.mu.Lock()
		droppable := !isImporting(j.info) && match(j)
		j.mu.Unlock()
		if droppable {
			j.stop()
			delete(m.jobs, id)
		}
	}
}

// sweep drops lists that nobody has asked for in a while.
func (m *lists) sweep(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dropMatching(func(j *job) bool {
		age := now.Sub(j.lastUsed)
		return age > idleListTTL || (age > finishedListTTL && j.finished())
	})
	maps.DeleteFunc(m.sheets, func(_ fusion.ID, n sheetCount) bool { return now.Sub(n.at) > sheetCountTTL })
}

// drop drops a list. If it is being imported, the import stops, but the list stays to show its progress.
func (m *lists) drop(id fusion.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	j := m.jobs[id]
	if j == nil {
		return
	}
	if !isImporting(j.state()) {
		delete(m.jobs, id)
	}
	j.stop()
}

// isImporting reports whether a list is being imported.
func isImporting(i wire.Import) bool { return i.State == "running" || i.State == "waiting" }

// stopAll stops all imports because the node stops.
func (m *lists) stopAll() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, j := range m.jobs {
		j.stop()
	}
}
