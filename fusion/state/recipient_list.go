package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// All keys of a notice's list begin with the notice's ID and a tag. These tags are used in several places.
const (
	recipientTag  = "r" // site, unit → Recipient
	changeTag     = "x" // number of a change → site and unit of its recipient
	siteTallyTag  = "s" // site → SiteTally
	placeTallyTag = "p" // division → Tally
	silentSiteTag = "q" // site → SentSite
	outletTag     = "l" // medium, name → NoticeOutlet
	answerTag     = "a" // site, unit → answerRow
	toldNameTag   = "n" // site above, division → nothing
)

func listKey(id fusion.ID, kind string) kv.Key { return tNoticeList.OfID(id).Text(kind) }
func progressKey(id fusion.ID) kv.Key          { return listKey(id, "m") }
func changeKey(id fusion.ID, n uint64) kv.Key  { return listKey(id, changeTag).U64(n) }

func siteTallyKey(id fusion.ID, s fusion.Site) kv.Key { return listKey(id, siteTallyTag).Site(s) }

func recipientKey(id fusion.ID, s fusion.Site, unit fusion.Number) kv.Key {
	return listKey(id, recipientTag).Site(s).Number(unit)
}

func placeTallyKey(id fusion.ID, d warning.Division) kv.Key {
	return listKey(id, placeTallyTag).Text(string(d))
}

// MaxListed limits the recipients in one command.
const MaxListed = 500

// NoticeListing adds recipients to a notice. Of people who are on its list already, only the duty changes.
type NoticeListing struct {
	Notice     fusion.ID   `json:"notice"`
	Rules      []CallRule  `json:"rules,omitempty"` // count only if the notice has none yet
	Recipients []Recipient `json:"recipients,omitempty"`
	Complete   bool        `json:"complete,omitempty"` // these are the last ones for now
}

// NoticeProgress is the event of a change in a notice's list.
type NoticeProgress struct {
	Notice     fusion.ID   `json:"notice"`               // the notice's ID
	Tally      Tally       `json:"tally"`                // of this site and all below
	Recipients []Recipient `json:"recipients,omitempty"` // those that have changed
}

// Concerned is the event that tells recipients' pages to show a notice, or to show it differently.
type Concerned struct {
	Notice fusion.ID       `json:"notice"`
	Units  []fusion.Number `json:"units,omitempty"` // sorted; empty: all recipients
	// StandIn says that the event is about their requests to stand in, and not about the notice itself.
	StandIn bool `json:"stand_in,omitempty"`
}

// listProgress is the head of a notice's list.
type listProgress struct {
	Changes  uint64   `cbor:"1,keyasint"` // the number of the last change
	Total    Tally    `cbor:"2,keyasint"`
	Uplinks  []uplink `cbor:"3,keyasint,omitempty"`
	StandIns bool     `cbor:"4,keyasint,omitempty"` // a deputy was asked
}

// recipientList changes a notice's list during one command, and keeps its tallies and its index of changes.
type recipientList struct {
	change        *change
	notice        Notice
	progress      listProgress
	changesBefore uint64 // the last change before this command
	own           SiteTally
	changed       []Recipient
	concerned     []fusion.Number
	deputies      []fusion.Number // whose request to stand in has changed
	answered      []fusion.ID     // the messages from which new recipients inherit answers
}

func (c *change) openList(n Notice) *recipientList {
	self := c.self()
	l := &recipientList{change: c, notice: n}
	l.progress, _ = kv.Get[listProgress](c, progressKey(n.ID))
	l.own, _ = kv.Get[SiteTally](c, siteTallyKey(n.ID, self.Number))
	l.changesBefore = l.progress.Changes
	l.own.Site, l.own.Name, l.own.Came = self.Number, self.Name, n.At
	return l
}

// get returns one of this site's recipients.
func (l *recipientList) get(unit fusion.Number) (Recipient, bool) {
	return findRecipient(l.change, l.notice.ID, l.own.Site, unit)
}

// nextVersion returns a version that is later than an old one.
func (c *change) nextVersion(old uint64) uint64 { return max(old+1, c.cmd.HLC) }

// put stores a recipient of this site or of one below. old is zero for a new one.
func (l *recipientList) put(old, r Recipient) {
	id := l.notice.ID
	if r.Site == l.own.Site {
		r.Version = l.change.nextVersion(old.Version)
		own := l.own.Tally
		l.own.Add(old.Tally(), -1)
		l.own.Add(r.Tally(), 1)
		l.retally(own, l.own.Tally)
		if old.Unit == 0 {
			l.change.indexListed(l.notice, r.Unit)
		}
	} else {
		l.recountObstacles(r.Site, old.Tally().obstacles(), r.Tally().obstacles())
	}
	if old.Unit != 0 { // not a new recipient
		l.change.Delete(changeKey(id, old.Change))
		l.countInPlace(old, -1)
	}
	l.countInPlace(r, 1)
	l.indexAnswers(old, r)
	l.progress.Changes++
	r.Change = l.progress.Changes
	key := recipientKey(id, r.Site, r.Unit)
	l.change.Save(key, r)
	l.change.Set(changeKey(id, r.Change), key[len(listKey(id, recipientTag)):])
	l.changed = append(l.changed, r)
}

