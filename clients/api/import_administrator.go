package api

import (
	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// newImport prepares the import of a list in a caller's name.
func (s *importRoutes) newImport(c *dispatch.Actor, id fusion.ID, list *roster.List) roster.Import {
	return roster.Import{
		Server: roster.Server{
			Record: s.record, Machine: s.machine, Emergency: s.lines().Emergency, Classes: s.lines().Classes,
			Password: s.importRules.Password, Hash: s.hasher.HashMade, Fault: wireFault, Mask: s.masks.ShownNumber,
		},
		ID: id, List: list,
		Administrator: func(v *state.View) (roster.Administrator, error) { return s.administratorNow(v, c) },
	}
}

// administrator is a caller as a roster.Administrator.
type administrator struct {
	routes *importRoutes
	caller *dispatch.Actor
}

// administratorNow gives the caller with its user's present rights.
func (s *importRoutes) administratorNow(v *state.View, c *dispatch.Actor) (administrator, error) {
	current := *c
	var err error
	current.User, current.Unit, err = dispatch.AccountOf(v, c.User.Name)
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return administrator{}, err
	}
	current.Rights = identity.RightsOf(current.User.Roles)
	if err != nil || current.User.Disabled || current.Unit.Revoked {
		current.Rights = nil
	}
	return administrator{s, &current}, mayImport(&current)
}

func (a administrator) May(r identity.Right) bool   { return a.caller.May(r) }
func (a administrator) Need(r identity.Right) error { return a.caller.Need(r) }

func (a administrator) MayGiveRoles(u state.User, site state.Site) error {
	return account.CheckOwnRoles(a.caller, u, site)
}

func (a administrator) Command(id fusion.ID, t command.Type, payload any) (command.Command, error) {
	return a.routes.commit.Command(a.caller, id, t, payload)
}
