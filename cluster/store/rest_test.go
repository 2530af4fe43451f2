package store

import (
	"bytes"
	"fmt"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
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
			if s.current.needsCompaction() {
				t.Errorf("after write %d they rest although they have work", i)
			}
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
	// On a busy machine a write lasts so long that they can do their work meanwhile, and may then rest after each.
	isBelowLevel0 := func(l badger.LevelInfo) bool { return l.Level > 0 && l.NumTables > 0 }
	hasCompacted := slices.ContainsFunc(s.current.badger.Levels(), isBelowLevel0)
	if rested == 0 || (rested == rounds && !hasCompacted) {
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
