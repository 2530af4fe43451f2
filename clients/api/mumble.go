package api

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// MumbleAddress says how apps reach the Mumble gateway.
type MumbleAddress struct {
	Announce    string // host:port; empty: the host of the phones' page, with Port
	Port        uint16
	TLSOnly     bool
	Fingerprint func(host string) string
}

// mumbleRoutes enrols Mumble apps.
type mumbleRoutes struct {
	base
	apps          *enrolment.Apps
	phoneQuota    *dispatch.PhoneQuota
	mumbleLinks   *mumbleLinks
	mumbleAddress *MumbleAddress
}

func (s *mumbleRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /mumble/devices", handler: answer(s.listMumbleDevices), query: "unit",
				summary: "Your Mumble apps, or with `admin_users` those of a unit."},
			{pattern: "POST /mumble/devices", handler: withKey(s, s.addMumbleDevice), limit: 1 << 10,
				summary: "Make the link for a Mumble app: your own, or with `admin_users` a unit's. An enrolled " +
					"phone's new link replaces its last one, and ends with the phone."},
			{pattern: "DELETE /mumble/devices/{id}",
				handler: withID(asRequest1(s, noReply2(s.apps.RevokeMumble))),
				summary: "Revoke a Mumble app's link. The app is disconnected at once."},
		},
		events: eventRules{
			"mumble_device": seenIfActor(enrolment.ManagesMumbleDevice).deletionSeenBy(holderOf(identity.AdminUsers)),
		},
	}
}

func (s *mumbleRoutes) listMumbleDevices(r *http.Request) (wire.MumbleDevices, error) {
	q, c := query{r: r}, actorOf(r)
	users, err := s.apps.Owners(c, q.number(s, "unit"))
	if err := cmp.Or(q.err, err); err != nil {
		return wire.MumbleDevices{}, err
	}
	list, err := view(s, func(v *state.View) ([]wire.MumbleDeviceInfo, error) {
		return s.apps.ListMumble(v, users)
	})
	for i, d := range list {
		list[i].ThisPhone = c.OnPhone() && d.Phone == c.Phone
	}
	return wire.MumbleDevices{Enabled: s.mumbleAddress != nil && len(users) > 0, Items: list}, err
}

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
