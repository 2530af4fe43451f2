package store

import "github.com/tidwall/btree"

// maxGapsSize is the octets of all gaps; beyond that they are dropped, and scans find them again.
const maxGapsSize = 1 << 20

// A gap is a range of one table that has no records, only tombstones. Its bounds include the namespace.
type gap struct {
	start, end string // end is the first key after the gap
	since      uint64 // the range is empty from this readCache.version on
}

func (g gap) size() int { return len(g.start) + len(g.end) + cacheOverhead }

// gapSet holds gaps that don't overlap.
type gapSet struct {
	byEnd btree.Map[string, gap]
	size  int
}

// next returns the first gap that ends after a key.
func (s *gapSet) next(key string) (next gap, found bool) {
	s.byEnd.Ascend(key, func(end string, g gap) bool {
		next, found = g, end > key
		return !found
	})
	return next, found
}

// merge adds a gap, joined with those that it overlaps.
func (s *gapSet) merge(g gap) {
	for old, ok := s.next(g.start); ok && old.start < g.end; old, ok = s.next(g.start) {
		s.remove(old)
		g = gap{min(g.start, old.start), max(g.end, old.end), max(g.since, old.since)}
	}
	s.insert(g)
}

// split takes a key of the state out of its gap, if it is in one.
func (s *gapSet) split(key string) {
	if s.size == 0 {
		return
	}
	key = string(rune(spaceState)) + key
	if g, ok := s.next(key); ok && g.start <= key {
		s.remove(g)
		s.insert(gap{g.start, key, g.since})
		s.insert(gap{key + "\x00", g.end, g.since})
	}
}

func (s *gapSet) insert(g gap) {
	if g.start >= g.end {
		return
	}
	if s.size+g.size() > maxGapsSize {
		*s = gapSet{}
	}
	s.byEnd.Set(g.end, g)
	s.size += g.size()
}

func (s *gapSet) remove(g gap) {
	s.byEnd.Delete(g.end)
	s.size -= g.size()
}

// gapEnd returns the end of the gap around a key, for a transaction that began at a version.
func (m *readCache) gapEnd(at uint64, key []byte) (end string, found bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	g, ok := m.gaps.next(string(key))
	return g.end, ok && g.start <= string(key) && g.since <= at
}

// putGap remembers a range that a transaction found empty, unless the table was written to since it began.
func (m *readCache) putGap(at uint64, table byte, start, end string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := &m.tables[table]; t.validAt(at) {
		m.gaps.merge(gap{start, end, t.changed})
	}
}
