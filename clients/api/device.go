package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/quota"
)

// deviceRoutes serves people's devices and their batteries.
type deviceRoutes struct {
	base
	batteryReports  *quota.Rate
	connectedPhones *gossip.Phones
	devices         *enrolment.Devices
}

func (s *deviceRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /units/{n}/devices", handler: withNumber(s.listDevices),
				summary: "A person's devices at this site, online or not, with the battery if it is known. For " +
					"dispatchers, the system administrator, and that person."},
			{pattern: "PUT /me/battery", handler: withReader(s.putBattery), limit: 1 << 10,
				summary: "Report this enrolled phone's battery, on average at most every 10 s. It isn't recorded."},
		},
	}
}

// Limits of one phone's reports of its battery, which go to all nodes.
const (
	batteryRate  = 0.1 // a second
	batteryBurst = 10
)

func (s *deviceRoutes) putBattery(r *http.Request, read bodyReader[wire.BatteryRequest]) (empty, error) {
	q := wire.BatteryRequest{Battery: -1} // a missing value must not look like an empty battery
	if err := read(&q); err != nil {
		return empty{}, err
	}
	c := actorOf(r)
	if !c.OnPhone() || q.Battery < 0 || q.Battery > 100 {
		return empty{}, bad("bad_battery", "only an enrolled phone reports its battery, as 0 to 100 percent")
	}
	if !s.batteryReports.Allow(c.Phone.String()) {
		return empty{}, fusion.E(fusion.Busy, "too_many_requests", "this phone reports its battery too often")
	}
	s.connectedPhones.SetBattery(c.Phone,
		gossip.Battery{Percent: q.Battery, Charging: q.Charging, At: s.now().UnixMilli()})
	return empty{}, nil
}

func (s *deviceRoutes) listDevices(r *http.Request, n fusion.Number) (page[wire.Device], error) {
	return listOfUnit(s, r, n, s.devices.Of)
}
