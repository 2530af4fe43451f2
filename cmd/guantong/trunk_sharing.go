package main

import (
	"cmp"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// spareTrunk returns the trunk for an automatic call to a mobile, and how many lines it can spare. A satellite
// phone's only line stays free for people, unless the site has nothing else.
func (s *server) spareTrunk(call switchboard.CallRequest) (name string, spare int) {
	for _, t := range s.cfg.Telephone.Trunks {
		n := s.sip.SpareLines(t.Name)
		if s.trunkUp(t.Name) && s.directory.Admits(t.Name, call.Exercise) && (name == "" || spare <= 0 && n > 0) {
			name, spare = t.Name, n
		}
	}
	if trunks := s.cfg.Telephone.Trunks; len(trunks) > 0 {
		name = cmp.Or(name, trunks[0].Name) // one that only seems down may still carry calls
		return name, s.sip.SpareLines(name)
	}
	isOutside := func(c switchboard.Call) bool { return c.Digits != "" || c.From.Trunk != "" }
	if name = s.chooseTrunk(call); s.trunkUp(name) && !slices.ContainsFunc(s.switchboard.Calls(), isOutside) {
		spare = 1
	}
	return name, spare
}

// automaticLines returns how many calls a warning may make at once by some trunks, so that callers still get in.
// Satellite phones count only when no other trunk works. With nothing up, calls fail at once and the desk sees why.
// The calls for silent pages get up to half of the lines.
func (s *server) automaticLines(trunks []string) int {
	var ground, inUse, satellite int
	for _, name := range trunks {
		switch lines := s.sip.AutomaticLines(name); {
		case !s.trunkUp(name):
		case lines == 0:
			satellite++
		default:
			ground += lines
			inUse += lines - s.sip.SpareLines(name)
		}
	}
	lines := cmp.Or(ground, satellite, math.MaxInt32)
	people, silentPhones := s.outsideCalls()
	wanted := silentPhones
	if waker := s.waker.Load(); waker != nil {
		wanted += waker.Waiting()
	}
	if ground > 0 {
		people = min(people, inUse) // the others are on satellite phones or other trunks
	}
	lines -= people
	return lines - max(silentPhones, min(wanted, lines-lines/2))
}

// outsideCalls counts this node's outside calls, except those of warnings.
func (s *server) outsideCalls() (people, silentPhones int) {
	for _, c := range s.switchboard.Calls() {
		switch {
		case c.Owner != 0:
			silentPhones++
		case c.Lined && (c.From.Trunk != "" || c.Digits != "" && cmp.Or(c.From.Unit, c.ByUnit) != 0):
			people++
		}
	}
	return people, silentPhones
}
