package kv

import "cmp"

// Ask runs a query: it gives read a Source on r, and returns read's result and the first error of the store.
func Ask[T any](r Reader, read func(Source) T) (T, error) {
	q := &query{Reader: r}
	out := read(q)
	return out, q.failed
}

// Find reads a record that may be missing.
func Find[T any](r Reader, k Key) (x T, found bool, err error) {
	x, err = Ask(r, func(r Source) (x T) {
		x, found = Get[T](r, k)
		return x
	})
	return x, found, err
}

// query is the Source for one call of Ask.
type query struct {
	Reader
	failed error
}

func (q *query) Fail(err error) { q.failed = cmp.Or(q.failed, err) }

func (q *query) DecodeCache() DecodeCache { return decodeCacheOf(q.Reader) }
