package notices

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

func openNoticeKey(id fusion.ID) kv.Key { return table.Notice.Named(table.OpenNoticeTag).ID(id) }

// identifierKey returns the prefix under which the messages that have an identifier, or refer to it,
// are indexed. An identifier is the issuer's name for a message.
func identifierKey(identifier string) kv.Key {
	sum := sha256.Sum256([]byte(identifier))
	return table.Notice.Named("w").ID(fusion.ID(sum[:16]))
}

const (
	maxReplaced = 16  // messages that one notice names as replaced
	maxRelated  = 256 // messages with one identifier that are compared
)

// addNotice stores a warning or a call list that was written or received here. A warning that is known
// already changes nothing.
func addNotice(c *apply.Change, x state.Notice) error {
	n := state.Notice{ID: c.Cmd.ID, Kind: x.Kind, Title: x.Title, Text: x.Text, Colour: x.Colour, Warning: x.Warning,
		Audience: x.Audience,
		Exercise: x.Exercise, Recording: x.Recording, Original: x.Original, Signed: x.Signed, Notes: x.Notes, Source: x.Source,
		About: x.About, Rules: x.Rules, Intake: x.Intake}
	if err := checkNotice(c, &n); err != nil {
		return err
	}
	c.Target = n.ID.String()
	if n.Warning == nil && n.Kind != state.CallList {
		return refuse.Bad("bad_notice", "a notice is a warning or a call list")
	}
	if n.Recording != nil && !state.FileIsHere(c, n.Recording.Hash) {
		return refuse.Missing("file_unknown", "the recording wasn't uploaded")
	}
	if err := checkNamed(c, n.Audience); err != nil {
		return err
	}
	old, there := kv.Get[state.Notice](c, state.NoticeKey(n.ID))
	distributedHere := there && old.Watched == 0
	if distributedHere {
		return nil
	}
	for _, a := range n.Files() {
		c.Set(table.FileRef.Named(a.Hash).ID(n.ID), kv.Present)
	}
	BeginNotice(c, n, old)
	return nil
}

// BeginNotice stores a new notice and sends it to the sites below. If we have only watched the notice so
// far, old is that version; otherwise it is zero.
func BeginNotice(c *apply.Change, n, old state.Notice) {
	n.By, n.At = c.Cmd.By, c.At()
	if old.Watched != 0 {
		c.Delete(table.NoticeTime.At(int64(old.At), n.ID))
	}
	c.Set(table.NoticeTime.At(int64(n.At), n.ID), kv.Present)
	beginListedIndex(c)
	var earlier []state.Notice
	if n.Warning != nil && n.Watched == 0 {
		earlier = linkRelated(c, &n)
		if n.Warning.Status == warning.Test {
			n.Ended, n.Cause = c.At(), state.NoticeTest
		}
		sendDown(c, &n, earlier)
	}
	SaveNotice(c, n)
	nameSitesOutside(c, n)
	followEscalated(c, n, earlier) // tells the parent site, if it watches an earlier message
}

func SaveNotice(c *apply.Change, n state.Notice) {
	c.Save(state.NoticeKey(n.ID), n)
	if n.Open() {
		c.Set(openNoticeKey(n.ID), kv.Present)
	} else {
		c.Delete(openNoticeKey(n.ID))
	}
	c.Emit("notice", n.ID.String(), n)
}

// linkRelated ends the messages that a new one replaces, and returns them. Messages arrive in any order, so
// the new one may itself be replaced already.
func linkRelated(c *apply.Change, n *state.Notice) (earlier []state.Notice) {
	w := n.Warning.Warning
	indexIdentifiers(c, *n)
	for _, other := range relatedWarnings(c, w) {
		switch {
		case other.Replaces(w) && n.Open():
			successor := linkOrphan(c, state.NoticeID(other), n.ID)
			replaceBy(n, successor, c.At())
		case w.Replaces(other) && len(earlier) < maxReplaced && c.Roomy():
			old, _ := kv.Get[state.Notice](c, state.NoticeKey(state.NoticeID(other)))
			earlier = append(earlier, replaceNotice(c, old, n))
		}
	}
	if n.Kind == state.WarningCancelled {
		// It also ends the updates that our dispatchers have made to the issuer's warning.
		earlier = append(endLocalChanges(c, n), earlier...)
		if len(earlier) == 0 && refersToOwn(w) {
			// "original warning unknown; those in force here stay". Our IDs mean nothing to people.
			n.Title = cmp.Or(n.Title, "原预警不详，本站现有预警不变")
		}
		titleCancellation(c, n, earlier)
	} else if isLocalChange(w) { // an update by one of our dispatchers, not by the issuer
		endLateChange(c, n, earlier) // ends it if the issuer has cancelled the warning already
	}
	n.Orphan = w.Kind != warning.Alert && len(earlier) == 0 // it updates or cancels something that we never got
	completeCancellation(c, *n)
	return earlier
}

