package journal

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	// Octets that must be free in addition to the reserve while a burst is recorded.
	minFreeOctets = 1 << 20
	probeEvery    = 5 * time.Second // how often a broken disk is tested
	probeSize     = 4096
)

// checkRoom returns an error if only the disk's reserve is left.
func (r *Recorder) checkRoom() error {
	if r.cfg.Room == nil {
		return nil
	}
	return r.cfg.Room(minFreeOctets)
}

// probeDisk tests whether a failed disk works again, so that the warning disappears even if nobody talks.
func (r *Recorder) probeDisk(now time.Time) {
	if !r.broken.Load() || now.Sub(r.probedAt) < probeEvery {
		return
	}
	r.probedAt = now
	if r.checkRoom() == nil && writeProbe(filepath.Join(r.cfg.Dir, "probe")) == nil {
		r.broken.Store(false)
		r.cfg.Log.Info("recordings can be written again")
	}
}

func writeProbe(name string) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(make([]byte, probeSize))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close(), os.Remove(name))
}

// recentIDs remembers the latest burst IDs.
type recentIDs struct {
	ids  map[fusion.ID]bool
	ring []fusion.ID
	next int
}

const maxRecentIDs = 8192

// add reports whether the ID is new.
func (r *recentIDs) add(id fusion.ID) bool {
	if r.ids[id] {
		return false
	}
	if r.ids == nil {
		r.ids, r.ring = make(map[fusion.ID]bool), make([]fusion.ID, maxRecentIDs)
	}
	delete(r.ids, r.ring[r.next])
	r.ids[id], r.ring[r.next] = true, id
	r.next = (r.next + 1) % maxRecentIDs
	return true
}

// derivedID derives a new ID from one that was used before.
func derivedID(id fusion.ID, at time.Time) (out fusion.ID) {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(id[:], uint64(at.UnixNano())))
	copy(out[:], sum[:])
	return out
}
