package recorder

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// How room is made on a disk that is near its reserve: the space that must stay free. A film is one MP4 file.
const (
	// Octets before the reserve at which the oldest films are deleted; XFS and btrfs free deleted space with
	// a delay.
	pruneMargin = 64 << 20
	pruneWait   = 10 * time.Second // how long to wait for that
	pruneAtOnce = 256 << 20        // octets to delete at once, so that it isn't necessary for each fragment
)

// makeRoom makes sure that so many octets can be written, and deletes the oldest films if necessary. It fails
// if the disk is at its reserve and nothing is left to delete.
func (r *Recorder) makeRoom(octets int64) error {
	if r.cfg.Room == nil || r.cfg.Room(octets+pruneMargin) == nil {
		return nil
	}
	r.makeRoomMu.Lock()
	defer r.makeRoomMu.Unlock()
	if r.cfg.Room(octets+pruneMargin) == nil {
		return nil // another camera has made room meanwhile
	}
	err, now := r.cfg.Room(octets), r.cfg.Now()
	if err == nil && now.Sub(r.roomMadeAt).Abs() < pruneWait {
		return nil // the octets still fit, and the space of the last deletion may not be free yet
	}
	r.roomMadeAt = now
	total, _ := r.catalogue.totalSizes()
	r.prune(max(octets, min(pruneAtOnce, total/4)))
	return r.cfg.Room(octets)
}

// prune deletes the films that are too old, then the oldest ones until the recordings are within their space,
// and at least the given number of octets.
func (r *Recorder) prune(octets int64) {
	cutoff := int64(0)
	// Trust returns an error while ages are unreliable, for example after the clock has jumped.
	if r.cfg.Age > 0 && (r.cfg.Trust == nil || r.cfg.Trust() == nil) {
		cutoff = r.cfg.Now().Add(-r.cfg.Age).UnixMilli()
	}
	if r.deleteOldest(octets, cutoff) > 0 && r.cfg.Freed != nil {
		r.cfg.Freed()
	}
}

// deleteOldest does prune's work, with the age limit as a cutoff time in ms. It returns the octets deleted.
func (r *Recorder) deleteOldest(octets, cutoff int64) (deleted int64) {
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	var deletable []*film
	var total int64
	for _, list := range s.films {
		for _, m := range list {
			total += m.size
			if !m.live && !m.protected {
				deletable = append(deletable, m)
			}
		}
	}
	slices.SortFunc(deletable, func(a, b *film) int { return cmp.Compare(a.end, b.end) })
	for _, m := range deletable {
		withinSpace := r.cfg.Space == 0 || total-deleted <= r.cfg.Space
		if m.end >= cutoff && deleted >= octets && withinSpace {
			break
		}
		if err := os.Remove(m.path()); err != nil && !errors.Is(err, os.ErrNotExist) {
			r.cfg.Log.Error("a recording cannot be removed", "error", err)
			continue
		}
		deleted += m.size
		s.dropLocked(m)
		if r.isPastCall(m.source) {
			s.forgetLocked(m.source)
		}
	}
	return deleted
}

// isPastCall reports whether a source was a call, and has no film left. Unlike a camera it never comes back, so its
// description would stay for ever. The catalogue's lock is held.
func (r *Recorder) isPastCall(id fusion.ID) bool {
	s := &r.catalogue
	return len(s.films[id]) == 0 && s.infos[id].Kind == video.Call && r.cfg.Switch.Source(id) == nil
}

var errKeptFull = fusion.E(fusion.Full, "kept_full", "what is kept on purpose has no more room: let something go first")

// Keep protects the films of a source that overlap a period from deletion, or ends that protection. It
// includes the film that is being written. The change is on disk when it returns. Errors: Full kept_full,
// NotFound nothing_recorded.
func (r *Recorder) Keep(id fusion.ID, from, to time.Time, keep bool) error {
	<-r.catalogue.repaired // the films may be among those that a crash has left open
	_, kept := r.catalogue.totalSizes()
	s := &r.catalogue
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []*film
	var more int64
	for _, m := range s.films[id] {
		if m.start < to.UnixMilli() && m.end > from.UnixMilli() {
			list = append(list, m)
			if !m.protected {
				more += m.size
			}
		}
	}
	switch {
	case len(list) == 0:
		return errNothingRecorded
	case keep && r.cfg.Kept > 0 && kept+more > r.cfg.Kept:
		// Protected films have only a share of the space, so that they can't displace all others.
		return errKeptFull
	}
	for _, m := range list {
		old := m.path()
		was := m.protected
		m.protected = keep // changes m.path(): the protection is stored in the file name
		if err := os.Rename(old, m.path()); err != nil {
			m.protected = was
			return err
		}
	}
	return s.sync(id)
}
