package store

import (
	"bytes"
	"io"
	"sync"
)

// Edit returns the record that replaces one of the state. A nil value deletes it.
type Edit func(key, value []byte) (newKey, newValue []byte, err error)

// Rewrite passes every record of the state through edit. Like Load, it changes everything or nothing. Nobody
// else may write meanwhile.
func (s *Store) Rewrite(edit Edit) error {
	reading := s.Snapshot()
	defer reading.Close()
	var running sync.WaitGroup
	defer running.Wait()
	saved, saving := io.Pipe()
	edited, editing := io.Pipe()
	defer func() { _, _ = saved.Close(), edited.Close() }() // ends the writers if Load stops early
	running.Go(func() { _ = saving.CloseWithError(reading.Save(saving)) })
	running.Go(func() { _ = editing.CloseWithError(editSaved(editing, saved, edit)) })
	return s.Load(edited)
}

// Purge writes a small store anew, so that its files no longer hold deleted records. Writers wait meanwhile.
func (s *Store) Purge() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var saved bytes.Buffer
	reading := s.Snapshot()
	err := reading.Save(&saved)
	if reading.Close(); err != nil {
		return err
	}
	return s.load(&saved)
}

// editSaved copies a saved state, with its records edited.
func editSaved(w io.Writer, r io.Reader, edit Edit) error {
	return writeSaved(w, func(save func(key, value []byte) error) error {
		return loadRecords(r, func(key, value []byte) error {
			if key[0] != spaceState {
				return save(key, value)
			}
			key, value, err := edit(key[1:], value)
			if err != nil || value == nil {
				return err
			}
			return save(stateKey(key), value)
		})
	})
}
