package roster

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// This file has the rule that says whether a row means an entry of the record. DESIGN.md gives the reasons.

// likeness is how strongly a row points to an entry.
type likeness uint8

const (
	unlike    likeness = iota // they are two people
	elsewhere                 // the name agrees, but the organisation doesn't
	doubtful                  // only a human can tell
	named                     // the name agrees, and the row only adds to the entry
	proven                    // the name agrees, and so does a telephone or an account
	numbered                  // the number agrees, and so does one more thing
)

// agreement is the result of comparing one field.
type agreement uint8

const (
	unknown agreement = iota // one side is empty
	agrees
	differs
)

// marks are the things by which a person is recognised.
type marks struct {
	number     fusion.Number
	name       string
	kind       state.UnitKind
	org        string
	telephones []string
	mobiles    []string // those of the telephones that belong to one person, unlike an office's
	accounts   []string // log-ins and the extension
	radios     []state.Radio
	duty       string
	division   string
}

// entry is a unit of the record.
type entry struct {
	marks
	unit    state.Unit
	contact state.Contact
	taken   bool // a row surely means it
}

// likenessOf compares a row with an entry.
func likenessOf(row *marks, e *entry) likeness {
	sameName, telephone := row.name == e.name, compareTelephones(row, &e.marks)
	sameAccount := overlap(row.accounts, e.accounts) == agrees
	if row.number == e.number {
		isDevice := e.kind != state.PersonUnit
		if sameName || isDevice || telephone == agrees || (sameAccount && telephone != differs) {
			return numbered
		}
		return doubtful
	}
	otherNumber, org := hasOtherNumber(row, e), compareOrgs(row.org, e.org)
	confirmed := sameName && (telephone == agrees || sameAccount)
	switch {
	case row.kind != e.kind:
		return unlike
	case confirmed && !otherNumber && !e.unit.SelfNamed: // anybody can type a name, and must not get its groups by that
		return proven
	case confirmed:
		return doubtful
	case otherNumber:
		return unlike
	case !sameName && telephone == agrees:
		return doubtful
	case !sameName, org == differs && telephone == differs:
		return unlike
	case org == differs:
		return elsewhere
	case telephone == differs, e.unit.SelfNamed, replaces(row, &e.marks), len(row.telephones) > 0 && org != agrees:
		return doubtful
	}
	return named
}

// hasOtherNumber is false if the row may give a better number to a person who has none that can be dialled.
func hasOtherNumber(row *marks, e *entry) bool {
	return (row.number.Valid() && e.number.Valid()) || (row.number.Undialled() && e.number.Undialled())
}

// replaces reports whether a row would take something from an entry.
func replaces(row, old *marks) bool {
	otherDuty := row.duty != "" && !input.HasDuties(row.duty, old.duty)
	otherDivision := row.division != "" && old.division != "" && row.division != old.division
	otherAccount := slices.ContainsFunc(row.accounts, func(account string) bool {
		kind, _, _ := strings.Cut(account, " ")
		return slices.ContainsFunc(old.accounts, func(had string) bool { return strings.HasPrefix(had, kind) })
	})
	return otherDuty || otherDivision || otherAccount || overlap(row.radios, old.radios) == differs
}

// compareTelephones prefers mobiles, since namesakes in one office share its landline.
func compareTelephones(a, b *marks) agreement {
	if byMobile := overlap(a.mobiles, b.mobiles); byMobile != unknown {
		return byMobile
	}
	return overlap(a.telephones, b.telephones)
}

// compareOrgs takes 古市镇 and 松阳县/古市镇 for one place.
func compareOrgs(a, b string) agreement {
	switch {
	case a == "" || b == "":
		return unknown
	case strings.Contains(a, b) || strings.Contains(b, a):
		return agrees
	}
	return differs
}

func overlap[T comparable](a, b []T) agreement {
	switch {
	case len(a) == 0 || len(b) == 0:
		return unknown
	case slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) }):
		return agrees
	}
	return differs
}

// marksOf reads a row. It passes over cells that can't be read, since the plan refuses those.
func marksOf(x *Person, site fusion.Site) *marks {
	m := &marks{name: x.Name(), kind: x.UnitKind(), org: x.Org(""), duty: input.Visible(x.Cells[Duty])}
	m.number, _ = readNumber(x.Cells[Number], site)
	if section := x.SectionOrg(); m.org == "" && placeSheet.MatchString(section) {
		m.org = section
	}
	telephones, _ := input.Telephones(x.Cells[Mobile])
	radios, _ := ReadRadios([]string{x.Cells[Radio]}, "")
	cards, _ := ReadRadios([]string{x.Cells[Beidou]}, state.BeidouSystem)
	division, _ := ReadDivision(x.Cells[Division])
	m.addContact(state.Contact{Mobiles: slices.DeleteFunc(telephones, isMasked), Radios: slices.Concat(radios, cards),
		Duty: m.duty, Division: division})
	m.addAccounts(loginName(x.Cells[User]), extensionName(x.Cells[Extension]))
	return m
}

var personalMobile = regexp.MustCompile(`^1[3-9]\d{9}$`)

// addContact drops what people and spreadsheets may leave out in front of a number.
func (m *marks) addContact(c state.Contact) {
	m.duty, m.division = c.Duty, string(c.Division)
	for _, number := range c.Mobiles {
		number = strings.TrimLeft(strings.TrimPrefix(number, "+86"), "0+")
		m.telephones = append(m.telephones, number)
		if personalMobile.MatchString(number) {
			m.mobiles = append(m.mobiles, number)
		}
	}
	for _, r := range c.Radios {
		m.radios = append(m.radios, r.Key())
	}
}

func (m *marks) addAccounts(user, extension string) {
	if user != "" {
		m.accounts = append(m.accounts, "user "+user)
	}
	if extension != "" {
		m.accounts = append(m.accounts, "extension "+strings.TrimLeft(extension, "0"))
	}
}
