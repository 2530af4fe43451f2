package notices

import (
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site with an old release can't show warnings. This file sends it each warning as an ordinary message of flash
// precedence, in a group that is made for the purpose.

// flashRoute is the sender and the group of these messages, for at most flashSharers sites. Old sites accept a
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

// sendAsFlash sends a warning as a flash message to those of the sites that aren't known to show warnings.
func sendAsFlash(c *apply.Change, n state.Notice, sites []fusion.Site) {
	sites = slices.DeleteFunc(slices.Clone(sites), func(s fusion.Site) bool {
		return state.AssumedRelease(c, s).ShowsWarnings() && !continuesFlash(c, n, s)
	})
	if len(sites) == 0 || n.Warning == nil || !c.TracksReleases() {
		return
	}
	// Making a unit or a group overwrites the audit entry's target.
	defer func(target string) { c.Target = target }(c.Target)
	for i := 0; len(sites) > 0; i++ {
		var to []fusion.Site
		route, err := openFlashRoute(c, i)
		if err == nil {
			to, err = shareFlashGroup(c, route.Group, sites)
		}
		if err != nil {
			return // this must not stop the warning; without a NoticeFlash the site is shown as not reached
		}
		sendFlash(c, n, route, apply.FlashID(n.ID, i), to)
		sites = slices.DeleteFunc(sites, func(s fusion.Site) bool { return slices.Contains(to, s) })
	}
}

// continuesFlash reports whether a site of the tree got an earlier message of this warning as a flash message,
// before we knew its release. It needs the later ones that way too, or that text would never be cancelled.
func continuesFlash(c *apply.Change, n state.Notice, s fusion.Site) bool {
	flashed := slices.ContainsFunc(n.Replaces, func(id fusion.ID) bool { return kv.Has(c, apply.FlashKey(id, s)) })
	return flashed && state.TreeOf(c).Members.Has(s)
}

// openFlashRoute returns a route, and makes what it lacks. An administrator may have deleted its unit or its group,
// and used the number for something else.
func openFlashRoute(c *apply.Change, i int) (flashRoute, error) {
	route, _ := kv.Get[flashRoute](c, apply.FlashRouteKey(i))
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(route.Unit)); u.Revoked || !strings.Contains(u.Name, state.WarningAuthor) {
		route.Unit = c.HighestFreeNumber()
		if err := c.SetUnit(state.Unit{Number: route.Unit, Name: state.WarningAuthor, Kind: state.GatewayUnit,
			Org: c.Self().Name}); err != nil {
			return route, err
		}
	}
	var err error
	if g, _ := kv.Get[state.Group](c, table.Group.Of(route.Group)); !strings.Contains(g.Name, flashGroupName) {
		route.Group = c.HighestFreeNumber()
		err = c.SetGroup(state.Group{Number: route.Group, Name: flashGroupName, Kind: state.TalkGroup,
			Precedence: fusion.Routine})
	}
	c.Save(apply.FlashRouteKey(i), route)
	return route, err
}

// shareFlashGroup shares a group with the sites, up to flashSharers in all, and returns those that share it.
func shareFlashGroup(c *apply.Change, group fusion.Number, sites []fusion.Site) (to []fusion.Site, err error) {
	sharers := c.EnrolledPeers(c.Sharers(group))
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
	return to, c.ShareGroup(state.GroupSharing{Group: group, Sites: sharers})
}

// sendFlash sends the message without storing it: our own dispatchers have the warning.
func sendFlash(c *apply.Change, n state.Notice, route flashRoute, id fusion.ID, to []fusion.Site) {
	c.TellUnit(route.Unit, uint8(fusion.Flash), to)
	o := op.Op{ID: id, Type: op.MessageSent, Precedence: uint8(fusion.Flash), Lifetime: c.UrgentLife(),
		Exercise: n.Exercise, By: "system"}
	x := state.MessageOp{From: route.Unit, To: []fusion.Number{route.Group}, Text: flashText(n)}
	c.Send(ledger.Letter{Op: o, About: flashRef(n.ID)}, x, to)
	for _, s := range to {
		c.Save(apply.FlashKey(n.ID, s), apply.NoticeFlash{At: c.At()})
	}
}

func flashRef(notice fusion.ID) string { return "flash " + notice.String() }

// flashAgain sends a flash message again to a site that has lost it, unless a later message has replaced it.
func flashAgain(c *apply.Change, n state.Notice, dest fusion.Site) {
	if n.Open() || n.Kind == state.WarningCancelled {
		sendAsFlash(c, n, []fusion.Site{dest})
	}
}

// flashText returns a warning in words, short enough for every release.
func flashText(n state.Notice) string {
	lines := []string{flashHeading(n) + state.FrozenWithoutLifted(n.Title)}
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
		if state.IsControl(r) && r != '\n' {
			return ' '
		}
		return r
	}, strings.TrimSpace(strings.Join(lines, "\n")))
	return fusion.Shorten(text, state.MaxText-len(ending)) + ending
}

// flashHeading returns "[<colour> warning]", "[warning lifted]" or "[<colour> warning updated]" in Chinese.
// "[exercise]" goes before it if the notice is marked.
func flashHeading(n state.Notice) string {
	heading := "【" + n.Colour.Name() + "预警】"
	switch n.Kind {
	case state.WarningCancelled:
		heading = "【预警解除】"
	case state.WarningUpdated, state.WarningExtended:
		heading = "【" + n.Colour.Name() + "预警更新】"
	}
	return state.MarkedText(n.Exercise, heading)
}

func beijingTime(t time.Time) string { return t.In(warning.Beijing()).Format("1月2日 15:04") }
