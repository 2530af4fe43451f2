package store

import (
	"encoding/binary"
	"testing"
)

// The test writes tables, reads them, pages them out, and reads everything again.
func TestPagedOutTablesAreStillReadable(t *testing.T) {
	options := Options{Dir: t.TempDir()}
	s, err := Open(options)
	if err != nil {
		t.Fatal(err)
	}
	value := make([]byte, 2000)
	for i := range uint64(200) {
		err := s.Update(func(tx *Tx) error {
			for k := range uint64(150) {
				if err := tx.Set(binary.BigEndian.AppendUint64(nil, i*150+k), value); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	// A flush or a compaction in the background would map new tables while the old ones are paged out.
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(options); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	s.mu.Lock()
	noError(t, s.current.finishHold())
	s.current.wake() // Flatten expects running compactors
	noError(t, s.current.badger.Flatten(1))
	s.mu.Unlock()
	read := func() (n int) {
		err := s.View(func(tx *Tx) error {
			return tx.Scan(nil, nil, false, func(_, v []byte) (bool, error) {
				if len(v) == len(value) {
					n++
				}
				return true, nil
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	if got := read(); got != 30_000 {
		t.Fatal(got)
	}
	before, err := mappedFiles()
	if err != nil {
		t.Fatal(err)
	}
	if err := pageOut(s.current.dir); err != nil {
		t.Skip("this kernel does not page out: ", err)
	}
	after, err := mappedFiles()
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d MB mapped, then %d MB", before>>20, after>>20)
	if after > before-20<<20 {
		t.Errorf("%d octets of 60 MB were given back", before-after)
	}
	if got := read(); got != 30_000 {
		t.Errorf("%d records are left", got)
	}
	if err := s.Release(); err != nil {
		t.Error(err)
	}
}
