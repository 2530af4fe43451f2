package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// An invitation is for one existing user or, if its User is empty, for a team. Its code works until Ends.
// Phones that enrol with it stay enrolled for Lasts; 0 means until they are revoked.

// mayInvite reports whether the caller may make or end an invitation. Users are invited by callers who
// manage users, teams by callers who may make temporary groups, and people in the address book by both.
func mayInvite(c *dispatch.Actor, i state.PhoneInvitation) bool {
	return c.May(enrolment.RightToInvite(c, i))
}

func (s *phoneRoutes) invitePhones(r *http.Request, q wire.PhoneInvitationRequest) (wire.PhoneInvitation, error) {
	i, err := s.invitations.Compose(q)
	if err != nil {
		return wire.PhoneInvitation{}, err
	}
	if err := actorOf(r).Need(enrolment.RightToInvite(actorOf(r), i)); err != nil {
		return wire.PhoneInvitation{}, err
	}
	if u, _, _, _ := s.credentials.Lookup(i.User); s.loginRules.SeparateAdmins && dispatch.OnlyAdministers(u) {
		return wire.PhoneInvitation{}, dispatch.ErrSeparate
	}
	id, err := s.requestID(r)
	if err != nil {
		return wire.PhoneInvitation{}, err
	}
	code, err := s.codes.OfInvitation(id)
	if err != nil {
		return wire.PhoneInvitation{}, err
	}
	x := state.PhoneInviting{Invitation: i, Code: enrolment.HashOfCode(code)}
	if err := s.commit.Propose(r.Context(), actorOf(r), id, command.PhoneInvite, x); err != nil {
		return wire.PhoneInvitation{}, err
	}
	return view(s, func(v *state.View) (wire.PhoneInvitation, error) {
		made, err := v.PhoneInvitation(x.Code)
		if err != nil {
			return wire.PhoneInvitation{}, err
		}
		return s.withLinks(r, v, made)
	})
}

// withLinks adds the code and its links to an invitation with which phones can still enrol.
func (s *phoneRoutes) withLinks(r *http.Request, v *state.View, i state.PhoneInvitation) (wire.PhoneInvitation, error) {
	out := wire.PhoneInvitation{PhoneInvitation: i}
	if i.Usable(msOf(s.now())) != nil || actorOf(r).Unapproved {
		return out, nil
	}
	code, err := s.codes.OfInvitation(i.ID)
	if err != nil {
		return out, err
	}
	// A node that has lost the site's secret makes another code, which opens nothing.
	if known, err := v.PhoneInvitation(enrolment.HashOfCode(code)); err != nil || known.ID != i.ID {
		return out, nil
	}
	pages, local := phonePages(r.Host, s.nodes.list(), s.nodes.pageOrigins())
	out.Local, out.Trust = local, s.trustFor(pages)
	for _, page := range pages {
		if len(i.People) > 0 {
			out.Pages = append(out.Pages, page+"/m")
		} else {
			out.Links = append(out.Links, page+"/m#"+code)
		}
	}
	if len(i.People) == 0 {
		out.Code = code
	}
	return out, nil
}

func (s *phoneRoutes) listPhoneInvitations(r *http.Request) (page[wire.PhoneInvitation], error) {
	c := actorOf(r)
	list, err := view(s, func(v *state.View) (out []wire.PhoneInvitation, err error) {
		all, err := v.PhoneInvitations()
		for _, i := range dispatch.Filter(all, func(i state.PhoneInvitation) bool { return mayInvite(c, i) }) {
			shown, err := s.withLinks(r, v, i)
			if err != nil {
				return nil, err
			}
			out = append(out, shown)
		}
		return out, err
	})
	return pageOf(list), err
}

// phoneRow sorts the newest phone first.
func phoneRow(p state.EnrolledPhone) entry {
	return entry{newestFirst(p.At, p.ID), p.Name + " " + p.User + " " + p.Unit.String()}
}
