package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site serves an administrative division, such as a county, which has a national code. This file has the site's
// own code and parent, the check of such codes, and the names of townships and villages.

// SitePlace is this site's place in the tree of sites.
type SitePlace struct {
	// Code is that of the division: 6 digits (GB/T 2260), 9 for a township (GB/T 10114), 12 for a village.
	Code   string      `json:"code,omitempty"`
	Parent fusion.Site `json:"parent,omitempty"` // the parent site; 0: none
}

// Place returns this site's place in the tree of sites.
func (v *View) Place() (SitePlace, error) {
	p, _, err := kv.Find[SitePlace](v.r, PlaceKey())
	return p, err
}

// provinces lists the first two digits of all codes in GB/T 2260.
const provinces = "11 12 13 14 15 21 22 23 31 32 33 34 35 36 37 41 42 43 44 45 46 50 51 52 53 54 61 62 63 64 65 71 81 82"

// CheckCode accepts the code of an administrative division. It may be empty: a vehicle or a partner has none.
func CheckCode(code string) error {
	if code == "" {
		return nil
	}
	errCode := refuse.Bad("bad_code", "%.16q is no code of a division: 6 digits of GB/T 2260, 9 of a township, 12 of a village", code)
	lengthValid := len(code) == 6 || len(code) == 9 || len(code) == 12
	allDigits := strings.Trim(code, "0123456789") == ""
	if !lengthValid || !allDigits || !slices.Contains(strings.Fields(provinces), code[:2]) {
		return errCode
	}
	prefecture, county := code[2:4], code[4:6]
	switch {
	case prefecture == "00" && county != "00":
		return errCode // a county lies in a prefecture
	case len(code) > 6 && prefecture == "00":
		return errCode // so does a township; in a prefecture without counties, the county's digits are 00
	case len(code) == 9 && code[6:] == "000", len(code) == 12 && code[6:9] == "000":
		return errCode // the county's own code has 6 digits
	}
	return nil
}

// DivisionOf returns the division of a site's code. It is empty if the site has none.
func DivisionOf(code string) warning.Division {
	d, _ := warning.ParseDivision(code)
	return d
}

// SiteRef is the ledger's subject for the op in which a site tells its name, code and parent.
const SiteRef = "site"

// Described identifies the op with the latest description of a site.
type Described struct {
	Incarnation uint64 `json:"incarnation"` // of that site
	Seq         uint64 `json:"seq"`         // the op's number
}

// DivisionName names a township or a village for the sites above, which lack its people's address book.
type DivisionName struct {
	Code warning.Division `cbor:"1,keyasint"`
	Name string           `cbor:"2,keyasint"`
	// Lat and Lon are its centre in hundredths of a degree, which is too coarse to locate a person; 0: unknown.
	Lat int16 `cbor:"3,keyasint,omitempty"`
	Lon int16 `cbor:"4,keyasint,omitempty"`
}

// MaxDivisionNames limits the names in one command or op: a township and a village for each reported recipient.
const MaxDivisionNames = 2 * MaxReported

// DivisionNaming stores names of this site's divisions.
type DivisionNaming struct {
	Names []DivisionName `json:"names"`
}

// DivisionNames lists the stored names, of this site and those below.
func (v *View) DivisionNames() ([]DivisionName, error) {
	return all[DivisionName](v, table.DivisionName.Key())
}

func PlaceKey() kv.Key { return table.Place.Key() }
