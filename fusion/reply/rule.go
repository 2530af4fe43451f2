package reply

import (
	"math/bits"
	"strings"
)

// positions is a set of places in a clause. Bit i is the place before its character i.
type positions uint64

// maxClause is the most characters of a clause that positions can describe.
const maxClause = 63

// each visits the places, the first one first.
func (p positions) each(visit func(int) bool) {
	for ; p != 0 && visit(bits.TrailingZeros64(uint64(p))); p &= p - 1 {
	}
}

// A rule returns every place where it can end, if it begins at one of the given places. It follows all readings
// at once, so no text makes it backtrack.
type rule func(clause []rune, from positions) positions

// lexicon is a list of words, as a tree of their characters.
type lexicon struct {
	next     map[rune]*lexicon
	maybe    [4]uint64 // a bit for the last octet of each character in next, which spares most lookups
	endsWord bool
}

// newLexicon reads words that blanks separate. Brackets hold choices: 收(到|悉)(了|) is four words.
func newLexicon(list string) *lexicon {
	root := &lexicon{}
	for pattern := range strings.FieldsSeq(list) {
		for _, word := range expand(pattern) {
			root.add(word)
		}
	}
	return root
}

func (l *lexicon) add(word string) {
	for _, c := range word {
		if l.next == nil {
			l.next = make(map[rune]*lexicon)
		}
		if l.next[c] == nil {
			l.next[c] = &lexicon{}
			l.maybe[byte(c)/64] |= 1 << (byte(c) % 64)
		}
		l = l.next[c]
	}
	l.endsWord = true
}

// after returns the rest of the words that begin with c, or nil.
func (l *lexicon) after(c rune) *lexicon {
	if l.maybe[byte(c)/64]&(1<<(byte(c)%64)) == 0 {
		return nil
	}
	return l.next[c]
}

func expand(pattern string) (all []string) {
	head, rest, hasChoice := strings.Cut(pattern, "(")
	if !hasChoice {
		return []string{pattern}
	}
	choices, tail, _ := strings.Cut(rest, ")")
	for choice := range strings.SplitSeq(choices, "|") {
		all = append(all, expand(head+choice+tail)...)
	}
	return all
}

// foundIn reports whether one of the words is anywhere in a text, which may have any length.
func (l *lexicon) foundIn(text string) bool {
	for i := range text {
		if l.begins(text[i:]) {
			return true
		}
	}
	return false
}

func (l *lexicon) begins(text string) bool {
	for _, c := range text {
		if l = l.after(c); l == nil || l.endsWord {
			return l != nil
		}
	}
	return false
}

// words matches one word of a list: see newLexicon.
func words(list string) rule {
	l := newLexicon(list)
	return func(clause []rune, from positions) (ends positions) {
		for i := range (from &^ (1 << len(clause))).each {
			for rest := l; i < len(clause) && rest != nil; i++ {
				if rest = rest.after(clause[i]); rest != nil && rest.endsWord {
					ends |= 1 << (i + 1)
				}
			}
		}
		return ends
	}
}

// character matches one character of a list.
func character(list string) rule { return words(strings.Join(strings.Split(list, ""), " ")) }

// seq matches its parts one after the other.
func seq(parts ...rule) rule {
	return func(clause []rune, at positions) positions {
		for i := 0; i < len(parts) && at != 0; i++ {
			at = parts[i](clause, at)
		}
		return at
	}
}

// oneOf matches any of its choices.
func oneOf(choices ...rule) rule {
	return func(clause []rune, from positions) (ends positions) {
		for _, choice := range choices {
			ends |= choice(clause, from)
		}
		return ends
	}
}

// maybe matches one of its choices, or nothing.
func maybe(choices ...rule) rule {
	choice := oneOf(choices...)
	return func(clause []rune, from positions) positions { return from | choice(clause, from) }
}

// many matches its choices any number of times, also never.
func many(choices ...rule) rule {
	choice := oneOf(choices...)
	return func(clause []rune, ends positions) positions {
		for fresh := ends; fresh != 0; ends |= fresh {
			fresh = choice(clause, fresh) &^ ends
		}
		return ends
	}
}

// some is many, but at least once.
func some(choices ...rule) rule { return seq(oneOf(choices...), many(choices...)) }

// before matches nothing, where a rule would match next.
func before(next rule) rule {
	return func(clause []rune, from positions) (ends positions) {
		for i := range from.each {
			if next(clause, 1<<i) != 0 {
				ends |= 1 << i
			}
		}
		return ends
	}
}

// unless matches nothing, where a rule wouldn't match next.
func unless(next rule) rule {
	matches := before(next)
	return func(clause []rune, from positions) positions { return from &^ matches(clause, from) }
}

func clauseStart(_ []rune, from positions) positions { return from & 1 }

func clauseEnd(clause []rune, from positions) positions { return from & (1 << len(clause)) }

// alone matches its parts only as a whole clause.
func alone(parts ...rule) rule { return seq(clauseStart, seq(parts...), clauseEnd) }
