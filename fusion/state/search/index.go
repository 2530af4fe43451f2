package search

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file keeps the index up to date. The index maps grams, pairs of adjacent characters, to messages. To save
// writes, new messages first gather unindexed in the tail, and are then indexed together as one block.

// Index is the index as one command sees and changes it.
type Index struct {
	*kv.Overlay         // the command's writes
	Tail        *uint64 // the first message that isn't in a block yet; 0 until Begin
	Weight      *uint64 // octets of the messages' texts from Tail on
	Last        uint64  // the last message
	Storm       bool    // messages come so fast that blocks should wait
	Text        func(seq uint64) (text string, ok bool)
}

// Limits of blocks.
const (
	blockMessages  = 256
	blockOctets    = 64 << 10 // of text in a block
	blockGrams     = 4000     // in a block; its first message may have more
	maxPriorWrites = 1000     // a command that has written more records doesn't write a block
	longText       = 8 << 10  // octets; see Index.Fits
	maxPostponed   = 100_000  // messages that may stay unindexed while Index.Storm is set
	gramSize       = 8        // octets of a stored gram
)

// blockEnd holds the last message of a block, and how many of its messages still exist.
type blockEnd struct {
	Last uint64 `cbor:"1,keyasint"`
	Left uint64 `cbor:"2,keyasint"`
}

// Lags reports whether more than one block waits to be written.
func Lags(tail, last uint64) bool { return tail > 0 && last >= tail+2*blockMessages }

// usesBlocks reports whether Begin was called. Until then, messages are indexed one by one.
func (x *Index) usesBlocks() bool { return *x.Tail > 0 }

// Begin starts the first block with the next message.
func (x *Index) Begin() {
	if !x.usesBlocks() {
		*x.Tail = x.Last + 1
	}
}

// Add indexes a message. Once blocks are used it only counts the text, and Fill indexes the message later.
func (x *Index) Add(seq uint64, text string) {
	if x.usesBlocks() {
		*x.Weight += weightOf(text)
		return
	}
	for _, g := range grams(text) {
		x.Set(g.messagePrefix().U64(seq), kv.Present)
	}
}

// Fits reports whether the command has room for the index entries of a text. Those of a long one may need
// more than half of what a command can write.
func (x *Index) Fits(text string) bool { return len(text) <= longText || x.Written() <= maxPriorWrites }

// Fill writes a block if enough messages or enough text wait for it, and the command has written little so
// far.
func (x *Index) Fill() {
	if !x.usesBlocks() {
		return
	}
	enoughWaits := x.Last >= *x.Tail+blockMessages-1 || *x.Weight >= blockOctets
	postponed := x.Storm && x.Last < *x.Tail+maxPostponed
	if !enoughWaits || postponed || x.Len() > maxPriorWrites {
		return
	}
	first := *x.Tail
	b := x.buildBlock(first, min(x.Last, first+blockMessages-1))
	// A long message needs more room. Unlike Len, Written also counts the writes of the overlays below.
	if b.isOneLongMessage() && x.Written() > maxPriorWrites {
		return
	}
	gramList := make([]byte, 0, gramSize*len(b.postings))
	for _, g := range slices.Sorted(maps.Keys(b.postings)) {
		x.Set(g.blockKey(first), b.postings[g].deltas)
		gramList = binary.BigEndian.AppendUint64(gramList, uint64(g))
	}
	x.Set(tBlock.Seq(first), gramList)
	*x.Tail = b.end.Last + 1
	*x.Weight -= min(b.weight, *x.Weight)
	if *x.Tail > x.Last {
		*x.Weight = 0
	}
	x.Save(tBlockEnd.Seq(first), b.end)
}

// Remove removes a message from the index. A block is deleted with the last of its messages.
func (x *Index) Remove(seq uint64, text string) {
	if x.usesBlocks() && seq >= *x.Tail {
		return // not indexed yet
	}
	first, end, ok := blockOf(x, seq)
	if !ok { // it was indexed before blocks were used
		for _, g := range grams(text) {
			x.Delete(g.messagePrefix().U64(seq))
		}
		return
	}
	end.Left--
	if end.Left > 0 {
		x.Save(tBlockEnd.Seq(first), end)
		return
	}
	gramList, err := x.Get(tBlock.Seq(first))
	x.Fail(err)
	for ; len(gramList) >= gramSize; gramList = gramList[gramSize:] {
		x.Delete(append(tBlockGram.Key(), gramList[:gramSize]...).U64(first))
	}
	x.Delete(tBlock.Seq(first), tBlockEnd.Seq(first))
}

func blockOf(r kv.Source, seq uint64) (first uint64, end blockEnd, ok bool) {
	kv.Each(r, tBlockEnd.Key(), tBlockEnd.Seq(seq), true, func(k kv.Key, e blockEnd) bool {
		first, end, ok = k.LastU64(), e, true
		return false
	})
	return first, end, ok && end.Last >= seq
}
