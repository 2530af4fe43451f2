package fusion

import "strconv"

// An undialled ID (人员编号) identifies a person in the whole province, as a dialled number does. Radios and
// telephones can't dial it. It is undialledBase + site × UndialledIDs + a serial from 1.
const (
	undialledBase = 1_000_000_000
	UndialledIDs  = 1_000_000
)

// NewUndialled joins a site and a serial below UndialledIDs.
func NewUndialled(site Site, serial uint32) Number {
	return Number(undialledBase + uint32(site)*UndialledIDs + serial)
}

// Undialled reports whether n is an undialled ID of a possible site.
func (n Number) Undialled() bool {
	return n > NewUndialled(1, 0) && n < NewUndialled(MaxSite+1, 0) && n%UndialledIDs != 0
}

// Addressable reports whether n means the same at every site: it is a dialled number or an undialled ID.
func (n Number) Addressable() bool { return n.Valid() || n.Undialled() }

// ParseAddress is ParseNumber for digits that weren't dialled: it reads undialled IDs too.
func ParseAddress(digits string, site Site) (Number, error) {
	if v, err := strconv.ParseUint(digits, 10, 32); err == nil && Number(v).Undialled() {
		return Number(v), nil
	}
	return ParseNumber(digits, site)
}
