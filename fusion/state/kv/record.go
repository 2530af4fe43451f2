package kv

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Source is a Reader that remembers its first failure, so that the functions below needn't return it. After a
// failure they find nothing, and the result is thrown away at the end.
type Source interface {
	Reader
	Fail(error)
}

// Get reads a record, and reports whether it exists.
func Get[T any](r Source, k Key) (v T, found bool) {
	data, err := r.Get(k)
	if err != nil || data == nil {
		r.Fail(err)
		return v, false
	}
	return decodeAs[T](r, k, data)
}

// Decode decodes a record.
func Decode(r Source, k, data []byte, v any) bool {
	err := command.Unmarshal(data, v)
	if err != nil {
		r.Fail(fmt.Errorf("kv: record %q is damaged: %w", k[:min(len(k), 1)], err))
	}
	return err == nil
}

// Has reports whether a record exists.
func Has(r Source, k Key) bool {
	data, err := r.Get(k)
	r.Fail(err)
	return data != nil
}

// Arguments of Scan, Each and Keys.
const (
	Ascending  = false // in the order of the keys
	Descending = true  // from the last key; in a time index, the newest first
	NoLimit    = 0
)

// Scan visits the records under a prefix, as Reader.Scan does.
func Scan(r Source, prefix, from Key, reverse bool, visit func(k Key, data []byte) bool) {
	r.Fail(r.Scan(prefix, from, reverse, func(k, data []byte) (bool, error) { return visit(k, data), nil }))
}

// Each is like Scan, but decodes the records.
func Each[T any](r Source, prefix, from Key, reverse bool, visit func(k Key, v T) bool) {
	Scan(r, prefix, from, reverse, func(k Key, data []byte) bool {
		v, ok := decodeAs[T](r, k, data)
		return ok && visit(k, v)
	})
}

// List reads all records under a prefix, in key order.
func List[T any](r Source, prefix Key) (out []T) {
	Each(r, prefix, nil, false, func(_ Key, v T) bool {
		out = append(out, v)
		return true
	})
	return out
}

// Keys copies at most limit keys under a prefix, or all if limit is 0.
func Keys(r Source, prefix Key, limit int) (out []Key) {
	Scan(r, prefix, nil, false, func(k Key, _ []byte) bool {
		out = append(out, append(Key(nil), k...))
		return limit == 0 || len(out) < limit
	})
	return out
}

// Any reports whether there is a record under a prefix.
func Any(r Source, prefix Key) bool { return len(Keys(r, prefix, 1)) > 0 }

// IDAt reads a record whose value is an ID. It returns the zero ID if there is no such record.
func IDAt(r Source, k Key) (id fusion.ID) {
	data, err := r.Get(k)
	r.Fail(err)
	copy(id[:], data)
	return id
}
