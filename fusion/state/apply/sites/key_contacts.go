package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Key contacts are the telephone numbers of a site's key people. The site sends them to its parent, whose
// dispatchers need them when the site is cut off.

const (
	keyContactsRef = "contacts"
)

func sendKeyContacts(c *apply.Change, x state.KeyContacts) error {
	if err := checkKeyContacts(x); err != nil {
		return err
	}
	parent := c.Place().Parent
	if sent, there := kv.Get[state.SentContacts](c, state.SentContactsKey()); there && sent.To != parent {
		tellKeyContacts(c, state.KeyContacts{}, sent.To) // a former parent forgets them
	}
	c.Save(state.SentContactsKey(), state.SentContacts{To: parent, Incarnation: c.Self().Incarnation, Contacts: x})
	tellKeyContacts(c, x, parent)
	return nil
}

func tellKeyContacts(c *apply.Change, x state.KeyContacts, to fusion.Site) {
	if apply.MayRun04(c, to) {
		x.MorePeople, x.MoreCallers = 0, 0
	}
	if p := c.PeerOf(to); p.Enrolled() {
		o := op.Op{ID: c.OwnOpID(keyContactsRef, to), Type: op.KeyContactsSent, Precedence: uint8(fusion.Immediate)}
		c.Send(ledger.Letter{Op: o, About: keyContactsRef, Stays: true}, x, []fusion.Site{to})
	}
}

// keyContactsAgain forgets that the list was sent to a site that has lost it, so that it is sent again.
func keyContactsAgain(c *apply.Change, dest fusion.Site, _ string) {
	if sent, _ := kv.Get[state.SentContacts](c, state.SentContactsKey()); sent.To == dest {
		c.Save(state.SentContactsKey(), state.SentContacts{})
	}
}

// takeKeyContacts stores a site's list. It doesn't check that the site is our child, since a list may arrive before
// that news; queries check it.
func takeKeyContacts(c *apply.Change, x state.KeyContacts, o *op.Op, seq uint64) error {
	old, _ := kv.Get[state.SiteContacts](c, state.SiteContactsKey().Site(o.Origin))
	if err := checkKeyContacts(x); err != nil || !c.IsLaterOp(o, seq, old.Op) {
		return err
	}
	c.Save(state.SiteContactsKey().Site(o.Origin), state.SiteContacts{Site: o.Origin, Contacts: x,
		Op: state.Described{Incarnation: o.Incarnation, Seq: seq}})
	c.Emit("site_contacts", state.SiteName(o.Origin), state.PeerKey{Site: o.Origin})
	return nil
}

func checkKeyContacts(x state.KeyContacts) error {
	unfit := func(p state.KeyContact) bool {
		return !state.Printable(p.Name, state.MaxName) ||
			state.Contact{Mobiles: []string{p.Mobile}, Duty: p.Duty}.Check() != nil
	}
	if max(len(x.People), len(x.Callers)) > state.MaxKeyContacts || min(x.MorePeople, x.MoreCallers) < 0 ||
		!state.Printable(x.DutyRoom, state.MaxName) || slices.ContainsFunc(slices.Concat(x.People, x.Callers), unfit) {
		return refuse.Bad("bad_payload", "a site has at most %d valid key people, and as many callers", state.MaxKeyContacts)
	}
	return nil
}
