package store

import (
	"bytes"
	"errors"
	"fmt"
	"time"
)

// No log can replay a store with Options.OnLoss, and badger drops the rest of its own damaged log in silence. So each
// transaction goes into a journal too, and either copy repairs the other.

// salvage repairs the database or the journal. If both are damaged, it keeps the readable records.
func (s *Store) salvage() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.current
	end, err := s.journal.scan(nil)
	if err != nil {
		return err
	}
	cause := s.Verify()
	if cause != nil && !errors.Is(cause, ErrDamaged) {
		return cause
	}
	if cause == nil && end.seq > d.seq {
		cause = fmt.Errorf("%w: its last %d transactions are gone", ErrDamaged, end.seq-d.seq)
	}
	var records map[string][]byte
	last, lost := d.seq, cause != nil
	if lost && end.usable && !end.lacksAcknowledged(d.seq) {
		if replayed, err := s.journal.records(); err == nil {
			records, last, lost = replayed, end.seq, false
		}
	}
	rest, err := s.journal.searchRest(end, last)
	if err != nil {
		return err
	}
	if cause == nil {
		if len(rest.frames) == 0 && !rest.lost {
			return s.resumeJournal(end)
		}
		cause = fmt.Errorf("%w: its transactions after %d are gone, and its journal is damaged", ErrDamaged, last)
	}
	if records == nil {
		if records, err = d.readableRecords(); err != nil {
			return err
		}
	}
	for _, f := range rest.frames { // also behind a gap, because each may be a call for help
		lost = s.journal.apply(f.seq, f.content, records) != nil || lost
	}
	if lost || rest.lost {
		s.options.OnLoss(cause)
	} else {
		s.reportRepair(cause)
	}
	var saved bytes.Buffer
	if err := writeSaved(&saved, eachOf(records)); err != nil {
		return err
	}
	return s.load(&saved)
}

// lacksAcknowledged allows for a crash between the two writes of the database's last transaction.
func (e journalEnd) lacksAcknowledged(last uint64) bool { return e.seq+1 < last }

func eachOf(records map[string][]byte) func(visit func(key, value []byte) error) error {
	return func(visit func(key, value []byte) error) error {
		for key, value := range records {
			if err := visit([]byte(key), value); err != nil {
				return err
			}
		}
		return nil
	}
}

// readableRecords reads from both ends up to the damage. Badger checks each block, so no record is altered.
func (d *database) readableRecords() (map[string][]byte, error) {
	txn := d.badger.NewTransaction(false)
	defer txn.Discard()
	records := make(map[string][]byte)
	read := func(reverse bool) error {
		defer func() { _ = recover() }() // badger may panic at the bad block
		return eachRecord(txn, reverse, func(key, value []byte) error {
			records[string(key)] = bytes.Clone(value)
			return nil
		})
	}
	return records, errors.Join(read(false), read(true))
}

func (s *Store) reportRepair(cause error) {
	if s.options.OnRepair != nil {
		s.options.OnRepair(cause)
	}
}

// resumeJournal writes the journal of a good database anew. Release 0.4 leaves it behind, since it doesn't know the
// file. The caller holds mu.
func (s *Store) resumeJournal(end journalEnd) error {
	last := s.current.seq
	if end.usable && end.seq == last {
		if err := s.journal.resume(end.offset); err != nil { // it goes on if there is no room for a new one
			return err
		}
		s.renewJournal() // a terminal that is often switched off would reach no other renewal
		return nil
	}
	if end.broken && (!end.usable || end.lacksAcknowledged(last)) {
		s.reportRepair(fmt.Errorf("%w: %s", ErrDamaged, s.journal.path))
	}
	return s.replaceJournal()
}

// scrubJournal reads the journal of a store that has one, and repairs it.
func (s *Store) scrubJournal() error {
	if s.journal == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	end, err := s.journal.scan(nil)
	if err != nil || (end.usable && end.seq == s.current.seq) {
		return err
	}
	if s.journal.file != nil {
		s.reportRepair(fmt.Errorf("%w: %s", ErrDamaged, s.journal.path))
	}
	return s.replaceJournal()
}

// replaceJournal is renewJournal for a journal that doesn't match the database. The caller holds mu.
func (s *Store) replaceJournal() error {
	if err := s.journal.remove(); err != nil {
		return err
	}
	s.renewJournal()
	return nil
}

// renewJournal only logs a failure, because one copy is better than a refused call for help. The caller holds mu.
func (s *Store) renewJournal() {
	reading := s.Snapshot()
	defer reading.Close()
	s.warnOfJournal(s.journal.renew(s.current.seq, reading.eachVerified, s.checkRoomFor))
	if s.renewTimer == nil {
		s.renewTimer = time.AfterFunc(renewEvery, s.renewOldJournal)
	} else {
		s.renewTimer.Reset(renewEvery)
	}
}

// renewEvery limits how long deleted records stay in a journal that grows slowly.
const renewEvery = 24 * time.Hour

func (s *Store) renewOldJournal() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.renewJournal()
	}
}

// addToJournal follows a commit. The caller holds mu.
func (s *Store) addToJournal(changes []change) error {
	if err := s.journal.add(s.current.seq, changes); err != nil {
		s.warnOfJournal(err)
		return s.journal.remove()
	}
	if s.journal.size > s.journal.renewAt {
		s.renewJournal()
	}
	return nil
}

func (s *Store) warnOfJournal(err error) {
	if err != nil && s.options.Logger != nil {
		s.options.Logger.Warn("the second copy wasn't written", "file", s.journal.path, "error", err)
	}
}
