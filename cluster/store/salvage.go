package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// A store with Options.OnLoss holds the only copy of its records. After damage it goes on with those that it can read.

// witnessFile has the number of the last transaction, twice. Badger drops the rest of a damaged log in silence.
const witnessFile = "WITNESS"

// salvage replaces a damaged database by its readable records.
func (s *Store) salvage() error {
	d := s.current
	cause := s.Verify()
	if cause == nil {
		cause = d.checkWitness()
	}
	if !errors.Is(cause, ErrDamaged) {
		return cause
	}
	s.options.OnLoss(cause)
	var saved bytes.Buffer
	if err := writeSaved(&saved, d.eachReadable); err != nil {
		return err
	}
	return s.Load(&saved)
}

// eachReadable visits the records from both ends up to the damage, so some come twice. Badger checks each block, so
// none is altered.
func (d *database) eachReadable(visit func(key, value []byte) error) error {
	txn := d.badger.NewTransaction(false)
	defer txn.Discard()
	read := func(reverse bool) error {
		defer func() { _ = recover() }() // badger may panic at the bad block
		return eachRecord(txn, reverse, visit)
	}
	return errors.Join(read(false), read(true))
}

// witness notes a transaction that is on the disk. The note needs no sync: an old one only shows less.
func (d *database) witness() {
	f, err := os.OpenFile(filepath.Join(d.dir, witnessFile), os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		_, _ = f.Write(bytes.Repeat(binary.BigEndian.AppendUint64(nil, d.seq), 2))
		_ = f.Close()
	}
}

func (d *database) checkWitness() error {
	f, err := os.Open(filepath.Join(d.dir, witnessFile))
	if err != nil {
		return nil
	}
	defer f.Close()
	var note [16]byte
	if _, err := io.ReadFull(f, note[:]); err != nil || !bytes.Equal(note[:8], note[8:]) {
		return nil
	}
	if last := binary.BigEndian.Uint64(note[:]); last > d.seq {
		return fmt.Errorf("%w: its last %d transactions are gone", ErrDamaged, last-d.seq)
	}
	return nil
}
