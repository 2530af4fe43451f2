package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// DisclosedKind is a kind of thing that a partner may be shown.
type DisclosedKind string

// The kinds that can be disclosed.
const (
	DisclosedIncident    DisclosedKind = "incident"
	DisclosedLocations   DisclosedKind = "locations"
	DisclosedAlerts      DisclosedKind = "alerts"
	DisclosedAnnotations DisclosedKind = "annotations"
	DisclosedWarnings    DisclosedKind = "warnings"
	DisclosedMessages    DisclosedKind = "messages"
	DisclosedSpeech      DisclosedKind = "speech"
)

// Limits of disclosures.
const (
	MaxDisclosures     = 100 // that wait or are in force; as many ended ones are kept
	MaxDisclosedGroups = 16
	MaxDisclosureTime  = Millis(30 * 24 * 3600e3)
)

// DisclosureScope says what is disclosed. Incident and Groups choose units and alerts. Area and Since narrow the
// choice, and Area alone chooses everything in it.
type DisclosureScope struct {
	Partner  fusion.ID         `json:"partner"`           // the partner's ID
	Kinds    []DisclosedKind   `json:"kinds"`             // what the partner sees
	Incident fusion.ID         `json:"incident,omitzero"` // chooses this incident's units and alerts
	Groups   []fusion.Number   `json:"groups,omitempty"`  // chooses these groups' units and alerts
	Area     []AnnotationPoint `json:"area,omitempty"`    // a polygon
	Since    Millis            `json:"since,omitempty"`   // no older message or location is shown; 0: now
	Until    Millis            `json:"until"`             // when the disclosure ends
	// Write lets the partner write in the groups and, with the kind speech, talk there.
	Write bool `json:"write,omitempty"`
	// Joins names the group of a partner's site with which our one group becomes a joint group.
	Joins fusion.ID `json:"joins,omitzero"`
	// Exercises also discloses what has an exercise's mark.
	Exercises bool `json:"exercises,omitempty"`
	// EarlierOrders also discloses the groups' orders that were given before Since, and still stand.
	EarlierOrders bool `json:"earlier_orders,omitempty"`
}

// Disclosure (共享授权) lets a partner see something for a time, once it is approved. It never changes, but ends.
type Disclosure struct {
	ID fusion.ID `json:"id"`
	DisclosureScope
	By       string     `json:"by"`                 // the user who asked for it
	At       Millis     `json:"at"`                 // when it was asked for
	Approved *Signature `json:"approved,omitempty"` // who approved it
	Ended    Millis     `json:"ended,omitempty"`    // when it ended
	EndedBy  string     `json:"ended_by,omitempty"` // empty if it ended by itself
}

// Has reports whether a kind is disclosed.
func (s DisclosureScope) Has(k DisclosedKind) bool { return slices.Contains(s.Kinds, k) }

// Over reports whether a disclosure has ended, even if the record hasn't noted that yet.
func (d Disclosure) Over(now Millis) bool { return d.Ended != 0 || now >= d.Until }

// InForce reports whether the partner may see what is disclosed.
func (d Disclosure) InForce(now Millis) bool { return d.Approved != nil && !d.Over(now) }

func (s DisclosureScope) check(now Millis) error {
	switch {
	case s.Until <= now || s.Until > now+MaxDisclosureTime || s.Since < 0 || s.Since >= s.Until:
		return bad("bad_disclosure_time", "a disclosure ends within 30 days, and after it begins")
	case len(s.Kinds) == 0 || len(s.Groups) > MaxDisclosedGroups:
		return bad("bad_disclosure", "a disclosure has a kind, and at most %d groups", MaxDisclosedGroups)
	case s.Write && !s.Has(DisclosedMessages):
		return bad("bad_disclosure", "a partner writes only where it may read")
	case s.Has(DisclosedSpeech) && !s.Write, !s.Joins.IsZero() && !s.Has(DisclosedSpeech):
		return bad("bad_disclosure", "speech comes with messages and the right to write, and a joint group with speech")
	}
	for _, k := range s.Kinds {
		if !s.chooses(k) {
			return bad("disclosure_unbounded", "the kind %.20q is unknown, or lacks its incident, group or area", k)
		}
	}
	if len(s.Area) == 0 {
		return nil
	}
	return AnnotationShape{Kind: "area", Points: s.Area}.Check()
}

// chooses reports whether the scope says which things of a kind are meant. Nothing is disclosed wholesale.
func (s DisclosureScope) chooses(k DisclosedKind) bool {
	switch k {
	case DisclosedIncident:
		return !s.Incident.IsZero()
	case DisclosedLocations, DisclosedAlerts:
		return !s.Incident.IsZero() || len(s.Groups) > 0 || len(s.Area) > 0
	case DisclosedAnnotations:
		return len(s.Area) > 0
	case DisclosedMessages, DisclosedSpeech:
		return len(s.Groups) > 0
	}
	return k == DisclosedWarnings // only public ones are shown
}

