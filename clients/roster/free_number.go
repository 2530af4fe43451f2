package roster

import (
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
	last      fusion.Number
}

// rangeStart gives the number after which those of a kind begin at a new site.
func rangeStart(kind string) uint16 {
	return map[string]uint16{"group": 0, "unit": 100, "position": 900}[kind]
}

// skippedAfterRestore gives how many numbers a restored site leaves out. It may have given them away after its backup,
// and other sites would take a new person for the one whom they know.
func skippedAfterRestore(kind string) uint16 {
	return map[string]uint16{"group": 20, "unit": 500}[kind]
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
		last: fusion.NewNumber(site.Number, rangeStart(kind))}
	restored, err := v.RestoreEvent()
	if err != nil {
		return nil, err
	}
	inBackup := f.last // the highest number of this kind
	mark := func(n fusion.Number, revision uint64, sameKind bool) {
		if f.markUsed(n, sameKind); f.last == n && revision <= restored {
			inBackup = n
		}
	}
	err = v.EachUnit(func(u state.Unit) { mark(u.Number, u.Revision, kind == "unit" && u.Kind == state.PersonUnit) })
	if err != nil {
		return nil, err
	}
	groups, err := v.Groups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		mark(g.Number, g.Revision, kind == "group" && g.Kind != state.TemporaryGroup)
	}
	if restored != 0 {
		f.last = max(f.last, fusion.NewNumber(f.site, min(inBackup.Local()+skippedAfterRestore(kind), firstAdminNumber)))
	}
	positions, err := v.Positions()
	for _, p := range positions {
		f.markUsed(p.Number, kind == "position")
	}
	return f, err
}

// markUsed marks a number as used. If it is of the same kind, the search continues behind it.
func (f *FreeNumbers) markUsed(n fusion.Number, sameKind bool) {
	if n.Site() != f.site {
		return
	}
	f.used[n] = true
	if sameKind && n.Local() < firstAdminNumber {
		f.last = max(f.last, n)
	}
}

// Reserve keeps Next from giving a number.
func (f *FreeNumbers) Reserve(n fusion.Number) { f.used[n] = true }

// Next takes the next free number, or gives 0 if there is none. It skips numbers whose short form is an
// emergency number.
func (f *FreeNumbers) Next() fusion.Number {
	for i := range fusion.Number(fusion.LocalNumbers) {
		local := (fusion.Number(f.last.Local()) + 1 + i) % fusion.LocalNumbers // wraps around after the highest
		n := fusion.NewNumber(f.site, uint16(local))
		emergencyDigits, _ := f.emergency.Hidden(n)
		if n.Local() == 0 || f.used[n] || emergencyDigits != "" {
			continue
		}
		f.used[n], f.last = true, n
		return n
	}
	return 0
}
