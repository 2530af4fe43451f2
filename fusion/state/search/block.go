package search

import (
	"encoding/binary"
	"fmt"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// block is a block that is being built.
type block struct {
	first  uint64
	end    blockEnd
	weight uint64
	at     map[gram][]byte // the messages that have it, as differences of sequence numbers from first on
	last   map[gram]uint64 // sequence number of the last message that has it
}

func (x *Index) gather(first, to uint64) *block {
	b := &block{first: first, at: make(map[gram][]byte), last: make(map[gram]uint64)}
	for seq := first; seq <= to; seq++ {
		if text, there := x.Text(seq); there && !b.add(seq, text) {
			break
		}
		b.end.Last = seq
	}
	return b
}

// add adds a message, unless the block is full.
func (b *block) add(seq uint64, text string) bool {
	all, more := grams(text), 0
	for _, g := range all {
		if b.at[g] == nil {
			more++
		}
	}
	if len(b.at) > 0 && len(b.at)+more > blockGrams {
		return false
	}
	for _, g := range all {
		last, known := b.last[g]
		if !known {
			last = b.first
		}
		b.at[g] = binary.AppendUvarint(b.at[g], seq-last)
		b.last[g] = seq
	}
	b.end.Left++
	b.weight += weightOf(text)
	return true
}

// long reports whether the block is a single long message: see Index.Fits.
func (b *block) long() bool { return b.end.Left == 1 && b.weight > longText+1 }

func weightOf(text string) uint64 { return uint64(len(text)) + 1 }

// members decodes the sequence numbers of a block's messages that have a gram.
func members(r kv.Source, first uint64, data []byte) (out []uint64) {
	for seq := first; len(data) > 0; {
		d, n := binary.Uvarint(data)
		if n <= 0 {
			r.Fail(fmt.Errorf("state: search block %d is damaged", first))
			return nil
		}
		seq, data = seq+d, data[n:]
		out = append(out, seq)
	}
	return out
}
