package notices

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file words the notices that end a warning: a cancellation, which "lifts" it, and an expiry.

const (
	maxTitlePlace = 16 // characters
	maxOwnTitle   = 48 // octets
)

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
			// "<office> has lifted <warning> at <time>"
			n.Title = cancellingOffice(c, *n, earlier) + warning.TimeInWords(n.Warning.ID.Sent) + "解除" + subject
			return
		}
		n.Title = apply.TitleWithoutNotes(earlier[0].Title)
	}
	if n.Title == "" && len(n.Warning.Refers) > 0 {
		n.Title = n.Warning.Refers[0].Identifier
	}
	n.Title = state.CancelledPrefix + cmp.Or(n.Title, n.Warning.ID.Identifier)
}

// wordCancellation sets a cancellation's text to what its issuer has added, such as "don't go home yet".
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

// cancellingOffice names the office that cancels a warning: its issuer, or the site that lifts another's warning.
func cancellingOffice(c *apply.Change, n state.Notice, earlier []state.Notice) string {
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

// endedSubject returns the place and the name of a warning that ends, such as 象溪镇暴雨红色预警 ("Xiangxi Town
// red rainstorm warning"). It is empty if the warning names no hazard, or neither a place nor an issuer.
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
			subject += "（" + fusion.Shorten(own, maxOwnTitle) + "）" // people know the warning by this title
		}
	}
	return subject
}
