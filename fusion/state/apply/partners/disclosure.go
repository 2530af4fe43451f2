package partners

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A disclosure lets a partner see chosen kinds of data, within an incident, some groups or an area, for at most 30
// days. One dispatcher asks for it and another approves it. It ends when it expires or is withdrawn.

// disclosureExpired is the duty log's text: "the disclosure has expired".
const disclosureExpired = "共享到期"

func askDisclosure(c *apply.Change, x state.Disclosure) error {
	p, err := c.Partner(x.Partner)
	if err != nil {
		return err
	}
	d := state.Disclosure{ID: c.Cmd.ID, DisclosureScope: x.DisclosureScope, By: c.Cmd.By, At: c.At()}
	d.Since = cmp.Or(d.Since, d.At)
	d.Kinds = slices.Compact(slices.Sorted(slices.Values(d.Kinds)))
	d.Groups = slices.Compact(slices.Sorted(slices.Values(d.Groups)))
	if err := cmp.Or(checkDisclosureScope(d.DisclosureScope, d.At), checkDisclosed(c, p, d)); err != nil {
		return err
	}
	trimDisclosures(c)
	c.MadeObject, c.Detail = true, describeDisclosure(c, d)
	c.Save(table.Disclosure.OfID(d.ID), d)
	return nil
}

func checkDisclosureScope(s state.DisclosureScope, now state.Millis) error {
	switch {
	case s.Until <= now || s.Until > now+state.MaxDisclosureTime || s.Since < 0 || s.Since >= s.Until:
		return refuse.Bad("bad_disclosure_time", "a disclosure ends within 30 days, and after it begins")
	case len(s.Kinds) == 0 || len(s.Groups) > state.MaxDisclosedGroups:
		return refuse.Bad("bad_disclosure", "a disclosure has a kind, and at most %d groups", state.MaxDisclosedGroups)
	case s.Write && !s.Has(state.DisclosedMessages):
		return refuse.Bad("bad_disclosure", "a partner writes only where it may read")
	case s.Has(state.DisclosedSpeech) && !s.Write, !s.Joins.IsZero() && !s.Has(state.DisclosedSpeech):
		return refuse.Bad("bad_disclosure", "speech comes with messages and the right to write, and a joint group with speech")
	}
	for _, k := range s.Kinds {
		if !s.Chooses(k) {
			return refuse.Bad("disclosure_unbounded", "the kind %.20q is unknown, or lacks its incident, group or area", k)
		}
	}
	if len(s.Area) == 0 {
		return nil
	}
	return state.AnnotationShape{Kind: "area", Points: s.Area}.Check()
}

// checkDisclosed checks a request against the record: its groups and incident, the limit, and the rules for speech.
func checkDisclosed(c *apply.Change, p state.Partner, d state.Disclosure) error {
	for _, n := range d.Groups {
		if !kv.Has(c, table.Group.Of(n)) || state.IsEnding(c, n) {
			return refuse.Missing("group_unknown", "no group %s", n)
		}
	}
	open := state.OpenDisclosures(c)
	switch {
	case !d.Incident.IsZero() && !kv.Has(c, table.Incident.OfID(d.Incident)):
		return refuse.Missing("incident_unknown", "no incident %s", d.Incident)
	case len(open) >= state.MaxDisclosures:
		return refuse.Conflict("too_many_disclosures", "at most %d disclosures are open: withdraw one", state.MaxDisclosures)
	case !d.Has(state.DisclosedSpeech):
		return nil
	case p.Kind == state.PartnerSite:
		return checkJoint(c, d, open)
	}
	return checkDeviceSpeech(c, d)
}