func openDisclosures(r kv.Source) []Disclosure {
	return slices.DeleteFunc(kv.List[Disclosure](r, tDisclosure.Key()), func(d Disclosure) bool { return d.Ended != 0 })
}

// Disclosures lists the disclosures, the newest first, including some that have ended.
func (v *View) Disclosures() ([]Disclosure, error) {
	list, err := all[Disclosure](v, tDisclosure.Key())
	slices.SortStableFunc(list, func(a, b Disclosure) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// Disclosure returns a disclosure.
func (v *View) Disclosure(id fusion.ID) (Disclosure, error) {
	return one[Disclosure](v, tDisclosure.OfID(id), "disclosure_unknown", "disclosure")
}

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
		return o.Partner == d.Partner && o.Has(DisclosedSpeech) && !o.Over(c.asOf(o.At)) &&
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
	case d.Over(c.asOf(d.At)):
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
	if d = d.after(c.cmd.Jumps); c.at() >= d.Until { // it ended by itself first, though the record hasn't noted that yet
		by, what = "", disclosureExpired
	}
	d.Ended, d.EndedBy = min(c.at(), d.Until), by
	c.Save(tDisclosure.OfID(d.ID), d)
	if d.Approved != nil {
		c.logDisclosure(d, by, what)
	}
}

func expiredDisclosures(r kv.Source, now moment, limit int) []Disclosure {
	list := slices.DeleteFunc(openDisclosures(r), func(d Disclosure) bool { return now.asOf(d.At) < d.Until })
	return list[:min(len(list), limit)]
}

func (c *change) expireDisclosures(now moment, limit *int) {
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

// logDisclosure writes into the duty log. The entry has no exercise's mark, since the partner sees real things.
func (c *change) logDisclosure(d Disclosure, by, what string) {
	p, _ := kv.Get[Partner](c, tPartner.OfID(d.Partner))
	c.putEntry(Entry{ID: c.opID("disclosure " + d.ID.String()), Kind: NoteEntry, At: c.at(), By: by,
		Text: p.Name + "：" + what + "：" + c.describeDisclosure(d)})
}

// describeDisclosure puts a scope into words, for the audit and the duty log.
func (c *change) describeDisclosure(d Disclosure) string {
	names := map[DisclosedKind]string{
		DisclosedIncident: "事件概况", DisclosedLocations: "人员位置", DisclosedAlerts: "紧急求救", DisclosedAnnotations: "标绘",
		DisclosedWarnings: "预警", DisclosedMessages: "消息", DisclosedSpeech: "语音",
	}
	var kinds []string
	for _, k := range d.Kinds {
		kinds = append(kinds, names[k])
	}
	parts := []string{strings.Join(kinds, "、")}
	if x, there := kv.Get[Incident](c, tIncident.OfID(d.Incident)); there {
		parts = append(parts, "事件 "+x.Title)
	}
	for _, n := range d.Groups {
		g, _ := kv.Get[Group](c, tGroup.Of(n))
		parts = append(parts, fmt.Sprintf("通话组 %s %s", n, g.Name))
	}
	if len(d.Area) > 0 {
		parts = append(parts, fmt.Sprintf("限定区域（%.4f, %.4f 等 %d 点）", d.Area[0].Lat, d.Area[0].Lon, len(d.Area)))
	}
	if d.Write {
		parts = append(parts, "对方可发言")
	}
	if d.EarlierOrders {
		parts = append(parts, "含此前下达、仍在执行的撤离令")
	}
	if d.Exercises {
		parts = append(parts, "含演练内容")
	}
	inWords := func(t Millis) string { return warning.TimeInWords(time.UnixMilli(int64(t))) }
	return strings.Join(append(parts, inWords(d.Since)+"至"+inWords(d.Until)), "；")
}

// logPartnersFlash writes the orders and corrections of a joint group's other side into the duty log.
func (c *change) logPartnersFlash(m Message) {
	if !m.Precedence.Above(fusion.Immediate) || len(m.To) != 1 {
		return
	}
	from, _ := kv.Get[Unit](c, tUnit.Of(m.From))
	if to, isGroup := kv.Get[Group](c, tGroup.Of(m.To[0])); isGroup && from.IsPartners() {
		c.putEntry(Entry{ID: m.ID.Derive("entry"), Kind: NoteEntry, At: c.at(), By: c.cmd.By, Exercise: m.Exercise,
			Text: PartnerLabel + from.Name + " → " + to.Name + "：" + m.Text})
	}
}

// PartnerLabel stands before a partner's name in the duty log, where it could be taken for a site's.
const PartnerLabel = "协同单位 "
