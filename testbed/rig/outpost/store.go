package outpost

import (
	"bytes"
	"slices"
	"sort"
	"sync"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// snapshot is a state that no longer changes, so it is safe for concurrent reads.
type snapshot struct {
	keys   [][]byte // sorted
	values [][]byte
}

// Get implements kv.Reader.
func (s *snapshot) Get(key []byte) ([]byte, error) {
	i := s.find(key)
	if i < len(s.keys) && bytes.Equal(s.keys[i], key) {
		return s.values[i], nil
	}
	return nil, nil
}

// find returns the index of the first key that isn't below the given one.
func (s *snapshot) find(key []byte) int {
	return sort.Search(len(s.keys), func(i int) bool { return bytes.Compare(s.keys[i], key) >= 0 })
}

// Scan implements kv.Reader.
func (s *snapshot) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	// The keys to visit are s.keys[low:high]. The key from is included, in either direction.
	low := s.find(prefix)
	high := low + sort.Search(len(s.keys)-low, func(i int) bool { return !bytes.HasPrefix(s.keys[low+i], prefix) })
	if from != nil {
		at := s.find(from)
		if !reverse {
			low = max(low, at)
		} else if at < high && bytes.Equal(s.keys[at], from) {
			high = at + 1
		} else {
			high = min(high, at)
		}
	}
	for n := range max(high-low, 0) {
		i := low + n
		if reverse {
			i = high - 1 - n
		}
		if more, err := visit(s.keys[i], s.values[i]); err != nil || !more {
			return err
		}
	}
	return nil
}

// store keeps the site's state in memory.
type store struct {
	mu      sync.Mutex
	current snapshot
}

// View implements field.Store.
func (s *store) View(f func(kv.Reader) error) error {
	s.mu.Lock()
	current := s.current
	s.mu.Unlock()
	return f(&current)
}

// Update implements field.Store. It works on a copy, which replaces the snapshot only if f succeeds.
func (s *store) Update(f func(kv.Tx) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	mem := kv.NewMemory()
	for i, k := range s.current.keys {
		if err := mem.Set(k, s.current.values[i]); err != nil {
			return err
		}
	}
	if err := f(mem); err != nil {
		return err
	}
	next := snapshot{}
	err := mem.Scan(nil, nil, false, func(k, v []byte) (bool, error) {
		next.keys, next.values = append(next.keys, slices.Clone(k)), append(next.values, slices.Clone(v))
		return true, nil
	})
	if err == nil {
		s.current = next
	}
	return err
}
