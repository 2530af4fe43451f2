package imports

import (
	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Allowed fails unless the caller may import some part of a list.
func Allowed(c *dispatch.Actor) error {
	if !c.May(identity.AdminObjects) && !c.May(identity.AdminUsers) {
		return dispatch.Lacks(identity.AdminObjects)
	}
	return nil
}

// newImport prepares the import of a list in a caller's name.
func (s *Service) newImport(c *dispatch.Actor, id fusion.ID, list *roster.List) roster.Import {
	return roster.Import{
		Server: s.Server(), ID: id, List: list,
		Administrator: func(v *state.View) (roster.Administrator, error) { return s.administratorNow(v, c) },
	}
}

// administrator is a caller as a roster.Administrator.
type administrator struct {
	service *Service
	caller  *dispatch.Actor
}

// administratorNow gives the caller with its user's present rights. An API key gains none by that.
func (s *Service) administratorNow(v *state.View, c *dispatch.Actor) (administrator, error) {
	current := *c
	var err error
	current.User, current.Unit, err = dispatch.AccountOf(v, c.User.Name)
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return administrator{}, err
	}
	if current.Rights = identity.RightsOf(current.User.Roles); c.ByKey {
		current.Rights = current.Rights.Only(c.Rights.Names())
	}
	if err != nil || current.User.Disabled || current.Unit.Revoked {
		current.Rights = nil
	}
	return administrator{s, &current}, Allowed(&current)
}

func (a administrator) May(r identity.Right) bool { return a.caller.May(r) }

func (a administrator) Need(r identity.Right) error { return a.caller.Need(r) }

func (a administrator) MayGiveRoles(u state.User, site state.Site) error {
	return account.CheckOwnRoles(a.caller, u, site)
}

func (a administrator) Command(id fusion.ID, t command.Type, payload any) (command.Command, error) {
	return a.service.Commit.Command(a.caller, id, t, payload)
}
