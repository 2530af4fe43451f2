package store

import (
	"errors"
	"fmt"
	"slices"

	"github.com/dgraph-io/badger/v4"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// committed reads the state as one commit has left it. If its transaction only reads, goroutines may use copies.
type committed struct {
	txn          *badger.Txn
	cache        *readCache // nil reads only from badger
	cacheVersion uint64     // of the cache when the transaction began
	decoded      kv.DecodeCache
	verifier     *verifier
	readErr      error // the first read that couldn't be verified
}

// view runs f on its own copy of t. It fails if a read did, even if f has taken that for a missing record.
func (t committed) view(f func(*Tx) error) error {
	if err := t.verifier.unreadable(); err != nil {
		return err
	}
	tx := &Tx{committed: t}
	if err := f(tx); err != nil {
		return err
	}
	return tx.readErr
}

// verify checks the blocks from which badger has answered.
func (t *committed) verify(s span) error {
	err := t.verifier.verifySpan(s)
	if t.readErr == nil {
		t.readErr = err
	}
	return err
}

// DecodeCache lets package kv keep this store's records decoded.
func (t *committed) DecodeCache() kv.DecodeCache { return t.decoded }

// Get implements kv.Reader.
func (t *committed) Get(key []byte) ([]byte, error) {
	if t.cache == nil || len(key) == 0 {
		return t.get(stateKey(key))
	}
	if v, hit := t.cache.get(t.cacheVersion, key); hit {
		return v, nil
	}
	v, err := t.get(stateKey(key))
	if err == nil && t.cache.put(t.cacheVersion, key, v) {
		t.listKeys(key[0])
	}
	return v, err
}

func (t *committed) get(key []byte) (v []byte, err error) {
	defer t.verifier.explainPanic(&err)
	if err := t.verify(span{from: key, to: key, single: true}); err != nil {
		return nil, err
	}
	item, err := t.txn.Get(key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("store: get: %w", err)
	}
	v, err = item.ValueCopy(nil)
	if err != nil {
		return nil, fmt.Errorf("store: get: %w", err)
	}
	if v == nil {
		v = []byte{} // nil would mean that the key is missing
	}
	return v, nil
}

// Scan implements kv.Reader.
func (t *committed) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	// The cache needs a table, which is the first octet, and a prefix whose length fits into one octet.
	if t.cache == nil || len(prefix) == 0 || len(prefix) > 255 {
		_, err := t.scan(prefix, from, reverse, visit)
		return err
	}
	cacheKey := appendScanKey(make([]byte, 0, 64), prefix, from, reverse)
	entries, hit, shouldCache := t.cache.scan(t.cacheVersion, prefix[0], cacheKey)
	if hit {
		for _, r := range entries {
			if more, err := visit(r.key, r.value); err != nil || !more {
				return err
			}
		}
		return nil
	}
	if !shouldCache {
		_, err := t.scanOverGaps(prefix, from, reverse, visit)
		return err
	}
	reachedEnd, err := t.scanOverGaps(prefix, from, reverse, func(key, value []byte) (bool, error) {
		if len(entries) <= maxCachedScan { // one entry beyond the limit shows that the scan is too long to cache
			entries = append(entries, keyValue{slices.Clone(key), slices.Clone(value)})
		}
		return visit(key, value)
	})
	if reachedEnd && len(entries) <= maxCachedScan {
		t.cache.putScan(t.cacheVersion, prefix[0], cacheKey, entries)
	}
	return err
}

// scan is Scan without the cache. It tells whether it reached the end.
func (t *committed) scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) (reachedEnd bool, err error) {
	defer t.verifier.explainPanic(&err)
	o := badger.DefaultIteratorOptions
	o.PrefetchSize, o.PrefetchValues = 16, false
	o.Reverse = reverse
	o.Prefix = stateKey(prefix)
	it := t.txn.NewIterator(o)
	defer it.Close()
	start, end := seekKey(prefix, from, reverse), o.Prefix
	if !reverse {
		end = []byte(prefixEnd(o.Prefix))
	}
	more := true
	for it.Seek(start); it.Valid(); it.Next() {
		if more, err = visitItem(it.Item(), visit); err != nil || !more {
			end = it.Item().Key()
			break
		}
	}
	if reverse {
		start, end = end, start
	}
	if err := t.verify(span{from: start, to: end, reverse: reverse}); err != nil {
		return false, err
	}
	return more && err == nil, err
}

func visitItem(item *badger.Item, visit func(key, value []byte) (bool, error)) (more bool, err error) {
	err = item.Value(func(v []byte) (err error) {
		more, err = visit(item.Key()[1:], v) // without the namespace
		return err
	})
	return more, err
}

func seekKey(prefix, from []byte, reverse bool) []byte {
	switch {
	case from != nil:
		return stateKey(from)
	case reverse:
		return append(stateKey(prefix), afterAll...)
	}
	return stateKey(prefix)
}

// afterAll sorts after everything that can follow a prefix in our keys.
var afterAll = []byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff")
