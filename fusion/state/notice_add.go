package state

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// In this file a message is one message of a warning: its first issue, an update or a cancellation. A notice
// is "watched" (Watched != 0) if a site below distributes it, and only shows it to us.

func noticeKey(id fusion.ID) kv.Key     { return tNotice.Named("n").ID(id) }
func openNoticeKey(id fusion.ID) kv.Key { return tNotice.Named(openNoticeTag).ID(id) }

// identifierKey returns the prefix under which the messages that have an identifier, or refer to it,
// are indexed. An identifier is the issuer's name for a message.
func identifierKey(identifier string) kv.Key {
	sum := sha256.Sum256([]byte(identifier))
	return tNotice.Named("w").ID(fusion.ID(sum[:16]))
}

// NoticeEnding ends a notice.
type NoticeEnding struct {
	ID    fusion.ID `json:"id"`
	Cause NoticeEnd `json:"cause"`
}

const (
	maxReplaced = 16  // messages that one notice names as replaced
	maxRelated  = 256 // messages with one identifier that are compared
)

// addNotice stores a warning or a call list that was written or received here. A warning that is known
// already changes nothing.
func (c *change) addNotice(x Notice) error {
	n := Notice{ID: c.cmd.ID, Kind: x.Kind, Title: x.Title, Text: x.Text, Colour: x.Colour, Warning: x.Warning, Audience: x.Audience,
		Exercise: x.Exercise, Recording: x.Recording, Original: x.Original, Signed: x.Signed, Notes: x.Notes, Source: x.Source,
		About: x.About, Rules: x.Rules, Intake: x.Intake}
	if err := c.checkNotice(&n); err != nil {
		return err
	}
	c.target = n.ID.String()
	if n.Warning == nil && n.Kind != CallList {
		return bad("bad_notice", "a notice is a warning or a call list")
	}
	if n.Recording != nil && !fileIsHere(c, n.Recording.Hash) {
		return missing("file_unknown", "the recording wasn't uploaded")
	}
	if err := c.checkNamed(n.Audience); err != nil {
		return err
	}
	old, there := kv.Get[Notice](c, noticeKey(n.ID))
	distributedHere := there && old.Watched == 0
	if distributedHere {
		return nil
	}
	for _, a := range n.Files() {
		c.Set(tFileRef.Named(a.Hash).ID(n.ID), kv.Present)
	}
	c.beginNotice(n, old)
	return nil
}

// Files lists the stored files that a notice names.
func (n Notice) Files() (list []Attachment) {
	for _, a := range []*Attachment{n.Recording, n.Original} {
		if a != nil {
			list = append(list, *a)
		}
	}
	return list
}

// beginNotice stores a new notice and sends it to the sites below. If we have only watched the notice so
// far, old is that version; otherwise it is zero.
func (c *change) beginNotice(n, old Notice) {
	n.By, n.At = c.cmd.By, c.at()
	if old.Watched != 0 {
		c.Delete(tNoticeTime.At(int64(old.At), n.ID))
	}
	c.Set(tNoticeTime.At(int64(n.At), n.ID), kv.Present)
	c.beginListedIndex()
	var earlier []Notice
	if n.Warning != nil && n.Watched == 0 {
		earlier = c.linkRelated(&n)
		if n.Warning.Status == warning.Test {
			n.Ended, n.Cause = c.at(), NoticeTest
		}
		c.sendDown(&n, earlier)
	}
	c.saveNotice(n)
	c.nameSitesOutside(n)
	c.followEscalated(n, earlier) // tells the parent site, if it watches an earlier message
}

func (c *change) saveNotice(n Notice) {
	c.Save(noticeKey(n.ID), n)
	if n.Open() {
		c.Set(openNoticeKey(n.ID), kv.Present)
	} else {
		c.Delete(openNoticeKey(n.ID))
	}
	c.emit("notice", n.ID.String(), n)
}

