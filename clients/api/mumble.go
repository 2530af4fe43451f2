package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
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
