package store

import (
	"slices"
	"sync"
	"sync/atomic"
)

// A readCache holds what was read from badger. Each posted message reads some twenty things that rarely
// change, both when it is proposed and when it is applied. Values of a table (all keys with the same first
// octet) are kept until a transaction writes to that table.
//
// A transaction notes the cache's version when it begins. The cache of a table is valid for it only if
// nothing was written to the table since that version, and nothing is being written now.

const (
	minQuietTxns   = 16      // transactions that must pass without a write to a table before it is cached
	maxCacheSize   = 2 << 20 // octets in all; beyond that the whole cache is dropped
	maxCachedValue = 4 << 10 // octets of one value
	maxCachedScan  = 64      // records of one scan
	cacheOverhead  = 64      // estimated octets per cached item, besides its content
)

type readCache struct {
	version atomic.Uint64 // number of finished writing transactions
	mu      sync.RWMutex
	size    int
	tables  [256]tableCache
	gaps    gapSet // these outlast writes to their table
}

// tableCache is the cache of one table.
type tableCache struct {
	changed uint64 // readCache.version after the last write to the table
	writing bool
	values  map[string][]byte // a nil value means that there is no such key
	scans   map[string][]keyValue
}

type keyValue struct{ key, value []byte }

// validAt tells whether the cache is valid for a transaction that began at a version. The caller holds mu.
func (t *tableCache) validAt(at uint64) bool { return !t.writing && t.changed <= at }

// get returns the value of a key if it is cached. at is the version at which the transaction began.
func (m *readCache) get(at uint64, key []byte) (v []byte, hit, shouldCache bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	t := &m.tables[key[0]]
	if !t.validAt(at) {
		return nil, false, false
	}
	v, hit = t.values[string(key)]
	return v, hit, at-t.changed >= minQuietTxns
}

func (m *readCache) put(at uint64, key, v []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &m.tables[key[0]]
	if !t.validAt(at) || len(v) > maxCachedValue || !m.reserve(len(key)+len(v)) {
		return
	}
	if t.values == nil {
		t.values = make(map[string][]byte)
	}
	t.values[string(key)] = slices.Clip(v)
}

// scan is like get, but for the result of a Scan.
func (m *readCache) scan(at uint64, table byte, cacheKey string) (all []keyValue, hit, shouldCache bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	t := &m.tables[table]
	if !t.validAt(at) {
		return nil, false, false
	}
	all, hit = t.scans[cacheKey]
	return all, hit, at-t.changed >= minQuietTxns
}

func (m *readCache) putScan(at uint64, table byte, cacheKey string, all []keyValue) {
	size := len(cacheKey)
	for _, r := range all {
		size += len(r.key) + len(r.value)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &m.tables[table]
	if !t.validAt(at) || size > maxCachedScan*maxCachedValue || !m.reserve(size) {
		return
	}
	if t.scans == nil {
		t.scans = make(map[string][]keyValue)
	}
	t.scans[cacheKey] = all
}

// reserve adds to the size of the cache, and drops everything if it gets too big. The caller holds mu.
func (m *readCache) reserve(size int) bool {
	m.size += size + cacheOverhead
	if m.size > maxCacheSize {
		for i := range m.tables {
			m.tables[i].values, m.tables[i].scans = nil, nil
		}
		m.size = 0
		return false
	}
	return true
}

// beginWrite marks tables that a transaction is changing. Call endWrite when the transaction ends.
func (m *readCache) beginWrite(tables ...byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, i := range tables {
		m.tables[i] = tableCache{changed: m.tables[i].changed, writing: true}
	}
}

// endWrite marks the end of a writing transaction. Transactions that begin from now on see its changes.
func (m *readCache) endWrite(tables ...byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	version := m.version.Load() + 1
	for _, i := range tables {
		m.tables[i] = tableCache{changed: version}
	}
	m.version.Store(version)
}

// scanCacheKey returns the cache key of a Scan. Its last octet tells the four kinds of scan apart.
func scanCacheKey(prefix, from []byte, reverse bool) string {
	name := make([]byte, 0, len(prefix)+len(from)+2)
	name = append(append(append(name, byte(len(prefix))), prefix...), from...)
	switch {
	case reverse && from == nil:
		return string(append(name, 3))
	case reverse:
		return string(append(name, 2))
	case from == nil:
		return string(append(name, 1))
	}
	return string(append(name, 0))
}
