package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

const bookRef = "book"

// TownshipBookSubject declares how a county's address book reaches its townships.
func TownshipBookSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.BookTell:   apply.OnCommand[state.BookChange]{Run: tellBook, IsNew: true, Class: apply.Housekeeping},
			command.BookGive:   apply.OnCommand[state.BookChange]{Run: giveFirstBook, IsNew: true, Class: apply.Housekeeping},
			command.BookTake:   apply.OnCommand[state.BookLink]{Run: linkEntry, IsNew: true, Class: apply.Housekeeping},
			command.BookOffer:  apply.OnCommand[state.BookChange]{Run: sendOffer, IsNew: true, Class: apply.Housekeeping},
			command.BookSettle: apply.OnCommand[state.BookChange]{Run: settleOffer, IsNew: true, Class: apply.Housekeeping},
			command.BookCorrect: apply.OnCommand[state.BookCorrection]{
				Run: sendCorrection, IsNew: true, Class: apply.Housekeeping,
			},
		},
		Ops: apply.Ops{
			op.BookChanged:   apply.OnOp[state.BookChange]{Thin: op.Later, FromSite: takeBook},
			op.BookCorrected: apply.OnOp[state.BookCorrection]{Thin: op.Later, FromSite: takeCorrection},
			op.BookOffered:   apply.OnOp[state.BookChange]{Thin: op.Later, FromSite: takeOffer},
		},
		Again: apply.Resenders{bookRef: bookAgain},
		Hooks: func(on *apply.Hooks) {
			on.UnitDeleted.Do(endLink)
			on.PersonErased.Do(endLink)
		},
	}
}

func checkBookChange(x state.BookChange) error {
	if max(len(x.People), len(x.Gone)) > state.MaxBookChange {
		return refuse.Bad("too_many_people", "at most %d people at once", state.MaxBookChange)
	}
	for _, e := range x.People {
		if err := e.Check(); err != nil {
			return err
		}
	}
	return nil
}

func tellBook(c *apply.Change, x state.BookChange) error {
	f, follows := kv.Get[state.BookFollower](c, state.BookFollowersKey().Site(x.Site))
	if p := c.PeerOf(x.Site); !follows || !p.Enrolled() || p.Parent != c.Self().Number {
		return refuse.Missing("peer_unknown", "site %d is no township that a join code has founded", x.Site)
	}
	if err := checkBookChange(x); err != nil {
		return err
	}
	for _, e := range x.People {
		c.Save(state.BookToldKey(f.Site, e.Contact.Unit), f.Mark(e))
	}
	for _, entry := range x.Gone {
		c.Delete(state.BookToldKey(f.Site, entry))
	}
	o := op.Op{ID: c.OwnOpID(bookRef, f.Site), Type: op.BookChanged, Precedence: uint8(fusion.Routine)}
	sendPeople(c, o, x, f.Site)
	return nil
}

func sendPeople(c *apply.Change, o op.Op, x state.BookChange, to fusion.Site) {
	letter := ledger.Letter{Op: o, About: bookRef + " " + o.ID.String(), Stays: true, FastOnly: true}
	c.Send(letter, state.BookChange{People: x.People, Gone: x.Gone}, []fusion.Site{to})
}

// bookAgain has all entries told anew to a township that was restored, or all offers to a county.
func bookAgain(c *apply.Change, dest fusion.Site, _ string) {
	if dest == c.Place().Parent {
		c.Delete(kv.Keys(c, state.OfferedKey(dest), kv.NoLimit)...)
	}
	if k := state.BookFollowersKey().Site(dest); kv.Has(c, k) {
		c.Save(k, state.BookFollower{Site: dest, Round: c.Cmd.HLC})
	}
}

func takeBook(c *apply.Change, x state.BookChange, o *op.Op, _ uint64) error {
	switch {
	case !state.IsUpgraded(c):
		return state.ErrNeedsUpgrade
	case o.Origin != c.Place().Parent:
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't the parent of this one", o.Origin)
	}
	x.Site = o.Origin
	return giveBook(c, x, o.HLC)
}

// giveFirstBook stores what came with the join code, which is older than any op.
func giveFirstBook(c *apply.Change, x state.BookChange) error { return giveBook(c, x, 0) }

func giveBook(c *apply.Change, x state.BookChange, version uint64) error {
	if err := checkBookChange(x); err != nil {
		return err
	}
	for _, e := range x.People {
		k := state.BookLinksKey(x.Site).Number(e.Contact.Unit)
		if l, _ := kv.Get[state.BookLink](c, k); !l.Ended && version >= l.Version {
			if l.HasCorrectedTo(e.Contact.Mobiles) { // our own correction mustn't undo a later one
				l.Taken.Contact.Mobiles = e.Contact.Mobiles
			}
			l.County, l.Entry, l.Given, l.Version, l.Corrected = x.Site, e.Contact.Unit, e, version, nil
			c.Save(k, l)
		}
	}
	for _, entry := range x.Gone {
		k := state.BookLinksKey(x.Site).Number(entry)
		if l, _ := kv.Get[state.BookLink](c, k); !l.Ended && version >= l.Version {
			c.Save(k, state.BookLink{County: x.Site, Entry: entry, Unit: l.Unit, Version: version})
		}
	}
	c.Save(state.BookGivenKey(), c.Cmd.HLC)
	return nil
}

