package api

import (
	"io"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	maxSentMaps = 8 // files of up to 64 MB, on disk
	sentMapAge  = 15 * time.Minute
)

// sentMaps keeps the last map file of each user, so that trying another projection doesn't need another
// upload.
type sentMaps struct {
	mu  sync.Mutex
	all map[string]sentMap
}

type sentMap struct {
	id   fusion.ID // chosen by the client
	file io.ReadSeekCloser
	at   time.Time
}

// take gives a file to one request, which puts it back afterwards.
func (m *sentMaps) take(user string, id fusion.ID) (sentMap, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	x := m.all[user]
	if x.file == nil || x.id != id {
		return sentMap{}, fusion.E(fusion.NotFound, "layer_gone", "the file isn't at this node any more: send it again")
	}
	delete(m.all, user)
	_, err := x.file.Seek(0, io.SeekStart)
	return x, err
}

// put keeps a file in place of the user's last one. If there are too many files, it drops the oldest.
func (m *sentMaps) put(user string, x sentMap) {
	m.mu.Lock()
	defer m.mu.Unlock()
	evict := user
	if _, ok := m.all[user]; !ok && len(m.all) >= maxSentMaps {
		for u, other := range m.all {
			if evict == user || other.at.Before(m.all[evict].at) { // the first candidate, or an older one
				evict = u
			}
		}
	}
	m.drop(evict)
	m.all[user] = x
}

// drop closes a file. m.mu is held.
func (m *sentMaps) drop(user string) {
	if x, ok := m.all[user]; ok {
		_ = x.file.Close() // it was only read
		delete(m.all, user)
	}
}

// sweep drops files that are older than a time.
func (m *sentMaps) sweep(before time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for u, x := range m.all {
		if x.at.Before(before) {
			m.drop(u)
		}
	}
}
