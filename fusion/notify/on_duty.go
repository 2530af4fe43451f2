package notify

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A duty roster, or standing in for somebody absent, gives a person further roles. For each role the person's entry
// is copied, with the division that the role is responsible for. The chooser judges every copy, and the person is
// listed once, for the most severe part of the warning.

// absentDuty ("on leave") is shown for somebody whose duties a stand-in has.
const absentDuty = "请假"

// withRoles returns the people with their present duties, followed by their further roles.
func (c *chooser) withRoles(people []resident) []resident {
	if c.duty.Empty() {
		return people
	}
	find := func(unit fusion.Number) resident {
		return byUnit(people, unit, func(r resident) fusion.Number { return r.Unit })
	}
	all, added := slices.Clone(people), make(map[fusion.Number][]string)
	addRole := func(unit fusion.Number, duty string, place warning.Division) {
		if role := find(unit); role.Unit != 0 {
			role.Division, role.bareAccount = place, false
			all, added[unit] = append(all, role), append(added[unit], duty)
		}
	}
	for _, post := range c.duty.Posts {
		place := commonDivision(c.duty.Members(post.Roster), find)
		for _, unit := range post.Units {
			addRole(unit, post.Duty(), place)
		}
	}
	for _, p := range people {
		if other := c.duty.StandIn(p.Unit); other != 0 {
			c.named[other] = c.named[other] || c.named[p.Unit]
			if duty := c.duty.OwnDuty(p.Unit, p.Duty); duty != "" {
				addRole(other, "代"+duty, p.Division) // "acting …"
			}
		}
	}
	for i, p := range all {
		own := c.duty.OwnDuty(p.Unit, p.Duty)
		if find(c.duty.StandIn(p.Unit)).Unit != 0 { // the stand-in has taken the duty over
			own = ""
		}
		if all[i].Duty = own; added[p.Unit] != nil {
			all[i].Duty = strings.TrimSuffix(strings.Join(added[p.Unit], "、")+"、"+own, "、")
			prior := c.earlier[p.Unit] // a text that merely arrived before the shift isn't enough now
			prior.settled = prior.settled && prior.answeredFor
			c.earlier[p.Unit] = prior
		}
	}
	return all
}

// commonDivision returns the smallest division that has more than half of the units, or "".
func commonDivision(units []fusion.Number, find func(fusion.Number) resident) warning.Division {
	for level := warning.Village; level >= warning.Province; level-- {
		counts := make(map[warning.Division]int)
		for _, unit := range units {
			if d := find(unit).Division; d != "" {
				if counts[d.At(level)]++; counts[d.At(level)]*2 > len(units) {
					return d.At(level)
				}
			}
		}
	}
	return ""
}

// onePerPerson keeps, of each person's entries, the one that demands most.
func (c *chooser) onePerPerson(entries []state.Recipient) (list []state.Recipient) {
	if c.duty.Empty() {
		return entries
	}
	places := make(map[fusion.Number]int)
	for _, r := range entries {
		if r.Duty = fusion.Shorten(r.Duty, state.MaxName); r.Duty == "" && c.duty.StandIn(r.Unit) != 0 {
			r.Duty = absentDuty
		}
		switch i, listed := places[r.Unit]; {
		case !listed:
			places[r.Unit], list = len(list), append(list, r)
		case r.Why == state.GotEarlier:
		case list[i].Why == state.GotEarlier || moreSevere(c.notice.Part(r.Part), c.notice.Part(list[i].Part)):
			list[i] = r
		}
	}
	return list
}

// wentOffDuty reports whether a listed person has only lost duties to a roster. The evidence then keeps the duty
// for which they were called.
func wentOffDuty(duty dutyroster.Now, r state.Recipient, listedAs string) bool {
	return duty.Involves(r.Unit) && (r.Duty == absentDuty || input.HasDuties(listedAs, r.Duty))
}

// OnDuty returns who is on duty now.
func (s *Sender) OnDuty(v *state.View) (dutyroster.Now, error) { return s.rosters.At(v, s.deps.Now()) }
