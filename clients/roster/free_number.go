package roster

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// FreeNumbers finds free numbers of this site. They follow the highest number of the same kind, so that
// people and groups stay in separate ranges.
type FreeNumbers struct {
	site      fusion.Site
	emergency emergency.Plan
	used      map[fusion.Number]bool
	retired   []fusion.Number // sorted
	last      fusion.Number

	lastInBook fusion.Number // the highest number in the address book
}

// rangeStart gives the number after which those of a kind begin at a new site.
func rangeStart(kind string) uint16 {
	return map[string]uint16{"group": 0, "unit": 100, "position": 900}[kind]
}

// firstAdminNumber is the first of the numbers that administrators have. Numbers for new people don't follow
// them.
const firstAdminNumber = 9900

// NewFreeNumbers reads which numbers are used. kind is unit, group or position.
func NewFreeNumbers(v *state.View, emergency emergency.Plan, kind string) (*FreeNumbers, error) {
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	f := &FreeNumbers{site: site.Number, emergency: emergency, used: make(map[fusion.Number]bool),
		last: fusion.NewNumber(site.Number, rangeStart(kind)), lastInBook: fusion.FirstInBook - 1}
	err = v.EachUnit(func(u state.Unit) {
		f.markUsed(u.Number, kind == "unit" && u.Kind == state.PersonUnit)
		if u.Number.InBook() {
			f.lastInBook = max(f.lastInBook, u.Number)
		}
	})
	if err != nil {
		return nil, err
	}
	groups, err := v.Groups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		f.markUsed(g.Number, kind == "group" && g.Kind != state.TemporaryGroup)
	}
	if f.retired, err = v.RetiredNumbers(); err != nil {
		return nil, err
	}
	if err := f.skipLost(v, kind); err != nil {
		return nil, err
	}
	positions, err := v.Positions()
	for _, p := range positions {
		f.markUsed(p.Number, kind == "position")
	}
	return f, err
}

// A restored site leaves out so many numbers behind the highest in its backup.
const (
	skippedUnits  = 500
	skippedGroups = 20
)

// skipLost passes over the numbers that a restored site may have given away after its backup. Other sites would take a
// new person for the one whom they know.
func (f *FreeNumbers) skipLost(v *state.View, kind string) error {
	backup, restored, err := v.BackupNumbers()
	if !restored || kind == "position" {
		return err
	}
	numbers, skipped := backup.People, uint16(skippedUnits)
	if kind == "group" {
		numbers, skipped = backup.Groups, skippedGroups
	}
	highest := rangeStart(kind)
	for _, n := range numbers {
		if n.Local() < firstAdminNumber {
			highest = max(highest, n.Local())
		}
	}
	f.last = max(f.last, fusion.NewNumber(f.site, min(highest+skipped, firstAdminNumber)))
	return err
}

// markUsed marks a number as used. If it is of the same kind, the search continues behind it.
func (f *FreeNumbers) markUsed(n fusion.Number, sameKind bool) {
	if n.Site() != f.site || n.Undialled() {
		return
	}
	f.used[n] = true
	if sameKind && n.Local() < firstAdminNumber {
		f.last = max(f.last, n)
	}
}

// Reserve keeps Next from giving a number.
func (f *FreeNumbers) Reserve(n fusion.Number) { f.used[n] = true }

// Scarce reports whether half of the site's numbers are gone. The rest are kept for radios, telephones and groups.
func (f *FreeNumbers) Scarce() bool { return f.scarceWith(0) }

func (f *FreeNumbers) scarceWith(more int) bool {
	retired, _ := slices.BinarySearch(f.retired, fusion.FirstInBook)
	return len(f.used)+retired+more > fusion.LocalNumbers/2
}

// Next takes the next free number, or gives 0 if there is none. It skips the numbers of deleted units, and those whose
// short form is an emergency number.
func (f *FreeNumbers) Next() fusion.Number {
	for i := range fusion.Number(fusion.LocalNumbers) {
		local := (fusion.Number(f.last.Local()) + 1 + i) % fusion.LocalNumbers // wraps around after the highest
		n := fusion.NewNumber(f.site, uint16(local))
		emergencyDigits, _ := f.emergency.Hidden(n)
		_, retired := slices.BinarySearch(f.retired, n)
		if n.Local() == 0 || f.used[n] || retired || emergencyDigits != "" {
			continue
		}
		f.used[n], f.last = true, n
		return n
	}
	return 0
}

// NextForContact is Next for somebody without a device, who gets a number of the address book when the site's are scarce.
func (f *FreeNumbers) NextForContact() fusion.Number {
	if f.Scarce() {
		return f.nextInBook()
	}
	return f.Next()
}

func (f *FreeNumbers) nextInBook() fusion.Number {
	for f.lastInBook < fusion.LastInBook {
		f.lastInBook++
		if _, retired := slices.BinarySearch(f.retired, f.lastInBook); !retired {
			return f.lastInBook
		}
	}
	return 0
}
