package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
)

const people = 2000

func personKey(i int) []byte { return fmt.Appendf(nil, "u%06d", i) }

func personValue(i, size int) []byte {
	return append(fmt.Appendf(nil, "139%08d", i), bytes.Repeat([]byte{'x'}, size)...)
}

func mustOpen(t *testing.T, o Options) *Store {
	t.Helper()
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func addPeople(s *Store, from, to, size int) (err error) {
	for ; from < to && err == nil; from += 50 {
		err = s.Update(func(tx *Tx) (err error) {
			for i := from; i < min(from+50, to); i++ {
				err = errors.Join(err, tx.Set(personKey(i), personValue(i, size)))
			}
			return err
		})
	}
	return err
}

// storeOfPeople returns a closed store. size is the padding of each record, in octets.
func storeOfPeople(t *testing.T, o Options, size int) Options {
	t.Helper()
	o.Dir = filepath.Join(t.TempDir(), "state")
	s := mustOpen(t, o)
	if err := errors.Join(addPeople(s, 0, people, size), s.Close()); err != nil {
		t.Fatal(err)
	}
	return o
}

// overwrite changes a file in place, as a disk does.
func overwrite(t *testing.T, path string, change func(data []byte) []byte) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	data = change(data)
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Truncate(int64(len(data))), f.Close()); err != nil {
		t.Fatal(err)
	}
}

func zeroMiddleOfLargestTable(t *testing.T, dir string) {
	t.Helper()
	var largest os.FileInfo
	for _, name := range filesOfKind(dir, "*.sst") {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && (largest == nil || info.Size() > largest.Size()) {
			largest = info
		}
	}
	overwrite(t, filepath.Join(dir, largest.Name()), func(data []byte) []byte {
		clear(data[len(data)/2:][:4096])
		return data
	})
}

func countPeople(s *Store, reverse bool, size int) (n int, err error) {
	err = s.View(func(tx *Tx) error {
		return tx.Scan([]byte("u"), nil, reverse, func(key, value []byte) (bool, error) {
			var i int
			if _, err := fmt.Sscanf(string(key), "u%d", &i); err == nil && bytes.Equal(value, personValue(i, size)) {
				n++
			}
			return true, nil
		})
	})
	return n, err
}

// checkRightOrRefused returns how many people can still be read by their keys.
func checkRightOrRefused(t *testing.T, s *Store, size int) (readable int) {
	t.Helper()
	for _, reverse := range []bool{false, true} {
		if n, err := countPeople(s, reverse, size); n != people && !errors.Is(err, ErrDamaged) {
			t.Errorf("reverse %t: %d people are listed, error %v", reverse, n, err)
		}
	}
	for i := range people {
		var value []byte
		err := s.View(func(tx *Tx) error {
			value, _ = tx.Get(personKey(i)) // View must fail even so
			return nil
		})
		if err == nil && bytes.Equal(value, personValue(i, size)) {
			readable++
		} else if !errors.Is(err, ErrDamaged) {
			t.Fatalf("person %d: %q, error %v", i, value, err)
		}
	}
	return readable
}

func save(s *Store, w io.Writer) error {
	r := s.Snapshot()
	defer r.Close()
	return r.Save(w)
}

