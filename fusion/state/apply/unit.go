package apply

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// UnitSubject declares units, their extensions (SIP accounts) and their lines in the address book.
func UnitSubject() Subject {
	return Subject{
		Commands: Commands{
			command.UnitSet: OnCommand[state.Unit]{
				Run: described((*Change).SetUnit, unitChanges), Audit: "unit.set",
				Reserve: reserveIf(func(u state.Unit) bool { return u.Revoked }),
			},
			command.UnitDelete: OnCommand[state.NumberKey]{
				Run: (*Change).DeleteUnit, Audit: "unit.delete", Reserve: UseWholeReserve,
			},
			command.ExtensionSet: OnCommand[state.ExtensionChange]{
				Run: described((*Change).setExtension, extensionChanges), Audit: "extension.set",
				Reserve: UseReserveShare, // a new password shuts a telephone out
			},
			command.ExtensionDelete: OnCommand[state.NumberKey]{
				Run: (*Change).DeleteExtension, Audit: "extension.delete", Reserve: UseWholeReserve,
			},
			command.ContactSet: OnCommand[state.Contact]{
				Run: described((*Change).setContact, contactChanges), Audit: "contact.set",
				UsesNew: func(x state.Contact) bool { return len(x.Radios) > 0 },
			},
			command.RadioStun: OnCommand[state.Stun]{
				Run: (*Change).setStun, IsNew: true, Class: FollowUp, Reserve: UseReserveShare,
			},
			command.PersonVet: OnCommand[state.Vetting]{Run: (*Change).vet, Audit: "unit.vet"},
			command.PeopleMerge: OnCommand[state.PeopleMerge]{
				Run: (*Change).mergePeople, Audit: "unit.merge",
			},
			command.NumbersRetire: OnCommand[state.Retiring]{
				Run: (*Change).retireNumbers, IsNew: true, Class: Housekeeping,
			},
			command.UnitsSeen: OnCommand[state.UnitsSeen]{Run: (*Change).seeUnits},
		},
		Events: Events{
			"unit":       EventOf[state.Unit],
			"past_names": EventOf[state.PastNames],
			"extension":  EventOf[state.Extension],
			"contact":    EventOf[state.Contact],
		},
		Ops: Ops{
			op.UnitDefined: OnOp[unitOp]{
				Claim:    unitOp.claim,
				FromSite: (*Change).defineUnit, FromHome: (*Change).defineUnit, Vital: true,
				Brings: RefBy(func(x unitOp) string { return UnitRef(x.Number) }),
			},
			op.UnitsDefined: OnOp[unitsOp]{Thin: op.Later, FromSite: (*Change).defineUnits, Brings: unitsBrought},
		},
		Again: Resenders{
			"unit":  resendNumber((*Change).unitAgain),
			"units": (*Change).unitsAgain,
		},
	}
}

// SetUnit creates or changes one of our units. SelfNamed and Into keep their stored values.
func (c *Change) SetUnit(u state.Unit) error {
	old, _ := kv.Get[state.Unit](c, table.Unit.Of(u.Number))
	u.SelfNamed, u.Into = old.SelfNamed, old.Into
	if u.Into != 0 && !u.Revoked {
		c.Target = u.Number.String()
		return refuse.Conflict("person_merged", "%s was merged into %s", u.Number, u.Into)
	}
	return c.StoreUnit(u)
}

// StoreUnit is SetUnit, but also stores SelfNamed and Into as they are given.
func (c *Change) StoreUnit(u state.Unit) error {
	c.Target = u.Number.String()
	if err := CheckNumberFor(c, u.Number, "unit"); err != nil {
		return err
	}
	if err := u.Check(); err != nil {
		return err
	}
	if !u.Number.Valid() && u.Kind != state.PersonUnit {
		return refuse.Bad("bad_number", "only people are in the address book without a number")
	}
	if err := c.CheckOwnNumber(u.Number); err != nil {
		return err
	}
	old, there := kv.Get[state.Unit](c, table.Unit.Of(u.Number))
	if err := c.CheckRevision(there, old.Revision, u.Revision, "unit"); err != nil {
		return err
	}
	if !there {
		if err := c.checkSuccessor(u); err != nil {
			return err
		}
	}
	if old.Revoked && u.Number.Undialled() && u.Name != old.Name {
		return refuse.Conflict("number_retired", "%s was the ID of %s, whose messages go with it: take another",
			u.Number, old.Name)
	}
	if u.Revoked {
		c.noteRevocation(u.Number)
	}
	lost := c.rolesLostWith(u)
	u.Revision = c.NextSeq()
	c.Save(table.Unit.Of(u.Number), u)
	if err := c.keepAdministrators(lost); err != nil {
		return err
	}
	c.retellUnit(u)
	if c.isOurTerminal(u.Number) && u.Revoked {
		if err := c.cutPeer(state.PeerKey{Site: u.Number.Terminal()}); err != nil {
			return err
		}
		c.Target = u.Number.String()
	}
	c.Emit("unit", u.Number.String(), u)
	c.notePastName(old, u, c.At())
	return nil
}

