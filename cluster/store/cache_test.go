package store

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"
)

func openTemp(t testing.TB) *Store {
	t.Helper()
	s, err := Open(Options{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// checkCache compares what a transaction reads through the cache with what badger has for it.
func (t *Tx) checkCache(key, from string, reverse bool) error {
	got, err := t.committed.Get([]byte(key))
	want, err2 := t.get(stateKey([]byte(key)))
	if err != nil || err2 != nil || string(got) != string(want) || (got == nil) != (want == nil) {
		return fmt.Errorf("%s: %q %v, badger has %q %v", key, got, err, want, err2)
	}
	var after []byte
	if from != "" {
		after = []byte(from)
	}
	read := func(scan func(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error) (list []string) {
		err = scan([]byte(key[:1]), after, reverse, func(k, v []byte) (bool, error) {
			list = append(list, string(k)+"="+string(v))
			return len(list) < 4, nil
		})
		return list
	}
	cached := read(t.committed.Scan)
	direct := read(func(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
		_, err := t.scan(prefix, from, reverse, visit)
		return err
	})
	if !slices.Equal(cached, direct) || err != nil {
		return fmt.Errorf("scan of %s from %q, reverse %v: %v, badger has %v (%v)", key[:1], from, reverse, cached, direct, err)
	}
	return nil
}

// Transactions of any age must read the same through the cache as from badger.
func TestCachedReadsMatchBadger(t *testing.T) {
	s := openTemp(t)
	cacheUsed := false
	rapid.Check(t, func(t *rapid.T) {
		keys := []string{"a1", "a2", "a3", "b1", "b2", "c"}
		key := rapid.SampledFrom(keys)
		var open []*Tx
		for i := range 25 {
			switch rapid.IntRange(0, 10).Draw(t, "what") {
			case 0, 1: // write, and sometimes roll back
				if err := s.Update(func(tx *Tx) error {
					k := key.Draw(t, "written")
					if err := tx.checkCache(k, "", false); err != nil {
						return err
					}
					err := tx.Delete([]byte(k))
					if rapid.Bool().Draw(t, "set") {
						err = tx.Set([]byte(k), fmt.Append(nil, i))
					}
					if err == nil {
						err = tx.checkCache(k, "", true)
					}
					if err == nil && rapid.IntRange(0, 4).Draw(t, "fails") == 0 {
						return errAltered
					}
					return err
				}); err != nil && err != errAltered {
					t.Fatal(err)
				}
			case 2:
				s.current.cache.youngSize = generationSize + 1 // the next value begins a generation
			case 3, 4: // begin a reader
				open = append(open, &Tx{committed: s.current.begin(false)})
			case 5: // one of the open readers lists a table
				if len(open) > 0 {
					open[rapid.IntRange(0, len(open)-1).Draw(t, "by")].listKeys(key.Draw(t, "table")[0])
				}
			default: // read with one of the open readers
				if len(open) == 0 {
					continue
				}
				k := key.Draw(t, "read")
				if err := open[rapid.IntRange(0, len(open)-1).Draw(t, "by")].checkCache(k,
					rapid.SampledFrom([]string{"", k}).Draw(t, "from"), rapid.Bool().Draw(t, "reverse")); err != nil {
					t.Fatal(err)
				}
				cacheUsed = cacheUsed || len(s.current.cache.old) > 0 && s.current.cache.tables['b'].scans != nil
			}
		}
		for _, tx := range open {
			tx.txn.Discard()
		}
	})
	if !cacheUsed {
		t.Error("nothing was ever cached")
	}
}

func TestCachedReadsMatchBadgerDuringWrites(t *testing.T) {
	s := openTemp(t)
	var reading sync.WaitGroup
	done := make(chan struct{})
	for range 3 {
		reading.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-done:
					return
				default:
				}
				if err := s.View(func(tx *Tx) error { return tx.checkCache([]string{"a1", "b1"}[i%2], "", false) }); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for i := range 100 {
		if err := s.Update(func(tx *Tx) error { return tx.Set([]byte("a1"), fmt.Append(nil, i)) }); err != nil {
			t.Fatal(err)
		}
	}
	close(done)
	reading.Wait()
}

func TestCacheIsBounded(t *testing.T) {
	s := openTemp(t)
	if err := s.View(func(tx *Tx) error {
		for i := range 5 * generationSize / 1000 {
			if _, err := tx.Get([]byte("a" + strings.Repeat("x", 900) + fmt.Sprint(i))); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if n := len(s.current.cache.young) + len(s.current.cache.old); n > 2*generationSize/900 {
		t.Errorf("%d values", n)
	}
}

func TestDeletingAMissingKeyWritesNothing(t *testing.T) {
	err := openTemp(t).Update(func(tx *Tx) error {
		err := tx.Delete([]byte("missing"))
		if changes, _ := tx.flush(); tx.size > 0 || len(changes) > 0 {
			t.Errorf("%d octets were written: %v", tx.size, changes)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestASmallTableAnswersForItsMissingKeys(t *testing.T) {
	for _, size := range []int{maxSmallTable, maxSmallTable + 1} {
		s := openTemp(t)
		noError(t, s.Update(func(tx *Tx) (err error) {
			for i := 0; i < size && err == nil; i++ {
				err = tx.Set(fmt.Append(nil, "a", i), []byte("x"))
			}
			return err
		}))
		noError(t, s.View(func(tx *Tx) (err error) {
			for i := 0; i < firstListing && err == nil; i++ {
				_, err = tx.Get(fmt.Append(nil, "a missing ", i))
			}
			if _, known := tx.cache.get(tx.cacheVersion, []byte("a new")); known != (size == maxSmallTable) {
				t.Errorf("with %d keys, the cache knows of a missing one: %t", size, known)
			}
			return errors.Join(err, tx.checkCache("a7", "", false))
		}))
	}
}
