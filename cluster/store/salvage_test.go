package store

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// onlyCopy is a store with a journal, and what it has reported.
type onlyCopy struct {
	Options
	loss, repair error
}

func newOnlyCopy(t *testing.T, key []byte) *onlyCopy {
	c := new(onlyCopy)
	c.Options = Options{Dir: filepath.Join(t.TempDir(), "outbox"), Key: key, SyncWrites: true,
		OnLoss: func(cause error) { c.loss = cause }, OnRepair: func(cause error) { c.repair = cause }}
	return c
}

// afterKill returns the files as a killed process leaves them.
func (c *onlyCopy) afterKill(t *testing.T) *onlyCopy {
	t.Helper()
	left := newOnlyCopy(t, c.Key)
	journal, err := os.ReadFile(c.Dir + journalSuffix)
	err = errors.Join(err, os.Rename(copyOf(t, c.Dir), left.Dir), os.WriteFile(left.Dir+journalSuffix, journal, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	return left
}

func (c *onlyCopy) wantPeople(t *testing.T, want int) {
	t.Helper()
	s := mustOpen(t, c.Options)
	n, err := countPeople(s, false, 100)
	if err := errors.Join(err, s.Close()); n != want || err != nil || c.loss != nil {
		t.Fatalf("%d of %d people, loss %v, error %v", n, want, c.loss, err)
	}
}

func deletePerson(s *Store, i int) error {
	return s.Update(func(tx *Tx) error { return tx.Delete(personKey(i)) })
}

func flipBitIn(t *testing.T, path, text string) {
	t.Helper()
	overwrite(t, path, func(data []byte) []byte {
		data[bytes.Index(data, []byte(text))] ^= 1
		return data
	})
}

// damageAtRandom flips a bit in the used part of a file, zeroes a page there, or cuts it.
func damageAtRandom(t *testing.T, path string, way int, random *rand.Rand) {
	t.Helper()
	overwrite(t, path, func(data []byte) []byte {
		const page = 4096
		at := random.IntN(max(len(bytes.TrimRight(data, "\x00")), 1))
		switch from := at / page * page; way {
		case 0:
			data[at] ^= 1 << random.IntN(8)
		case 1:
			clear(data[from:min(from+page, len(data))])
		default:
			data = data[:at]
		}
		return data
	})
}

func TestOneDamagedSpotCostsAStoreWithAJournalNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 32)} {
		c := newOnlyCopy(t, key)
		s := mustOpen(t, c.Options)
		if err := errors.Join(addPeople(s, 0, 200, 100), s.Close()); err != nil { // these are in a table
			t.Fatal(err)
		}
		s = mustOpen(t, c.Options)
		if err := errors.Join(deletePerson(s, 3), addPeople(s, 200, 400, 100)); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"/*.mem", "/*.sst", "/MANIFEST", "/KEYREGISTRY", "/*.vlog", journalSuffix} {
			for way, wayName := range []string{"bit", "page", "cut"} {
				t.Run(fmt.Sprint("encrypted ", key != nil, " ", filepath.Base(name), " ", wayName), func(t *testing.T) {
					left := c.afterKill(t)
					files, _ := filepath.Glob(left.Dir + name)
					damageAtRandom(t, files[len(files)-1], way, random)
					left.wantPeople(t, 399)
					if left.repair == nil && slices.Contains([]string{"/*.mem", "/*.sst"}, name) {
						t.Error("the damage isn't reported")
					}
					if end, err := (&journal{path: left.Dir + journalSuffix}).scan(nil); !end.usable || end.broken {
						t.Errorf("the journal afterwards: %+v, %v", end, err)
					}
				})
			}
		}
		if journal, _ := os.ReadFile(c.Dir + journalSuffix); bytes.Contains(journal, []byte("139000")) != (key == nil) {
			t.Errorf("key %x: the journal's encryption doesn't follow it", key)
		}
	}
}

func TestAStoreIsRepairedWithinTheDisksReserve(t *testing.T) {
	c := newOnlyCopy(t, nil)
	if err := addPeople(mustOpen(t, c.Options), 0, 200, 100); err != nil {
		t.Fatal(err)
	}
	c = c.afterKill(t)
	c.Guard = NewGuard(DefaultReserve, func() (uint64, error) { return DefaultReserve / 2, nil }, time.Now)
	flipBitIn(t, filepath.Join(c.Dir, filesOfKind(c.Dir, "*.mem")[0]), "13900000060")
	c.wantPeople(t, 200)
	zeroMiddleOfLargestTable(t, c.Dir)
	c.wantPeople(t, 200)
}

func TestWithBothCopiesDamagedTheReadableRecordsStayAndTheLossIsTold(t *testing.T) {
	c := newOnlyCopy(t, nil)
	s := mustOpen(t, c.Options)
	if err := errors.Join(addPeople(s, 0, people, 100), s.Close()); err != nil {
		t.Fatal(err)
	}
	zeroMiddleOfLargestTable(t, c.Dir)
	flipBitIn(t, c.Dir+journalSuffix, "13900000060")
	n, err := countPeople(mustOpen(t, c.Options), false, 100)
	if err != nil || n < people-100 || n == people || c.loss == nil {
		t.Errorf("%d people, loss %v, error %v", n, c.loss, err)
	}
}

func TestAJournalBringsNothingBackThatAnEarlierReleaseHasDeleted(t *testing.T) {
	c := newOnlyCopy(t, nil)
	s := mustOpen(t, c.Options)
	err := errors.Join(addPeople(s, 0, 200, 100), s.Close())
	earlier := mustOpen(t, Options{Dir: c.Dir, SyncWrites: true})
	if err := errors.Join(err, deletePerson(earlier, 1), addPeople(earlier, 200, 250, 100), earlier.Close()); err != nil {
		t.Fatal(err)
	}
	if c.wantPeople(t, 249); c.repair != nil {
		t.Errorf("a good store is reported: %v", c.repair)
	}
	zeroMiddleOfLargestTable(t, c.Dir)
	c.wantPeople(t, 249)
}

func TestAJournalStaysSmallAndIsScrubbed(t *testing.T) {
	c := newOnlyCopy(t, nil)
	s := mustOpen(t, c.Options)
	for range 20 { // 5 MB
		if err := addPeople(s, 0, people, 100); err != nil {
			t.Fatal(err)
		}
	}
	if info, err := os.Stat(c.Dir + journalSuffix); err != nil || info.Size() > 2<<20 {
		t.Fatal(info, err)
	}
	flipBitIn(t, c.Dir+journalSuffix, "13900000060")
	if err := errors.Join(s.Scrub(t.Context(), 0), deletePerson(s, 1), s.Close()); err != nil || c.repair == nil {
		t.Fatalf("reported %v, error %v", c.repair, err)
	}
	zeroMiddleOfLargestTable(t, c.Dir)
	c.wantPeople(t, people-1)
}

func TestAWriteThatAPowerCutHasTornIsNoDamage(t *testing.T) {
	c := newOnlyCopy(t, nil)
	if err := addPeople(mustOpen(t, c.Options), 0, 200, 100); err != nil {
		t.Fatal(err)
	}
	c = c.afterKill(t)
	overwrite(t, c.Dir+journalSuffix, func(data []byte) []byte { return data[:len(data)-10] })
	if c.wantPeople(t, 200); c.repair != nil {
		t.Error(c.repair)
	}
}
