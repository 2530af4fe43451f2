package bulletin

import (
	"slices"
	"strings"
	"unicode/utf8"
)

type word struct {
	class class
	text  string
}

type words []word

// longestWord is in characters.
const longestWord = 12

// split takes the longest word at each point.
func (v vocabulary) split(clause string) (list words) {
	for clause != "" {
		w := v.first(clause)
		list, clause = append(list, w), clause[len(w.text):]
	}
	return list
}

func (v vocabulary) first(clause string) word {
	var best word
	for end, n := 0, 0; end < len(clause) && n < longestWord; n++ {
		_, size := utf8.DecodeRuneInString(clause[end:])
		end += size
		if c, known := commonWords[clause[:end]]; known {
			best = word{c, clause[:end]}
		} else if v.places[clause[:end]] {
			best = word{placeWord, clause[:end]}
		}
	}
	for _, f := range v.forms {
		if text := f.pattern.FindString(clause); len(text) > len(best.text) {
			best = word{f.class, text}
		}
	}
	if _, size := utf8.DecodeRuneInString(clause); best.text == "" {
		best = word{unknownWord, clause[:size]}
	}
	return best
}

func (list words) has(classes ...class) bool {
	return slices.ContainsFunc(list, func(w word) bool { return slices.Contains(classes, w.class) })
}

func (list words) without(classes ...class) words {
	return slices.DeleteFunc(slices.Clone(list), func(w word) bool { return slices.Contains(classes, w.class) })
}

func (list words) texts(c class) (texts []string) {
	for _, w := range list {
		if w.class == c {
			texts = append(texts, w.text)
		}
	}
	return texts
}

func (list words) classes() string {
	letters := make([]byte, len(list))
	for i, w := range list {
		letters[i] = byte(w.class)
	}
	return string(letters)
}

func (list words) String() string {
	var text strings.Builder
	for _, w := range list {
		text.WriteString(w.text)
	}
	return text.String()
}
