package store

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/dgraph-io/badger/v4"
)

// The test deletes one transaction's number from the ring. A power cut can do that if a newer log of badger's
// survives and the end of the previous one is lost.
func TestMissingTransactionIsReported(t *testing.T) {
	o := Options{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	for range 10 {
		if err := s.Update(func(tx *Tx) error { return tx.Set([]byte("k"), []byte("v")) }); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(o); err != nil {
		t.Fatalf("a whole store: %v", err)
	}
	err = s.current.badger.Update(func(txn *badger.Txn) error { return txn.Delete(metaKey(ringSlot(5))) })
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err = Open(o); !errors.Is(err, ErrDamaged) {
		t.Fatalf("got %v", err)
	}
}

// The test fills several memory tables and checks that every change of table is noticed. For that, the
// estimated size of a table must never be below badger's own.
func TestTheFilledTableIsFollowed(t *testing.T) {
	if underRace {
		t.Skip("runs without the race detector")
	}
	s, err := Open(Options{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	changes, next := 0, s.current.nextLog
	for i := range 40_000 {
		key := []byte{byte(i >> 16), byte(i >> 8), byte(i)}
		estimate := s.current.memTableUsed
		err := s.Update(func(tx *Tx) error {
			for j := range 1 + i%200 {
				if err := tx.Set(append(key, byte(j)), make([]byte, 20)); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if s.current.nextLog != next {
			// Below the table's size a sync was missed; far above it, many commits were synced for nothing.
			if estimate < memTableSize || estimate > memTableSize*5/4 {
				t.Errorf("table %d was full at an estimate of %d octets", changes, estimate)
			}
			changes, next = changes+1, s.current.nextLog
		}
		tables := s.current.memTableLogs()
		if len(tables) > 0 && tables[len(tables)-1] >= s.current.nextLog {
			t.Fatalf("transaction %d: table %s was begun unnoticed", i, tables[len(tables)-1])
		}
		if s.current.memTableUsed < 0 || changes == 3 {
			break
		}
	}
	if changes < 3 {
		t.Fatalf("%d changes of table", changes)
	}
}
