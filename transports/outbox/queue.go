package outbox

import (
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Queue holds items by precedence and age. The zero value is empty. It isn't safe for concurrent use.
type Queue[T comparable] struct {
	levels [fusion.Routine + 1][]T // the most urgent first
}

// Len returns the number of items.
func (q *Queue[T]) Len() (n int) {
	for _, items := range q.levels {
		n += len(items)
	}
	return n
}

// All yields the items in the order of sending. The queue must not change meanwhile.
func (q *Queue[T]) All() iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, items := range &q.levels {
			for _, x := range items {
				if !yield(x) {
					return
				}
			}
		}
	}
}

// First returns the next item, or the zero value.
func (q *Queue[T]) First() (none T) {
	for x := range q.All() {
		return x
	}
	return none
}

// Add puts an item behind the others of its level. An unknown level counts as routine.
func (q *Queue[T]) Add(level fusion.Precedence, x T) {
	items := &q.levels[min(level, fusion.Routine)]
	*items = append(*items, x)
}

// Remove removes an item, and reports whether it was there.
func (q *Queue[T]) Remove(x T) bool {
	return len(q.RemoveIf(func(other T) bool { return other == x })) > 0
}

// RemoveAll empties the queue, and returns its items.
func (q *Queue[T]) RemoveAll() []T { return q.RemoveIf(func(T) bool { return true }) }

// RemoveIf removes the items that match, and returns them in the order of sending.
func (q *Queue[T]) RemoveIf(match func(T) bool) (removed []T) {
	for level, items := range q.levels {
		q.levels[level] = slices.DeleteFunc(items, func(x T) bool {
			matches := match(x)
			if matches {
				removed = append(removed, x)
			}
			return matches
		})
	}
	return removed
}

// MakeRoom reports whether an item of a level fits within a limit. If the queue is full, it evicts the newest of
// the least urgent items. It spares those that aren't less urgent, and those that the device is sending.
func (q *Queue[T]) MakeRoom(level fusion.Precedence, limit int, sending func(T) bool) (evicted T, fits bool) {
	if q.Len() < limit {
		return evicted, true
	}
	for lower := fusion.Routine; level.Above(lower); lower-- {
		for i, x := range slices.Backward(q.levels[lower]) {
			if !sending(x) {
				q.levels[lower] = slices.Delete(q.levels[lower], i, i+1)
				return x, true
			}
		}
	}
	return evicted, false
}
