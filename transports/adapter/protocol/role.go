package protocol

import (
	"slices"
	"strings"
)

// Role says what an adapter carries. Several are joined by blanks, since a line has no lists.
type Role string

// The roles.
const (
	Packets  Role = "packets"
	Handsets Role = "handsets"
	Radio    Role = "radio"
)

// Join makes one Role of several.
func Join(roles ...Role) Role {
	var words []string
	for _, r := range roles {
		words = append(words, wordsOf(string(r))...)
	}
	return Role(strings.Join(words, " "))
}

func wordsOf(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ' ' || r == ',' })
}

// Has reports whether r includes a single role.
func (r Role) Has(single Role) bool { return slices.Contains(wordsOf(string(r)), string(single)) }

// Valid reports whether r has one or more of the roles, and each once.
func (r Role) Valid() bool {
	known := slices.DeleteFunc([]Role{Packets, Handsets, Radio}, func(single Role) bool { return !r.Has(single) })
	return len(known) > 0 && len(known) == len(wordsOf(string(r)))
}

func (r Role) equals(other Role) bool {
	return slices.Equal(slices.Sorted(slices.Values(wordsOf(string(r)))), slices.Sorted(slices.Values(wordsOf(string(other)))))
}

// Call is the word in Message.Can for private calls. The others are the types Check, Locate and Stun.
const Call = "call"

// Offers reports whether a hello says that the adapter can do something.
func (m Message) Offers(what string) bool { return slices.Contains(wordsOf(m.Can), what) }
