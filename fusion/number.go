package fusion

import (
	"errors"
	"strconv"
)

// Number is the dialled number (号码) of a unit, group or position: site × 10000 + local, at most 24 bits,
// so that trunked radio carries it too. A person may have an undialled ID instead. The zero Number names nobody.
type Number uint32

// Site is the number of a site (站点), 1 to MaxSite. As an address for ops it may also be a field terminal
// (野外终端), whose address is its unit's number and so above all site numbers. A terminal therefore has a
// node number in the bundle protocol's ipn scheme, as a site does.
type Site uint32

// MaxSite is the highest site number: MaxSite × 10000 + 9999 still fits 24 bits.
const MaxSite Site = 1676

// LocalNumbers is how many numbers one site number owns.
const LocalNumbers = 10000

// ErrBadNumber reports digits that aren't a valid number.
var ErrBadNumber = errors.New("fusion: a number is a local part of at most 4 digits, or site (1-1676) followed by 4 digits")

// FirstInBook to LastInBook are the numbers of people who are in the address book (通讯录) only. They identify these
// people at their own site. Nobody can dial them, so Valid refuses them.
const (
	FirstInBook Number = 20_000_001
	LastInBook  Number = 29_999_999
)

// InBook reports whether the number is that of somebody who is in the address book only.
func (n Number) InBook() bool { return n >= FirstInBook && n <= LastInBook }

// NewNumber joins a site and a local part (0 to 9999).
func NewNumber(site Site, local uint16) Number {
	return Number(uint32(site)*LocalNumbers + uint32(local))
}

// ParseNumber reads dialled digits. Up to four digits are a local part at the given site; more are a full number.
func ParseNumber(digits string, site Site) (Number, error) {
	v, err := strconv.ParseUint(digits, 10, 32)
	if err != nil || v == 0 {
		return 0, ErrBadNumber
	}
	if len(digits) <= 4 {
		return NewNumber(site, uint16(v)), nil
	}
	n := Number(v)
	if !n.Valid() {
		return 0, ErrBadNumber
	}
	return n, nil
}

// Valid reports whether the number is a dialled one of a possible site.
func (n Number) Valid() bool { s := n.Site(); return s >= 1 && s <= MaxSite && uint32(n)>>24 == 0 }

// Site is the site that owns the number.
func (n Number) Site() Site {
	if n.Undialled() {
		return Site((n - undialledBase) / UndialledIDs)
	}
	return Site(uint32(n) / LocalNumbers)
}

// Local is the part that suffices inside the site. An undialled ID has none.
func (n Number) Local() uint16 {
	if n.Undialled() {
		return 0
	}
	return uint16(uint32(n) % LocalNumbers)
}

// Terminal returns the address of the field terminal that serves this unit.
func (n Number) Terminal() Site { return Site(n) }

// Terminal reports whether the address is a field terminal's.
func (s Site) Terminal() bool { return s.Unit().Valid() && s.Unit().Local() != 0 }

// Unit returns the unit that a field terminal serves.
func (s Site) Unit() Number { return Number(s) }

// Home returns a field terminal's home site. For a site it returns the site itself.
func (s Site) Home() Site {
	if s.Terminal() {
		return s.Unit().Site()
	}
	return s
}

// Valid reports whether it is the address of a possible site or terminal.
func (s Site) Valid() bool { return (s >= 1 && s <= MaxSite) || s.Terminal() }

// String gives the full number in decimal.
func (n Number) String() string { return strconv.FormatUint(uint64(n), 10) }
