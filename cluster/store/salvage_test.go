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

func TestTransactionsBehindTheJournalsDamageAreKeptAndAGapIsTold(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 32)} {
		c := newOnlyCopy(t, key)
		s := mustOpen(t, c.Options)
		starts := []int64{int64(len(journalMagic))} // of each frame; 0 has the first records
		var logged int                              // how much of badger's log 10 transactions fill
		log := filesOfKind(c.Dir, "*.mem")[0]
		for i := range 20 {
			starts = append(starts, s.journal.size)
			if err := addPeople(s, 10*i, 10*i+10, 100); err != nil {
				t.Fatal(err)
			}
			if i == 9 {
				data, _ := os.ReadFile(filepath.Join(c.Dir, log))
				logged = len(bytes.TrimRight(data, "\x00"))
			}
		}
		for _, test := range []struct {
			bad  []int
			want int
		}{
			{[]int{0}, 200}, {[]int{5}, 200}, {[]int{10}, 200}, {[]int{11}, 190}, {[]int{15}, 190},
			{[]int{5, 15}, 190}, {[]int{5, 20}, 190}, {[]int{11, 12, 13, 14, 15, 16, 17, 18, 19, 20}, 100},
		} {
			t.Run(fmt.Sprint("encrypted ", key != nil, " frames ", test.bad), func(t *testing.T) {
				left := c.afterKill(t)
				overwrite(t, filepath.Join(left.Dir, log), func(data []byte) []byte {
					data[logged+100] ^= 1
					return data
				})
				overwrite(t, left.Dir+journalSuffix, func(data []byte) []byte {
					for _, frame := range test.bad {
						data[starts[frame]+6] ^= 1 // its length no longer leads to the next frame
					}
					return data
				})
				s := mustOpen(t, left.Options)
				n, err := countPeople(s, false, 100)
				err, whole := errors.Join(err, s.Close()), test.want == 200
				if err != nil || n != test.want || (left.loss == nil) != whole || (left.repair != nil) != whole {
					t.Fatalf("%d people, loss %v, repair %v, error %v", n, left.loss, left.repair, err)
				}
				left.loss = nil
				left.wantPeople(t, test.want)
			})
		}
	}
}

func TestAPartOfNewerFirstRecordsIsNotTakenForATransaction(t *testing.T) {
	j := &journal{path: filepath.Join(t.TempDir(), "journal")}
	if err := os.WriteFile(j.path, append([]byte("damage"), j.frame(11, nil)...), 0o600); err != nil {
		t.Fatal(err)
	}
	if rest, err := j.searchRest(journalEnd{broken: true}, 10); err != nil || !rest.lost {
		t.Errorf("%+v, %v", rest, err)
	}
}

func TestDamageThatLooksLikeManyLongFramesIsSearchedQuickly(t *testing.T) {
	j := &journal{path: filepath.Join(t.TempDir(), "journal")}
	headers := bytes.Repeat([]byte{0, 0x80, 0, 0}, 1<<17) // summing 8 MB for each would read a terabyte
	if err := os.WriteFile(j.path, append(headers, j.frame(11, make([]byte, 8<<20))...), 0o600); err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	rest, err := j.searchRest(journalEnd{usable: true, seq: 5, broken: true}, 10)
	if took := time.Since(start); err != nil || len(rest.frames) != 1 || rest.lost || took > 20*time.Second {
		t.Errorf("%d frames, lost %t, in %v, error %v", len(rest.frames), rest.lost, took, err)
	}
}

func TestDeletedRecordsLeaveTheJournalAtAStartAndAfterADay(t *testing.T) {
	c := newOnlyCopy(t, nil)
	has := func(person int) bool {
		data, err := os.ReadFile(c.Dir + journalSuffix)
		return err != nil || bytes.Contains(data, personValue(person, 100))
	}
	s, halfWritten := mustOpen(t, c.Options), c.Dir+journalSuffix+buildingSuffix
	err := errors.Join(addPeople(s, 0, 200, 100), deletePerson(s, 1), s.Close(), os.WriteFile(halfWritten, nil, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, c.Options)
	if _, err := os.Stat(halfWritten); err == nil || has(1) || !has(2) {
		t.Fatalf("after a start: half-written copy %t, deleted record %t, other record %t", err == nil, has(1), has(2))
	}
	for _, person := range []int{2, 3} {
		err := deletePerson(s, person)
		s.mu.Lock()
		isDue := s.renewTimer.Reset(0) // the day is over
		s.mu.Unlock()
		for end := time.Now().Add(10 * time.Second); has(person) && time.Now().Before(end); {
			time.Sleep(time.Millisecond)
		}
		if err != nil || !isDue || has(person) {
			t.Fatalf("a renewal was due %t, deleted record %t, error %v", isDue, has(person), err)
		}
	}
}
