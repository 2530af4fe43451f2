package api

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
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
	if i.Usable(msOf(s.now())) != nil || !actorOf(r).MayReadCodesOf(i.By) {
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

func (s *phoneRoutes) listPersonalCodes(r *http.Request, id fusion.ID) (page[wire.PersonalCode], error) {
	rows, err := view(s, func(v *state.View) (rows []wire.PersonalCode, _ error) {
		i, err := s.codes.PersonalInvitation(v, actorOf(r), id)
		for _, n := range i.People {
			row, _ := s.codes.OfPerson(v, actorOf(r), i, n) // the row names the refusal
			rows = append(rows, row)
		}
		return rows, err
	})
	return pageOf(rows), err
}

// Texters returns this node's gateways for short texts.
type Texters func() []notify.Texter

func (s *phoneRoutes) textPersonalCode(r *http.Request, id fusion.ID, q wire.CodeTextRequest) (empty, error) {
	pages, _ := phonePages(r.Host, s.nodes.list(), s.nodes.pageOrigins())
	s.trustFor(pages) // puts them in the invitation's order
	if q.Page < 0 || q.Page >= len(pages) {
		return empty{}, bad("bad_query", "page is an index of the invitation's pages")
	}
	text := notify.Text{Purpose: notify.ForInvitation}
	to, err := view(s, func(v *state.View) (state.Contact, error) {
		i, err1 := s.codes.PersonalInvitation(v, actorOf(r), id)
		row, err2 := s.codes.OfPerson(v, actorOf(r), i, q.Unit)
		site, err3 := v.Site()
		to, err4 := v.Contact(v.CurrentNumber(q.Unit))
		// "<name>: <site> invites you to its radio. For you alone; don't forward it. Open it in a browser"
		text.Parts = map[string]string{"name": row.Name, "site": site.Name, "code": row.Code}
		text.Text = fmt.Sprintf("%s：%s邀请您使用手机对讲，仅限本人，请勿转发。请用浏览器打开 %s/m#%s",
			row.Name, site.Name, pages[q.Page], row.Code)
		return to, cmp.Or(err1, err2, err3, err4)
	})
	if err == nil {
		err = s.texts.Send(r.Context(), to, text)
	}
	if err == nil {
		s.audit.Action(actorOf(r), "phone.text", q.Unit.String(), "")
	}
	return empty{}, err
}

// maxPhonePages limits the addresses among which people choose.
const maxPhonePages = 8

// phonePages lists the site's addresses that a phone may reach, the most suitable first. local says that phones
// can hardly reach any: the site announces only this machine's own addresses or its short name.
func phonePages(requestHost string, nodes []wire.NodeInfo, pages []string) (list []string, local bool) {
	announced := func(page string) bool {
		return slices.ContainsFunc(nodes, func(n wire.NodeInfo) bool { return n.URL == page })
	}
	// Lower is better. The kind of host weighs most, then being the request's own host, then being announced.
	rank := func(page string) int {
		kind := kindOfHost(page)
		r := 4 * int(kind)
		if !announced(page) {
			r++
		}
		if !strings.EqualFold(strings.TrimPrefix(page, "https://"), requestHost) {
			r += 2
		}
		return r
	}
	list = slices.DeleteFunc(slices.Clone(pages), func(page string) bool { return !strings.HasPrefix(page, "https://") })
	slices.SortStableFunc(list, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	// Drop loopback addresses, unless there are no others.
	if i := slices.IndexFunc(list, func(page string) bool { return kindOfHost(page) == loopbackHost }); i > 0 {
		list = list[:i]
	}
	local = len(list) == 0 || kindOfHost(list[0]) >= machineName // even the best is a short name or loopback
	return list[:min(len(list), maxPhonePages)], local
}

// hostKind says how likely a phone finds a host; the best comes first.
type hostKind int

const (
	fullName     hostKind = iota // guantong.example: one name may serve for all nodes
	ipAddress                    // 192.0.2.10
	machineName                  // server-1: only some networks know it
	loopbackHost                 // localhost: only this machine itself
)

func kindOfHost(page string) hostKind {
	u, err := url.Parse(page)
	if err != nil {
		return loopbackHost
	}
	host := u.Hostname()
	if ip, err := netip.ParseAddr(host); err == nil {
		if ip.IsLoopback() || ip.IsUnspecified() || ip.IsLinkLocalUnicast() {
			return loopbackHost
		}
		return ipAddress
	}
	switch {
	case host == "localhost" || strings.HasSuffix(host, ".localhost") || host == "" || net.ParseIP(host) != nil:
		return loopbackHost
	case !strings.Contains(host, ".") || strings.HasSuffix(host, ".local") || strings.HasSuffix(host, ".localdomain") || strings.HasSuffix(host, ".internal"):
		return machineName
	}
	return fullName
}

// trustFor moves the links that phones trust already to the front. It returns what a phone must install before
// it opens the first link, or nil.
func (s *phoneRoutes) trustFor(links []string) *wire.SiteTrust {
	if s.trustByLink == nil || len(links) == 0 {
		return s.trust
	}
	var trusted, others []string
	for _, link := range links {
		if s.trustByLink(link) == nil {
			trusted = append(trusted, link)
		} else {
			others = append(others, link)
		}
	}
	copy(links, slices.Concat(trusted, others))
	return s.trustByLink(links[0])
}
