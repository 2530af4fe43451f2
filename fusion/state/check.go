package state

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the limits, and the checks of names and texts, that many commands share.

// Limits of what a command may carry, in octets unless noted otherwise.
const (
	MaxName          = 128
	MaxText          = 8192   // octets of an alert or a note; characters of a message
	MaxMembers       = 20_000 // members of a group
	MaxMembersAtOnce = 2000   // members that one command may add or remove
	MaxRecipients    = 64     // entries in Message.To
	MaxFiles         = 16     // attachments of a message
	MaxFileSize      = 50 << 20
	MaxPatched       = 32              // groups in a patch
	MaxPeaks         = 64              // values in the waveform of a burst
	MaxLifetime      = 366 * 24 * 3600 // seconds
)

// CheckName accepts a name that people read: printable text that isn't blank.
func CheckName(what, s string) error {
	if strings.TrimSpace(s) == "" || !Printable(s, MaxName) {
		return refuse.Bad("bad_name", "the %s is empty, longer than %d octets, or not printable text", what, MaxName)
	}
	return nil
}

// CheckLabel accepts short printable text, which may be empty.
func CheckLabel(what, s string) error {
	if !Printable(s, MaxName) {
		return refuse.Bad("bad_name", "the %s is longer than %d octets or not printable text", what, MaxName)
	}
	return nil
}

// Printable reports whether s is UTF-8 of at most limit octets, without control characters.
func Printable(s string, limit int) bool {
	if len(s) > limit || !utf8.ValidString(s) {
		return false
	}
	return !strings.ContainsFunc(s, IsControl)
}

// CheckText accepts UTF-8 with line breaks and tabs, but no other control characters.
func CheckText(s string) error {
	if len(s) > MaxText || !utf8.ValidString(s) {
		return refuse.Bad("bad_text", "the text is longer than %d octets or not UTF-8", MaxText)
	}
	return CheckCharacters(s)
}

// CheckCharacters refuses control characters other than line breaks and tabs.
func CheckCharacters(s string) error {
	if strings.ContainsFunc(s, func(r rune) bool { return IsControl(r) && r != '\n' && r != '\r' && r != '\t' }) {
		return refuse.Bad("bad_text", "the text holds control characters")
	}
	return nil
}

// IsControl reports whether r is a control character of C0 or C1.
func IsControl(r rune) bool { return r < 0x20 || (r >= 0x7F && r < 0xA0) }

// Blank reports whether a text is empty or only white space.
func Blank(s string) bool { return strings.TrimSpace(s) == "" }

// CheckLogin accepts a log-in or SIP user name: 1 to 64 octets of a–z, 0–9, dot, dash, underscore and Chinese
// characters. It uses no Unicode table: those differ between versions of Go, and so between nodes.
func CheckLogin(s string) error {
	const firstCJK, lastCJK = 0x4E00, 0x9FFF // Unicode's block of CJK Unified Ideographs
	if s == "" || len(s) > 64 {
		return refuse.Bad("bad_user_name", "a user name is 1 to 64 octets long")
	}
	for _, r := range s {
		letter := r >= 'a' && r <= 'z'
		digit := r >= '0' && r <= '9'
		chinese := r >= firstCJK && r <= lastCJK
		ok := letter || digit || chinese || strings.ContainsRune("._-", r)
		if !ok {
			return refuse.Bad("bad_user_name", "a user name holds lower-case letters, digits, dots, dashes, underscores and Chinese characters")
		}
	}
	return nil
}

// KindOf returns what a number belongs to: "group", "unit", "position", or "" if it is free.
func KindOf(r kv.Source, n fusion.Number) string {
	for _, k := range []struct {
		table kv.Table
		kind  string
	}{{table.Unit, "unit"}, {table.Group, "group"}, {table.Position, "position"}} {
		if kv.Has(r, k.table.Of(n)) {
			return k.kind
		}
	}
	if kv.Any(r, table.Membership.Of(n)) { // a group's member from another site, known here only by number
		return "unit"
	}
	return ""
}

// Without returns a list without some of its items.
func Without[T cmp.Ordered](all []T, excluded ...T) []T {
	sorted := slices.Sorted(slices.Values(excluded))
	return slices.DeleteFunc(slices.Clone(all), func(s T) bool {
		_, found := slices.BinarySearch(sorted, s)
		return found
	})
}
