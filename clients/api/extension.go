package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// extensionRoutes serves the accounts of telephones.
type extensionRoutes struct {
	base
	extensions    *account.Extensions
	registrations func() []wire.Registration
}

func (s *extensionRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /extensions", handler: listOf(s, (*state.View).Extensions, nil, extensionRow),
				right: identity.AdminObjects, query: "limit cursor q",
				summary: "All telephone accounts. Use `limit` and `cursor` for pages, and `q` to search names and " +
					"numbers."},
			{pattern: "PUT /extensions/{n}", handler: withNumberBody(s.putExtension), right: identity.AdminObjects,
				summary: "Create or change a telephone account. If the server has made a password, the reply shows " +
					"it once."},
			{pattern: "DELETE /extensions/{n}", handler: s.deleteNumbered(command.ExtensionDelete),
				right: identity.AdminObjects, query: "revision",
				summary: "Delete a telephone account."},
			{pattern: "GET /registrations", handler: answer(s.listRegistrations), right: identity.AdminObjects,
				summary: "The telephones that are registered at any node, and the registrations that failed in the " +
					"last day."},
		},
		events: eventRules{
			"extension": seenBy[state.Extension](holderOf(identity.AdminObjects)).
				deletionSeenBy(holderOf(identity.AdminObjects)),
		},
	}
}

func (s *extensionRoutes) putExtension(r *http.Request, n fusion.Number, q wire.ExtensionPut) (extensionReply, error) {
	if q.Extension.Unit != 0 && q.Extension.Unit != n {
		return extensionReply{}, bad("key_mismatch", "the address says %s, the body %s", n, q.Extension.Unit)
	}
	q.Extension.Unit = n
	id, err := s.requestID(r)
	if err != nil {
		return extensionReply{}, err
	}
	generated, err := s.extensions.Complete(id, &q)
	if err != nil {
		return extensionReply{}, err
	}
	change, err := s.extensions.Change(q)
	if err != nil {
		return extensionReply{}, err
	}
	if err := s.commit.Propose(r.Context(), actorOf(r), id, command.ExtensionSet, change); err != nil {
		return extensionReply{}, err
	}
	e, err := view(s, func(v *state.View) (state.Extension, error) { return v.Extension(n) })
	if err != nil {
		return extensionReply{}, err
	}
	return extensionReply{Extension: e, Password: generated}, nil
}

// extensionReply is the extension alone, unless the server has made a password.
type extensionReply wire.ExtensionPut

func (extensionReply) forms() []any { return []any{state.Extension{}, wire.ExtensionPut{}} }

func (x extensionReply) form() any {
	if x.Password == "" {
		return x.Extension
	}
	return wire.ExtensionPut(x)
}

func (s *extensionRoutes) listRegistrations(_ *http.Request) (page[wire.Registration], error) {
	return pageOf(s.registrations()), nil
}