// refersToOwn reports whether a message updates or cancels a warning that a Guantong site wrote.
func refersToOwn(w warning.Warning) bool {
	return len(w.Refers) > 0 && strings.HasPrefix(w.Refers[0].Sender, state.OwnSender)
}

// completeCancellation handles a warning that arrives after its own cancellation, and gives the cancellation
// its title and colour. If the late warning replaces an earlier message, the cancellation's recipients are
// listed again, so that it reaches the people who got that message.
func completeCancellation(c *apply.Change, late state.Notice) {
	if late.Cause != state.NoticeCancelled {
		return
	}
	cancellation, _ := kv.Get[state.Notice](c, state.NoticeKey(late.ReplacedBy))
	if !slices.Equal(cancellation.Replaces, []fusion.ID{late.ID}) {
		return // the cancellation has its title from another message
	}
	fillFromWarning(&cancellation)
	titleCancellation(c, &cancellation, []state.Notice{late})
	// ListWasLost: people may have got the late warning before this site was restored from a backup.
	if cancellation.Open() && (len(late.Replaces) > 0 || state.ListWasLost(c, late)) {
		cancellation.Listed = 0 // its list of recipients counts as incomplete again
	}
	SaveNotice(c, cancellation)
}

// replaceNotice makes a new message follow an old one, and returns the old one, which has ended.
func replaceNotice(c *apply.Change, old state.Notice, n *state.Notice) state.Notice {
	n.Replaces = append(n.Replaces, old.ID)
	if old.Open() {
		replaceBy(&old, *n, c.At())
		closeNotice(c, old)
	}
	return old
}

// indexIdentifiers indexes a message, without its parts, under its identifiers.
func indexIdentifiers(c *apply.Change, n state.Notice) {
	w := n.Warning.Warning
	for _, name := range identifiers(w) {
		c.Save(noticeIdentifierKey(n, name), warning.Warning{ID: w.ID, Kind: w.Kind, Status: w.Status, Refers: w.Refers})
	}
}

