package apply

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These checks of a command's fields are shared by several subjects. Each returns the refusal, or nil.

const (
	maxSecret    = 512 // octets
	maxPriority  = 7
	maxTalkLimit = 3600 // seconds
)

func checkNumber(n fusion.Number) error {
	if !n.Valid() || n.Local() == 0 {
		return refuse.Bad("bad_number", "%d is no number of any site", n)
	}
	return nil
}

// checkAddress is checkNumber for a unit, which may have an undialled ID in place of a number.
func checkAddress(n fusion.Number) error {
	if n.Undialled() {
		return nil
	}
	return checkNumber(n)
}

// checkHasNumber refuses a unit that doesn't exist, or is only in the address book.
func (c *Change) checkHasNumber(n fusion.Number) error {
	if !kv.Has(c, table.Unit.Of(n)) {
		return refuse.Missing("unit_unknown", "no unit %s", n)
	}
	return state.CheckReachable(n)
}

func checkPriority(p uint8) error {
	if p > maxPriority {
		return refuse.Bad("bad_priority", "a priority is 0 to %d", maxPriority)
	}
	return nil
}

func CheckPrecedence(p fusion.Precedence) error {
	if !p.Valid() {
		return refuse.Bad("bad_precedence", "no precedence %d", uint8(p))
	}
	return nil
}

// CheckHash accepts the name of a stored file: "sha256:" and 64 lower-case hexadecimal digits.
func CheckHash(h string) error {
	digits, ok := strings.CutPrefix(h, "sha256:")
	if !ok || len(digits) != 64 || strings.Trim(digits, "0123456789abcdef") != "" {
		return refuse.Bad("bad_hash", "a file is named by sha256: and 64 hexadecimal digits")
	}
	return nil
}

// CheckRevision compares the revision that the caller has seen with the current one. The caller passes 0 to
// make a new object.
func (c *Change) CheckRevision(there bool, current, seen uint64, what string) error {
	switch {
	case seen == 0 && there:
		return refuse.Conflict("already_exists", "the %s exists already", what)
	case seen != 0 && !there:
		return refuse.Conflict("gone", "the %s is no more", what)
	case c.MeantRevision(seen, current) != current:
		return refuse.Conflict("revision_conflict", "the %s was changed by somebody else: revision %d, you saw %d",
			what, current, seen)
	}
	return nil
}

// CheckDeletion is CheckRevision for a deletion, which needn't name the revision that its caller has seen.
func (c *Change) CheckDeletion(current, seen uint64, what string) error {
	if seen == 0 {
		return nil
	}
	return c.CheckRevision(true, current, seen, what)
}

// CheckNumberFor checks that a number is well-formed, and is free or belongs to the given kind of object.
func CheckNumberFor(r kv.Source, n fusion.Number, kind string) error {
	neverDialled := kind == "unit" && (n.InBook() || n.Undialled()) // InBook: only in the address book
	if err := checkNumber(n); err != nil && !neverDialled {
		return err
	}
	current := state.KindOf(r, n)
	if current != "" && current != kind {
		return refuse.Conflict("number_taken", "number %s is a %s", n, current)
	}
	return nil
}
