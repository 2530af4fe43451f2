package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Cached keeps the result of a costly query until an event outdates it. One goroutine at a time may use it.
type Cached[T any] struct {
	value       T
	first, last uint64 // the events between which the value holds
}

// Get returns the result of read, and calls it again only after an event of one of the types. The caller must list all
// types that can change the result. Callers share the result.
func (c *Cached[T]) Get(v *View, read func(*View) (T, error), types ...string) (value T, err error) {
	now, err := v.LastEvent()
	if err != nil {
		return value, err
	}
	usable := c.first > 0 && c.first <= now // there is a value, and it isn't from a later state than the view's
	if usable && (now <= c.last || v.lacksEvents(c.last, now, types)) {
		c.last = max(c.last, now)
		return c.value, nil
	}
	if value, err = read(v); err == nil {
		c.value, c.first, c.last = value, now, now
	}
	return value, err
}

// lacksEvents reports whether the events in (after, last] include none of the types. It is false in doubt: if there are
// too many to read, or some were deleted.
func (v *View) lacksEvents(after, last uint64, types []string) bool {
	if last-after > MaxLimit {
		return false
	}
	others, err := kv.Ask(v.r, func(r kv.Source) (n uint64) {
		kv.Each(r, table.Event.Key(), table.Event.Seq(after+1), kv.Ascending, func(_ kv.Key, e StoredEvent) bool {
			if slices.Contains(types, e.Type) {
				return false
			}
			n++
			return true
		})
		return n
	})
	return err == nil && others == last-after
}
