package state

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// unitSubject declares units, their telephones and their lines in the address book.
func unitSubject() subject {
	return subject{
		commands: commands{
			command.UnitSet: onCommand[Unit]{
				run: described((*change).setUnit, unitChanges), audit: "unit.set",
				reserve: reserveIf(func(u Unit) bool { return u.Revoked }),
			},
			command.UnitDelete: onCommand[NumberKey]{
				run: (*change).deleteUnit, audit: "unit.delete", reserve: wholeReserve,
			},
			command.ExtensionSet: onCommand[ExtensionChange]{
				run: described((*change).setExtension, extensionChanges), audit: "extension.set",
				reserve: reserveShare, // a new password shuts a telephone out
			},
			command.ExtensionDelete: onCommand[NumberKey]{
				run: (*change).deleteExtension, audit: "extension.delete", reserve: wholeReserve,
			},
			command.ContactSet: onCommand[Contact]{
				run: described((*change).setContact, contactChanges), audit: "contact.set",
			},
			command.PersonVet: onCommand[Vetting]{run: (*change).vet, audit: "unit.vet"},
			command.PeopleMerge: onCommand[PeopleMerge]{
				run: (*change).mergePeople, audit: "unit.merge",
			},
			command.UnitsSeen: onCommand[UnitsSeen]{run: (*change).seeUnits},
		},
		events: events{
			"unit":      eventOf[Unit],
			"extension": eventOf[Extension],
			"contact":   eventOf[Contact],
		},
		ops: ops{
			op.UnitDefined: onOp[unitOp]{
				claim:    unitOp.claim,
				fromSite: (*change).defineUnit, fromHome: (*change).defineUnit, vital: true,
				brings: refBy(func(x unitOp) string { return unitRef(x.Number) }),
			},
			op.UnitsDefined: onOp[unitsOp]{thin: op.Later, fromSite: (*change).defineUnits, brings: unitsBrought},
		},
		again: resenders{
			"unit":  resendNumber((*change).unitAgain),
			"units": (*change).unitsAgain,
		},
	}
}

// setUnit keeps the fields that only Apply sets.
func (c *change) setUnit(u Unit) error {
	old, _ := kv.Get[Unit](c, tUnit.Of(u.Number))
	if u.SelfNamed, u.Into = old.SelfNamed, old.Into; u.Into != 0 && !u.Revoked {
		c.target = u.Number.String()
		return conflict("person_merged", "%s was merged into %s", u.Number, u.Into)
	}
	return c.storeUnit(u)
}

func (c *change) storeUnit(u Unit) error {
	c.target = u.Number.String()
	if err := checkNumberFor(c, u.Number, "unit"); err != nil {
		return err
	}
	if err := u.Check(); err != nil {
		return err
	}
	if !u.Number.Valid() && u.Kind != PersonUnit {
		return bad("bad_number", "only people are in the address book without a number")
	}
	if err := c.checkOwnNumber(u.Number); err != nil {
		return err
	}
	old, there := kv.Get[Unit](c, tUnit.Of(u.Number))
	if err := c.checkRevision(there, old.Revision, u.Revision, "unit"); err != nil {
		return err
	}
	if !there {
		if err := c.checkSuccessor(u); err != nil {
			return err
		}
	}
	if old.Revoked && u.Number.Undialled() && u.Name != old.Name {
		return conflict("number_retired", "%s was the ID of %s, whose messages go with it: take another", u.Number, old.Name)
	}
	if u.Revoked {
		c.noteRevocation(u.Number)
	}
	u.Revision = c.nextSeq()
	c.Save(tUnit.Of(u.Number), u)
	c.retellUnit(u)
	if c.isOurTerminal(u.Number) && u.Revoked {
		if err := c.cutPeer(PeerKey{Site: u.Number.Terminal()}); err != nil {
			return err
		}
		c.target = u.Number.String()
	}
	c.emit("unit", u.Number.String(), u)
	return nil
}

// Check returns the refusal that the record would give for the unit's own fields.
func (u Unit) Check() error {
	if err := checkName("unit's name", u.Name); err != nil {
		return err
	}
	if err := checkLabel("organisation", u.Org); err != nil {
		return err
	}
	switch u.Kind {
	case PersonUnit, PhoneUnit, TerminalUnit, GatewayUnit:
		return nil
	}
	return bad("bad_unit_kind", "no kind of unit %q", u.Kind)
}

func (c *change) deleteUnit(k NumberKey) error {
	c.target = k.Number.String()
	old, there := kv.Get[Unit](c, tUnit.Of(k.Number))
	if !there {
		return missing("unit_unknown", "no unit %s", k.Number)
	}
	if err := c.checkDeletion(k, old.Revision, "unit"); err != nil {
		return err
	}
	if err := c.checkOwnNumber(k.Number); err != nil {
		return err
	}
	if err := c.checkUnitUnused(k.Number); err != nil {
		return err
	}
	for _, m := range kv.Keys(c, tMembership.Of(k.Number), noLimit) {
		c.unshareMember(m.LastNumber(), k.Number)
		c.dropMember(m.LastNumber(), k.Number)
	}
	c.Delete(kv.Keys(c, formerGroupsKey(k.Number), noLimit)...) // the number may go to somebody else
	c.retireNumber(old)
	c.retireTrack(k.Number)
	c.forgetIdentity(old)
	c.tellUnitDeleted(old)
	c.dropFix(k.Number)
	c.dropPersonStatus(k.Number)
	c.dropContact(k.Number)
	c.dropReachTests(k.Number)
	c.Delete(tSeen.Of(k.Number))
	c.Delete(tUnit.Of(k.Number))
	c.emitDeleted("unit", k.Number.String())
	return nil
}

