// Package partnerlink connects a site with a partner's site, which belongs to another tree.
//
// The relay trusts and replicates, so partners don't use it. A link is a WebSocket to the inviting site's HTTPS port.
// The invitation pins that site's key and has a secret, which the first connection binds to the caller's own key.
// Links exist at the node that leads, or at one that stands in for it without a quorum. The rest of that site may be
// only parted from it, so a stand-in gets a link only if the leader has none, and the caller goes on looking for the
// leader.
//
// Each second a side sends the parts of its partner.Picture that have changed, as one JSON object in a text frame.
// Binary frames carry the speech of joint groups, and the inviting site's addresses (see frame.go). Nothing else
// crosses, so a site learns none of the other's numbers. A received picture stays in memory, and goes with the link: a
// withdrawal couldn't reach it.
//
// A joint group is one group on each side, joined as by a gateway. Each side keeps its own floor, and copies the
// other's texts from its picture. Nothing that one partner says is passed on to another's group, so there are no loops.
package partnerlink
