package main

import (
	"cmp"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
)

// chooseTrunk returns the first trunk that works and may carry a console's outside call. If there is none, it
// returns the first one, whose refusal tells the user why.
func (s *server) chooseTrunk(call switchboard.CallRequest) string {
	trunks := s.cfg.trunksFor(call.Digits)
	if len(trunks) == 0 {
		return ""
	}
	exercise := ""
	if !call.Real && s.cfg.emergencies().Emergency(call.Digits) == "" {
		exercise = cmp.Or(call.Exercise, s.directory.Exercise())
	}
	usable := func(trunk string) bool { return s.trunkUp(trunk) && s.directory.Admits(trunk, exercise) }
	return trunks[max(0, slices.IndexFunc(trunks, usable))]
}

// spareTrunk returns the trunk for an automatic call to a mobile, and how many lines it can spare. A satellite
// phone's only line stays free for people, unless the site has nothing else.
func (s *server) spareTrunk(call switchboard.CallRequest) (name string, spare int) {
	for _, t := range s.cfg.Telephone.Trunks {
		n := s.sip.SpareLines(t.Name)
		if s.trunkUp(t.Name) && s.directory.Admits(t.Name, call.Exercise) && (name == "" || spare <= 0 && n > 0) {
			name, spare = t.Name, n
		}
	}
	if len(s.cfg.Telephone.Trunks) > 0 {
		return name, spare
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

// trunksFor lists the outgoing trunks in the order of preference. A handset's own satellite phone comes first,
// since it needs no network on the ground.
func (c config) trunksFor(digits string) []string {
	for _, p := range c.Satphones {
		isCalled := func(x handset.Person) bool { return x.Number == digits }
		if len(p.Record) > 0 && slices.ContainsFunc(p.Handsets.People, isCalled) {
			return append([]string{p.Name}, c.outgoingTrunks()...)
		}
	}
	return c.outgoingTrunks()
}

func (s *server) trunkUp(name string) bool {
	for _, p := range s.satphones {
		if p.Name() == name {
			return p.State().Up
		}
	}
	return slices.ContainsFunc(s.sip.Trunks(), func(t transports.GatewayState) bool { return t.Name == name && t.Up })
}

// satelliteNumbers returns the telephone numbers of the units' satellite handsets.
func (c config) satelliteNumbers() map[fusion.Number][]string {
	numbers := make(map[fusion.Number][]string)
	for _, p := range c.Satphones {
		for _, x := range p.Handsets.People {
			numbers[x.Unit] = append(numbers[x.Unit], x.Number)
		}
	}
	return numbers
}
