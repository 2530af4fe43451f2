package store

import (
	"bytes"

	"github.com/dgraph-io/badger/v4"
)

// seekCost is about how many steps of an iterator take as long as one seek.
const seekCost = 4

// scanOverGaps has the results of scan, but jumps over tombstones and old versions if it goes forward. The
// transaction must have a cache, and the prefix must not be empty.
func (t *committed) scanOverGaps(prefix, from []byte, reverse bool,
	visit func(key, value []byte) (bool, error),
) (reachedEnd bool, err error) {
	if reverse || from != nil && !bytes.HasPrefix(from, prefix) {
		return t.scan(prefix, from, reverse, visit)
	}
	defer t.verifier.explainPanic(&err)
	c := cursor{tx: t, prefix: stateKey(prefix), position: seekKey(prefix, from, reverse)}
	c.end = prefixEnd(c.prefix)
	defer c.close()
	more := true
	for item := c.next(); item != nil; item = c.next() {
		if more, err = visitItem(item, visit); err != nil || !more {
			break
		}
	}
	if c.verify(); c.err != nil {
		return false, c.err
	}
	return more && err == nil, err
}

// prefixEnd returns the first key after all those with a prefix. There is one, since no namespace is 0xff.
func prefixEnd(prefix []byte) string {
	last := len(prefix) - 1
	for prefix[last] == 0xff {
		last--
	}
	return string(append(prefix[:last:last], prefix[last]+1))
}

// A cursor goes forward through the records with a prefix. It asks badger for all versions, because badger
// would otherwise step over every tombstone up to the record after the next.
type cursor struct {
	tx       *committed
	prefix   []byte
	end      string           // the first key after the prefix
	position []byte           // the least key that the next record can have
	passed   []byte           // buffer of passKey
	it       *badger.Iterator // nil until the first seek
	sought   []byte           // where the iterator's unverified way began; nil if there is none
	err      error            // of verifying
}

// next returns the next record, or nil at the end. It remembers the gap before it, if that will save work.
func (c *cursor) next() *badger.Item {
	item, cost := c.find()
	if cost > seekCost {
		if c.verify(); c.err != nil { // a bad block looks like a gap
			return nil
		}
		end := c.end
		if item != nil {
			end = string(item.Key())
		}
		c.tx.cache.putGap(c.tx.cacheVersion, c.prefix[1], string(c.position), end)
	}
	if item != nil {
		c.position = append(append(c.position[:0], item.Key()...), 0)
	}
	return item
}

// find moves to the next record. cost is the work spent on tombstones, in steps.
func (c *cursor) find() (item *badger.Item, cost int) {
	if c.it != nil {
		c.passKey()
	} else if end, inGap := c.tx.cache.gapEnd(c.tx.cacheVersion, c.position); !inGap {
		c.seek(c.position)
	} else if cost = seekCost; !c.seek([]byte(end)) {
		return nil, cost
	}
	for c.it.Valid() {
		item = c.it.Item() // the latest version of its key
		if !item.IsDeletedOrExpired() {
			return item, cost
		}
		end, inGap := c.tx.cache.gapEnd(c.tx.cacheVersion, item.Key())
		if !inGap {
			cost += c.passKey()
			continue
		}
		cost += seekCost
		if !c.seek([]byte(end)) {
			break
		}
	}
	return nil, cost
}

// passKey moves past all versions of the current key, and returns the work in steps.
func (c *cursor) passKey() (cost int) {
	c.passed = append(c.passed[:0], c.it.Item().Key()...)
	for step := range seekCost {
		c.it.Next()
		if !c.it.Valid() || !bytes.Equal(c.it.Item().Key(), c.passed) {
			return step + 1
		}
	}
	c.passed = append(c.passed, 0)
	c.it.Seek(c.passed)
	return 2 * seekCost
}

// seek moves to a key. It returns false instead if the key is after the prefix.
func (c *cursor) seek(key []byte) bool {
	c.verify()
	if string(key) >= c.end {
		c.sought = nil
		return false
	}
	c.sought = bytes.Clone(key)
	if c.it == nil {
		c.it = c.tx.txn.NewIterator(badger.IteratorOptions{Prefix: c.prefix, AllVersions: true})
	}
	c.it.Seek(key)
	return true
}

// verify checks the blocks that the iterator has passed since the last seek or check. Those in gaps aren't read.
func (c *cursor) verify() {
	if c.sought == nil || c.err != nil {
		return
	}
	var reached []byte
	if c.it.Valid() {
		reached = c.it.Item().Key()
	} else {
		reached = []byte(c.end)
	}
	c.err = c.tx.verify(span{from: c.sought, to: reached})
	c.sought = append(c.sought[:0], reached...)
}

func (c *cursor) close() {
	if c.it != nil {
		c.it.Close()
	}
}
