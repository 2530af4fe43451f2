package state

import (
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Limits of what a command may carry, in octets unless noted otherwise.
const (
	MaxName          = 128
	MaxText          = 8192   // octets of an alert or a note; characters of a message
	MaxMembers       = 20_000 // members of a group
	MaxMembersAtOnce = 2000   // members that one command may add or remove
	MaxRecipients    = 64     // entries in Message.To
	MaxFiles         = 16     // attachments of a message
	MaxFileSize      = 50 << 20
	MaxPatched       = 32 // groups in a patch
	MaxPeaks         = 64
	maxSecret        = 512
	maxPriority      = 7
	maxTalkLimit     = 3600            // seconds
	maxLifetime      = 366 * 24 * 3600 // seconds
)

func bad(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

func missing(reason, detail string, args ...any) error {
	return fusion.E(fusion.NotFound, reason, detail, args...)
}

func conflict(reason, detail string, args ...any) error {
	return fusion.E(fusion.Conflict, reason, detail, args...)
}

// checkName accepts a name that people read: printable text that isn't blank.
func checkName(what, s string) error {
	if strings.TrimSpace(s) == "" || !printable(s, MaxName) {
		return bad("bad_name", "the %s is empty, longer than %d octets, or not printable text", what, MaxName)
	}
	return nil
}

// checkLabel accepts short printable text, which may be empty.
func checkLabel(what, s string) error {
	if !printable(s, MaxName) {
		return bad("bad_name", "the %s is longer than %d octets or not printable text", what, MaxName)
	}
	return nil
}

func printable(s string, limit int) bool {
	if len(s) > limit || !utf8.ValidString(s) {
		return false
	}
	return !strings.ContainsFunc(s, isControl)
}

// checkText accepts UTF-8 with line breaks and tabs, but no other control characters.
func checkText(s string) error {
	if len(s) > MaxText || !utf8.ValidString(s) {
		return bad("bad_text", "the text is longer than %d octets or not UTF-8", MaxText)
	}
	return checkCharacters(s)
}

func checkCharacters(s string) error {
	if strings.ContainsFunc(s, func(r rune) bool { return isControl(r) && r != '\n' && r != '\r' && r != '\t' }) {
		return bad("bad_text", "the text holds control characters")
	}
	return nil
}

// isControl reports whether r is a control character of C0 or C1.
func isControl(r rune) bool { return r < 0x20 || (r >= 0x7F && r < 0xA0) }

// CheckLogin accepts a log-in or SIP user name: 1 to 64 octets of a–z, 0–9, dot, dash, underscore and Chinese
// characters. It uses no Unicode table: those differ between versions of Go, and so between nodes.
func CheckLogin(s string) error {
	const firstCJK, lastCJK = 0x4E00, 0x9FFF // Unicode's block of CJK Unified Ideographs
	if s == "" || len(s) > 64 {
		return bad("bad_user_name", "a user name is 1 to 64 octets long")
	}
	for _, r := range s {
		letter := r >= 'a' && r <= 'z'
		digit := r >= '0' && r <= '9'
		chinese := r >= firstCJK && r <= lastCJK
		ok := letter || digit || chinese || strings.ContainsRune("._-", r)
		if !ok {
			return bad("bad_user_name", "a user name holds lower-case letters, digits, dots, dashes, underscores and Chinese characters")
		}
	}
	return nil
}

func checkNumber(n fusion.Number) error {
	if !n.Valid() || n.Local() == 0 {
		return bad("bad_number", "%d is no number of any site", n)
	}
	return nil
}

// checkAddress is checkNumber for a unit, which may have an undialled ID.
func checkAddress(n fusion.Number) error {
	if n.Undialled() {
		return nil
	}
	return checkNumber(n)
}

func checkPriority(p uint8) error {
	if p > maxPriority {
		return bad("bad_priority", "a priority is 0 to %d", maxPriority)
	}
	return nil
}

func checkPrecedence(p fusion.Precedence) error {
	if !p.Valid() {
		return bad("bad_precedence", "no precedence %d", uint8(p))
	}
	return nil
}

// checkHash accepts the name of a stored file: "sha256:" and 64 lower-case hexadecimal digits.
func checkHash(h string) error {
	digits, ok := strings.CutPrefix(h, "sha256:")
	if !ok || len(digits) != 64 || strings.Trim(digits, "0123456789abcdef") != "" {
		return bad("bad_hash", "a file is named by sha256: and 64 hexadecimal digits")
	}
	return nil
}

// checkRevision compares the revision that the caller has seen with the current one. The caller passes 0 to
// make a new object.
func (c *change) checkRevision(there bool, current, seen uint64, what string) error {
	switch {
	case seen == 0 && there:
		return conflict("already_exists", "the %s exists already", what)
	case seen != 0 && !there:
		return conflict("gone", "the %s is no more", what)
	case c.meantRevision(seen, current) != current:
		return conflict("revision_conflict", "the %s was changed by somebody else: revision %d, you saw %d", what, current, seen)
	}
	return nil
}

// checkDeletion is checkRevision for a deletion, which needn't name a revision.
func (c *change) checkDeletion(k NumberKey, current uint64, what string) error {
	if k.Revision == 0 {
		return nil
	}
	return c.checkRevision(true, current, k.Revision, what)
}

// kindOf returns what a number belongs to: "group", "unit", "position", or "" if it is free.
func kindOf(r kv.Source, n fusion.Number) string {
	for _, k := range []struct {
		table kv.Table
		kind  string
	}{{tUnit, "unit"}, {tGroup, "group"}, {tPosition, "position"}} {
		if kv.Has(r, k.table.Of(n)) {
			return k.kind
		}
	}
	if kv.Any(r, tMembership.Of(n)) { // a far member who is known only by number
		return "unit"
	}
	return ""
}

// checkNumberFor checks that a number is well-formed, and that it is free or belongs to the given kind of
// object.
func checkNumberFor(r kv.Source, n fusion.Number, kind string) error {
	needsNone := kind == "unit" && (n.InBook() || n.Undialled())
	if err := checkNumber(n); err != nil && !needsNone {
		return err
	}
	current := kindOf(r, n)
	if current != "" && current != kind {
		return conflict("number_taken", "number %s is a %s", n, current)
	}
	return nil
}
