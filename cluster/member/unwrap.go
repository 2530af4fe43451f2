package member

import (
	"regexp"
	"strings"
)

var (
	cardBegins  = regexp.MustCompile(`^guantong-site-\d+\.`)
	tokenBegins = regexp.MustCompile(`^GT[A-Z]\d+\.`)
)

// Unwrap joins the pieces of a card or token that a mail or chat program has broken into lines. They arrive
// as one word that contains white space, or as several words.
func Unwrap(words []string) []string {
	var out []string
	for _, word := range strings.Fields(strings.Join(words, " ")) {
		if last := len(out) - 1; last >= 0 && continues(out[last], word) {
			out[last] += word
			continue
		}
		out = append(out, word)
	}
	return out
}

// continues reports whether word is a further piece of the previous word. A token ends with the port of its
// host. A card may be followed by addresses, "via=" or "wait".
func continues(before, word string) bool {
	if tokenBegins.MatchString(before) {
		return !strings.Contains(before, ":")
	}
	return cardBegins.MatchString(before) && word != "wait" && !strings.ContainsAny(word, ":=")
}
