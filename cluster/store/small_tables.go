package store

// Each new message's ID is sought in some small tables, and is hardly ever there. So the cache keeps the keys of a
// small table that is often asked in vain, and answers for the missing ones without badger.

const (
	maxSmallTable = 2048 // keys
	// A table's keys are listed after so many misses. A table that is too large is tried again after many more.
	firstListing, missesPerListing = 256, 16 * maxSmallTable
)

// keyList has every key that a table has had since a version. Deleted ones stay, which costs only a lookup.
type keyList struct {
	keys   map[string]struct{} // nil: the table isn't listed
	since  uint64
	misses int
}

func (l *keyList) add(key string) {
	if l.keys == nil {
		return
	}
	if l.keys[key] = struct{}{}; len(l.keys) > 2*maxSmallTable {
		l.keys = nil
	}
}

// lacks reports whether a key is known to be missing, for a transaction that began at a version.
func (l *keyList) lacks(at uint64, key []byte) bool {
	_, listed := l.keys[string(key)]
	return l.keys != nil && l.since <= at && !listed
}

// countMiss reports whether it is time to list the table's keys.
func (l *keyList) countMiss() bool {
	l.misses++
	return l.keys == nil && l.misses%missesPerListing == firstListing
}

// listKeys tells the cache a table's keys, unless they are too many. A read that fails is noted in the transaction.
func (t *committed) listKeys(table byte) {
	keys := make(map[string]struct{})
	complete, _ := t.scanOverGaps([]byte{table}, nil, false, func(key, _ []byte) (bool, error) {
		keys[string(key)] = struct{}{}
		return len(keys) <= maxSmallTable, nil
	})
	if complete {
		t.cache.putKeys(t.cacheVersion, table, keys)
	}
}

// putKeys keeps the keys that a transaction has listed, unless the table was written to since it began.
func (m *readCache) putKeys(at uint64, table byte, keys map[string]struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := &m.tables[table]; t.validAt(at) {
		t.list.keys, t.list.since = keys, at
	}
}
