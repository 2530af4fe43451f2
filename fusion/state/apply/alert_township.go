package apply

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A county texts and calls its townships' people, so their calls for help come to the county. Their own township is
// nearest, and is asked at once to take the alert too, by the same call (state.AlertCall) as a site above.

// openPersonsAlert opens a new alert, and asks the township of the person in need. An alert with a group goes only
// where that group is shared.
func (c *Change) openPersonsAlert(a state.Alert, person fusion.Number) {
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(person))
	contact, _ := kv.Get[state.Contact](c, table.Contact.Of(person))
	township := c.townshipOf(u, contact)
	if township == 0 || a.Group != 0 || !state.IsUpgraded(c) {
		c.openAlert(a)
		return
	}
	a = withCaller(a, u.Name, contact.Mobiles)
	c.openAlert(a) // first, so that all else treats it as a new alert that no site was asked to take
	a.Calls = []state.AlertCall{{From: c.Self().Number, To: township, At: c.At(), Down: true}}
	c.sendToAsked(a, township)
	c.saveAlert(a)
}

// townshipOf returns the site directly below in which a person of our address book lives, or 0.
func (c *Change) townshipOf(u state.Unit, contact state.Contact) fusion.Site {
	self := c.Self().Number
	if isOurs := u.Number.InBook() || u.Number.Site() == self; !isOurs || u.Kind != state.PersonUnit {
		return 0
	}
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		// A command vehicle may have our own division, and is nobody's home.
		hasOwnArea := p.Code != "" && state.DivisionOf(p.Code) != state.DivisionOf(c.Place().Code)
		isTownship := p.Parent == self && p.Enrolled() && !p.Site.Terminal() && hasOwnArea
		if isTownship && (state.Township{Name: p.Name, Code: p.Code}).Has(contact.Division, u.Org) {
			return p.Site
		}
	}
	return 0
}

// withCaller adds the name and the number that an alert's text lacks, since a township can't read our address book.
func withCaller(a state.Alert, name string, mobiles []string) state.Alert {
	isInText := func(s string) bool { return strings.Contains(a.Text, s) }
	hasNumber := len(mobiles) == 0 || slices.ContainsFunc(mobiles, isInText)
	if !isInText(name) || !hasNumber {
		caller := "求救人：" + name + " " + strings.Join(mobiles, "、") // "caller:"
		a.Text = strings.TrimSpace(a.Text + "\n" + caller)
	}
	return a.Mended()
}

// isPassedDown reports whether our parent asks us to take one of its own alerts: no group has brought that here.
func (c *Change) isPassedDown(a state.Alert, from fusion.Site) bool {
	return from == c.Place().Parent && a.Unit.Site() == from && a.Group == 0 && state.IsUpgraded(c)
}

// goesDown reports whether a call asks a site below.
func (c *Change) goesDown(from, to fusion.Site) bool {
	return state.IsUpgraded(c) && slices.Contains(state.SitesAbove(c, to), from)
}
