package search

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	maxExamined = 20_000 // messages that one search reads
	sampled     = 64     // index entries that are read of each gram to find the rarest
)

// Query says where to search.
type Query struct {
	Text       string // folded
	Before     uint64 // only messages with a lower sequence number
	Tail, Last uint64 // as in Index
	All        kv.Key // prefix of the keys that end with the sequence numbers of all messages
}

// Find visits the messages that may contain a text, the newest first, until visit returns false. It reads a
// limited number of them: next says where to continue, and is 0 after the oldest message.
func Find(r kv.Source, q Query, visit func(seq uint64) bool) (next uint64) {
	f := finder{Source: r, Query: q, grams: grams(q.Text), visit: visit}
	if len(f.grams) == 0 {
		f.singly(q.All)
		return f.next
	}
	rarest, fewest := f.grams[0], math.MaxInt
	for _, g := range f.grams {
		if weight := f.weigh(g); weight < fewest {
			rarest, fewest = g, weight
		}
	}
	if f.inTail(); f.next == 0 {
		f.inBlocks(rarest)
	}
	if f.next == 0 {
		f.ofOwn = true
		f.singly(rarest.singly())
	}
	return f.next
}

type finder struct {
	kv.Source
	Query
	grams    []gram
	visit    func(seq uint64) bool
	examined int
	next     uint64
	ofOwn    bool // the messages are indexed one by one, not in blocks
}

// examine shows a message to the caller, and reports whether the search goes on.
func (f *finder) examine(seq uint64) bool {
	if f.examined++; f.examined <= maxExamined {
		if f.ofOwn && slices.ContainsFunc(f.grams, func(g gram) bool { return !kv.Has(f, g.singly().U64(seq)) }) || f.visit(seq) {
			return true
		}
	}
	f.next = seq + 1
	return false
}

// singly searches the messages whose sequence numbers end the keys under a prefix.
func (f *finder) singly(prefix kv.Key) {
	kv.Scan(f, prefix, slices.Clone(prefix).U64(f.Before-1), true, func(k kv.Key, _ []byte) bool { return f.examine(k.LastU64()) })
}

// inTail searches the messages that aren't in a block yet, the newest first.
func (f *finder) inTail() {
	for seq := min(f.Last, f.Before-1); f.Tail > 0 && seq >= f.Tail && f.examine(seq); seq-- {
	}
}

// weigh estimates how many messages have a gram, from its first blocks and its first single entrief.
func (f *finder) weigh(g gram) int {
	weight, blocks := len(kv.Keys(f, g.singly(), sampled)), 0
	kv.Scan(f, g.inBlocks(), nil, false, func(_ kv.Key, data []byte) bool {
		weight += len(data)
		blocks++
		return blocks < sampled
	})
	return weight
}

// also keeps the messages that have another gram too.
func (f *finder) also(g gram, first uint64, found []uint64) []uint64 {
	data, err := f.Get(g.inBlock(first))
	f.Fail(err)
	others := members(f, first, data)
	return slices.DeleteFunc(found, func(seq uint64) bool {
		_, has := slices.BinarySearch(others, seq)
		return !has
	})
}

// inBlocks searches the blocks that contain a gram, the newest first.
func (f *finder) inBlocks(rarest gram) {
	kv.Scan(f, rarest.inBlocks(), rarest.inBlock(f.Before-1), true, func(k kv.Key, data []byte) bool {
		first := k.LastU64()
		found := members(f, first, data)
		for _, g := range f.grams {
			if g != rarest && len(found) > 0 {
				found = f.also(g, first, found)
			}
		}
		for _, seq := range slices.Backward(found) {
			if seq < f.Before && !f.examine(seq) {
				return false
			}
		}
		return true
	})
}
