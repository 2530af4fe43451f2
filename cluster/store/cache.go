package store

import (
	"slices"
	"sync"
	"sync/atomic"
)

// A readCache holds what was read from badger, and follows the writes. Each posted message reads some twenty
// records, both when it is proposed and when it is applied.
//
// A transaction notes the cache's version before it begins, and may use what hasn't changed since. A commit changes
// the cache before badger, so no transaction that sees the commit finds an older value here.

const (
	generationSize = 3 << 20  // octets of values that make a generation
	maxCachedValue = 64 << 10 // octets of one value
	maxScansSize   = 2 << 20  // octets of all scans; beyond that they are dropped
	maxCachedScan  = 64       // records of one scan
	cacheOverhead  = 96       // estimated octets per cached item, besides its content
)

type readCache struct {
	version atomic.Uint64 // number of finished commits

	mu sync.RWMutex
	// A value that isn't used for a whole generation is dropped.
	young, old map[string]cachedValue
	youngSize  int
	// The latest versions among the values of each generation, and among those that were dropped.
	youngUpTo, oldUpTo, dropped uint64
	tables                      [256]tableCache
	scansSize                   int
	gaps                        gapSet // these outlast writes to their table
}

type cachedValue struct {
	value []byte // nil means that there is no such key
	since uint64 // the version from which it holds
}

// tableCache is about one table: all keys with the same first octet.
type tableCache struct {
	changed  uint64                // the version of the last write
	followed bool                  // it has had values in the cache; most indexes are only scanned
	missed   uint64                // the version of the last write that isn't among the values
	scans    map[string][]keyValue // until the next write
	list     keyList
}

type keyValue struct{ key, value []byte }

// validAt tells whether the table's scans hold for a transaction that began at a version. The caller holds mu.
func (t *tableCache) validAt(at uint64) bool { return t.changed <= at }

// get returns the value of a key if it is cached. at is the version at which the transaction began.
func (m *readCache) get(at uint64, key []byte) (v []byte, hit bool) {
	m.mu.RLock()
	x, found := m.young[string(key)]
	aging := false
	if !found {
		x, aging = m.old[string(key)]
		found = !aging && m.tables[key[0]].list.lacks(at, key)
	}
	m.mu.RUnlock()
	if aging {
		m.renew(string(key))
	}
	return x.value, (found || aging) && x.since <= at
}

func (m *readCache) renew(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if x, aging := m.old[key]; aging {
		m.keep(key, x)
	}
}

// put keeps what a transaction has read, unless a later write may have changed it. It reports whether the caller should
// list the keys of that table.
func (m *readCache) put(at uint64, key, v []byte) (shouldList bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &m.tables[key[0]]
	_, inYoung := m.young[string(key)]
	_, inOld := m.old[string(key)]
	if !inYoung && !inOld && max(t.missed, m.dropped) <= at && len(v) <= maxCachedValue {
		t.followed = true
		m.keep(string(key), cachedValue{slices.Clip(v), at})
	}
	return v == nil && t.list.countMiss()
}

// keep puts a value into the young generation. The caller holds mu.
func (m *readCache) keep(key string, x cachedValue) {
	if m.young == nil || m.youngSize > generationSize {
		m.young, m.old, m.youngSize = make(map[string]cachedValue), m.young, 0
		m.dropped, m.oldUpTo = max(m.dropped, m.oldUpTo), m.youngUpTo
	}
	delete(m.old, key)
	m.youngUpTo = max(m.youngUpTo, x.since)
	m.young[key] = x
	m.youngSize += len(key) + cap(x.value) + cacheOverhead
}

// scan is like get, but for the result of a Scan.
func (m *readCache) scan(at uint64, table byte, cacheKey []byte) (all []keyValue, hit, shouldCache bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	t := &m.tables[table]
	if !t.validAt(at) {
		return nil, false, false
	}
	all, hit = t.scans[string(cacheKey)]
	return all, hit, true
}

func (m *readCache) putScan(at uint64, table byte, cacheKey []byte, all []keyValue) {
	size := len(cacheKey) + cacheOverhead
	for _, r := range all {
		size += len(r.key) + len(r.value) + cacheOverhead
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &m.tables[table]
	if !t.validAt(at) || size > maxScansSize/8 {
		return
	}
	if m.scansSize += size; m.scansSize > maxScansSize {
		for i := range m.tables {
			m.tables[i].scans = nil
		}
		m.scansSize = size
	}
	if t.scans == nil {
		t.scans = make(map[string][]keyValue)
	}
	t.scans[string(cacheKey)] = all
}

// beginCommit notes the changes of the next version. Call endCommit when badger has them, or has failed.
func (m *readCache) beginCommit(changes []change) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.version.Load() + 1
	for _, c := range changes {
		t := &m.tables[c.key[0]]
		t.changed, t.scans = next, nil
		if c.value != nil {
			m.gaps.split(c.key)
			t.list.add(c.key)
		}
		if t.followed && len(c.value) <= maxCachedValue {
			m.keep(c.key, cachedValue{slices.Clip(c.value), next})
			continue
		}
		t.missed = next
		delete(m.young, c.key)
		delete(m.old, c.key)
	}
}

// endCommit lets the transactions that begin from now on see a commit's changes.
func (m *readCache) endCommit(failed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if version := m.version.Add(1); failed {
		m.young, m.old, m.dropped = nil, nil, version
	}
}

// appendScanKey appends the cache key of a Scan. Its last octet tells the four kinds of scan apart.
func appendScanKey(name, prefix, from []byte, reverse bool) []byte {
	name = append(append(append(name, byte(len(prefix))), prefix...), from...)
	switch {
	case reverse && from == nil:
		return append(name, 3)
	case reverse:
		return append(name, 2)
	case from == nil:
		return append(name, 1)
	}
	return append(name, 0)
}
