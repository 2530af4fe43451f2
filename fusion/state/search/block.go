package search

import (
	"encoding/binary"
	"fmt"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// block is the index of consecutive messages while it is built. Its keys are grams: pairs of adjacent
// characters.
type block struct {
	first    uint64          // sequence number of its first message
	end      blockEnd        // its last message (Last), and the number of its messages (Left)
	weight   uint64          // the sum of weightOf for its messages
	postings map[gram][]byte // the messages with each gram, as varint deltas of sequence numbers
	last     map[gram]uint64 // the last message with each gram
}

func (x *Index) buildBlock(first, to uint64) *block {
	b := &block{first: first, postings: make(map[gram][]byte), last: make(map[gram]uint64)}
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
	all, newGrams := grams(text), 0
	for _, g := range all {
		if b.postings[g] == nil {
			newGrams++
		}
	}
	if len(b.postings) > 0 && len(b.postings)+newGrams > blockGrams {
		return false
	}
	for _, g := range all {
		last, known := b.last[g]
		if !known {
			last = b.first
		}
		b.postings[g] = binary.AppendUvarint(b.postings[g], seq-last)
		b.last[g] = seq
	}
	b.end.Left++
	b.weight += weightOf(text)
	return true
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
