package search

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Messages are indexed by their grams (pairs of adjacent characters). A search goes through three parts, the
// newest first: the tail, which isn't indexed yet; blocks of many messages; and the oldest messages, which
// were indexed one by one.

// Query says where to search.
type Query struct {
	Text       string // as Fold returns it
	Before     uint64 // only messages with a lower sequence number
	Tail, Last uint64 // the first and the last message of the tail; Tail is 0 until blocks are used
	All        kv.Key // prefix of the keys that end with the sequence numbers of all messages
}

// Find visits the messages that may contain a text, the newest first, until visit returns false. It reads a
// limited number of them: next says where to continue, and is 0 after the oldest message.
func Find(r kv.Source, q Query, visit func(seq uint64) bool) (next uint64) {
	f := finder{Source: r, Query: q, grams: grams(q.Text), visit: visit}
	if len(f.grams) == 0 { // the index can't find single characters
		f.searchKeys(q.All)
		return f.next
	}
	rarest, fewest := f.grams[0], math.MaxInt
	for _, g := range f.grams {
		if count := f.estimateCount(g); count < fewest {
			rarest, fewest = g, count
		}
	}
	f.searchTail()
	if !f.stopped() {
		f.searchBlocks(rarest)
	}
	if !f.stopped() {
		f.checkGrams = true
		f.searchKeys(rarest.messagePrefix())
	}
	return f.next
}

const (
	maxExamined = 20_000 // messages that one search reads
	sampleSize  = 64     // index entries that are read per gram (pair of characters) to find the rarest
)

// finder is the state of one search.
type finder struct {
	kv.Source
	Query
	grams      []gram
	visit      func(seq uint64) bool
	examined   int
	next       uint64
	checkGrams bool // the candidates are indexed one by one, so examine must check their other grams
}

// stopped reports whether the search has ended early, and has noted where to continue.
func (f *finder) stopped() bool { return f.next != 0 }

// examine passes a candidate to visit, unless it lacks a gram. It reports whether the search goes on.
func (f *finder) examine(seq uint64) bool {
	f.examined++
	if f.examined <= maxExamined {
		lacks := func(g gram) bool { return !kv.Has(f, g.messagePrefix().U64(seq)) }
		skip := f.checkGrams && slices.ContainsFunc(f.grams, lacks)
		if skip || f.visit(seq) {
			return true
		}
	}
	f.next = seq + 1
	return false
}

// searchKeys searches the messages whose sequence numbers end the keys under a prefix.
func (f *finder) searchKeys(prefix kv.Key) {
	kv.Scan(f, prefix, slices.Clone(prefix).U64(f.Before-1), true, func(k kv.Key, _ []byte) bool { return f.examine(k.LastU64()) })
}

// searchTail searches the messages that aren't in a block yet, the newest first.
func (f *finder) searchTail() {
	for seq := min(f.Last, f.Before-1); f.Tail > 0 && seq >= f.Tail; seq-- {
		if !f.examine(seq) {
			return
		}
	}
}

// estimateCount estimates how many messages have a gram, from its first blocks and its first single entries.
func (f *finder) estimateCount(g gram) int {
	count, blocks := len(kv.Keys(f, g.messagePrefix(), sampleSize)), 0
	kv.Scan(f, g.blockPrefix(), nil, false, func(_ kv.Key, data []byte) bool {
		count += len(data) // about one octet for each message
		blocks++
		return blocks < sampleSize
	})
	return count
}

// intersect keeps those of found that also have g, in the block that begins at first.
func (f *finder) intersect(g gram, first uint64, found []uint64) []uint64 {
	data, err := f.Get(g.blockKey(first))
	f.Fail(err)
	others := decodePostings(f, first, data)
	return slices.DeleteFunc(found, func(seq uint64) bool {
		_, has := slices.BinarySearch(others, seq)
		return !has
	})
}

// searchBlocks searches the blocks that contain a gram, the newest first.
func (f *finder) searchBlocks(rarest gram) {
	kv.Scan(f, rarest.blockPrefix(), rarest.blockKey(f.Before-1), true, func(k kv.Key, data []byte) bool {
		first := k.LastU64()
		found := decodePostings(f, first, data)
		for _, g := range f.grams {
			if g != rarest && len(found) > 0 {
				found = f.intersect(g, first, found)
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
