package notices

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A notice's list has a row for each recipient, of this site and of the sites below; a person with a row is "listed".
// Tallies count the rows by their state: for each site, for each division, and in total. Every change of a row gets
// the next number, so that evidence.go can send the sites above only what is new to them.

// recipientList changes a notice's list during one command, and keeps its tallies and its index of changes.
type recipientList struct {
	change        *apply.Change
	notice        state.Notice
	progress      state.ListProgress
	changesBefore uint64 // the last change before this command
	own           state.SiteTally
	changed       []state.Recipient
	concerned     []fusion.Number // the people whose clients are told that their notice has changed
	deputies      []fusion.Number // the people whose request to stand in has changed
	answered      []fusion.ID     // the messages from which new recipients inherit answers
}

// openList begins changes to a notice's list. The caller ends them with close.
func openList(c *apply.Change, n state.Notice) *recipientList {
	self := c.Self()
	l := &recipientList{change: c, notice: n}
	l.progress, _ = kv.Get[state.ListProgress](c, state.ProgressKey(n.ID))
	l.own, _ = kv.Get[state.SiteTally](c, state.SiteTallyKey(n.ID, self.Number))
	l.changesBefore = l.progress.Changes
	l.own.Site, l.own.Name, l.own.Came = self.Number, self.Name, n.At
	return l
}

// get returns one of this site's recipients.
func (l *recipientList) get(unit fusion.Number) (state.Recipient, bool) {
	return state.FindRecipient(l.change, l.notice.ID, l.own.Site, unit)
}

// nextVersion returns a version that is later than an old one.
func nextVersion(c *apply.Change, old uint64) uint64 { return max(old+1, c.Cmd.HLC) }

// put stores a recipient of this site or of one below. old is zero for a new one.
func (l *recipientList) put(old, r state.Recipient) {
	id := l.notice.ID
	if r.Site == l.own.Site {
		r.Version = nextVersion(l.change, old.Version)
		own := l.own.Tally
		l.own.Add(old.Tally(), -1)
		l.own.Add(r.Tally(), 1)
		l.retally(own, l.own.Tally)
		l.countTwin(old, -1)
		l.countTwin(r, 1)
		if old.Unit == 0 {
			indexListed(l.change, l.notice, r.Unit)
		}
	} else {
		l.recountRow(r.Site, old.Tally(), r.Tally())
	}
	if old.Unit != 0 { // not a new recipient
		l.change.Delete(state.ChangeKey(id, old.Change))
		l.countInDivision(old, -1)
	}
	l.countInDivision(r, 1)
	l.indexAnswers(old, r)
	l.progress.Changes++
	r.Change = l.progress.Changes
	key := state.RecipientKey(id, r.Site, r.Unit)
	l.change.Save(key, r)
	l.change.Set(state.ChangeKey(id, r.Change), key[len(state.ListKey(id, state.RecipientTag)):])
	l.changed = append(l.changed, r)
}

// retally replaces one part of the list's total by that part's new counts.
func (l *recipientList) retally(old, now state.Tally) {
	l.progress.Total.Add(old, -1)
	l.progress.Total.Add(now, 1)
}

func (l *recipientList) countInDivision(r state.Recipient, times int) {
	k := placeTallyKey(l.notice.ID, r.Division)
	t, _ := kv.Get[state.Tally](l.change, k)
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
		l.own.Version = nextVersion(c, l.own.Version)
		c.Save(state.SiteTallyKey(id, l.own.Site), l.own)
	}
	c.Save(state.ProgressKey(id), l.progress)
	if len(l.progress.Uplinks) > 0 {
		c.Set(unreportedKey(id), kv.Present)
	}
	totals := l.progress.Total
	if state.IsUpgraded(c) {
		totals = state.WithForeignMembers(c, l.notice, totals)
	}
	c.Emit("notice_progress", id.String(), state.NoticeProgress{Notice: id, Tally: totals, Recipients: l.changed})
	if len(l.concerned) > 0 {
		slices.Sort(l.concerned)
		c.Emit("own_notice", id.String(), state.Concerned{Notice: id, Units: slices.Compact(l.concerned)})
	}
	if len(l.deputies) > 0 {
		slices.Sort(l.deputies)
		c.Emit("own_notice", id.String(), state.Concerned{Notice: id, Units: slices.Compact(l.deputies), StandIn: true})
	}
}

// listRecipients adds recipients. The proposing node has chosen them, because different CPUs may disagree
// about whether a point on the edge of an area lies inside.
func listRecipients(c *apply.Change, x state.NoticeListing) error {
	n, err := FindNotice(c, x.Notice)
	distributedBelow := n.Watched != 0
	if err != nil || !n.Open() || distributedBelow {
		return err
	}
	if len(x.Recipients) > state.MaxListed {
		return refuse.Bad("too_many_recipients", "at most %d recipients at once", state.MaxListed)
	}
	if err := state.CheckCallRules(x.Rules); err != nil {
		return err
	}
	noticeChanged := len(n.Rules) == 0 && len(x.Rules) > 0
	if noticeChanged {
		n.Rules = x.Rules
	}
	l := openList(c, n)
	l.answered = answeredMessages(c, n)
	for _, r := range x.Recipients {
		if err := l.add(r); err != nil {
			return err
		}
	}
	n = l.notice // add may have escalated it
	// Notice.Listed is the time when the list was complete. Elsewhere says that the notice concerns nobody here.
	firstComplete := x.Complete && n.Listed == 0
	concernsUsAfterAll := n.Elsewhere && l.own.Listed > 0
	if firstComplete || concernsUsAfterAll {
		noticeChanged, n.Listed = true, cmp.Or(n.Listed, c.At())
		n.Elsewhere = l.own.Listed == 0 && n.Warning != nil && len(n.Audience.Announce) == 0 &&
			!n.Warning.Touches(state.DivisionOf(c.Place().Code))
		l.progress.Changes++ // the sites above learn that we have it, even without recipients
	}
	if noticeChanged {
		SaveNotice(c, n)
	}
	l.close()
	return nil
}

