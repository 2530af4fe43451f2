package kv

import (
	"bytes"
)

// Memo decodes a record again only if its octets differ from the last one's. Callers share the result, and
// mustn't change what it points to. Goroutines use copies of a Memo.
type Memo[T any] struct{ last *decoded[T] }

type decoded[T any] struct {
	data  []byte
	value T
}

// Get is like the function Get.
func (m *Memo[T]) Get(r Source, k Key) (v T, found bool) {
	data, err := r.Get(k)
	if err != nil || data == nil {
		r.Fail(err)
		return v, false
	}
	d := m.last
	if d == nil || !bytes.Equal(d.data, data) {
		d = &decoded[T]{data: data}
		if !Decode(r, k, data, &d.value) {
			return v, false
		}
		m.last = d
	}
	return d.value, true
}
