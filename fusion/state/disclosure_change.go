package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// DisclosureWait is how long a request waits for a second person, before its author may approve it with a reason.
const DisclosureWait = Millis(120e3)

const disclosureExpired = "共享到期"

// DisclosureApproval puts a disclosure in force.
type DisclosureApproval struct {
	ID   fusion.ID `json:"id"`
	Note string    `json:"note,omitempty"`
}

func (c *change) askDisclosure(x Disclosure) error {
	p, err := c.partner(x.Partner)
	if err != nil {
		return err
	}
	d := Disclosure{ID: c.cmd.ID, DisclosureScope: x.DisclosureScope, By: c.cmd.By, At: c.at()}
	d.Since = cmp.Or(d.Since, d.At)
	d.Kinds = slices.Compact(slices.Sorted(slices.Values(d.Kinds)))
	d.Groups = slices.Compact(slices.Sorted(slices.Values(d.Groups)))
	if err := cmp.Or(d.check(d.At), c.checkDisclosed(p, d)); err != nil {
		return err
	}
	c.trimDisclosures()
	c.madeObject, c.detail = true, c.describeDisclosure(d)
	c.Save(tDisclosure.OfID(d.ID), d)
	return nil
}

// checkDisclosed compares a request with the record.
func (c *change) checkDisclosed(p Partner, d Disclosure) error {
	for _, n := range d.Groups {
		if !kv.Has(c, tGroup.Of(n)) || isEnding(c, n) {
			return missing("group_unknown", "no group %s", n)
		}
	}
	open := openDisclosures(c)
	switch {
	case !d.Incident.IsZero() && !kv.Has(c, tIncident.OfID(d.Incident)):
		return missing("incident_unknown", "no incident %s", d.Incident)
	case len(open) >= MaxDisclosures:
		return conflict("too_many_disclosures", "at most %d disclosures are open: withdraw one", MaxDisclosures)
	case !d.Has(DisclosedSpeech):
		return nil
	case p.Kind == PartnerSite:
		return c.checkJoint(d, open)
	}
	return c.checkDeviceSpeech(d)
}

func (c *change) checkJoint(d Disclosure, open []Disclosure) error {
	joinedAlready := func(o Disclosure) bool {
		return o.Partner == d.Partner && o.Has(DisclosedSpeech) && !o.Over(c.at()) &&
			(slices.Equal(o.Groups, d.Groups) || (!d.Joins.IsZero() && o.Joins == d.Joins))
	}
	switch {
	case len(d.Groups) != 1:
		return bad("bad_disclosure", "a joint group is one group")
	case slices.ContainsFunc(open, joinedAlready):
		return conflict("joint_group_exists", "one of the two groups is already joined with this partner")
	}
	return nil
}

// checkDeviceSpeech keeps an account's devices out of conferences, whose chair decides who attends.
func (c *change) checkDeviceSpeech(d Disclosure) error {
	if !d.Joins.IsZero() {
		return bad("bad_disclosure", "only a partner's site has a group to join")
	}
	for _, n := range d.Groups {
		if kv.Has(c, tConferenceOf.Of(n)) {
			return bad("partner_in_conference", "a partner's devices talk in groups, not in the conference %s", n)
		}
	}
	return nil
}

// trimDisclosures forgets the oldest ended disclosures. The audit and the duty log keep them.
func (c *change) trimDisclosures() {
	ended := slices.DeleteFunc(kv.List[Disclosure](c, tDisclosure.Key()), func(d Disclosure) bool { return d.Ended == 0 })
	slices.SortStableFunc(ended, func(a, b Disclosure) int { return cmp.Compare(b.Ended, a.Ended) })
	for _, d := range ended[min(len(ended), MaxDisclosures):] {
		c.Delete(tDisclosure.OfID(d.ID))
		c.leaveTombstone(d.ID)
	}
}

func (c *change) approveDisclosure(a DisclosureApproval) error {
	d, err := c.openDisclosure(a.ID)
	if err := cmp.Or(err, checkLabel("note", a.Note)); err != nil {
		return err
	}
	what := "批准共享"
	switch {
	case d.Over(c.at()):
		return conflict("disclosure_over", "the disclosure has ended")
	case d.Approved != nil:
		return conflict("disclosure_approved", "%s has approved it already", d.Approved.Name)
	case d.By != c.cmd.By:
	case !hasOtherDispatcher(c, d.By):
		what = "本站只有一名调度员，由其本人批准共享"
	case c.at() < d.At+DisclosureWait || blank(a.Note):
		return conflict("second_person_needed", "another dispatcher approves it; after 2 minutes you may, with a reason")
	default:
		what = "无人审批，申请人先行批准共享（" + a.Note + "）"
	}
	d.Approved, c.detail = new(c.signature(a.Note)), what+"："+c.describeDisclosure(d)
	c.Save(tDisclosure.OfID(d.ID), d)
	c.logDisclosure(d, c.cmd.By, what)
	return nil
}

func hasOtherDispatcher(r kv.Source, user string) bool {
	return slices.ContainsFunc(kv.List[User](r, tUser.Key()), func(u User) bool {
		dispatches := slices.Contains(u.Roles, fusion.Dispatcher) || slices.Contains(u.Roles, fusion.Commander)
		return dispatches && !u.Disabled && u.Name != user
	})
}

// IsOnlyDispatcher reports whether nobody else could approve a user's disclosures.
func (v *View) IsOnlyDispatcher(user string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return !hasOtherDispatcher(r, user) })
}

func (c *change) withdrawDisclosure(k IDKey) error {
	d, err := c.openDisclosure(k.ID)
	if err == nil {
		c.detail = c.describeDisclosure(d)
		c.endDisclosure(d, c.cmd.By, "撤回共享")
	}
	return err
}

func (c *change) openDisclosure(id fusion.ID) (Disclosure, error) {
	c.target = id.String()
	d, there := kv.Get[Disclosure](c, tDisclosure.OfID(id))
	if !there {
		return d, missing("disclosure_unknown", "there is no such disclosure")
	}
	if d.Ended != 0 {
		return d, conflict("disclosure_over", "the disclosure has ended")
	}
	_, err := c.partner(d.Partner)
	return d, err
}

func (c *change) endDisclosure(d Disclosure, by, what string) {
	if c.at() >= d.Until { // it ended by itself first, though the record hasn't noted that yet
		by, what = "", disclosureExpired
	}
	d.Ended, d.EndedBy = min(c.at(), d.Until), by
	c.Save(tDisclosure.OfID(d.ID), d)
	if d.Approved != nil {
		c.logDisclosure(d, by, what)
	}
}

func expiredDisclosures(r kv.Source, now Millis, limit int) []Disclosure {
	list := slices.DeleteFunc(openDisclosures(r), func(d Disclosure) bool { return now < d.Until })
	return list[:min(len(list), limit)]
}

func (c *change) expireDisclosures(now Millis, limit *int) {
	for _, d := range expiredDisclosures(c, now, *limit) {
		c.endDisclosure(d, "", disclosureExpired)
		*limit--
	}
}

// undiscloseGroup takes an ending group out of all disclosures, since another group may get its number.
func (c *change) undiscloseGroup(n fusion.Number) {
	for _, d := range openDisclosures(c) {
		switch i := slices.Index(d.Groups, n); {
		case i < 0:
		case len(d.Groups) == 1 && d.Incident.IsZero(): // without the group, its area would choose everybody
			c.endDisclosure(d, "", "通话组已结束，共享停止")
		default:
			d.Groups = slices.Delete(d.Groups, i, i+1)
			c.Save(tDisclosure.OfID(d.ID), d)
		}
	}
}
