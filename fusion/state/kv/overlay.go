package kv

import (
	"bytes"
	"cmp"
	"iter"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Overlay collects the writes of one command on top of a Reader, so that a refused command leaves no trace.
type Overlay struct {
	base   Reader
	writes map[string][]byte // a nil value is a deletion
	tables [256]bool         // the tables that have writes
	// scanned has the written keys of each such table that was scanned, so that a scan needn't look at all writes.
	scanned map[byte][]string
	decoded DecodeCache
	size    int
	failed  error // the first failure of the store, or to encode a record
}

// Limits of what one command may write. They fit a badger transaction with a table of 8 MiB (cluster/store).
// They are constants here, so that every node refuses the same commands.
const (
	MaxWrites     = 12_000
	maxWriteBytes = 1_000_000
	writeOverhead = 16 // octets added for each write, besides key and value
)

// usualWrites is enough for a message, so that its map needn't grow.
const usualWrites = 14

// NewOverlay makes an Overlay without writes.
func NewOverlay(base Reader) *Overlay {
	return &Overlay{base: base, decoded: decodeCacheOf(base)}
}

// DecodeCache returns the store's cache, or nil.
func (o *Overlay) DecodeCache() DecodeCache { return o.decoded }

// Get implements Reader.
func (o *Overlay) Get(key []byte) ([]byte, error) {
	if v, ok := o.writes[string(key)]; ok {
		return v, nil
	}
	return o.base.Get(key)
}

// Set writes a record. Neither key nor value may change afterwards.
func (o *Overlay) Set(key, value []byte) { o.write(string(key), value) }

func (o *Overlay) write(key string, value []byte) {
	o.size += len(key) + len(value) + writeOverhead
	o.tables[key[0]] = true
	if o.writes == nil {
		o.writes = make(map[string][]byte, usualWrites)
	}
	before := len(o.writes)
	o.writes[key] = value
	if keys := o.scanned[key[0]]; keys != nil && len(o.writes) > before {
		o.scanned[key[0]] = append(keys, key)
	}
}

// Writes yields the writes in any order. A nil value is a deletion.
func (o *Overlay) Writes() iter.Seq2[string, []byte] { return maps.All(o.writes) }

// Delete deletes records, or does nothing if they don't exist.
func (o *Overlay) Delete(keys ...Key) {
	for _, k := range keys {
		o.write(string(k), nil)
	}
}

// Save writes a record.
func (o *Overlay) Save(k Key, v any) { o.Set(k, o.Encode(v)) }

// Encode encodes a record. If that fails, Flush returns the error.
func (o *Overlay) Encode(v any) []byte {
	data, err := command.Marshal(v)
	o.Fail(err)
	return data
}

// Fail implements Source.
func (o *Overlay) Fail(err error) { o.failed = cmp.Or(o.failed, err) }

// Failed returns the first failure.
func (o *Overlay) Failed() error { return o.failed }

// Reserve counts octets that a later write will need against the limits. A negative number releases them.
func (o *Overlay) Reserve(octets int) { o.size += octets }

// Len counts the writes, without those of the overlays below this one.
func (o *Overlay) Len() int { return len(o.writes) }

// Roomy reports whether the command has used less than half of its limits. Long work stops when it is false.
func (o *Overlay) Roomy() bool { return len(o.writes) < MaxWrites/2 && o.size < maxWriteBytes/2 }

// Written counts the records that the command has written, including those of the overlays below this one.
func (o *Overlay) Written() int {
	if parent, ok := o.base.(*Overlay); ok {
		return parent.Written() + len(o.writes)
	}
	return len(o.writes)
}

// Merge passes the writes to the overlay below this one.
func (o *Overlay) Merge(into *Overlay) {
	into.Fail(o.failed)
	for k, v := range o.writes {
		into.write(k, v)
	}
}

// Flush passes the writes to tx, in any order.
func (o *Overlay) Flush(tx Tx) error {
	err := o.failed
	for k, v := range o.writes {
		if err != nil {
			return err
		}
		if v == nil {
			err = tx.Delete([]byte(k))
		} else {
			err = tx.Set([]byte(k), v)
		}
	}
	return err
}

// CheckSize refuses a command that has written too much.
func (o *Overlay) CheckSize() error {
	if len(o.writes) > MaxWrites || o.size > maxWriteBytes {
		return fusion.E(fusion.BadRequest, "too_large", "one command changes too much: %d records, %d octets", len(o.writes), o.size)
	}
	return nil
}

// Scan merges the collected writes with the records of the base.
func (o *Overlay) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	var ownKeys []string
	if len(prefix) == 0 || o.tables[prefix[0]] {
		ownKeys = sortedKeys(o.keysNear(prefix), string(prefix), string(from), reverse)
	}
	if len(ownKeys) == 0 {
		return o.base.Scan(prefix, from, reverse, visit)
	}
	stopped := false
	// emit visits one of the collected writes. It skips a deletion.
	emit := func(key string) (bool, error) {
		v := o.writes[key]
		if v == nil {
			return true, nil
		}
		more, err := visit([]byte(key), v)
		stopped = !more
		return more, err
	}
	err := o.base.Scan(prefix, from, reverse, func(key, value []byte) (bool, error) {
		for len(ownKeys) > 0 && sortsBefore(ownKeys[0], key, reverse) {
			more, err := emit(ownKeys[0])
			ownKeys = ownKeys[1:]
			if err != nil || !more {
				return false, err
			}
		}
		if len(ownKeys) > 0 && ownKeys[0] == string(key) { // our write hides the record of the base
			more, err := emit(ownKeys[0])
			ownKeys = ownKeys[1:]
			return more, err
		}
		more, err := visit(key, value)
		stopped = !more
		return more, err
	})
	for err == nil && !stopped && len(ownKeys) > 0 {
		_, err = emit(ownKeys[0])
		ownKeys = ownKeys[1:]
	}
	return err
}

// keysNear returns the written keys of a prefix's table, or all for an empty prefix.
func (o *Overlay) keysNear(prefix []byte) []string {
	if len(prefix) == 0 {
		return slices.Collect(maps.Keys(o.writes))
	}
	table := prefix[0]
	keys := o.scanned[table]
	if keys != nil {
		return keys
	}
	for k := range o.writes {
		if k[0] == table {
			keys = append(keys, k)
		}
	}
	if o.scanned == nil {
		o.scanned = make(map[byte][]string)
	}
	o.scanned[table] = keys
	return keys
}

func sortsBefore(own string, base []byte, reverse bool) bool {
	c := bytes.Compare([]byte(own), base)
	if reverse {
		return c > 0
	}
	return c < 0
}

// sortedKeys returns the keys that a Scan with these arguments visits, in its order.
func sortedKeys(written []string, prefix, from string, reverse bool) []string {
	var keys []string
	for _, k := range written {
		if !strings.HasPrefix(k, prefix) {
			continue
		}
		inRange := k >= from
		if reverse {
			inRange = k <= from
		}
		if from == "" || inRange {
			keys = append(keys, k)
		}
	}
	sort.Strings(keys)
	if reverse {
		slices.Reverse(keys)
	}
	return keys
}
