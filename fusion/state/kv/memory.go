package kv

import (
	"errors"
	"maps"
	"slices"
)

// Memory is a Tx on a map, for tests and tools. It enforces the rules of Tx: an error for a Scan or a write
// within a Scan. It isn't safe for concurrent use.
type Memory struct {
	records  map[string][]byte
	scanning bool
}

var errNested = errors.New("kv: a Scan or a write within a Scan")

// NewMemory makes an empty Memory.
func NewMemory() *Memory { return &Memory{records: make(map[string][]byte)} }

// Clone returns an independent copy.
func (m *Memory) Clone() *Memory { return &Memory{records: maps.Clone(m.records)} }

// Len returns the number of records.
func (m *Memory) Len() int { return len(m.records) }

// Get implements Reader.
func (m *Memory) Get(key []byte) ([]byte, error) { return m.records[string(key)], nil }

// Set implements Tx.
func (m *Memory) Set(key, value []byte) error {
	if m.scanning {
		return errNested
	}
	m.records[string(key)] = slices.Clone(value)
	return nil
}

// Delete implements Tx.
func (m *Memory) Delete(key []byte) error {
	if m.scanning {
		return errNested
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
	for _, k := range sortedKeys(m.records, string(prefix), string(from), reverse) {
		more, err := visit([]byte(k), m.records[k])
		if err != nil || !more {
			return err
		}
	}
	return nil
}
