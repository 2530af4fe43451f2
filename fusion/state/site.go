package state

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// siteSubject declares this site.
func siteSubject() subject {
	return subject{
		commands: commands{
			command.SiteSet: onCommand[Site]{
				run: (*change).setSite, audit: "site.set", class: Housekeeping,
				reserve: reserveIf(func(s Site) bool { return s.Exercise == "" }), // it may end an exercise
			},
			command.SiteRecover: onCommand[Recovery]{
				run: (*change).recoverSite, audit: "site.recover", class: Housekeeping,
			},
		},
		events: events{"site": eventOf[Site]},
	}
}

// setSite sets up or changes the site. The number and the incarnation can't change here; only recovery makes
// a new incarnation. Trial can be allowed at the first set-up only, and can be withdrawn later.
func (c *change) setSite(s Site) error {
	c.target = "site"
	if !s.Number.Valid() {
		return bad("bad_site", "a site's number is 1 to %d", fusion.MaxSite)
	}
	if err := checkName("site's name", s.Name); err != nil {
		return err
	}
	if err := checkName("realm", s.Realm); err != nil {
		return err
	}
	if err := checkLabel("exercise", s.Exercise); err != nil {
		return err
	}
	old, there := kv.Get[Site](c, tSite.Key())
	if there {
		if err := c.checkSiteChange(old, s); err != nil {
			return err
		}
	}
	if err := c.followMark(old.Exercise, s.Exercise); err != nil { // begins or ends an exercise
		return err
	}
	c.Save(tSite.Key(), s)
	if there && old.Name != s.Name {
		c.tellSite(nil) // to all enrolled sites
		c.emitNameplate()
	}
	c.emit("site", strconv.Itoa(int(s.Number)), s)
	return nil
}

func (c *change) checkSiteChange(old, s Site) error {
	switch {
	case s.Number != old.Number:
		return conflict("site_number_fixed", "the site's number is %d for ever", old.Number)
	case s.Incarnation != old.Incarnation:
		return conflict("incarnation_fixed", "only recovery makes a new incarnation")
	case s.Realm != old.Realm && kv.Any(c, tExtension.Key()):
		return conflict("realm_fixed", "the extensions' passwords are bound to the realm %q", old.Realm)
	case s.Trial && !old.Trial:
		return fusion.E(fusion.NotAllowed, "trial_over", "a site that is no trial does not become one")
	}
	if s.Trial || !old.Trial {
		return nil
	}
	// The trial ends, so no user may hold several administrator roles any more.
	for _, u := range kv.List[User](c, tUser.Key()) {
		if err := checkSeparation(u); err != nil {
			return err
		}
	}
	return nil
}