// checkJoint checks a joint group: one of our groups, whose speech is joined to a group at a partner's site.
func checkJoint(c *apply.Change, d state.Disclosure, open []state.Disclosure) error {
	joinedAlready := func(o state.Disclosure) bool {
		return o.Partner == d.Partner && o.Has(state.DisclosedSpeech) && !o.Over(c.AsOf(o.At)) &&
			(slices.Equal(o.Groups, d.Groups) || (!d.Joins.IsZero() && o.Joins == d.Joins))
	}
	switch {
	case len(d.Groups) != 1:
		return refuse.Bad("bad_disclosure", "a joint group is one group")
	case slices.ContainsFunc(open, joinedAlready):
		return refuse.Conflict("joint_group_exists", "one of the two groups is already joined with this partner")
	}
	return nil
}

// checkDeviceSpeech keeps an account's devices out of conferences, whose chair decides who attends.
func checkDeviceSpeech(c *apply.Change, d state.Disclosure) error {
	if !d.Joins.IsZero() {
		return refuse.Bad("bad_disclosure", "only a partner's site has a group to join")
	}
	for _, n := range d.Groups {
		if kv.Has(c, table.ConferenceOf.Of(n)) {
			return refuse.Bad("partner_in_conference", "a partner's devices talk in groups, not in the conference %s", n)
		}
	}
	return nil
}

// trimDisclosures forgets the oldest ended disclosures. The audit and the duty log keep them.
func trimDisclosures(c *apply.Change) {
	ended := slices.DeleteFunc(kv.List[state.Disclosure](c, table.Disclosure.Key()), func(d state.Disclosure) bool {
		return d.Ended == 0
	})
	slices.SortStableFunc(ended, func(a, b state.Disclosure) int { return cmp.Compare(b.Ended, a.Ended) })
	for _, d := range ended[min(len(ended), state.MaxDisclosures):] {
		c.Delete(table.Disclosure.OfID(d.ID))
		c.LeaveTombstone(d.ID)
	}
}

// approveDisclosure puts a disclosure into force. Its author may approve it only as the site's sole dispatcher, or
// with a reason after nobody else has done so for a while.
func approveDisclosure(c *apply.Change, a state.DisclosureApproval) error {
	d, err := openDisclosure(c, a.ID)
	if err := cmp.Or(err, state.CheckLabel("note", a.Note)); err != nil {
		return err
	}
	what := "批准共享" // "disclosure approved"
	switch {
	case d.Over(c.AsOf(d.At)):
		return refuse.Conflict("disclosure_over", "the disclosure has ended")
	case d.Approved != nil:
		return refuse.Conflict("disclosure_approved", "%s has approved it already", d.Approved.Name)
	case d.By != c.Cmd.By: // the usual case: a second person approves
	case !state.HasOtherDispatcher(c, d.By):
		what = "本站只有一名调度员，由其本人批准共享" // "approved by the site's only dispatcher"
	case c.At() < d.At+state.DisclosureWait || state.Blank(a.Note):
		return refuse.Conflict("second_person_needed",
			"another dispatcher approves it; after 2 minutes you may, with a reason")
	default:
		what = "无人审批，申请人先行批准共享（" + a.Note + "）" // "nobody has answered, so its author has approved it"
	}
	d.Approved, c.Detail = new(c.Signature(a.Note)), what+"："+describeDisclosure(c, d)
	c.Save(table.Disclosure.OfID(d.ID), d)
	logDisclosure(c, d, c.Cmd.By, what)
	return nil
}

func withdrawDisclosure(c *apply.Change, k state.IDKey) error {
	d, err := openDisclosure(c, k.ID)
	if err == nil {
		c.Detail = describeDisclosure(c, d)
		endDisclosure(c, d, c.Cmd.By, "撤回共享") // "disclosure withdrawn"
	}
	return err
}

func openDisclosure(c *apply.Change, id fusion.ID) (state.Disclosure, error) {
	c.Target = id.String()
	d, there := kv.Get[state.Disclosure](c, table.Disclosure.OfID(id))
	if !there {
		return d, refuse.Missing("disclosure_unknown", "there is no such disclosure")
	}
	if d.Ended != 0 {
		return d, refuse.Conflict("disclosure_over", "the disclosure has ended")
	}
	_, err := c.Partner(d.Partner)
	return d, err
}

