package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/dgraph-io/badger/v4"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Tx is a transaction. Its keys are those of the state, and aren't empty; Meta and SetMeta access the metadata. Use
// it from one goroutine.
type Tx struct {
	committed
	// writes wait here until the commit, so badger gets a record once however often a batch changes it. They are nil
	// in a transaction that only reads.
	writes *kv.Overlay
	size   int64 // estimated size of its writes in the memory table
}

func stateKey(key []byte) []byte {
	return append(append(make([]byte, 0, 1+len(key)), spaceState), key...)
}
func metaKey(name string) []byte { return append([]byte{spaceMeta}, name...) }

// Get returns the value of a key, or nil if there is none.
func (t *Tx) Get(key []byte) ([]byte, error) {
	if t.writes != nil {
		return t.writes.Get(key)
	}
	return t.committed.Get(key)
}

// Scan calls visit for the keys with a prefix, in order or in reverse, until visit returns false. It starts at
// the key from, or visits all if from is nil. Key and value are valid only within visit, which must not write.
func (t *Tx) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	if t.writes != nil {
		return t.writes.Scan(prefix, from, reverse, visit)
	}
	return t.committed.Scan(prefix, from, reverse, visit)
}

// Set writes a value.
func (t *Tx) Set(key, value []byte) error {
	if t.writes == nil {
		return wrapSet(badger.ErrReadOnlyTxn)
	}
	if value == nil {
		value = []byte{} // nil would delete the key
	}
	t.writes.Set(key, value)
	return nil
}

// Delete removes a key, whether or not it exists.
func (t *Tx) Delete(key []byte) error {
	if t.writes == nil {
		return wrapSet(badger.ErrReadOnlyTxn)
	}
	t.writes.Delete(key)
	return nil
}

// change is a write that goes to badger. A nil value is a deletion.
type change struct {
	key   string
	value []byte
}

// flush passes the writes to badger's transaction, and returns those that change something.
func (t *Tx) flush() ([]change, error) {
	changes := make([]change, 0, t.writes.Len())
	for key, value := range t.writes.Writes() {
		k := append(append(make([]byte, 0, 1+len(key)), spaceState), key...)
		var err error
		if value != nil {
			err = t.set(k, value)
		} else if old, failed := t.committed.Get(k[1:]); old == nil && failed == nil {
			continue // badger would keep a tombstone for it, and every scan of its prefix would step over that
		} else {
			t.size += int64(len(k) + entryOverhead)
			err = wrapSet(t.txn.Delete(k))
		}
		if err != nil {
			return nil, err
		}
		changes = append(changes, change{key, value})
	}
	return changes, nil
}

// Meta returns a metadata value, or nil if there is none.
func (t *Tx) Meta(name string) ([]byte, error) { return t.get(metaKey(name)) }

// SetMeta writes a metadata value.
func (t *Tx) SetMeta(name string, value []byte) error { return t.set(metaKey(name), value) }

// SetMetaUint writes a number as metadata.
func (t *Tx) SetMetaUint(name string, v uint64) error {
	return t.SetMeta(name, binary.BigEndian.AppendUint64(nil, v))
}

// MetaUint reads a metadata number, or 0 if there is none.
func (t *Tx) MetaUint(name string) (uint64, error) {
	v, err := t.Meta(name)
	if err != nil || len(v) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(v), nil
}

// entryOverhead is what an entry takes in badger's memory table besides key and value: 16 octets for its
// skip-list node and on average 6 for that node's links, 8 for the version, 3 for the value's header, 7 for
// alignment, and a margin.
const entryOverhead = 48

func (t *Tx) set(key, value []byte) error {
	t.size += int64(len(key) + len(value) + entryOverhead)
	return wrapSet(t.txn.Set(key, value))
}

func wrapSet(err error) error {
	if errors.Is(err, badger.ErrTxnTooBig) {
		return ErrTooBig
	}
	if err != nil {
		return fmt.Errorf("store: set: %w", err)
	}
	return nil
}
