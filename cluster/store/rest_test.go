package store

import (
	"bytes"
	"fmt"
	"runtime/pprof"
	"strings"
	"testing"
	"time"
)

func compactorsRun(t *testing.T) bool {
	var stacks strings.Builder
	noError(t, pprof.Lookup("goroutine").WriteTo(&stacks, 2))
	return strings.Contains(stacks.String(), "(*levelsController).startCompact")
}

// This test fails if a new release of badger stops its compactors in another way.
func TestCompactorsRestBetweenWritesAndLoseNothing(t *testing.T) {
	s := openTemp(t)
	if s.rest(); s.current.resting == nil {
		t.Fatal("they don't rest in an empty store")
	}
	const rounds = 3 * memTableSize / 500_000
	value := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, 500_000) }
	rested := 0
	for i := range rounds {
		noError(t, s.Update(func(tx *Tx) error { return tx.Set(fmt.Append(nil, "k", i), value(i)) }))
		s.rest()
		s.mu.Lock()
		if s.current.resting != nil {
			rested++
			// A goroutine is listed for a moment after it has said that it is done.
			for limit := time.Now().Add(time.Minute); compactorsRun(t); {
				if time.Now().After(limit) {
					t.Fatal("they run although they should rest")
				}
			}
		} else if s.current.compactingUntil.IsZero() {
			t.Errorf("after write %d they neither rest nor have work", i)
		}
		s.mu.Unlock()
	}
	if rested == 0 || rested == rounds {
		t.Errorf("they rested after %d of %d writes, which filled enough tables for a compaction", rested, rounds)
	}
	noError(t, s.View(func(tx *Tx) error {
		for i := range rounds {
			if got, err := tx.Get(fmt.Append(nil, "k", i)); err != nil || !bytes.Equal(got, value(i)) {
				t.Errorf("value %d is wrong: %v", i, err)
			}
		}
		return nil
	}))
}
