package store

import (
	"fmt"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion"
)

// DefaultReserve is the disk space that stays free, in octets. It must hold running writes, a new log segment
// and badger's compaction, which writes some 100 MiB before it deletes: with 48 MiB badger crashed with
// SIGBUS.
const DefaultReserve = 256 << 20

// guardEvery is how long the result of a disk check is reused.
const guardEvery = 200 * time.Millisecond

// Guard refuses writes while the disk has less free space than its reserve. Badger maps its files into
// memory, so a full disk would crash the process with SIGBUS. Guard is safe for concurrent use; everybody who
// writes to a disk can share one.
type Guard struct {
	reserve uint64
	free    func() (uint64, error)
	now     func() time.Time

	mu        sync.Mutex
	checkedAt time.Time
	lastFree  uint64
	err       error
}

// NewGuard returns a Guard. reserve is in octets, and free returns the free octets of the disk.
func NewGuard(reserve uint64, free func() (uint64, error), now func() time.Time) *Guard {
	return &Guard{reserve: reserve, free: free, now: now}
}

// FreeAt returns a function that reports the free octets of the disk that holds a directory (statfs(2),
// f_bavail).
func FreeAt(dir string) func() (uint64, error) {
	return func() (uint64, error) {
		var s unix.Statfs_t
		if err := unix.Statfs(dir, &s); err != nil {
			return 0, fmt.Errorf("statfs %s: %w", dir, err)
		}
		return s.Bavail * uint64(s.Bsize), nil
	}
}

// Check returns nil while there is room for n octets above the reserve, and otherwise the fusion.Error Full
// disk_reserve.
func (g *Guard) Check(n int) error { return g.check(uint64(n) + g.reserve) }

// Critical returns an error if less than a quarter of the reserve is left: badger could crash soon.
func (g *Guard) Critical() error { return g.criticalAfter(0) }

func (g *Guard) criticalAfter(n int) error { return g.check(uint64(n) + g.reserve/4) }

func (g *Guard) check(need uint64) error {
	free, err := g.Free()
	if err != nil {
		return fusion.E(fusion.Full, "disk_unknown", "free space cannot be told: %v", err)
	}
	if free < need {
		return fusion.E(fusion.Full, "disk_reserve", "%d bytes free, %d must be", free, need)
	}
	return nil
}

// Free returns the free octets, at most 200 ms old.
func (g *Guard) Free() (uint64, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.now()
	if d := now.Sub(g.checkedAt); g.checkedAt.IsZero() || d >= guardEvery || d < 0 {
		g.lastFree, g.err = g.free()
		g.checkedAt = now
	}
	return g.lastFree, g.err
}

// Forget makes the next check read the disk again, after somebody has made room.
func (g *Guard) Forget() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.checkedAt = time.Time{}
}

// Reserve returns the reserve in octets.
func (g *Guard) Reserve() uint64 { return g.reserve }
