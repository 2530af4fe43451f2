package kv

import (
	"maps"
	"slices"
	"testing"
)

func TestMemoryScansTheSameKeysAsAnOverlay(t *testing.T) {
	m := NewMemory()
	for _, k := range []string{"b\xff", "a", "bd", "c", "b", "bb", "gone", "bb"} {
		if err := m.Set([]byte(k), Present); err != nil {
			t.Fatal(err)
		}
	}
	if err := m.Delete([]byte("gone")); err != nil {
		t.Fatal(err)
	}
	bounds := []string{"", "0", "a", "b", "bb", "bc", "b\xff", "c", "z"}
	for _, reverse := range []bool{false, true} {
		for _, prefix := range bounds {
			for _, from := range bounds {
				var got []string
				err := m.Scan([]byte(prefix), []byte(from), reverse, func(key, _ []byte) (bool, error) {
					got = append(got, string(key))
					return true, nil
				})
				if want := sortedKeys(slices.Collect(maps.Keys(m.records)), prefix, from, reverse); err != nil || !slices.Equal(got, want) {
					t.Errorf("prefix %q from %q, reverse %t: %q, want %q (%v)", prefix, from, reverse, got, want, err)
				}
			}
		}
	}
}
