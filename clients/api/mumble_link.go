package api

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// addMumbleDevice makes a device and its link. The secret depends on the request's ID and its caller, so a
// repeated request gets the same one, and nobody else does.
func (s *mumbleRoutes) addMumbleDevice(
	r *http.Request, request fusion.ID, q wire.MumbleRequest,
) (wire.MumbleLink, error) {
	c := actorOf(r)
	users, err := s.apps.Owners(c, q.Unit)
	switch {
	case err != nil:
	case s.mumbleAddress == nil:
		err = fusion.E(fusion.Conflict, "mumble_off", "this node serves no Mumble apps; set mumble.listen")
	case len(users) == 0:
		err = fusion.E(fusion.NotFound, "user_unknown", "unit %s has no user; add one first", q.Unit)
	case !s.phoneQuota.Allow(users[0].Name + "/mumble"):
		err = fusion.E(fusion.Busy, "too_many_requests", "this user has got too many links; wait %s", dispatch.PhoneEvery)
	}
	if err != nil {
		return wire.MumbleLink{}, err
	}
	id := request.Derive("mumble/" + c.User.Name + "/" + c.Phone.String() + "/" + users[0].Name)
	secret, hash, err := s.apps.NewSecret(id)
	if err != nil {
		return wire.MumbleLink{}, err
	}
	d := state.MumbleDevice{Name: cmp.Or(strings.TrimSpace(q.Name), "Mumble"), User: users[0].Name,
		Phone: c.Phone, Hash: hash}
	if err := s.commit.Propose(r.Context(), c, id, command.MumbleAdd, d); err != nil {
		return wire.MumbleLink{}, err
	}
	if _, err := s.apps.Mumble(id); err != nil { // the request is a repetition, and its device was revoked
		return wire.MumbleLink{}, err
	}
	return s.mumbleLinks.link(r, id, users[0].Unit.String(), secret), nil
}

// mumbleLinks makes the links by which Mumble apps connect.
type mumbleLinks struct {
	nodes         *siteNodes
	mumbleAddress *MumbleAddress
}

func (m *mumbleLinks) link(r *http.Request, id fusion.ID, user, secret string) wire.MumbleLink {
	link := url.URL{Scheme: "mumble", User: url.UserPassword(user, secret), Host: m.host(r), Path: "/",
		RawQuery: "version=1.2.0"}
	return wire.MumbleLink{ID: id, Link: link.String(), Address: link.Host, User: user, Secret: secret,
		TLSOnly: m.mumbleAddress.TLSOnly, Fingerprint: m.mumbleAddress.Fingerprint(link.Hostname())}
}

// host returns the host and port for a link. A phone has proved that it reaches the request's host.
func (m *mumbleLinks) host(r *http.Request) string {
	page := url.URL{Host: r.Host}
	if pages, local := phonePages(r.Host, m.nodes.list(), m.nodes.pageOrigins()); !local && !actorOf(r).OnPhone() {
		page.Host = strings.TrimPrefix(pages[0], "https://")
	}
	return cmp.Or(m.mumbleAddress.Announce, net.JoinHostPort(page.Hostname(), strconv.Itoa(int(m.mumbleAddress.Port))))
}