// linkRelated ends the messages that a new one replaces, and returns them. Messages arrive in any order, so
// the new one may itself be replaced already.
func (c *change) linkRelated(n *Notice) (earlier []Notice) {
	w := n.Warning.Warning
	c.indexIdentifiers(*n)
	for _, other := range c.relatedWarnings(w) {
		switch {
		case other.Replaces(w) && n.Open():
			successor := c.linkOrphan(NoticeID(other), n.ID)
			n.replaceBy(successor, c.at())
		case w.Replaces(other) && len(earlier) < maxReplaced && c.Roomy():
			old, _ := kv.Get[Notice](c, noticeKey(NoticeID(other)))
			earlier = append(earlier, c.replaceNotice(old, n))
		}
	}
	if n.Kind == WarningCancelled {
		// It also ends the updates that our dispatchers have made to the issuer's warning.
		earlier = append(c.endLocalChanges(n), earlier...)
		if len(earlier) == 0 && refersToOwn(w) {
			// "original warning unknown; those in force here stay". Our IDs mean nothing to people.
			n.Title = cmp.Or(n.Title, "原预警不详，本站现有预警不变")
		}
		c.titleCancellation(n, earlier)
	} else if isLocalChange(w) { // an update by one of our dispatchers, not by the issuer
		c.endLateChange(n, earlier) // ends it if the issuer has cancelled the warning already
	}
	n.Orphan = w.Kind != warning.Alert && len(earlier) == 0 // it updates or cancels something that we never got
	c.completeCancellation(*n)
	return earlier
}

// refersToOwn reports whether a message updates or cancels a warning that a Guantong site wrote.
func refersToOwn(w warning.Warning) bool {
	return len(w.Refers) > 0 && strings.HasPrefix(w.Refers[0].Sender, ownSender)
}

// completeCancellation handles a warning that arrives after its own cancellation, and gives the cancellation
// its title and colour. If the late warning replaces an earlier message, the cancellation's recipients are
// listed again, so that it reaches the people who got that message.
func (c *change) completeCancellation(late Notice) {
	if late.Cause != NoticeCancelled {
		return
	}
	cancellation, _ := kv.Get[Notice](c, noticeKey(late.ReplacedBy))
	if !slices.Equal(cancellation.Replaces, []fusion.ID{late.ID}) {
		return // the cancellation has its title from another message
	}
	cancellation.fillFromWarning()
	c.titleCancellation(&cancellation, []Notice{late})
	// listWasLost: people may have got the late warning before this site was restored from a backup.
	if cancellation.Open() && (len(late.Replaces) > 0 || listWasLost(c, late)) {
		cancellation.Listed = 0 // its list of recipients counts as incomplete again
	}
	c.saveNotice(cancellation)
}

// replaceNotice makes a new message follow an old one, and returns the old one, which has ended.
func (c *change) replaceNotice(old Notice, n *Notice) Notice {
	n.Replaces = append(n.Replaces, old.ID)
	if old.Open() {
		old.replaceBy(*n, c.at())
		c.closeNotice(old)
	}
	return old
}

// indexIdentifiers indexes a message, without its parts, under its identifiers.
func (c *change) indexIdentifiers(n Notice) {
	w := n.Warning.Warning
	for _, name := range identifiers(w) {
		c.Save(n.identifierKey(name), warning.Warning{ID: w.ID, Kind: w.Kind, Status: w.Status, Refers: w.Refers})
	}
}

// relatedWarnings returns the other messages that share an identifier with w: without their parts, and the
// newest first.
func (c *change) relatedWarnings(w warning.Warning) (list []warning.Warning) {
	seen := map[fusion.ID]bool{NoticeID(w): true}
	for _, name := range identifiers(w) {
		scanned := 0
		kv.Each(c, identifierKey(name), nil, descending, func(k kv.Key, other warning.Warning) bool {
			if !seen[k.LastID()] {
				seen[k.LastID()] = true
				list = append(list, other)
			}
			scanned++
			return scanned < maxRelated
		})
	}
	slices.SortStableFunc(list, func(a, b warning.Warning) int { return b.ID.Sent.Compare(a.ID.Sent) })
	return list
}

