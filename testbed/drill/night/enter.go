package night

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// parts returns two divisions within a site's own. The night's warnings are for the first, and so also for the people
// without a division. None concerns the second; a code outside the site wouldn't do, since it counts as mistyped.
func (s *place) parts() (warned string, unwarned warning.Division) {
	prefix := s.code + "2"
	if len(s.code) == len("331100") && strings.HasSuffix(s.code, "00") { // a city or a province
		prefix = s.code[:4]
	}
	return prefix + "98", state.DivisionOf(prefix + "99")
}

// administer sends a request as a site's administrator.
func (n *night) administer(s *place, method, path string, body, answer any) error {
	id := sdk.NewID()
	return n.retry(func() error { return s.node.Admin().CallAs(n.ctx, id, method, path, body, answer) })
}

// atEachSite does something at all sites at once.
func (n *night) atEachSite(f func(*place) error) error {
	var all errgroup.Group
	for _, s := range n.places {
		all.Go(func() error {
			if err := f(s); err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			return nil
		})
	}
	return all.Wait()
}

// enterPeople fills the address books and the groups.
func (n *night) enterPeople() error {
	ctx, cancel := context.WithTimeout(n.ctx, setUpLimit)
	defer cancel()
	n.Say("the sites are linked")
	if err := errors.Join(n.atEachSite(n.enterSite), n.putGroup(n.county(), n.shared)); err != nil {
		return err
	}
	var others []fusion.Site
	for _, s := range n.places {
		if s != n.county() {
			others = append(others, s.number)
		}
	}
	if err := n.sites.Share(ctx, n.shared.number, others); err != nil {
		return err
	}
	return n.atEachSite(func(s *place) error { return n.putMembers(s, n.shared) })
}

func (n *night) enterSite(s *place) error {
	// A new site's default units belong to no person of the drill, so warnings must leave them out.
	units, err := peer.List[state.Unit](n.ctx, s.node.Admin(), "/units")
	_, unwarned := s.parts()
	for _, u := range units {
		err = errors.Join(err, n.putContact(s, state.Contact{Unit: u.Number, Division: unwarned}))
	}
	people := append(s.present(), s.withRole(dispatcher))
	for _, p := range people {
		if p.role != guest { // the guest's unit is made by enrolGuest
			err = errors.Join(err, n.enterPerson(p))
		}
	}
	err = errors.Join(err, n.putGroup(s, s.everybody), n.putGroup(s, s.patrol), n.enrolGuest(s))
	for _, p := range people {
		err = errors.Join(err, n.putContact(s, p.contact()))
	}
	return errors.Join(err, n.putMembers(s, s.everybody), n.putMembers(s, s.patrol))
}

// enrolGuest invites the patrol as a team, and lets somebody whom the site doesn't know use the code.
func (n *night) enrolGuest(s *place) error {
	var invitation wire.PhoneInvitation
	request := wire.PhoneInvitationRequest{Groups: []fusion.Number{s.patrol.number}}
	if err := n.administer(s, http.MethodPost, "/phones/invitations", request, &invitation); err != nil {
		return err
	}
	p, id := s.withRole(guest), sdk.NewID()
	if err := p.makeClient(); err != nil {
		return err
	}
	err := n.retry(func() (err error) {
		p.enrolment, err = p.client.EnrolPhone(n.ctx, id, wire.PhoneRequest{Code: invitation.Code, Name: p.name})
		return err
	})
	s.invitation, p.unit = invitation.ID, p.enrolment.Unit
	if err != nil {
		return err
	}
	var units struct{ Items []state.Unit }
	err = n.administer(s, http.MethodGet, "/units?q="+p.unit.String(), nil, &units)
	for _, u := range units.Items {
		if u.Number == p.unit {
			p.name = u.Label() // an earlier release doesn't mark it
		}
	}
	return err
}

func (n *night) enterPerson(p *person) (err error) {
	if p.role.hasExtension() {
		p.account, err = federation.AddPhone(n.ctx, p.place.node.Admin(), p.name, p.unit)
		return err
	}
	unit := state.Unit{Number: p.unit, Name: p.name, Kind: state.PersonUnit}
	user := state.User{Name: p.user(), Unit: p.unit, Roles: []fusion.Role{fusion.UnitRole}}
	switch p.role {
	case dispatcher:
		user.Roles[0] = fusion.Dispatcher
	case radios:
		unit.Kind = state.GatewayUnit
	}
	err = n.administer(p.place, http.MethodPut, "/units/"+p.unit.String(), unit, nil)
	needsLogin := p.role.hasPhone() || p.role.hasConsole() || p.role == rescuer
	if err != nil || !needsLogin {
		return err
	}
	var made struct{ Password string }
	err = n.administer(p.place, http.MethodPut, "/users/"+p.user(), map[string]any{"user": user}, &made)
	p.account = peer.Account{User: p.user(), Password: made.Password}
	return err
}

func (p *person) contact() state.Contact {
	c := state.Contact{Unit: p.unit, Duty: p.role.duty()}
	if p.mobile != "" {
		c.Mobiles = []string{p.mobile}
	}
	switch p.role {
	case head:
		c.Deputy = p.place.withRole(deputy).unit
	case dispatcher, radios:
		_, c.Division = p.place.parts()
	}
	return c
}

func (n *night) putContact(s *place, c state.Contact) error {
	return n.administer(s, http.MethodPut, "/contacts/"+c.Unit.String(), c, nil)
}

func (n *night) putGroup(s *place, g *group) error {
	body := state.Group{Number: g.number, Name: g.name, Kind: state.TalkGroup, Priority: 3, Precedence: fusion.Routine}
	return n.administer(s, http.MethodPut, "/groups/"+g.number.String(), body, nil)
}

// putMembers enters a group's members who belong to a site.
func (n *night) putMembers(s *place, g *group) (err error) {
	for _, p := range g.members {
		if p.place == s {
			member := state.Member{Group: g.number, Unit: p.unit, Talk: true}
			err = errors.Join(err, n.administer(s, http.MethodPut, memberPath(g, p), member, nil))
		}
	}
	return err
}

func memberPath(g *group, p *person) string {
	return fmt.Sprintf("/groups/%s/members/%s", g.number, p.unit)
}

// connectDevices switches on everything but the browsers.
func (n *night) connectDevices() error {
	err := n.atEachSite(func(s *place) (err error) {
		for _, p := range s.people {
			switch {
			case p.role.hasExtension():
				err = n.connectTelephone(p)
			case p.role == rescuer:
				err = n.connectMumble(p)
			case p.role == radios:
				err = n.connectRadios(p)
			case p.role.hasConsole(), p.role.hasPhone() && p.role != volunteer: // the volunteer's phone is a browser
				err = n.connectClient(p)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
		}
		return nil
	})
	n.Say("%d people at %d sites are ready", len(n.people), len(n.places))
	return err
}
