package apply

import (
	"bytes"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// SiteSubject declares this site's own settings, such as its number, name and running exercise.
func SiteSubject() Subject {
	return Subject{
		Commands: Commands{
			command.SiteSet: OnCommand[state.Site]{
				Run: (*Change).setSite, Audit: "site.set", Class: Housekeeping,
				Reserve: reserveIf(func(s state.Site) bool { return s.Exercise == "" }), // it may end an exercise
				UsesNew: func(s state.Site) bool { return s.OneAdmin },
			},
			command.SiteRecover: OnCommand[state.Recovery]{
				Run: (*Change).recoverSite, Audit: "site.recover", Class: Housekeeping,
			},
		},
		Events: Events{"site": EventOf[state.Site]},
	}
}

// Self returns this site's settings.
func (c *Change) Self() state.Site { s, _ := c.ownSite.Get(c, table.Site.Key()); return s }

// setSite sets up or changes the site. The number and the incarnation can't change here; only recovery makes
// a new incarnation. Trial and OneAdmin can be allowed at the first set-up only, and can be withdrawn later.
func (c *Change) setSite(s state.Site) error {
	c.Target = "site"
	if !s.Number.Valid() {
		return refuse.Bad("bad_site", "a site's number is 1 to %d", fusion.MaxSite)
	}
	if err := state.CheckName("site's name", s.Name); err != nil {
		return err
	}
	if err := state.CheckName("realm", s.Realm); err != nil {
		return err
	}
	if err := state.CheckLabel("exercise", s.Exercise); err != nil {
		return err
	}
	old, there := kv.Get[state.Site](c, table.Site.Key())
	if there {
		if err := c.checkSiteChange(old, s); err != nil {
			return err
		}
	}
	if err := c.followMark(old.Exercise, s.Exercise); err != nil { // begins or ends an exercise
		return err
	}
	c.Save(table.Site.Key(), s)
	if there && old.Name != s.Name {
		c.tellSite(nil) // to all enrolled sites
		c.emitNameplate()
	}
	c.Emit("site", strconv.Itoa(int(s.Number)), s)
	return nil
}

func (c *Change) checkSiteChange(old, s state.Site) error {
	switch {
	case s.Number != old.Number:
		return refuse.Conflict("site_number_fixed", "the site's number is %d for ever", old.Number)
	case s.Incarnation != old.Incarnation:
		return refuse.Conflict("incarnation_fixed", "only recovery makes a new incarnation")
	case s.Realm != old.Realm && kv.Any(c, table.Extension.Key()):
		return refuse.Conflict("realm_fixed", "the extensions' passwords are bound to the realm %q", old.Realm)
	case s.Trial && !old.Trial:
		return fusion.E(fusion.NotAllowed, "trial_over", "a site that is no trial does not become one")
	case s.OneAdmin && !old.OneAdmin:
		return refuse.Bad("roles_exclude", "a site with three administrators keeps them apart")
	}
	if s.Trial || s.OneAdmin || !(old.Trial || old.OneAdmin) {
		return nil
	}
	// From now on no user may hold several administrator roles.
	for _, u := range kv.List[state.User](c, table.User.Key()) {
		if err := checkSeparation(u); err != nil {
			return err
		}
	}
	return nil
}

// NameplateSubject declares the site's emblem. Clients get it together with the site's name, as the nameplate.
func NameplateSubject() Subject {
	return Subject{
		Commands: Commands{
			command.EmblemSet: OnCommand[state.Emblem]{Run: (*Change).setEmblem, Audit: "site.emblem"},
		},
		Events: Events{"nameplate": EventOf[state.Nameplate]},
	}
}

func (c *Change) setEmblem(e state.Emblem) error {
	const signature = "\x89PNG\r\n\x1a\n"
	c.Target = "site"
	switch {
	case len(e.PNG) == 0:
		c.Delete(table.Emblem.Key())
	case len(e.PNG) > state.MaxEmblem || !bytes.HasPrefix(e.PNG, []byte(signature)):
		return refuse.Bad("bad_emblem", "an emblem is a PNG of at most %d octets", state.MaxEmblem)
	default:
		c.Save(table.Emblem.Key(), e)
	}
	c.emitNameplate()
	return nil
}

func (c *Change) emitNameplate() {
	if c.Follows(NameplateHasEvents) {
		c.Emit("nameplate", "site", state.NameplateOf(c))
	}
}
