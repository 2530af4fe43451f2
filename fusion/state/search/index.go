package search

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	blockMessages = 256
	blockOctets   = 64 << 10 // of text in a block
	blockGrams    = 4000     // in a block; its first message may have more
	beforeBlock   = 1000     // a command that has written more doesn't complete a block
	longText      = 8 << 10  // octets; see Index.Fits
)

// Index is the index as one command sees and changes it.
type Index struct {
	*kv.Overlay         // the command's writes
	Tail        *uint64 // the first message that isn't in a block yet; 0: there are no blocks
	Weight      *uint64 // octets of the messages' texts from Tail on
	Last        uint64  // the last message
	Text        func(seq uint64) (text string, there bool)
}

// blockEnd holds the last message of a block, and how many of its messages still exist.
type blockEnd struct {
	Last uint64 `cbor:"1,keyasint"`
	Left uint64 `cbor:"2,keyasint"`
}

// Begin starts the first block with the next message.
func (x *Index) Begin() {
	if *x.Tail == 0 {
		*x.Tail = x.Last + 1
	}
}

// Add indexes a message.
func (x *Index) Add(seq uint64, text string) {
	if *x.Tail > 0 {
		*x.Weight += weightOf(text)
		return
	}
	for _, g := range grams(text) {
		x.Set(g.singly().U64(seq), kv.Present)
	}
}

// Fits reports whether the command has room for the index entries of a text. Those of a long one may need
// more than half of what a command can write.
func (x *Index) Fits(text string) bool { return len(text) <= longText || x.Written() <= beforeBlock }

// Fill writes a block if enough messages wait for it.
func (x *Index) Fill() {
	if *x.Tail == 0 || x.Last < *x.Tail+blockMessages-1 && *x.Weight < blockOctets || x.Len() > beforeBlock {
		return
	}
	first := *x.Tail
	b := x.gather(first, min(x.Last, first+blockMessages-1))
	if b.long() && x.Written() > beforeBlock {
		return
	}
	list := make([]byte, 0, 8*len(b.at))
	for _, g := range slices.Sorted(maps.Keys(b.at)) {
		x.Set(g.inBlock(first), b.at[g])
		list = binary.BigEndian.AppendUint64(list, uint64(g))
	}
	x.Set(tBlock.Seq(first), list)
	*x.Tail, *x.Weight = b.end.Last+1, *x.Weight-min(b.weight, *x.Weight)
	if *x.Tail > x.Last {
		*x.Weight = 0
	}
	x.Save(tBlockEnd.Seq(first), b.end)
}

// Remove removes a message from the index. A block is deleted with the last of its messages.
func (x *Index) Remove(seq uint64, text string) {
	if *x.Tail > 0 && seq >= *x.Tail {
		return
	}
	first, end, there := blockOf(x, seq)
	if !there {
		for _, g := range grams(text) {
			x.Delete(g.singly().U64(seq))
		}
		return
	}
	if end.Left--; end.Left > 0 {
		x.Save(tBlockEnd.Seq(first), end)
		return
	}
	list, err := x.Get(tBlock.Seq(first))
	x.Fail(err)
	for ; len(list) >= 8; list = list[8:] {
		x.Delete(append(tBlockGram.Key(), list[:8]...).U64(first))
	}
	x.Delete(tBlock.Seq(first), tBlockEnd.Seq(first))
}

func blockOf(r kv.Source, seq uint64) (first uint64, end blockEnd, there bool) {
	kv.Each(r, tBlockEnd.Key(), tBlockEnd.Seq(seq), true, func(k kv.Key, e blockEnd) bool {
		first, end, there = k.LastU64(), e, true
		return false
	})
	return first, end, there && end.Last >= seq
}