// checkUnitUnused refuses to delete a unit that a user, a telephone account, a field terminal, a position
// or an open alert depends on.
func (c *change) checkUnitUnused(n fusion.Number) error {
	if kv.Any(c, tUserOfUnit.Of(n)) {
		return conflict("unit_in_use", "a user acts as unit %s", n)
	}
	if hasOpenAlert(c, n) && c.follows(alertKeepsItsUnit) {
		return conflict("unit_in_alert", "%s has an open alert: clear it first", n)
	}
	if c.isOurTerminal(n) {
		return conflict("unit_in_use", "unit %s is a field terminal; cut it out first", n)
	}
	if kv.Has(c, tExtension.Of(n)) {
		return conflict("unit_in_use", "unit %s has an extension", n)
	}
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		if p.DutyPhone == n {
			return conflict("unit_in_use", "unit %s is the duty phone of position %s", n, p.Number)
		}
	}
	return nil
}

func (c *change) setExtension(x ExtensionChange) error {
	e := x.Extension
	c.target = e.Unit.String()
	if err := cmp.Or(c.checkHasNumber(e.Unit), checkDialled(e.Unit)); err != nil {
		return err
	}
	if err := CheckLogin(e.Username); err != nil {
		return err
	}
	if err := checkLabel("class of service", e.Class); err != nil {
		return err
	}
	old, there := kv.Get[Extension](c, tExtension.Of(e.Unit))
	if err := c.checkRevision(there, old.Revision, e.Revision, "extension"); err != nil {
		return err
	}
	if err := c.setExtensionSecret(e.Unit, there, x.Secret); err != nil {
		return err
	}
	if err := c.nameExtension(old, e); err != nil {
		return err
	}
	e.Revision = c.nextSeq()
	c.Save(tExtension.Of(e.Unit), e)
	c.emit("extension", e.Unit.String(), e)
	return nil
}

func (c *change) setExtensionSecret(unit fusion.Number, exists bool, s *ExtensionSecret) error {
	if s == nil && !exists {
		return bad("secret_missing", "a new extension needs a password")
	}
	if s == nil {
		return nil
	}
	if !hexDigits(s.MD5, 32) || !hexDigits(s.SHA256, 64) {
		return bad("bad_secret", "an extension's secret is an MD5 and a SHA-256 digest in hexadecimal")
	}
	s.Unit = unit
	c.Save(tExtensionSecret.Of(unit), *s)
	return nil
}

func hexDigits(s string, n int) bool {
	if len(s) != n {
		return false
	}
	return strings.Trim(s, "0123456789abcdef") == ""
}

// nameExtension keeps SIP user names unique.
func (c *change) nameExtension(old, e Extension) error {
	if old.Username == e.Username {
		return nil
	}
	if kv.Has(c, tExtensionName.Named(e.Username)) {
		return conflict("username_taken", "another extension has the user name %s", e.Username)
	}
	if old.Username != "" {
		c.Delete(tExtensionName.Named(old.Username))
	}
	c.Save(tExtensionName.Named(e.Username), e.Unit)
	return nil
}

func (c *change) deleteExtension(k NumberKey) error {
	c.target = k.Number.String()
	old, there := kv.Get[Extension](c, tExtension.Of(k.Number))
	if !there {
		return missing("extension_unknown", "unit %s has no extension", k.Number)
	}
	if err := c.checkDeletion(k, old.Revision, "extension"); err != nil {
		return err
	}
	for _, k := range []kv.Key{tExtension.Of(k.Number), tExtensionSecret.Of(k.Number), tExtensionName.Named(old.Username)} {
		c.Delete(k)
	}
	c.dropDeletedTelephones()
	c.emitDeleted("extension", k.Number.String())
	return nil
}

// formerOwnerKey holds the name of a deleted person who has left a past under a number.
func formerOwnerKey(n fusion.Number) kv.Key { return formerOwnersKey().Number(n) }
func formerOwnersKey() kv.Key               { return tEdit.Named("F") }

// retireNumber is called before a unit is deleted.
func (c *change) retireNumber(u Unit) {
	c.Set(tRetired.Of(u.Number), kv.Present)
	hasPast := u.Number.Undialled() || kv.Has(c, tSeen.Of(u.Number)) || kv.Any(c, tMailbox.Of(u.Number))
	mayBeListed := kv.Any(c, tRollCall.Key()) || kv.Any(c, tNoticeTime.Key()) // searching all lists would take long
	if u.Kind == PersonUnit && (hasPast || mayBeListed) {
		c.Save(formerOwnerKey(u.Number), u.Name)
	}
}

// checkSuccessor refuses a new unit that would inherit somebody else's past. A mistaken deletion can be undone.
func (c *change) checkSuccessor(u Unit) error {
	if name, there := kv.Get[string](c, formerOwnerKey(u.Number)); there && name != u.Name {
		return conflict("number_retired", "%s was the number of %s, whose messages go with it: take another", u.Number, name)
	}
	return nil
}

// Retired reports whether a deleted unit has had a number. Its next owner would inherit messages and confirmations.
func (v *View) Retired(n fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return kv.Has(r, tRetired.Of(n)) })
}

// RetiredNumbers lists all such numbers, in order.
func (v *View) RetiredNumbers() ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []fusion.Number) {
		for _, k := range kv.Keys(r, tRetired.Key(), noLimit) {
			list = append(list, k.LastNumber())
		}
		return list
	})
}