func (c *Change) DeleteUnit(k state.NumberKey) error {
	c.Target = k.Number.String()
	old, there := kv.Get[state.Unit](c, table.Unit.Of(k.Number))
	if !there {
		return refuse.Missing("unit_unknown", "no unit %s", k.Number)
	}
	if err := c.CheckDeletion(old.Revision, k.Revision, "unit"); err != nil {
		return err
	}
	if err := c.CheckOwnNumber(k.Number); err != nil {
		return err
	}
	if err := c.checkUnitUnused(k.Number); err != nil {
		return err
	}
	for _, m := range kv.Keys(c, table.Membership.Of(k.Number), kv.NoLimit) {
		c.unshareMember(m.LastNumber(), k.Number)
		c.dropMember(m.LastNumber(), k.Number)
	}
	c.Delete(kv.Keys(c, state.FormerGroupsKey(k.Number), kv.NoLimit)...) // the number may go to somebody else
	c.retireNumber(old)
	c.forgetIdentity(old)
	c.tellUnitDeleted(old)
	c.DropFix(k.Number)
	c.Rules.On.UnitDeleted.Run(c, k.Number)
	c.dropContact(k.Number)
	c.Delete(table.Seen.Of(k.Number))
	c.Delete(table.Unit.Of(k.Number))
	c.EmitDeleted("unit", k.Number.String())
	return nil
}

// checkUnitUnused refuses to delete a unit that a user, a telephone account, a field terminal, a position
// or an open alert depends on.
func (c *Change) checkUnitUnused(n fusion.Number) error {
	if kv.Any(c, table.UserOfUnit.Of(n)) {
		return refuse.Conflict("unit_in_use", "a user acts as unit %s", n)
	}
	if HasOpenAlert(c, n) && c.Follows(AlertKeepsItsUnit) {
		return refuse.Conflict("unit_in_alert", "%s has an open alert: clear it first", n)
	}
	if c.isOurTerminal(n) {
		return refuse.Conflict("unit_in_use", "unit %s is a field terminal; cut it out first", n)
	}
	if kv.Has(c, table.Extension.Of(n)) {
		return refuse.Conflict("unit_in_use", "unit %s has an extension", n)
	}
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.DutyPhone == n {
			return refuse.Conflict("unit_in_use", "unit %s is the duty phone of position %s", n, p.Number)
		}
	}
	return nil
}

func (c *Change) setExtension(x state.ExtensionChange) error {
	e := x.Extension
	c.Target = e.Unit.String()
	if err := cmp.Or(c.checkHasNumber(e.Unit), checkDialled(e.Unit)); err != nil {
		return err
	}
	if err := state.CheckLogin(e.Username); err != nil {
		return err
	}
	if err := state.CheckLabel("class of service", e.Class); err != nil {
		return err
	}
	old, there := kv.Get[state.Extension](c, table.Extension.Of(e.Unit))
	if err := c.CheckRevision(there, old.Revision, e.Revision, "extension"); err != nil {
		return err
	}
	if err := c.setExtensionSecret(e.Unit, there, x.Secret); err != nil {
		return err
	}
	if err := c.nameExtension(old, e); err != nil {
		return err
	}
	e.Revision = c.NextSeq()
	c.Save(table.Extension.Of(e.Unit), e)
	c.Emit("extension", e.Unit.String(), e)
	return nil
}

func (c *Change) setExtensionSecret(unit fusion.Number, exists bool, s *state.ExtensionSecret) error {
	if s == nil && !exists {
		return refuse.Bad("secret_missing", "a new extension needs a password")
	}
	if s == nil {
		return nil
	}
	if !hexDigits(s.MD5, 32) || !hexDigits(s.SHA256, 64) {
		return refuse.Bad("bad_secret", "an extension's secret is an MD5 and a SHA-256 digest in hexadecimal")
	}
	s.Unit = unit
	c.Save(table.ExtensionSecret.Of(unit), *s)
	return nil
}

func hexDigits(s string, n int) bool {
	if len(s) != n {
		return false
	}
	return strings.Trim(s, "0123456789abcdef") == ""
}

