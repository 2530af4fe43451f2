package kv

import "cmp"

// query is the Source for one question.
type query struct {
	Reader
	failed error
}

func (q *query) Fail(err error) { q.failed = cmp.Or(q.failed, err) }

// Ask returns what a function reads, or the failure that it met.
func Ask[T any](r Reader, read func(Source) T) (T, error) {
	q := &query{Reader: r}
	out := read(q)
	return out, q.failed
}

// Find reads a record that may be missing.
func Find[T any](r Reader, k Key) (x T, there bool, err error) {
	x, err = Ask(r, func(r Source) (x T) {
		x, there = Get[T](r, k)
		return x
	})
	return x, there, err
}