func (n Notice) identifierKey(identifier string) kv.Key {
	return identifierKey(identifier).Time(n.Warning.ID.Sent.UnixMilli()).ID(n.ID)
}

// identifiers lists the message's own identifier and those that it refers to.
func identifiers(w warning.Warning) []string {
	names := []string{w.ID.Identifier}
	for _, ref := range w.Refers {
		names = append(names, ref.Identifier)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// linkOrphan links a notice to its predecessor, which has arrived after it. It returns the successor.
func (c *change) linkOrphan(successor, predecessor fusion.ID) Notice {
	n, _ := kv.Get[Notice](c, noticeKey(successor))
	if n.Orphan {
		n.Orphan, n.Replaces = false, []fusion.ID{predecessor}
		c.saveNotice(n)
	}
	return n
}

func (n *Notice) replaceBy(later Notice, at Millis) {
	n.ReplacedBy, n.Ended, n.Cause = later.ID, at, NoticeReplaced
	if later.Kind == WarningCancelled {
		n.Cause = NoticeCancelled
	}
}

// titleCancellation gives a cancellation the colour of the warning that it ends, and a title that nobody
// takes for a new warning.
func (c *change) titleCancellation(n *Notice, earlier []Notice) {
	if len(earlier) > 0 {
		n.Colour = earlier[0].Colour
	}
	c.wordCancellation(n, earlier)
	if strings.Contains(n.Title, "解除") { // "lifted"
		return
	}
	if len(earlier) > 0 {
		if subject := c.endedSubject(earlier[0]); subject != "" {
			n.Title = c.lifter(*n, earlier) + warning.TimeInWords(n.Warning.ID.Sent) + "解除" + subject
			return
		}
		n.Title = frozenBareTitle(earlier[0].Title)
	}
	if n.Title == "" && len(n.Warning.Refers) > 0 {
		n.Title = n.Warning.Refers[0].Identifier
	}
	n.Title = cancelledPrefix + cmp.Or(n.Title, n.Warning.ID.Identifier)
}

const cancelledPrefix = "预警解除：" // "Warning lifted: "

// LiftedTitle returns a cancellation's title so that it begins with "warning lifted", whoever has worded it.
func (n Notice) LiftedTitle() string {
	return cancelledPrefix + frozenWithoutLifted(n.Title)
}

// ExtendedMark begins the new end in the title of an extension.
const ExtendedMark = "（延长至" // "(extended until"

// closeNotice stores a notice that has ended, and tells its recipients' pages and the sites above.
func (c *change) closeNotice(n Notice) {
	c.saveNotice(n)
	l := c.openList(n)
	l.progress.Changes++ // counts the end as a change, so that close reports it
	l.close()
	c.emit("own_notice", n.ID.String(), Concerned{Notice: n.ID})
	if l.progress.StandIns { // deputies were asked to stand in; their requests end too
		c.emit("own_notice", n.ID.String(), Concerned{Notice: n.ID, StandIn: true})
	}
}

// endNotice ends a notice at this site. A warning that expires leaves a notice that tells its recipients so.
func (c *change) endNotice(x NoticeEnding) error {
	c.target = x.ID.String()
	n, err := c.notice(x.ID)
	switch {
	case err != nil:
		return err
	case x.Cause != NoticeExpired && x.Cause != NoticeStopped && x.Cause != NoticeDone:
		return bad("bad_cause", "a notice can't be ended as %.20q", string(x.Cause))
	case !n.Open():
		return nil
	}
	n.Ended, n.Cause = c.at(), x.Cause
	c.closeNotice(n)
	if x.Cause == NoticeExpired && c.warnedAnybody(n) {
		// "Warning expired: …", "Please keep watching for new warnings."
		c.beginNotice(Notice{ID: n.ID.Derive("expiry"), Kind: WarningExpired, Title: c.expiryTitle(n),
			Text:   "请继续留意最新预警。",
			Colour: n.Colour, Exercise: n.Exercise, Replaces: []fusion.ID{n.ID}}, Notice{})
	}
	return nil
}

// warnedAnybody reports whether a warning had recipients here. An update that only ends it has none of its own.
func (c *change) warnedAnybody(n Notice) bool {
	ids := []fusion.ID{n.ID}
	if n.Warning != nil && n.Warning.OnlyEnds() && isUpgraded(c) {
		ids = append(ids, n.Replaces...)
	}
	return slices.ContainsFunc(ids, func(id fusion.ID) bool {
		own, _ := kv.Get[SiteTally](c, siteTallyKey(id, c.self().Number))
		return own.Listed > 0
	})
}

func (c *change) notice(id fusion.ID) (Notice, error) {
	n, there := kv.Get[Notice](c, noticeKey(id))
	if !there {
		return n, missing("notice_unknown", "there is no such warning or call list")
	}
	return n, nil
}

const (
	maxTitlePlace = 16 // characters
	maxOwnTitle   = 48 // octets
)

// endedSubject returns the place and the name of a warning that ends, such as 象溪镇暴雨红色预警. It is empty if
// the warning names no hazard, or neither a place nor an issuer.
func (c *change) endedSubject(old Notice) string {
	if !old.Kind.Warns() || !c.follows(liftingsKeepTheirWords) {
		return ""
	}
	var all warning.Text
	var names []string
	for _, p := range old.Warning.Parts {
		if p.AllClear {
			continue
		}
		all.Places = append(all.Places, p.Text().Places...)
		if !slices.Contains(names, p.Name()) {
			names = append(names, p.Name())
		}
	}
	if slices.Contains(names, "") || all.Place()+old.Part(0).Text().Issuer == "" {
		return ""
	}
	subject := warning.ShortPlace(all.Place(), maxTitlePlace) + strings.Join(names, "、")
	if !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(old.Title, name) }) {
		if own, _, _ := strings.Cut(old.Title, "（"); !strings.Contains(subject, own) {
			subject += "（" + fusion.Shorten(own, maxOwnTitle) + "）" // people know it by its writer's own title
		}
	}
	return subject
}

