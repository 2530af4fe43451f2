package gb28181

import (
	"testing"

	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// Positions as devices send them: by the standard of 2016, by that of 2022 (an IP camera's own NOTIFY), and
// documents without one.
func TestPositionsOfEachFormat(t *testing.T) {
	const other = "34020000001320000002"
	x := newFixture(t, Config{Devices: []Device{{ID: deviceID, Unit: 10801}, {ID: other, Unit: 10802}}})
	x.device.cameras[other] = newCamera(x.device, other)
	list := func(items string) string {
		return `<?xml version="1.0" encoding="GB18030"?>
<Notify>
<CmdType>MobilePosition</CmdType>
<SN>166925</SN>
<DeviceID>` + deviceID + `</DeviceID>
<Time>2026-08-01T07:59:30</Time>
<SumNum>1</SumNum>
<DeviceList Num="1">
` + items + `</DeviceList>
</Notify>`
	}
	item := func(id, at, lon, lat string) string {
		return "<Item>\n<DeviceID>" + id + "</DeviceID>\n<CaptureTime>" + at + "</CaptureTime>\n<Longitude>" + lon + "</Longitude>\n<Latitude>" + lat + "</Latitude>\n<Speed>0.0</Speed>\n<Direction>0.0</Direction>\n<Altitude>0</Altitude>\n<Height>0</Height>\n</Item>\n"
	}
	for _, c := range []struct {
		name, text, wantFix, wantOtherFix string
		bad                               uint64
	}{
		{"2016", "<Notify><CmdType>MobilePosition</CmdType><SN>1</SN><DeviceID>" + deviceID + "</DeviceID><Time>2026-08-01T07:59:50</Time><Longitude>121.44</Longitude><Latitude>31.2</Latitude></Notify>", "31.200000 121.440000 07:59:50", "", 0},
		{"2022", list(item(deviceID, "2026-08-01T07:59:23", "121.448204", "31.204613")), "31.204613 121.448204 07:59:23", "", 0},
		{"of several devices, the newest last", list(item(deviceID, "2026-08-01T07:59:20", "121", "31") + item(other, "", "120", "30") + item(deviceID, "2026-08-01T07:59:25", "122", "32")), "32.000000 122.000000 07:59:25", "30.000000 120.000000 07:59:30", 0},
		{"without a fix", list(item(deviceID, "2026-08-01T07:59:23", "0.0", "0.0")), "", "", 0},
		{"that is none", list(item(deviceID, "2026-08-01T07:59:23", "E121.44", "N31.2")), "", "", 1},
	} {
		clear(x.fixes)
		clear(x.device.lastAllowed)
		before := x.server.bad.positions.Load()
		x.receive(c.text)
		if x.fixes[10801] != c.wantFix || x.fixes[10802] != c.wantOtherFix || x.server.bad.positions.Load()-before != c.bad {
			t.Errorf("%s: %v, %d cannot be read", c.name, x.fixes, x.server.bad.positions.Load()-before)
		}
	}
}

// A recorder reports cameras that go off and on, without being asked again.
func TestARecordersCamerasAreFollowed(t *testing.T) {
	t.Parallel()
	const first, second, third = "34020000001310000001", "34020000001310000002", "34020000001310000003"
	x := newSite(t, Config{Secret: password}, 1)
	d := x.registered(gbcamera.Config{ID: "34020000001180000001", Name: "大坝", Cameras: []string{first, second}})
	x.waitForSources(2)
	x.waitFor("its catalogue and alarms are followed", func() bool { return d.Follows("Catalog") && d.Follows("Alarm") })
	if d.Follows("MobilePosition") {
		t.Error("subscribed to locations of a recorder that nobody carries")
	}
	for _, c := range []struct {
		camera, event string
		online, known int
	}{
		{first, "VLOST", 1, 2}, {first, "ON", 2, 2}, {first, "OFF", 1, 2}, {second, "DEFECT", 0, 2}, {second, "ON", 1, 2}, {first, "UPDATE", 1, 2}, {third, "ADD", 2, 3}, {first, "DEL", 2, 2},
	} {
		if err := d.Change(t.Context(), c.camera, c.event); err != nil {
			t.Fatal(err)
		}
		x.waitFor(c.event+" of "+c.camera+" to be known", func() bool { return len(x.video.List()) == c.known })
		x.waitForSources(c.online)
	}
}