func (l *recipientList) retally(old, now Tally) {
	l.progress.Total.Add(old, -1)
	l.progress.Total.Add(now, 1)
}

func (l *recipientList) countInPlace(r Recipient, times int) {
	k := placeTallyKey(l.notice.ID, r.Division)
	t, _ := kv.Get[Tally](l.change, k)
	t.Add(r.Tally(), times)
	l.change.Save(k, t)
}

// close stores the tallies and emits the events, if anything has changed.
func (l *recipientList) close() {
	c, id := l.change, l.notice.ID
	if l.progress.Changes == l.changesBefore {
		return
	}
	distributedHere := l.notice.Watched == 0
	if distributedHere {
		l.own.Version = c.nextVersion(l.own.Version)
		c.Save(siteTallyKey(id, l.own.Site), l.own)
	}
	c.Save(progressKey(id), l.progress)
	if len(l.progress.Uplinks) > 0 {
		c.Set(unreportedKey(id), kv.Present)
	}
	c.emit("notice_progress", id.String(), NoticeProgress{Notice: id, Tally: l.progress.Total, Recipients: l.changed})
	if len(l.concerned) > 0 {
		slices.Sort(l.concerned)
		c.emit("own_notice", id.String(), Concerned{Notice: id, Units: slices.Compact(l.concerned)})
	}
	if len(l.deputies) > 0 {
		slices.Sort(l.deputies)
		c.emit("own_notice", id.String(), Concerned{Notice: id, Units: slices.Compact(l.deputies), StandIn: true})
	}
}

// listRecipients adds recipients. The proposing node has chosen them, because different CPUs may disagree
// about whether a point on the edge of an area lies inside.
func (c *change) listRecipients(x NoticeListing) error {
	n, err := c.notice(x.Notice)
	distributedBelow := n.Watched != 0
	if err != nil || !n.Open() || distributedBelow {
		return err
	}
	if len(x.Recipients) > MaxListed {
		return bad("too_many_recipients", "at most %d recipients at once", MaxListed)
	}
	if err := CheckCallRules(x.Rules); err != nil {
		return err
	}
	noticeChanged := len(n.Rules) == 0 && len(x.Rules) > 0
	if noticeChanged {
		n.Rules = x.Rules
	}
	l := c.openList(n)
	l.answered = c.answeredMessages(n)
	for _, r := range x.Recipients {
		if err := l.add(r); err != nil {
			return err
		}
	}
	n = l.notice // add may have escalated it
	// The list is complete for the first time, or a notice that concerned nobody here now has a recipient.
	if (x.Complete && n.Listed == 0) || (n.Elsewhere && l.own.Listed > 0) {
		noticeChanged, n.Listed = true, cmp.Or(n.Listed, c.at())
		n.Elsewhere = l.own.Listed == 0 && n.Warning != nil && len(n.Audience.Announce) == 0 &&
			!n.Warning.Touches(DivisionOf(c.place().Code))
		l.progress.Changes++ // the sites above learn that we have it, even without recipients
	}
	if noticeChanged {
		c.saveNotice(n)
	}
	l.close()
	return nil
}

func (l *recipientList) add(x Recipient) error {
	r := Recipient{Site: l.own.Site, Unit: x.Unit, Name: x.Name, Duty: x.Duty, Division: x.Division, Why: x.Why, Part: x.Part, Listed: l.change.at()}
	if err := r.check(); err != nil {
		return err
	}
	if x.Rule > 0 && x.Rule <= len(l.notice.Rules) {
		r.Rule, r.MustConfirm = x.Rule, l.notice.Rules[x.Rule-1].Confirm
	}
	r.Unit = currentNumber(l.change, x.Unit) // the person may have been merged since they were chosen
	if old, there := l.get(r.Unit); there {
		if r.Unit == x.Unit || (r.MustConfirm && !old.MustConfirm) {
			l.changeDuty(old, r)
		}
		return nil
	}
	if x.Sent.Means == ByPage { // the person's page is connected, so the event of this command sends it
		r.Sent = Proof{At: l.change.at(), Means: ByPage}
	}
	// The person was overdue already, for the message that this one replaces.
	if x.Overdue != 0 && r.MustConfirm {
		r.Overdue = x.Overdue
		l.escalate()
	}
	r.Answers = l.inheritedAnswers(r.Unit)
	l.put(Recipient{}, r)
	if !r.Unit.InBook() { // people who are only in the address book have no page
		l.concerned = append(l.concerned, r.Unit)
	}
	return nil
}

