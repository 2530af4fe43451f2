package search

import (
	"encoding/binary"
	"fmt"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// block is the index of consecutive messages while it is built in memory. For each gram (a pair of adjacent
// characters) it has a posting: the list of the messages that contain the gram.
type block struct {
	first    uint64   // sequence number of its first message
	end      blockEnd // its last message (Last), and the number of its messages (Left)
	weight   uint64   // the sum of weightOf for its messages
	postings map[gram]*posting
}

// posting lists the messages with a gram.
type posting struct {
	deltas []byte // of their sequence numbers, as varints
	last   uint64
}

// buildBlock indexes the messages from first up to to, or fewer if the block gets full.
func (x *Index) buildBlock(first, to uint64) *block {
	b := &block{first: first, postings: make(map[gram]*posting)}
	for seq := first; seq <= to; seq++ {
		if text, exists := x.Text(seq); exists {
			if added := b.add(seq, text); !added {
				break
			}
		}
		b.end.Last = seq
	}
	return b
}

// add adds a message. It returns false if the block is full. An empty block takes any message.
func (b *block) add(seq uint64, text string) bool {
	all := grams(text)
	if len(b.postings) > 0 && !b.hasRoom(all) {
		return false
	}
	for _, g := range all {
		p := b.postings[g]
		if p == nil {
			p = &posting{last: b.first}
			b.postings[g] = p
		}
		p.deltas, p.last = binary.AppendUvarint(p.deltas, seq-p.last), seq
	}
	b.end.Left++
	b.weight += weightOf(text)
	return true
}

// hasRoom reports whether the block stays within blockGrams. Grams that it has already take no room.
func (b *block) hasRoom(grams []gram) bool {
	excess := len(b.postings) + len(grams) - blockGrams
	for i := 0; i < len(grams) && excess > 0; i++ {
		if b.postings[grams[i]] != nil {
			excess--
		}
	}
	return excess <= 0
}

// isOneLongMessage reports whether the block is a single long message. Writing such a block may need more
// than half of what a command can write.
func (b *block) isOneLongMessage() bool { return b.end.Left == 1 && b.weight > longText+1 }

// weightOf returns what a text counts towards a full block: its octets plus 1, so an empty one counts too.
func weightOf(text string) uint64 { return uint64(len(text)) + 1 }

// decodePostings decodes the sequence numbers of a block's messages that have a gram.
func decodePostings(r kv.Source, first uint64, data []byte) (out []uint64) {
	for seq := first; len(data) > 0; {
		delta, n := binary.Uvarint(data)
		if n <= 0 {
			r.Fail(fmt.Errorf("state: search block %d is damaged", first))
			return nil
		}
		seq, data = seq+delta, data[n:]
		out = append(out, seq)
	}
	return out
}
