package member

import (
	"regexp"
	"strings"
)

// A card holds a site's name, public keys and addresses, as text. A token invites a node or a site.
var (
	cardBegins  = regexp.MustCompile(`^guantong-site-\d+\.`) // such as "guantong-site-1."
	tokenBegins = regexp.MustCompile(`^GT[A-Z]\d+\.`)        // such as "GTJ1."
)

// Unwrap joins the pieces of a card or token that a mail or chat program has broken into lines. They arrive
// as one word that contains white space, or as several words.
func Unwrap(words []string) []string {
	var out []string
	for word := range strings.FieldsSeq(strings.Join(words, " ")) {
		if last := len(out) - 1; last >= 0 && continues(out[last], word) {
			out[last] += word
			continue
		}
		out = append(out, word)
	}
	return out
}

// continues reports whether word is a further piece of the previous word. A token is complete once it has the
// colon of TOKEN@host:port. A card ends where the command's other arguments begin: host:port, "via=…" or
// "wait".
func continues(before, word string) bool {
	if tokenBegins.MatchString(before) {
		return !strings.Contains(before, ":")
	}
	return cardBegins.MatchString(before) && word != "wait" && !strings.ContainsAny(word, ":=")
}