// changeDuty notes a listed person's new duty. If that makes them confirm, their deadlines begin now.
func (l *recipientList) changeDuty(old, chosen Recipient) {
	if chosen.Duty == old.Duty {
		return
	}
	r := old
	r.Duty = chosen.Duty
	if chosen.MustConfirm && !old.MustConfirm {
		r.Why, r.Rule, r.MustConfirm, r.Listed = chosen.Why, chosen.Rule, true, chosen.Listed
		l.concerned = append(l.concerned, r.Unit)
	}
	l.put(old, r)
}

func (r Recipient) check() error {
	if r.Unit == 0 || !r.Site.Valid() {
		return bad("bad_recipient", "a recipient has a site and a unit")
	}
	labels := []string{r.Name, r.Duty, string(r.Why), r.Taken.By}
	for _, p := range []Proof{r.Sent, r.Delivered, r.Read, r.Confirmed} {
		labels = append(labels, string(p.Means), p.Via, p.Note)
	}
	for _, s := range labels {
		if err := checkLabel("recipient's text", s); err != nil {
			return err
		}
	}
	return cmp.Or(checkDivision(r.Division), r.Answers.check())
}

// OwnUnits leaves out the units of other sites, which tCopy lists. Only their own site can text and call
// them.
func (v *View) OwnUnits(units []fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number {
		return slices.DeleteFunc(slices.Clone(units), func(n fusion.Number) bool { return kv.Has(r, tCopy.Of(n)) })
	})
}

// ForeignMembers lists the members at other sites of the groups that a notice names, if the notice stays here.
func (v *View) ForeignMembers(n Notice) (foreign []Unit, _ error) {
	if n.Kind != CallList && !n.Audience.NamedOnly {
		return nil, nil
	}
	var members []fusion.Number
	for _, group := range n.Audience.Groups {
		list, err := v.Members(group)
		if err != nil {
			return nil, err
		}
		for _, m := range list {
			members = append(members, m.Unit)
		}
	}
	slices.Sort(members)
	return kv.Ask(v.r, func(r kv.Source) []Unit {
		for _, number := range slices.Compact(members) {
			if u, _ := unitOrUnnamed(r, number); isForeignUnit(r, number) && !u.Revoked {
				foreign = append(foreign, u)
			}
		}
		return foreign
	})
}

func listedPrefix(unit fusion.Number) kv.Key { return tListed.Named("u").Number(unit) }
func listedBeganKey() kv.Key                 { return tListed.Named("s") }

func listedKey(n Notice, unit fusion.Number) kv.Key {
	return listedPrefix(unit).Time(int64(n.At)).ID(n.ID)
}

// beginListedIndex notes when the first notice came whose whole list is in the index.
func (c *change) beginListedIndex() {
	if !kv.Has(c, listedBeganKey()) {
		c.Save(listedBeganKey(), c.at())
	}
}

func (c *change) indexListed(n Notice, unit fusion.Number) {
	c.Set(listedKey(n, unit), kv.Present)
}

// forgetListed deletes the index entries of this site's people among some keys of a notice's list.
func (c *change) forgetListed(n Notice, keys []kv.Key) {
	own := listKey(n.ID, recipientTag).Site(c.self().Number)
	for _, k := range keys {
		if bytes.HasPrefix(k, own) {
			c.Delete(listedKey(n, k.LastNumber()))
		}
	}
}

// NoticesOf returns the notices that list one of this site's people and came from a time on, the newest first.
// Other people's notices cost nothing, except those from before the index began.
func (v *View) NoticesOf(unit fusion.Number, from Millis) ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) (ids []fusion.ID) {
		began, indexed := kv.Get[Millis](r, listedBeganKey())
		site, _ := kv.Get[Site](r, tSite.Key())
		if !indexed || from < began {
			kv.Scan(r, tNoticeTime.Key(), tNoticeTime.Key().Time(int64(from)), ascending, func(k kv.Key, _ []byte) bool {
				older := !indexed || Millis(k[:1+u64Octets].LastU64()) < began
				if older && kv.Has(r, recipientKey(k.LastID(), site.Number, unit)) {
					ids = append(ids, k.LastID())
				}
				return older
			})
		}
		unindexed := len(ids)
		kv.Scan(r, listedPrefix(unit), listedPrefix(unit).Time(int64(from)), ascending, func(k kv.Key, _ []byte) bool {
			if !slices.Contains(ids[:unindexed], k.LastID()) {
				ids = append(ids, k.LastID())
			}
			return true
		})
		slices.Reverse(ids)
		return ids
	})
}