// add lists one of this site's people, or updates their duty if they are listed already.
func (l *recipientList) add(x state.Recipient) error {
	r := state.Recipient{Site: l.own.Site, Unit: x.Unit, Name: x.Name, Duty: x.Duty, Division: x.Division, Why: x.Why,
		Part: x.Part, Listed: l.change.At(), CountedAt: x.CountedAt, Township: x.Township}
	if err := checkRecipient(r); err != nil {
		return err
	}
	if x.Rule > 0 && x.Rule <= len(l.notice.Rules) {
		r.Rule, r.MustConfirm = x.Rule, l.notice.Rules[x.Rule-1].Confirm
	}
	r.Unit = state.CurrentNumber(l.change, x.Unit) // the person may have been merged since they were chosen
	if old, there := l.get(r.Unit); there {
		wasMerged := r.Unit != x.Unit // the duty of a former unit counts only if it makes the person confirm
		if !wasMerged || (r.MustConfirm && !old.MustConfirm) {
			l.changeDuty(old, r)
		}
		return nil
	}
	if x.Sent.Means == state.ByPage { // the person's page is connected, so the event of this command sends it
		r.Sent = state.Proof{At: l.change.At(), Means: state.ByPage}
	}
	if x.Sent.Means == state.BySite && state.IsUpgraded(l.change) { // the county has texted them
		r.Sent = state.Proof{At: l.change.At(), Means: state.BySite, Via: l.change.PeerOf(l.change.Place().Parent).Name}
	}
	// The person was overdue already, for the message that this one replaces.
	if x.Overdue != 0 && r.MustConfirm {
		r.Overdue = x.Overdue
		l.escalate()
	}
	r.Answers = l.inheritedAnswers(r.Unit)
	former, _ := kv.Get[state.Recipient](l.change, state.RecipientKey(l.notice.ID, r.Site, r.Unit))
	if !former.HasLeft() {
		former = state.Recipient{}
	}
	l.put(former, r)
	if !r.Unit.InBook() { // people who are only in the address book have no page
		l.concerned = append(l.concerned, r.Unit)
	}
	return nil
}

// changeDuty notes a listed person's new duty. If that makes them confirm, their deadlines begin now.
func (l *recipientList) changeDuty(old, chosen state.Recipient) {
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

func checkRecipient(r state.Recipient) error {
	if r.Unit == 0 || !r.Site.Valid() {
		return refuse.Bad("bad_recipient", "a recipient has a site and a unit")
	}
	labels := []string{r.Name, r.Duty, string(r.Why), r.Taken.By}
	for _, p := range []state.Proof{r.Sent, r.Delivered, r.Read, r.Confirmed} {
		labels = append(labels, string(p.Means), p.Via, p.Note)
	}
	for _, s := range labels {
		if err := state.CheckLabel("recipient's text", s); err != nil {
			return err
		}
	}
	return cmp.Or(state.CheckDivision(r.Division), checkAnswers(r.Answers))
}

func listedKey(n state.Notice, unit fusion.Number) kv.Key {
	return state.ListedPrefix(unit).Time(int64(n.At)).ID(n.ID)
}

// beginListedIndex notes when the index of notices by person began. Earlier notices may be missing from it.
func beginListedIndex(c *apply.Change) {
	if !kv.Has(c, state.ListedBeganKey()) {
		c.Save(state.ListedBeganKey(), c.At())
	}
}

func indexListed(c *apply.Change, n state.Notice, unit fusion.Number) {
	c.Set(listedKey(n, unit), kv.Present)
}

// forgetListed deletes the index entries of this site's people among some keys of a notice's list.
func forgetListed(c *apply.Change, n state.Notice, keys []kv.Key) {
	own := state.ListKey(n.ID, state.RecipientTag).Site(c.Self().Number)
	for _, k := range keys {
		if bytes.HasPrefix(k, own) {
			c.Delete(listedKey(n, k.LastNumber()))
		}
	}
}

// openLists opens the lists that one command changes, each once.
type openLists struct {
	change *apply.Change
	open   []*recipientList
}

// of returns a notice's list, or nil if the notice was deleted.
func (ls *openLists) of(id fusion.ID) *recipientList {
	if i := slices.IndexFunc(ls.open, func(l *recipientList) bool { return l.notice.ID == id }); i >= 0 {
		return ls.open[i]
	}
	n, err := FindNotice(ls.change, id)
	if err != nil {
		return nil
	}
	ls.open = append(ls.open, openList(ls.change, n))
	return ls.open[len(ls.open)-1]
}

func (ls *openLists) close() {
	for _, l := range ls.open {
		l.close()
	}
}

// toldNameTag begins the keys that note which divisions' names a site above was sent.
const toldNameTag = "n" // site above, division → nothing

func placeTallyKey(id fusion.ID, d warning.Division) kv.Key {
	return state.ListKey(id, state.PlaceTallyTag).Text(string(d))
}