// wordCancellation keeps what the issuer adds to a lifting, such as "don't go home yet".
func (c *change) wordCancellation(n *Notice, earlier []Notice) {
	if !n.Warning.Lifts() || !c.follows(liftingsKeepTheirWords) {
		return
	}
	var ended []warning.Warning
	for _, old := range earlier {
		if old.Kind.Warns() {
			ended = append(ended, old.Warning.Warning)
		}
	}
	n.Text = n.Warning.CancellationWords(ended)
}

// lifter names the office that cancels a warning: its issuer, or the site that lifts another's warning.
func (c *change) lifter(n Notice, earlier []Notice) string {
	sender := n.Warning.ID.Sender
	for _, old := range earlier {
		if old.Kind.Warns() && old.Warning.ID.Sender == sender {
			return old.Part(0).Text().Issuer
		}
	}
	digits, ours := strings.CutPrefix(sender, ownSender)
	site, err := strconv.ParseUint(digits, 10, 32)
	switch {
	case !ours || err != nil:
		return ""
	case fusion.Site(site) == c.self().Number:
		return c.self().Name
	}
	peer, _ := kv.Get[Peer](c, tPeer.OfSite(fusion.Site(site)))
	return peer.Name
}

// expiryTitle says "Warning expired: the warning that … issued for … ran until …".
func (c *change) expiryTitle(old Notice) string {
	const prefix = "预警到期："
	subject := c.endedSubject(old)
	if subject == "" || old.Warning.End().IsZero() {
		return prefix + old.Title
	}
	if issuer := old.Part(0).Text().Issuer; issuer != "" {
		subject = issuer + "发布的" + subject
	}
	return prefix + subject + "已于" + warning.TimeInWords(old.Warning.End()) + "到期"
}
