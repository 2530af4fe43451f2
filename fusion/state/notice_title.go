package state

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// wordsSince is the cluster version that added free hazards, and issuer, time and place in the title of an ending.
const wordsSince = 10

const (
	maxTitlePlace = 16 // characters
	maxOwnTitle   = 48 // octets
)

// endedSubject returns the place and the name of a warning that ends, such as 象溪镇暴雨红色预警. It is empty if
// the warning names no hazard, or neither a place nor an issuer.
func (c *change) endedSubject(old Notice) string {
	if !old.Kind.Warns() || !c.clusterReached(wordsSince) {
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
	if !n.Warning.Lifts() || !c.clusterReached(wordsSince) {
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