func endDisclosure(c *apply.Change, d state.Disclosure, by, what string) {
	d = d.AfterJumps(c.Cmd.Jumps)
	if c.At() >= d.Until { // the disclosure has expired already, though the record hasn't noted that yet
		by, what = "", disclosureExpired
	}
	d.Ended, d.EndedBy = min(c.At(), d.Until), by
	c.Save(table.Disclosure.OfID(d.ID), d)
	if d.Approved != nil {
		logDisclosure(c, d, by, what)
	}
}

func expiredDisclosures(r kv.Source, now state.Moment, limit int) []state.Disclosure {
	list := slices.DeleteFunc(state.OpenDisclosures(r), func(d state.Disclosure) bool { return now.AsOf(d.At) < d.Until })
	return list[:min(len(list), limit)]
}

func expireDisclosures(c *apply.Change, now state.Moment, limit *int) {
	for _, d := range expiredDisclosures(c, now, *limit) {
		endDisclosure(c, d, "", disclosureExpired)
		*limit--
	}
}

// undiscloseGroup takes an ending group out of all disclosures, since another group may get its number.
func undiscloseGroup(c *apply.Change, n fusion.Number) {
	for _, d := range state.OpenDisclosures(c) {
		switch i := slices.Index(d.Groups, n); {
		case i < 0:
		case len(d.Groups) == 1 && d.Incident.IsZero(): // without the group, its area would choose everybody
			endDisclosure(c, d, "", "通话组已结束，共享停止") // "the group has ended, and so has the disclosure"
		default:
			d.Groups = slices.Delete(d.Groups, i, i+1)
			c.Save(table.Disclosure.OfID(d.ID), d)
		}
	}
}

// logDisclosure writes into the duty log. The entry has no exercise's mark, since the partner sees real things.
func logDisclosure(c *apply.Change, d state.Disclosure, by, what string) {
	p, _ := kv.Get[state.Partner](c, table.Partner.OfID(d.Partner))
	c.PutEntry(state.Entry{ID: c.OpID("disclosure " + d.ID.String()), Kind: state.NoteEntry, At: c.At(), By: by,
		Text: p.Name + "：" + what + "：" + describeDisclosure(c, d)})
}

// describeDisclosure puts a scope into Chinese words, for the audit and the duty log: its kinds, incident, groups,
// area, options and period.
func describeDisclosure(c *apply.Change, d state.Disclosure) string {
	names := map[state.DisclosedKind]string{
		state.DisclosedIncident: "事件概况", state.DisclosedLocations: "人员位置", state.DisclosedAlerts: "紧急求救", state.DisclosedAnnotations: "标绘",
		state.DisclosedWarnings: "预警", state.DisclosedMessages: "消息", state.DisclosedSpeech: "语音",
	}
	var kinds []string
	for _, k := range d.Kinds {
		kinds = append(kinds, names[k])
	}
	parts := []string{strings.Join(kinds, "、")}
	if x, there := kv.Get[state.Incident](c, table.Incident.OfID(d.Incident)); there {
		parts = append(parts, "事件 "+x.Title)
	}
	for _, n := range d.Groups {
		g, _ := kv.Get[state.Group](c, table.Group.Of(n))
		parts = append(parts, fmt.Sprintf("通话组 %s %s", n, g.Name))
	}
	if len(d.Area) > 0 {
		parts = append(parts, fmt.Sprintf("限定区域（%.4f, %.4f 等 %d 点）", d.Area[0].Lat, d.Area[0].Lon, len(d.Area)))
	}
	if d.Write {
		parts = append(parts, "对方可发言") // "the partner may write"
	}
	if d.EarlierOrders {
		parts = append(parts, "含此前下达、仍在执行的撤离令") // "with earlier orders to evacuate that are still in force"
	}
	if d.Exercises {
		parts = append(parts, "含演练内容") // "with exercises"
	}
	inWords := func(t state.Millis) string { return warning.TimeInWords(time.UnixMilli(int64(t))) }
	return strings.Join(append(parts, inWords(d.Since)+"至"+inWords(d.Until)), "；")
}