// nameExtension keeps SIP user names unique.
func (c *Change) nameExtension(old, e state.Extension) error {
	if old.Username == e.Username {
		return nil
	}
	if kv.Has(c, table.ExtensionName.Named(e.Username)) {
		return refuse.Conflict("username_taken", "another extension has the user name %s", e.Username)
	}
	if old.Username != "" {
		c.Delete(table.ExtensionName.Named(old.Username))
	}
	c.Save(table.ExtensionName.Named(e.Username), e.Unit)
	return nil
}

func (c *Change) DeleteExtension(k state.NumberKey) error {
	c.Target = k.Number.String()
	old, there := kv.Get[state.Extension](c, table.Extension.Of(k.Number))
	if !there {
		return refuse.Missing("extension_unknown", "unit %s has no extension", k.Number)
	}
	if err := c.CheckDeletion(old.Revision, k.Revision, "extension"); err != nil {
		return err
	}
	for _, k := range []kv.Key{table.Extension.Of(k.Number), table.ExtensionSecret.Of(k.Number),
		table.ExtensionName.Named(old.Username)} {
		c.Delete(k)
	}
	c.DropDeletedTelephones()
	c.EmitDeleted("extension", k.Number.String())
	return nil
}

// HighestFreeNumber returns 0 if all numbers are taken. Administrators assign numbers upwards, so they are
// least likely to want the highest.
func (c *Change) HighestFreeNumber() fusion.Number {
	self := c.Self().Number
	for local := uint16(fusion.LocalNumbers - 1); local > 0; local-- {
		if n := fusion.NewNumber(self, local); state.KindOf(c, n) == "" && !kv.Has(c, state.FormerOwnerKey(n)) {
			return n
		}
	}
	return 0
}

// seeUnits stores when units were last online. It makes no events: consoles get presence live, and read this
// when they show it. Deleted units are skipped, so that they don't hold up the others.
func (c *Change) seeUnits(x state.UnitsSeen) error {
	if len(x.Units) == 0 || len(x.Units) > state.MaxSeen {
		return refuse.Bad("bad_seen", "1 to %d units at once", state.MaxSeen)
	}
	for _, s := range x.Units {
		if s.At <= 0 || !state.Printable(s.Via, 32) {
			return refuse.Bad("bad_seen", "unit %s was seen at no time, or by no way", s.Unit)
		}
		if kv.Has(c, table.Unit.Of(s.Unit)) {
			c.Save(table.Seen.Of(s.Unit), s)
		}
	}
	return nil
}

// retireNumber notes that a deleted unit's number was in use, and whose it was if messages or lists may refer to it.
func (c *Change) retireNumber(u state.Unit) {
	c.Set(table.Retired.Of(u.Number), kv.Present)
	hasPast := u.Number.Undialled() || kv.Has(c, table.Seen.Of(u.Number)) || kv.Any(c, table.Mailbox.Of(u.Number))
	mayBeListed := kv.Any(c, table.RollCall.Key()) || kv.Any(c, table.NoticeTime.Key()) // searching all lists would take long
	if u.Kind == state.PersonUnit && (hasPast || mayBeListed) {
		c.Save(state.FormerOwnerKey(u.Number), u.Name)
	} else {
		c.DropPastNames(u.Number) // the number may go to somebody else
	}
}

// checkSuccessor refuses a new unit that would inherit somebody else's past. A mistaken deletion can be undone.
func (c *Change) checkSuccessor(u state.Unit) error {
	if name, there := kv.Get[string](c, state.FormerOwnerKey(u.Number)); there && name != u.Name {
		return refuse.Conflict("number_retired", "%s was the number of %s, whose messages go with it: take another",
			u.Number, name)
	}
	return nil
}

// skippedIDs is how many undialled IDs a restored site leaves out, since it may have given them away after its backup.
const skippedIDs = state.MaxMembers

// checkDialled refuses a person without a number, for a device that needs one.
func checkDialled(n fusion.Number) error {
	if n.Undialled() {
		return refuse.Conflict("number_missing", "this person has no dialled number: give them one first")
	}
	return nil
}

// retireNumbers keeps new people from getting the numbers of a former server's units.
func (c *Change) retireNumbers(x state.Retiring) error {
	if len(x.Numbers) > state.MaxRetiring {
		return refuse.Bad("bad_payload", "at most %d numbers are retired at once", state.MaxRetiring)
	}
	for _, n := range x.Numbers {
		if n.Addressable() && n.Site() == c.Self().Number && state.KindOf(c, n) == "" {
			c.Set(table.Retired.Of(n), kv.Present)
		}
	}
	return nil
}
