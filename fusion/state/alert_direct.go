package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// News of an alert follows its calls from site to site, and would stop at one that has died. So in a tree, the unit's
// own site also tells each site that was asked, and so does the site that takes or ends it.

// askedByOthers lists the members of the tree that other sites have asked to take one of our alerts.
func (c *change) askedByOthers(a Alert) []fusion.Site {
	if a.Unit.Site() != c.self().Number {
		return nil
	}
	return c.askedMembers(a)
}

// askedMembers is askedByOthers for the alert of any site.
func (c *change) askedMembers(a Alert) []fusion.Site {
	self := c.self().Number
	if len(a.Calls) == 0 {
		return nil
	}
	var asked tree.Set
	for _, x := range a.Calls {
		if x.From != self && x.To != self {
			asked.Add(x.To)
		}
	}
	return asked.And(treeOf(c).Members).List()
}

// hadBy reports whether a site has confirmed any call.
func (a Alert) hadBy(s fusion.Site) bool {
	return slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.To == s && x.Had })
}

// isDirectNews reports whether a site's op only keeps us up to date, and is no further call.
func (c *change) isDirectNews(a Alert, from fusion.Site) bool {
	return from == a.Unit.Site() && a.hadBy(c.self().Number) && treeOf(c).Members.Has(from)
}

// followCalls is for one of our alerts whose calls have changed. A site that was asked may lack its latest news, and
// takes a call of ours for such news.
func (c *change) followCalls(before, a Alert) Alert {
	for _, s := range c.askedByOthers(a) {
		if hasNews := len(a.Gathered) > 0 || a.State != AlertRaised; hasNews && !before.callsInvolve(s) {
			c.sendToAsked(a, s)
		}
		for i, x := range a.Calls {
			a.Calls[i].Had = x.Had || (x.To == s && a.hadBy(s))
		}
	}
	return a
}

// lacksLatestPress reports whether a member's op about one of our alerts has an outdated text or place.
func (c *change) lacksLatestPress(a Alert, x alertOp, from fusion.Site) bool {
	a.Text = addLines(x.Text, a.Text) // it may have more lines than we, after our restore
	return len(a.Gathered) > 0 && treeOf(c).Members.Has(from) &&
		!a.sameTextAndPlace(Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon})
}

// tellsOutcome reports whether a member only says that an alert, for which another site has asked us, is dealt with.
func (c *change) tellsOutcome(a Alert, x alertOp, from fusion.Site) bool {
	return (x.AckedAt != 0 || x.ClearedAt != 0) && a.hadBy(c.self().Number) && treeOf(c).Members.Has(from)
}

// returnAlerts gives a restored site below us its open alerts back. Its desk may have taken them, and forgotten it.
func (c *change) returnAlerts(s fusion.Site) {
	if !slices.Contains(sitesAbove(c, s), c.self().Number) {
		return
	}
	for _, a := range openAlerts(c) {
		if (a.Unit.Site() != s && !a.callsInvolve(s)) || !c.Roomy() {
			continue
		}
		c.sendToAsked(a, s)
		c.sendCalls(a, []fusion.Site{s})
	}
}

// isReturnedAlert reports whether a site above gives us one of our own alerts back after a restore.
func (c *change) isReturnedAlert(x alertOp, from fusion.Site) bool {
	self := c.self().Number
	return x.Unit.Site() == self && x.ClearedAt == 0 && c.awaitsReturns(from) && slices.Contains(sitesAbove(c, self), from)
}

// takeLostPresses gives one of our open alerts the words and the place that came after our backup.
func (c *change) takeLostPresses(a Alert, x alertOp, from fusion.Site) Alert {
	restore := c.lastRestore()
	above := Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended()
	if a.State == AlertCleared || a.Raised >= restore.At {
		return a
	}
	if a.Pressed >= restore.At {
		a.Text = addLines(above.Text, a.Text)
		if a.State == AlertRaised && !a.sameTextAndPlace(above) { // we may have forgotten that we had asked that site
			c.sendToAsked(a, from)
		}
		return a
	}
	if isOlder := above.Text != a.Text && strings.HasPrefix(a.Text, above.Text); isOlder {
		return a
	}
	// Without new words, only a single press shows that our place is the older one.
	if above.Lat != nil && (above.Text != a.Text || a.Presses == 0) {
		a.Lat, a.Lon = above.Lat, above.Lon
	}
	a.Text = addLines(a.Text, above.Text)
	return a
}
