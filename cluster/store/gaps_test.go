package store

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
)

// model is what a transaction should see.
type model map[string]string

// randomKey returns one of few keys in two adjacent tables. Many are prefixes or direct successors of others.
func randomKey(r *rand.Rand) string {
	key := []byte{"\xfe\xff"[r.IntN(2)]}
	for range min(r.IntN(8), 3) {
		key = append(key, "\x00\x01\xff"[r.IntN(3)])
	}
	return string(key)
}

// check compares a random scan with the model.
func (m model) check(t *testing.T, r *rand.Rand, tx *Tx) {
	key := randomKey(r)
	prefix, reverse, limit := key[:1+r.IntN(len(key))], r.IntN(8) == 0, 1+r.IntN(12)
	var from []byte
	if r.IntN(3) == 0 {
		from = []byte(key)
	}
	var got, want []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		if strings.HasPrefix(k, prefix) && (from == nil || k == key || (k < key) == reverse) {
			want = append(want, k+"="+m[k])
		}
	}
	if reverse {
		slices.Reverse(want)
	}
	want = want[:min(limit, len(want))]
	err := tx.Scan([]byte(prefix), from, reverse, func(k, v []byte) (bool, error) {
		got = append(got, string(k)+"="+string(v))
		return len(got) < limit, nil
	})
	if v, err := tx.Get([]byte(key)); err != nil || string(v) != m[key] {
		t.Errorf("%q is %q (%v), want %q", key, v, err, m[key])
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("scan of %q from %q, reverse %v: %q (%v), want %q", prefix, from, reverse, got, err, want)
	}
}

// write deletes or sets a random key, in the transaction and in the model.
func (m model) write(t *testing.T, r *rand.Rand, tx *Tx) {
	key := randomKey(r)
	if r.IntN(4) > 0 {
		delete(m, key)
		noError(t, tx.Delete([]byte(key)))
		return
	}
	m[key] = fmt.Sprint(r.Uint32())
	noError(t, tx.Set([]byte(key), []byte(m[key])))
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

// history is a store with a model of each state that it was in. The metadata "state" names the model.
type history struct {
	t      *testing.T
	store  *Store
	models sync.Map
}

func (h *history) modelOf(tx *Tx) model {
	n, err := tx.MetaUint("state")
	noError(h.t, err)
	m, _ := h.models.LoadOrStore(n, model{})
	return m.(model)
}

func (h *history) read(r *rand.Rand, tx *Tx) {
	for range 3 {
		h.modelOf(tx).check(h.t, r, tx)
	}
}

func (h *history) view(r *rand.Rand) {
	noError(h.t, h.store.View(func(tx *Tx) error { h.read(r, tx); return nil }))
}

// update makes state n by random writes between scans. A quarter of the updates are aborted.
func (h *history) update(r *rand.Rand, n uint64) {
	aborted := errors.New("aborted")
	err := h.store.Update(func(tx *Tx) error {
		m := maps.Clone(h.modelOf(tx))
		for range r.IntN(4) {
			m.check(h.t, r, tx)
			for range r.IntN(4) {
				m.write(h.t, r, tx)
			}
			m.write(h.t, r, tx)
			h.view(r)
		}
		if r.IntN(4) == 0 {
			return aborted
		}
		h.models.Store(n, m)
		return tx.SetMetaUint("state", n)
	})
	if !errors.Is(err, aborted) {
		noError(h.t, err)
	}
}

// run makes updates while older transactions keep reading, and once loads an earlier state.
func (h *history) run(r *rand.Rand) {
	var saved bytes.Buffer
	for round := uint64(1); round <= 150 && !h.t.Failed(); round++ {
		noError(h.t, h.store.View(func(old *Tx) error {
			for i := range uint64(8) {
				h.update(r, 8*round+i)
				h.view(r)
				h.read(r, old)
			}
			return nil
		}))
		switch round {
		case 40:
			reading := h.store.Snapshot()
			noError(h.t, reading.Save(&saved))
			reading.Close()
		case 80:
			noError(h.t, h.store.Load(&saved))
		}
	}
}

func TestScansOverGapsMatchAModel(t *testing.T) {
	for readers := range uint64(3) {
		t.Run(fmt.Sprint(readers, " concurrent readers"), func(t *testing.T) {
			h := &history{t: t, store: openTemp(t)}
			var running sync.WaitGroup
			for i := range readers {
				running.Go(func() {
					r := rand.New(rand.NewPCG(readers, i+1))
					for n := 0; n < 8000 && !t.Failed(); n++ {
						h.view(r)
					}
				})
			}
			h.run(rand.New(rand.NewPCG(readers, 0)))
			running.Wait()
			if h.store.current.cache.gaps.size == 0 {
				t.Error("no gap was remembered")
			}
		})
	}
}

func TestGapsTakeBoundedMemory(t *testing.T) {
	var s gapSet
	s.merge(gap{start: "a", end: "b"})
	for i := range 2 * maxGapsSize / cacheOverhead {
		s.split(fmt.Sprintf("a%08d", i))
	}
	size := 0
	for _, g := range s.byEnd.Values() {
		size += g.size()
	}
	if size != s.size || size > maxGapsSize {
		t.Errorf("the gaps take %d octets, counted as %d", size, s.size)
	}
}

// advanceQueue adds record n to a queue. It deletes the one before, unless keep is set.
func advanceQueue(t testing.TB, s *Store, n int, keep bool) {
	noError(t, s.Update(func(tx *Tx) error {
		if !keep {
			noError(t, tx.Delete(fmt.Appendf(nil, "q%08d", n-1)))
		}
		return tx.Set(fmt.Appendf(nil, "q%08d", n), []byte{1})
	}))
}

func visitAll(_, _ []byte) (bool, error) { return true, nil }

func TestTombstonesOfAQueueBecomeOneGap(t *testing.T) {
	s := openTemp(t)
	for n := range 100 {
		advanceQueue(t, s, n, false)
		noError(t, s.View(func(tx *Tx) error { return tx.Scan([]byte("q"), nil, false, visitAll) }))
	}
	gaps := s.current.cache.gaps.byEnd.Values()
	if len(gaps) != 1 || gaps[0].start != "\x01q" || gaps[0].end != "\x01q00000099" {
		t.Errorf("gaps: %#v", gaps)
	}
}

// BenchmarkScanOfAQueue writes to a queue and scans it. Use -benchtime 500x, since each write adds a record.
func BenchmarkScanOfAQueue(b *testing.B) {
	for _, earlier := range []string{"deleted", "kept"} {
		for _, way := range []string{"plain", "gaps"} {
			b.Run("10000 "+earlier+"/"+way, func(b *testing.B) {
				s, n := openTemp(b), 0
				for ; n < 10_000; n++ {
					advanceQueue(b, s, n, earlier == "kept")
				}
				for ; b.Loop(); n++ {
					advanceQueue(b, s, n, earlier == "kept")
					noError(b, s.View(func(tx *Tx) error {
						if way == "plain" {
							tx.cache = nil
						}
						return tx.Scan([]byte("q"), nil, false, visitAll)
					}))
				}
			})
		}
	}
}
