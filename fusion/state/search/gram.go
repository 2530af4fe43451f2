package search

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// gram is two neighbouring runes of a text after Fold; the first is in the upper 32 bits. Pairs narrow a
// search enough in Latin text as well as in Chinese.
type gram uint64

// grams returns the distinct grams of a text, sorted.
func grams(text string) []gram {
	folded := Fold(text)
	out := make([]gram, 0, len(folded))
	previous := ' '
	for _, r := range folded {
		if r != ' ' && previous != ' ' {
			out = append(out, gram(uint32(previous))<<32|gram(uint32(r)))
		}
		previous = r
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Fold converts a text to the form in which it is searched: Latin letters in lower case, full-width forms as
// plain ones, any white space as one blank. It uses no Unicode table: those differ between versions of Go.
func Fold(s string) string {
	folded := strings.Map(func(r rune) rune {
		if r >= firstFullWidth && r <= lastFullWidth {
			r -= firstFullWidth - '!'
		}
		switch {
		case r >= 'A' && r <= 'Z':
			return r - 'A' + 'a'
		case r == '\n' || r == '\r' || r == '\t' || r == ideographicSpace:
			return ' '
		}
		return r
	}, s)
	return strings.Join(strings.FieldsFunc(folded, func(r rune) bool { return r == ' ' }), " ")
}

const (
	firstFullWidth   = 0xFF01 // the full-width form of '!'
	lastFullWidth    = 0xFF5E // of '~'
	ideographicSpace = 0x3000
)

// These are the tables of the index. An octet is never reused, nor used by package state.
const (
	// tGram: gram, seq (a message's sequence number) → nothing. It indexes messages one by one; the other
	// tables index blocks of messages. It is written only before Index.Begin: in a new site's first second, and when
	// a very old log is replayed.
	tGram      kv.Table = 'x'
	tBlock     kv.Table = 'T' // first seq of a block → its grams
	tBlockEnd  kv.Table = 'Y' // first seq → blockEnd
	tBlockGram kv.Table = 'H' // gram, first seq → messages of the block that have it
)

func (g gram) messagePrefix() kv.Key        { return tGram.Seq(uint64(g)) }
func (g gram) blockPrefix() kv.Key          { return tBlockGram.Seq(uint64(g)) }
func (g gram) blockKey(first uint64) kv.Key { return g.blockPrefix().U64(first) }

// Tables lists the tables of the index.
func Tables() []kv.Table { return []kv.Table{tGram, tBlock, tBlockEnd, tBlockGram} }