func TestNoDamageToAnyFileGivesAWrongAnswer(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 16)} {
		whole := storeOfPeople(t, Options{Key: key}, 100)
		names := append(filesOfKind(whole.Dir, "*"), filesOfKind(whole.Dir, "*.sst")[0])
		for seed := range 6 * len(names) {
			name, random := names[seed%len(names)], rand.New(rand.NewPCG(uint64(seed), 1))
			o := Options{Dir: filepath.Join(t.TempDir(), "state"), Key: key}
			if err := os.CopyFS(o.Dir, os.DirFS(whole.Dir)); err != nil {
				t.Fatal(err)
			}
			overwrite(t, filepath.Join(o.Dir, name), func(data []byte) []byte {
				at := random.IntN(len(data))
				switch seed / len(names) % 3 {
				case 0:
					clear(data[at&^4095 : min(at|4095+1, len(data))])
				case 1:
					data[at] ^= 1 << random.IntN(8)
				case 2:
					return data[:at]
				}
				return data
			})
			s, err := Open(o)
			if errors.Is(err, ErrDamaged) {
				continue
			} else if err != nil {
				t.Fatalf("%s, seed %d: %v", name, seed, err)
			}
			if readable := checkRightOrRefused(t, s, 100); readable < people && save(s, io.Discard) == nil {
				t.Errorf("%s, seed %d: %d people were saved as the whole state", name, seed, readable)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestDamageUnderAnOpenStoreFailsOnlyTheReadsThatTouchIt(t *testing.T) {
	o := storeOfPeople(t, Options{}, 100)
	reported := make(chan struct{}, 2)
	o.OnDamage = func() { reported <- struct{}{} }
	s := mustOpen(t, o)
	if n, err := countPeople(s, false, 100); n != people || err != nil { // a block that was good just now isn't trusted
		t.Fatal(n, err)
	}
	zeroMiddleOfLargestTable(t, o.Dir)
	if readable := checkRightOrRefused(t, s, 100); readable == people || readable < people-100 {
		t.Errorf("%d of %d people can be read", readable, people)
	}
	if len(reported) == 0 {
		t.Error("the damage wasn't reported")
	}
	var saved bytes.Buffer
	if err := save(s, &saved); !errors.Is(err, ErrDamaged) || Check(&saved) == nil {
		t.Errorf("Save: %v", err)
	}
	if err := addPeople(s, people, people+1, 100); !errors.Is(err, ErrDamaged) {
		t.Errorf("Update: %v", err)
	}
}

// Badger reads an index from the mapped file long after it has checked it.
func TestNoFlippedBitInTheIndexOfAnOpenTableGoesUnnoticed(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 16)} {
		s := mustOpen(t, storeOfPeople(t, Options{Key: key}, 20))
		table := s.current.verifier.listed.Load().all()[0]
		if err := table.open(); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(table.path, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		index, misled := table.index, 0
		for at, octet := range index.stored {
			if isFilter := at > index.headEnd && at < index.headEnd+len(index.filter)-1; isFilter && at%50 != 0 {
				continue
			}
			if _, err := f.WriteAt([]byte{octet ^ 1<<(at%8)}, index.start+int64(at)); err != nil {
				t.Fatal(err)
			}
			misled += countRefusedOrFail(t, s, index, at)
			if _, err := f.WriteAt([]byte{octet}, index.start+int64(at)); err != nil {
				t.Fatal(err)
			}
		}
		if misled == 0 {
			t.Error("no read was refused")
		}
	}
}

// countRefusedOrFail asks badger for people whose way through the index is called intact, and counts the others.
func countRefusedOrFail(t *testing.T, s *Store, index *mappedIndex, flipped int) (refused int) {
	txn := s.current.badger.NewTransaction(false)
	defer txn.Discard()
	step := 47
	if flipped >= index.headEnd && flipped < index.listAt { // a bit of the filter stands for few people
		step = 1
	}
	for i := 0; i < people; i += step {
		key := stateKey(personKey(i))
		if _, _, err := index.blocksOf(span{from: key, to: key, single: true}); err != nil {
			refused++
		} else if _, err := txn.Get(key); err != nil {
			t.Fatalf("octet %d of the index hides person %d: %v", flipped, i, err)
		}
	}
	return refused
}

func TestAClosedStoreHasNoFileOpen(t *testing.T) {
	o := storeOfPeople(t, Options{}, 100)
	s := mustOpen(t, o)
	if n, err := countPeople(s, false, 100); n != people || errors.Join(err, s.Close()) != nil {
		t.Fatal(n, err)
	}
	open, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range open {
		if path, _ := os.Readlink(link); filepath.Dir(path) == o.Dir {
			t.Errorf("%s is open", path)
		}
	}
	if maps, _ := os.ReadFile("/proc/self/maps"); bytes.Contains(maps, []byte(o.Dir)) {
		t.Error("a file is mapped")
	}
}

func TestSaveFindsDamageThatNoReadHasMet(t *testing.T) {
	o := storeOfPeople(t, Options{}, 100)
	s := mustOpen(t, o)
	overwrite(t, filepath.Join(o.Dir, filesOfKind(o.Dir, "*.sst")[0]), func(data []byte) []byte {
		data[bytes.Index(data, []byte("13900001000"))] ^= 1
		return data
	})
	var saved bytes.Buffer
	if err := save(s, &saved); !errors.Is(err, ErrDamaged) || Check(&saved) == nil {
		t.Errorf("Save: %v", err)
	}
}

const largePerson = 6000 // octets; the store is then larger than verifyAtOpen

func withoutCompactors(t *testing.T, o Options, f func(*badger.DB) error) {
	t.Helper()
	db, err := openBadger(badgerOptions(o, o.Dir).WithNumCompactors(0))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f(db), db.Close()); err != nil {
		t.Fatal(err)
	}
}

func addToLevelZero(t *testing.T, o Options, tables int) {
	t.Helper()
	for range tables {
		withoutCompactors(t, o, func(db *badger.DB) error {
			key := append([]byte{spaceState}, personKey(0)...)
			return db.Update(func(txn *badger.Txn) error { return txn.Set(key, personValue(0, largePerson)) })
		})
	}
}

// largeStore returns a closed store with a number of tables at level 0, and all else at the last level.
func largeStore(t *testing.T, levelZero int) Options {
	t.Helper()
	o := storeOfPeople(t, Options{}, largePerson)
	addToLevelZero(t, o, 1) // Flatten leaves two tables at level 0 alone
	withoutCompactors(t, o, func(db *badger.DB) error { return db.Flatten(1) })
	addToLevelZero(t, o, levelZero)
	return o
}

func TestOpenVerifiesAllThatADueCompactionReadsAndLeavesTheRestForLater(t *testing.T) {
	o := largeStore(t, levelZeroDue)
	for round, wantLevels := range []int{2, 3} { // the first compaction begins a level, the second merges into it
		v := newVerifier(o.Dir, nil)
		_, err := v.preflight()
		before := v.listed.Load()
		if err != nil || len(before.levels) != wantLevels || v.isFresh() {
			t.Fatalf("round %d: %d levels, all verified: %t, %v", round, len(before.levels), v.isFresh(), err)
		}
		db, err := openBadger(badgerOptions(o, o.Dir))
		if err != nil {
			t.Fatal(err)
		}
		for end := time.Now().Add(time.Minute); db.Levels()[0].NumTables > 0 && time.Now().Before(end); {
			time.Sleep(10 * time.Millisecond)
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
		for id, table := range before.tables {
			_, err := os.Stat(table.path)
			if compacted, verified := err != nil, table.verifiedAt.Load() != 0; compacted != verified {
				t.Errorf("round %d, table %d: compacted %t, verified %t", round, id, compacted, verified)
			}
		}
		addToLevelZero(t, o, levelZeroDue)
	}
}

func TestOpenVerifiesAStoreWholeIfLevelZeroIsFull(t *testing.T) {
	o := largeStore(t, levelZeroStall)
	zeroMiddleOfLargestTable(t, o.Dir)
	if err := os.WriteFile(filepath.Join(o.Dir, "00001.mem"), nil, 0o600); err != nil { // a kill leaves one
		t.Fatal(err)
	}
	if err := mustOpen(t, o).Damage(); !errors.Is(err, ErrDamaged) {
		t.Errorf("damage after Open: %v", err)
	}
}

// The store is too large to be verified by Open, and is written to at once.
func TestNoCompactionSpreadsDamage(t *testing.T) {
	for _, levelZero := range []int{0, levelZeroDue} {
		o := largeStore(t, levelZero)
		zeroMiddleOfLargestTable(t, o.Dir)
		checkDamageStaysConfined(t, o)
	}
}

func checkDamageStaysConfined(t *testing.T, o Options) {
	const size = largePerson
	s := mustOpen(t, o)
	if err := addPeople(s, people, 5*people, size); !errors.Is(err, ErrDamaged) {
		t.Fatalf("writing several memory tables: %v", err)
	}
	for range 6 { // more starts than level 0 has room for
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = mustOpen(t, o)
	}
	if readable := checkRightOrRefused(t, s, size); readable == people || readable < people-5 || s.Damage() == nil {
		t.Errorf("%d of %d people can be read, damage %v", readable, people, s.Damage())
	}
}

func TestAnUnreadableStoreIsReplacedByItsSpare(t *testing.T) {
	o := storeOfPeople(t, Options{Heals: true}, 100)
	_ = mustOpen(t, o).current.verifier.condemn(0, errors.New("the manifest is cut"))
	o.Dir = copyOf(t, o.Dir)
	s := mustOpen(t, o)
	if _, err := countPeople(s, false, 100); !errors.Is(err, ErrDamaged) {
		t.Fatalf("after a restart: %v", err)
	}
	spare, err := s.Spare()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(addPeople(spare, 0, people, 100), s.Adopt(spare), s.DropSpare(spare), s.Close()); err != nil {
		t.Fatal(err)
	}
	if s = mustOpen(t, o); checkRightOrRefused(t, s, 100) != people || s.Damage() != nil {
		t.Errorf("the new content is damaged: %v", s.Damage())
	}
}

// copyOf copies a store's files as a kill would leave them.
func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "state")
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

func TestSizeCountsTheBlocksInUse(t *testing.T) {
	if size := mustOpen(t, Options{Dir: t.TempDir()}).Size(); size == 0 || size > 2<<20 {
		t.Errorf("an empty store takes %d octets", size)
	}
}
