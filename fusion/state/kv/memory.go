package kv

import (
	"errors"
	"maps"
	"slices"
	"sort"
	"strings"
)

// Memory is a Tx on a map, for tests and tools. It enforces the rules of Tx: an error for a Scan or a write
// within a Scan. It isn't safe for concurrent use.
type Memory struct {
	records  map[string][]byte
	keys     []string // sorted, so that a Scan needn't look at all records
	scanning bool
}

var errNested = errors.New("kv: a Scan or a write within a Scan")

// NewMemory makes an empty Memory.
func NewMemory() *Memory { return &Memory{records: make(map[string][]byte)} }

// Clone returns an independent copy.
func (m *Memory) Clone() *Memory {
	return &Memory{records: maps.Clone(m.records), keys: slices.Clone(m.keys)}
}

// Len returns the number of records.
func (m *Memory) Len() int { return len(m.records) }

// Get implements Reader.
func (m *Memory) Get(key []byte) ([]byte, error) { return m.records[string(key)], nil }

// Set implements Tx.
func (m *Memory) Set(key, value []byte) error {
	if m.scanning {
		return errNested
	}
	k := string(key)
	if i, there := slices.BinarySearch(m.keys, k); !there {
		m.keys = slices.Insert(m.keys, i, k)
	}
	m.records[k] = slices.Clone(value)
	return nil
}

// Delete implements Tx.
func (m *Memory) Delete(key []byte) error {
	if m.scanning {
		return errNested
	}
	if i, there := slices.BinarySearch(m.keys, string(key)); there {
		m.keys = slices.Delete(m.keys, i, i+1)
	}
	delete(m.records, string(key))
	return nil
}

// Scan implements Reader.
func (m *Memory) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	if m.scanning {
		return errNested
	}
	m.scanning = true
	defer func() { m.scanning = false }()
	inOrder := slices.All[[]string]
	if reverse {
		inOrder = slices.Backward
	}
	for _, k := range inOrder(m.keysOfScan(string(prefix), string(from), reverse)) {
		more, err := visit([]byte(k), m.records[k])
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// keysOfScan returns the keys that a Scan with these arguments visits, in ascending order.
func (m *Memory) keysOfScan(prefix, from string, reverse bool) []string {
	first, _ := slices.BinarySearch(m.keys, prefix)
	keys := m.keys[first:]
	keys = keys[:sort.Search(len(keys), func(i int) bool { return !strings.HasPrefix(keys[i], prefix) })]
	i, fromExists := slices.BinarySearch(keys, from)
	switch {
	case from == "":
		return keys
	case !reverse:
		return keys[i:]
	case fromExists:
		return keys[:i+1]
	default:
		return keys[:i]
	}
}
