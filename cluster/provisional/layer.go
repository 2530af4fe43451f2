package provisional

import (
	"strings"

	"github.com/tidwall/btree"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// writes maps keys to their values. A nil value is a deletion.
type writes = btree.Map[string, []byte]

// layer is a kv.Tx whose writes lie over a state that it only reads.
type layer struct {
	base    kv.Reader
	writes  *writes
	written int // octets
}

func (l *layer) Get(key []byte) ([]byte, error) {
	if value, written := l.writes.Get(string(key)); written {
		return value, nil
	}
	return l.base.Get(key)
}

func (l *layer) Set(key, value []byte) error {
	l.writes.Set(string(key), value)
	l.written += len(key) + len(value)
	return nil
}

func (l *layer) Delete(key []byte) error { return l.Set(key, nil) }

// Scan merges the writes with the records of the base.
func (l *layer) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	own := seek(l.writes, string(prefix), string(from), reverse)
	more := true
	// visitOwn visits the writes as long as due allows it.
	visitOwn := func(due func(key string) bool) (err error) {
		for ; more && err == nil && own.valid() && due(own.Key()); own.step() {
			if own.Value() != nil {
				more, err = visit([]byte(own.Key()), own.Value())
			}
		}
		return err
	}
	err := l.base.Scan(prefix, from, reverse, func(key, value []byte) (_ bool, err error) {
		hidden := false
		err = visitOwn(func(k string) bool {
			hidden = hidden || k == string(key)
			return k == string(key) || (k < string(key)) != reverse
		})
		if more && err == nil && !hidden {
			more, err = visit(key, value)
		}
		return more, err
	})
	if err != nil {
		return err
	}
	return visitOwn(func(string) bool { return true })
}

// cursor walks the writes under a prefix.
type cursor struct {
	btree.MapIter[string, []byte]
	prefix  string
	reverse bool
	found   bool
}

// seek places a cursor where kv.Reader's Scan begins.
func seek(w *writes, prefix, from string, reverse bool) *cursor {
	c := &cursor{MapIter: w.Iter(), prefix: prefix, reverse: reverse}
	if !reverse {
		c.found = c.Seek(max(prefix, from))
		return c
	}
	end := after(prefix)
	if from != "" && (end == "" || from < end) {
		end = from + "\x00"
	}
	if end != "" && c.Seek(end) {
		c.found = c.Prev()
	} else {
		c.found = c.Last()
	}
	return c
}

// after returns the first key behind all that have a prefix, or "" if there is none.
func after(prefix string) string {
	key := []byte(prefix)
	for len(key) > 0 && key[len(key)-1] == 0xff {
		key = key[:len(key)-1]
	}
	if len(key) > 0 {
		key[len(key)-1]++
	}
	return string(key)
}

func (c *cursor) valid() bool { return c.found && strings.HasPrefix(c.Key(), c.prefix) }

func (c *cursor) step() {
	if c.reverse {
		c.found = c.Prev()
	} else {
		c.found = c.Next()
	}
}
