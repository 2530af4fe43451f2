package state

import (
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// noticeFlash says that a site got a warning as a flash message too, because its release may not show warnings.
type noticeFlash struct {
	At      Millis       `cbor:"1,keyasint"`
	Receipt ReceiptState `cbor:"2,keyasint,omitempty"` // the furthest receipt of anybody there; 0: none
}

// flashRoute is the sender and the group of such messages, for at most flashSharers sites. Those accept a
// message only from a known unit, and show it to all dispatchers only in a shared group. The group exists
// here too, so that answers are seen.
type flashRoute struct {
	Unit  fusion.Number `cbor:"1,keyasint,omitempty"`
	Group fusion.Number `cbor:"2,keyasint,omitempty"`
}

const (
	flashGroupName = "预警通知" // "warning notices"
	flashSharers   = op.MaxAudience - 1
)

func flashRouteKey(i int) kv.Key { return tRelease.Named("f").U64(uint64(i)) }

func flashKey(notice fusion.ID, s fusion.Site) kv.Key { return listKey(notice, "F").Site(s) }

// flashID turns a notice's ID into that of its flash message on one of the routes, and back. Sites that
// pass the same warning on get the same ID, so the older site shows it once.
func flashID(id fusion.ID, route int) fusion.ID {
	id[len(id)-1] ^= 0xFF - byte(route)
	return id
}

// sendAsFlash sends a warning as a flash message to those of the sites that aren't known to show warnings.
func (c *change) sendAsFlash(n Notice, sites []fusion.Site) {
	sites = slices.DeleteFunc(slices.Clone(sites), func(s fusion.Site) bool {
		return assumedRelease(c, s).ShowsWarnings() && !c.continuesFlash(n, s)
	})
	if len(sites) == 0 || n.Warning == nil || !c.tracksReleases() {
		return
	}
	// Making a unit or a group overwrites the audit entry's target.
	defer func(target string) { c.target = target }(c.target)
	for i := 0; len(sites) > 0; i++ {
		var to []fusion.Site
		route, err := c.openFlashRoute(i)
		if err == nil {
			to, err = c.shareFlashGroup(route.Group, sites)
		}
		if err != nil {
			return // this must not stop the warning; without a noticeFlash the site is shown as not reached
		}
		c.sendFlash(n, route, flashID(n.ID, i), to)
		sites = slices.DeleteFunc(sites, func(s fusion.Site) bool { return slices.Contains(to, s) })
	}
}

// continuesFlash reports whether a site of the tree got an earlier message as a flash, before it had told its release.
// That text would stay in its thread without a lifting.
func (c *change) continuesFlash(n Notice, s fusion.Site) bool {
	flashed := slices.ContainsFunc(n.Replaces, func(id fusion.ID) bool { return kv.Has(c, flashKey(id, s)) })
	return flashed && treeOf(c).Members.Has(s)
}

// openFlashRoute returns a route, and makes what it lacks. An administrator may have deleted its unit or its group,
// and used the number for something else.
func (c *change) openFlashRoute(i int) (flashRoute, error) {
	route, _ := kv.Get[flashRoute](c, flashRouteKey(i))
	if u, _ := kv.Get[Unit](c, tUnit.Of(route.Unit)); u.Revoked || !strings.Contains(u.Name, WarningAuthor) {
		route.Unit = c.highestFreeNumber()
		if err := c.setUnit(Unit{Number: route.Unit, Name: WarningAuthor, Kind: GatewayUnit, Org: c.self().Name}); err != nil {
			return route, err
		}
	}
	var err error
	if g, _ := kv.Get[Group](c, tGroup.Of(route.Group)); !strings.Contains(g.Name, flashGroupName) {
		route.Group = c.highestFreeNumber()
		err = c.setGroup(Group{Number: route.Group, Name: flashGroupName, Kind: TalkGroup, Precedence: fusion.Routine})
	}
	c.Save(flashRouteKey(i), route)
	return route, err
}

// shareFlashGroup shares a group with as many of the sites as it has room for, and returns those that share it.
func (c *change) shareFlashGroup(group fusion.Number, sites []fusion.Site) (to []fusion.Site, err error) {
	sharers := c.enrolledPeers(c.sharers(group))
	before := len(sharers)
	for _, s := range sites {
		if !slices.Contains(sharers, s) && len(sharers) < flashSharers {
			sharers = append(sharers, s)
		}
		if slices.Contains(sharers, s) {
			to = append(to, s)
		}
	}
	if len(sharers) == before {
		return to, nil
	}
	return to, c.shareGroup(GroupSharing{Group: group, Sites: sharers})
}

// highestFreeNumber returns 0 if all numbers are taken. Administrators assign numbers upwards, so they are
// least likely to want the highest.
func (c *change) highestFreeNumber() fusion.Number {
	self := c.self().Number
	for local := uint16(fusion.LocalNumbers - 1); local > 0; local-- {
		if n := fusion.NewNumber(self, local); kindOf(c, n) == "" && !kv.Has(c, formerOwnerKey(n)) {
			return n
		}
	}
	return 0
}

// sendFlash sends the message without storing it: our own dispatchers have the warning.
func (c *change) sendFlash(n Notice, route flashRoute, id fusion.ID, to []fusion.Site) {
	c.tellUnit(route.Unit, uint8(fusion.Flash), to)
	o := op.Op{ID: id, Type: op.MessageSent, Precedence: uint8(fusion.Flash), Lifetime: c.urgentLife(),
		Exercise: n.Exercise, By: "system"}
	x := messageOp{From: route.Unit, To: []fusion.Number{route.Group}, Text: flashText(n)}
	c.send(ledger.Letter{Op: o, About: flashRef(n.ID)}, x, to)
	for _, s := range to {
		c.Save(flashKey(n.ID, s), noticeFlash{At: c.at()})
	}
}

func flashRef(notice fusion.ID) string { return "flash " + notice.String() }

// flashAgain sends a flash message again to a site that has lost it, unless a later message has replaced it.
func (c *change) flashAgain(n Notice, dest fusion.Site) {
	if n.Open() || n.Kind == WarningCancelled {
		c.sendAsFlash(n, []fusion.Site{dest})
	}
}

// flashText returns a warning in words, short enough for every release.
func flashText(n Notice) string {
	lines := []string{flashHeading(n) + frozenWithoutLifted(n.Title)}
	if !n.Kind.Warns() {
		lines = append(lines, n.Text)
	} else {
		for _, p := range n.Warning.Parts {
			if text := p.Text().For(); text != n.Title {
				lines = append(lines, text)
			}
			if end := p.Period.End(); !end.IsZero() {
				lines = append(lines, "有效期至 "+beijingTime(end)) // "valid until"
			}
		}
	}
	// "Issued at …. This message doesn't notify the responsible people; duty officer, pass it on at once."
	ending := "\n" + beijingTime(n.Warning.ID.Sent) + " 发布。本消息不会自动通知责任人，请值班员立即转告。"
	text := strings.Map(func(r rune) rune {
		if isControl(r) && r != '\n' {
			return ' '
		}
		return r
	}, strings.TrimSpace(strings.Join(lines, "\n")))
	return fusion.Shorten(text, MaxText-len(ending)) + ending
}

// flashHeading returns "[<colour> warning]", "[warning lifted]" or "[<colour> warning updated]" in Chinese.
// "[exercise]" goes before it if the notice is marked.
func flashHeading(n Notice) string {
	heading := "【" + n.Colour.Name() + "预警】"
	switch n.Kind {
	case WarningCancelled:
		heading = "【预警解除】"
	case WarningUpdated, WarningExtended:
		heading = "【" + n.Colour.Name() + "预警更新】"
	}
	return MarkedText(n.Exercise, heading)
}

func beijingTime(t time.Time) string { return t.In(warning.Beijing()).Format("1月2日 15:04") }

// takeFlashReceipt notes a receipt for a warning's flash message. It returns false if it is for another message.
func (c *change) takeFlashReceipt(message fusion.ID, from fusion.Site, state ReceiptState) bool {
	for i := 0; kv.Has(c, flashRouteKey(i)); i++ {
		n, _ := kv.Get[Notice](c, noticeKey(flashID(message, i)))
		if f, there := kv.Get[noticeFlash](c, flashKey(n.ID, from)); there {
			f.Receipt = max(f.Receipt, state)
			c.Save(flashKey(n.ID, from), f)
			c.emit("notice", n.ID.String(), n)
			return true
		}
	}
	return false
}