// linkEntry notes which state of an entry the other commands of its batch have taken over, and for whom.
func linkEntry(c *apply.Change, x state.BookLink) error {
	k := state.BookLinksKey(x.County).Number(x.Entry)
	l, there := kv.Get[state.BookLink](c, k)
	if !there || l.Ended || (l.Unit != 0 && l.Unit != x.Unit) {
		return refuse.Conflict("revision_conflict", "entry %s has no link, or another one", x.Entry)
	}
	l.Unit, l.Taken = x.Unit, x.Taken
	c.Save(k, l)
	c.Save(state.BookLinkOfKey(l.Unit), []byte(k))
	c.Delete(state.OfferedKey(x.County).Number(l.Unit))
	if !kv.Has(c, table.Unit.Of(l.Unit)) { // an offered person was deleted meanwhile
		endLink(c, l.Unit)
	}
	return nil
}

func sendOffer(c *apply.Change, x state.BookChange) error {
	if err := checkBookChange(x); err != nil {
		return err
	}
	county := c.Place().Parent
	for _, e := range x.People {
		c.Save(state.OfferedKey(county).Number(e.Contact.Unit), state.Offered{Unit: e.Contact.Unit, Identity: e.Identity()})
	}
	sendPeople(c, op.Op{ID: c.OwnOpID(bookRef, county), Type: op.BookOffered, Precedence: uint8(fusion.Priority)}, x, county)
	return nil
}

// takeOffer keeps the people for the leader, which finds them their numbers.
func takeOffer(c *apply.Change, x state.BookChange, o *op.Op, _ uint64) error {
	if !kv.Has(c, state.BookFollowersKey().Site(o.Origin)) || c.PeerOf(o.Origin).Parent != c.Self().Number {
		return fusion.E(fusion.NotAllowed, "not_below", "site %d is no township that a join code has founded", o.Origin)
	}
	if err := checkBookChange(x); err != nil {
		return err
	}
	if len(kv.Keys(c, state.BookOffersKey(o.Origin), state.MaxTownshipPeople))+len(x.People) > state.MaxTownshipPeople {
		return refuse.Bad("too_many_people", "at most %d people of a township can wait", state.MaxTownshipPeople)
	}
	for _, e := range x.People {
		c.Save(state.BookOffersKey(o.Origin).Number(e.Contact.Unit), e)
	}
	c.Save(state.BookGivenKey(), c.Cmd.HLC)
	return nil
}

func settleOffer(c *apply.Change, x state.BookChange) error {
	for _, e := range x.People {
		c.Delete(state.BookOffersKey(x.Site).Number(e.Contact.Unit))
	}
	return nil
}

func sendCorrection(c *apply.Change, x state.BookCorrection) error {
	county := c.Place().Parent
	k := state.BookLinksKey(county).Number(x.Entry)
	l, there := kv.Get[state.BookLink](c, k)
	if !there || l.Ended {
		return refuse.Conflict("revision_conflict", "entry %s has no link", x.Entry)
	}
	const remembered = 8
	l.Corrected = append(l.Corrected[max(0, len(l.Corrected)+1-remembered):], x.Now)
	c.Save(k, l)
	about := "correction " + x.Entry.String()
	o := op.Op{ID: c.OwnOpID(about, county), Type: op.BookCorrected, Precedence: uint8(fusion.Priority)}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true, Fleeting: true, FastOnly: true}, x, []fusion.Site{county})
	return nil
}

// takeCorrection lets a township change the numbers of its own people, since the county's warnings go to those.
func takeCorrection(c *apply.Change, x state.BookCorrection, o *op.Op, _ uint64) error {
	township := c.PeerOf(o.Origin)
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(x.Entry))
	contact, _ := kv.Get[state.Contact](c, table.Contact.Of(x.Entry))
	lives := state.Township{Name: township.Name, Code: township.Code}.Has(contact.Division, u.Org)
	if !lives || len(x.Now) == 0 || !kv.Has(c, state.BookToldKey(o.Origin, x.Entry)) {
		return fusion.E(fusion.NotAllowed, "not_below", "%s isn't one of the people of site %d", x.Entry, o.Origin)
	}
	if !slices.Equal(contact.Mobiles, x.Before) {
		return nil
	}
	contact.Unit, contact.Mobiles = x.Entry, x.Now
	// As a command of its own it is audited like any change of a number.
	cmd, err := command.New(command.ContactSet, o.ID.Derive("contact"), c.Cmd.HLC, int64(c.At()), "system", contact)
	if err != nil {
		return err
	}
	cmd.From = state.SiteName(o.Origin)
	return c.RunInBatch(cmd)
}

// endLink keeps nothing of a person, but that the county's entry mustn't bring them back.
func endLink(c *apply.Change, unit fusion.Number) {
	for _, same := range state.SamePerson(c, unit) {
		if k, linked := kv.Get[[]byte](c, state.BookLinkOfKey(same)); linked {
			l, _ := kv.Get[state.BookLink](c, kv.Key(k))
			c.Save(kv.Key(k), state.BookLink{County: l.County, Entry: l.Entry, Ended: true})
			c.Delete(state.BookLinkOfKey(same))
		}
	}
}
