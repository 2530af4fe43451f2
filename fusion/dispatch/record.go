package dispatch

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is the site's record, as this node offers it.
type Record interface {
	// Propose commits a command. The Result tells whether the state refused it. After an error it isn't known
	// whether the command was committed.
	Propose(ctx context.Context, c command.Command) (state.Result, error)
	// ProposeOrHold does the same for commands that only add something (messages, receipts, alerts, files).
	// Without a quorum it holds the command on this node's disk, and it is committed later under the same ID.
	ProposeOrHold(ctx context.Context, c command.Command) (res state.Result, held bool, err error)
	// View runs a query on one consistent state. f must not keep what it reads.
	View(f func(*state.View) error) error
	// Next waits for events after the given one and returns at least one, or ctx's error. Events are shared
	// and must not be changed.
	Next(ctx context.Context, after uint64) ([]state.Event, error)
}

// Read returns the object with a key, as it is now.
func Read[K, T any](r state.Record, find func(*state.View, K) (T, error), key K) (T, error) {
	return state.Look(r, func(v *state.View) (T, error) { return find(v, key) })
}

// Added is the result of a request that a node without a quorum holds on its disk.
type Added[T any] struct {
	Recorded T         // zero while it is held
	Held     fusion.ID // zero unless it is held
}

// IsHeld reports whether only this node has the object yet.
func (x Added[T]) IsHeld() bool { return !x.Held.IsZero() }

// ReadAdded returns what a request has added under an ID, or says that it is held.
func ReadAdded[T any](
	r state.Record, id fusion.ID, held bool, find func(*state.View, fusion.ID) (T, error),
) (Added[T], error) {
	if held {
		return Added[T]{Held: id}, nil
	}
	recorded, err := Read(r, find, id)
	return Added[T]{Recorded: recorded}, err
}

// Filter gives the matching items in a new slice.
func Filter[T any](items []T, match func(T) bool) []T {
	out := make([]T, 0, len(items))
	for _, v := range items {
		if match(v) {
			out = append(out, v)
		}
	}
	return out
}

// NotNil returns a list that JSON writes as [] when it is empty, and not as null.
func NotNil[T any](items []T) []T {
	if items == nil {
		return []T{}
	}
	return items
}
