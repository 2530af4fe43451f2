package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file moves what belongs to a merged entry.

func (c *change) mergeGroups(from, into fusion.Number) error {
	for _, k := range kv.Keys(c, tMembership.Of(from), noLimit) {
		old, _ := kv.Get[Member](c, memberKey(k.LastNumber(), from))
		if m := old; !kv.Has(c, memberKey(m.Group, into)) && !isEnding(c, m.Group) {
			m.Unit = into
			if err := c.setMember(m); err != nil {
				return err
			}
		}
		if err := c.deleteMember(old); err != nil {
			return err
		}
	}
	return nil
}

func (c *change) mergeLogins(from, into fusion.Number) error {
	madeForTeam := slices.ContainsFunc(usersOfUnit(c, into), func(u User) bool {
		return slices.ContainsFunc(phonesOf(c, u.Name), func(p EnrolledPhone) bool { return p.Team })
	})
	for _, old := range usersOfUnit(c, from) {
		u := old
		u.Unit, u.Epoch = into, u.Epoch+1
		c.saveUser(old, u)
		for _, p := range phonesOf(c, u.Name) {
			if p.Team && !madeForTeam { // the person must outlast the phone
				p.Team, p.Personal = false, true
			}
			if err := c.admitPhone(p, into); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *change) mergeContacts(from, into fusion.Number) error {
	old, there := kv.Get[Contact](c, tContact.Of(from))
	if !there {
		return nil
	}
	x, _ := kv.Get[Contact](c, tContact.Of(into))
	for _, m := range old.Mobiles {
		if !slices.Contains(x.Mobiles, m) {
			x.Mobiles = append(x.Mobiles, m)
		}
	}
	hasDuty := strings.Contains("、"+x.Duty+"、", "、"+old.Duty+"、") || old.Duty == ""
	if both := x.Duty + "、" + old.Duty; x.Duty != "" && !hasDuty && len(both) <= MaxName {
		x.Duty = both // warnings choose people by their duties
	}
	other := func(n fusion.Number) fusion.Number {
		if n = currentNumber(c, n); n == into || !kv.Has(c, tUnit.Of(n)) {
			return 0
		}
		return n
	}
	x.Unit, x.Duty, x.Division = into, cmp.Or(x.Duty, old.Duty), cmp.Or(x.Division, old.Division)
	x.Deputy, x.Superior = cmp.Or(other(x.Deputy), other(old.Deputy)), cmp.Or(other(x.Superior), other(old.Superior))
	c.dropContact(from)
	return c.setContact(x)
}

func (c *change) mergeFixes(from, into fusion.Number) {
	if f, there := kv.Get[Fix](c, tFix.Of(from)); there {
		f.Unit = into
		c.saveFix(f)
		c.dropFix(from)
	}
}

// withCurrentNumbers follows a merged deputy or superior. Changing them at the merge would read the whole book.
func (v *View) withCurrentNumbers(x Contact) Contact {
	x.Deputy, x.Superior = v.CurrentNumber(x.Deputy), v.CurrentNumber(x.Superior)
	return x
}