// relatedWarnings returns the other messages that share an identifier with w: without their parts, and the
// newest first.
func relatedWarnings(c *apply.Change, w warning.Warning) (list []warning.Warning) {
	seen := map[fusion.ID]bool{state.NoticeID(w): true}
	for _, name := range identifiers(w) {
		scanned := 0
		kv.Each(c, identifierKey(name), nil, kv.Descending, func(k kv.Key, other warning.Warning) bool {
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

func noticeIdentifierKey(n state.Notice, identifier string) kv.Key {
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
func linkOrphan(c *apply.Change, successor, predecessor fusion.ID) state.Notice {
	n, _ := kv.Get[state.Notice](c, state.NoticeKey(successor))
	if n.Orphan {
		n.Orphan, n.Replaces = false, []fusion.ID{predecessor}
		SaveNotice(c, n)
	}
	return n
}

func replaceBy(n *state.Notice, later state.Notice, at state.Millis) {
	n.ReplacedBy, n.Ended, n.Cause = later.ID, at, state.NoticeReplaced
	if later.Kind == state.WarningCancelled {
		n.Cause = state.NoticeCancelled
	}
}

// titleCancellation gives a cancellation the colour of the warning that it ends, and a title that nobody
// takes for a new warning.
func titleCancellation(c *apply.Change, n *state.Notice, earlier []state.Notice) {
	if len(earlier) > 0 {
		n.Colour = earlier[0].Colour
	}
	wordCancellation(c, n, earlier)
	if strings.Contains(n.Title, "解除") { // "lifted"
		return
	}
	if len(earlier) > 0 {
		if subject := endedSubject(c, earlier[0]); subject != "" {
			n.Title = lifter(c, *n, earlier) + warning.TimeInWords(n.Warning.ID.Sent) + "解除" + subject
			return
		}
		n.Title = apply.FrozenBareTitle(earlier[0].Title)
	}
	if n.Title == "" && len(n.Warning.Refers) > 0 {
		n.Title = n.Warning.Refers[0].Identifier
	}
	n.Title = state.CancelledPrefix + cmp.Or(n.Title, n.Warning.ID.Identifier)
}

// closeNotice stores a notice that has ended, and tells its recipients' pages and the sites above.
func closeNotice(c *apply.Change, n state.Notice) {
	SaveNotice(c, n)
	l := openList(c, n)
	l.progress.Changes++ // counts the end as a change, so that close reports it
	l.close()
	c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID})
	if l.progress.StandIns { // deputies were asked to stand in; their requests end too
		c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID, StandIn: true})
	}
}

// endNotice ends a notice at this site. A warning that expires leaves a notice that tells its recipients so.
func endNotice(c *apply.Change, x state.NoticeEnding) error {
	c.Target = x.ID.String()
	n, err := FindNotice(c, x.ID)
	switch {
	case err != nil:
		return err
	case x.Cause != state.NoticeExpired && x.Cause != state.NoticeStopped && x.Cause != state.NoticeDone:
		return refuse.Bad("bad_cause", "a notice can't be ended as %.20q", string(x.Cause))
	case !n.Open():
		return nil
	}
	n.Ended, n.Cause = c.At(), x.Cause
	closeNotice(c, n)
	if x.Cause == state.NoticeExpired && warnedAnybody(c, n) {
		// "Warning expired: …", "Please keep watching for new warnings."
		BeginNotice(c, state.Notice{ID: n.ID.Derive("expiry"), Kind: state.WarningExpired, Title: expiryTitle(c, n),
			Text:   "请继续留意最新预警。",
			Colour: n.Colour, Exercise: n.Exercise, Replaces: []fusion.ID{n.ID}}, state.Notice{})
	}
	return nil
}

// warnedAnybody reports whether a warning had recipients here. An update that only ends it has none of its own.
func warnedAnybody(c *apply.Change, n state.Notice) bool {
	ids := []fusion.ID{n.ID}
	if n.Warning != nil && n.Warning.OnlyEnds() && state.IsUpgraded(c) {
		ids = append(ids, n.Replaces...)
	}
	return slices.ContainsFunc(ids, func(id fusion.ID) bool {
		own, _ := kv.Get[state.SiteTally](c, state.SiteTallyKey(id, c.Self().Number))
		return own.Listed > 0
	})
}

func FindNotice(c *apply.Change, id fusion.ID) (state.Notice, error) {
	n, there := kv.Get[state.Notice](c, state.NoticeKey(id))
	if !there {
		return n, refuse.Missing("notice_unknown", "there is no such warning or call list")
	}
	return n, nil
}

const (
	maxTitlePlace = 16 // characters
	maxOwnTitle   = 48 // octets
)

// endedSubject returns the place and the name of a warning that ends, such as 象溪镇暴雨红色预警. It is empty if
// the warning names no hazard, or neither a place nor an issuer.
func endedSubject(c *apply.Change, old state.Notice) string {
	if !old.Kind.Warns() || !c.Follows(apply.LiftingsKeepTheirWords) {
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
func wordCancellation(c *apply.Change, n *state.Notice, earlier []state.Notice) {
	if !n.Warning.Lifts() || !c.Follows(apply.LiftingsKeepTheirWords) {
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
func lifter(c *apply.Change, n state.Notice, earlier []state.Notice) string {
	sender := n.Warning.ID.Sender
	for _, old := range earlier {
		if old.Kind.Warns() && old.Warning.ID.Sender == sender {
			return old.Part(0).Text().Issuer
		}
	}
	digits, ours := strings.CutPrefix(sender, state.OwnSender)
	site, err := strconv.ParseUint(digits, 10, 32)
	switch {
	case !ours || err != nil:
		return ""
	case fusion.Site(site) == c.Self().Number:
		return c.Self().Name
	}
	peer, _ := kv.Get[state.Peer](c, table.Peer.OfSite(fusion.Site(site)))
	return peer.Name
}

// expiryTitle says "Warning expired: the warning that … issued for … ran until …".
func expiryTitle(c *apply.Change, old state.Notice) string {
	const prefix = "预警到期："
	subject := endedSubject(c, old)
	if subject == "" || old.Warning.End().IsZero() {
		return prefix + old.Title
	}
	if issuer := old.Part(0).Text().Issuer; issuer != "" {
		subject = issuer + "发布的" + subject
	}
	return prefix + subject + "已于" + warning.TimeInWords(old.Warning.End()) + "到期"
}
