package gb28181

import (
	"fmt"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
)

// fixture is a gateway that isn't running, with a registered device. The test supplies the device's
// messages and sets the time.
type fixture struct {
	t      *testing.T
	server *Server
	device *device
	now    time.Time
	alarms []Alarm
	fixes  map[fusion.Number]string
}

func newFixture(t *testing.T, cfg Config) *fixture {
	t.Helper()
	x := &fixture{t: t, now: time.Date(2026, 8, 1, 8, 0, 0, 0, fusion.Beijing()), fixes: make(map[fusion.Number]string)}
	cfg.ID, cfg.Low, cfg.High = serverID, 41000, 42999
	var err error
	x.server, err = New(cfg, Deps{
		Video: video.New(video.Deps{}), Now: func() time.Time { return x.now }, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
		Alarm: func(a Alarm) { x.alarms = append(x.alarms, a) },
		Located: func(u fusion.Number, lat, lon float64, at time.Time) {
			x.fixes[u] = fmt.Sprintf("%.6f %.6f %s", lat, lon, at.In(fusion.Beijing()).Format("15:04:05"))
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	own := x.server.configured[deviceID]
	own.ID = deviceID
	x.device = &device{server: x.server, id: deviceID, cfg: own, tasks: taskQueue{server: x.server},
		cameras: make(map[ID]*camera), folders: make(map[ID]folder), subscriptions: make(map[string]*subscription),
		lastAllowed: make(map[string]time.Time)}
	x.server.devices[deviceID] = x.device
	return x
}

// receive passes in a document from the device.
func (x *fixture) receive(text string) {
	x.t.Helper()
	m, _, err := decode([]byte(text))
	if err != nil {
		x.t.Fatal(err)
	}
	x.device.handleDocument(m, false)
}

// alarm raises an alarm for the device or one behind it.
func (x *fixture) alarm(id string, grade, method int, text string) {
	x.t.Helper()
	x.receive(fmt.Sprintf("<Notify><CmdType>Alarm</CmdType><SN>1</SN><DeviceID>%s</DeviceID><AlarmPriority>%d</AlarmPriority><AlarmMethod>%d</AlarmMethod><AlarmTime>%s</AlarmTime><AlarmDescription>%s</AlarmDescription></Notify>",
		id, grade, method, x.now.Format(timeLayout), text))
}

// Alarm methods; see Alarm.Method.
const deviceAlarm, videoAlarm = 2, 5

// Neither an alarm of too low a grade nor one of another method may delay the emergency (red) key.
func TestARedKeyIsNotHeldBack(t *testing.T) {
	x := newFixture(t, Config{Alarms: 2, Devices: []Device{{ID: deviceID, Unit: 10801}}})
	x.alarm(deviceID, 4, videoAlarm, "移动侦测")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 2, videoAlarm, "越界")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 1, deviceAlarm, "求救")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 1, deviceAlarm, "求救") // pressed again
	if len(x.alarms) != 2 || x.alarms[1].Text != "求救" || x.alarms[0].Text != "越界" {
		t.Errorf("%+v", x.alarms)
	}
	if x.server.bad.lowGrade.Load() != 1 || x.server.bad.alarms.Load() != 1 {
		t.Errorf("%d of too low a grade, %d rate-limited; want 1 each", x.server.bad.lowGrade.Load(), x.server.bad.alarms.Load())
	}
}

// An alarm of a device that nobody carries, such as a box at a dam, raises the alert of its configured unit.
// Without one it sounds all the same, and the gateway shows what is missing.
func TestAnAlarmOfWhatNobodyCarries(t *testing.T) {
	const box, input, foreign = "34020000001340000001", "34020000001340000002", "34020000001340000003"
	x := newFixture(t, Config{Alarms: 4, Devices: []Device{{ID: deviceID, Name: "大坝录像机"}, {ID: input, Name: "闸门", AlertUnit: 10810, AlertGroup: group}, {ID: foreign, AlertUnit: 10811}}})
	x.device.addEntry(&catalogue{listedCameras: make(map[ID]bool)}, deviceItem{DeviceID: box})
	x.device.addEntry(&catalogue{listedCameras: make(map[ID]bool)}, deviceItem{DeviceID: input})
	x.alarm(box, 1, deviceAlarm, "水位超限")
	if len(x.alarms) != 1 || x.alarms[0].Device != "大坝录像机" || x.server.bad.unitless.Load() != 1 {
		t.Errorf("%+v, %d counted", x.alarms, x.server.bad.unitless.Load())
	}
	if f := x.server.State().Facts; f[len(f)-1] != (transports.Fact{Name: "alarm_of_nobody",
		Value: "大坝录像机 08-01 08:00:00 水位超限"}) {
		t.Errorf("the gateways page says %+v", f)
	}
	// An alarm for an ID outside the recorder's catalogue isn't believed; one for its own input raises that unit's alert.
	x.alarms = nil
	x.alarm(foreign, 1, deviceAlarm, "冒充")
	x.alarm(input, 1, deviceAlarm, "水位超限")
	if len(x.alarms) != 2 || x.alarms[0].Unit != 0 || !x.alarms[0].Unverified || x.alarms[1].Unit != 10810 ||
		x.alarms[1].Group != group || x.alarms[1].Device != "闸门" || x.server.bad.wrongDevice.Load() != 1 {
		t.Errorf("%+v, %d claims", x.alarms, x.server.bad.wrongDevice.Load())
	}
}

func TestWithTheSmallestConfigurationAKeySoundsAndAMovementDoesNot(t *testing.T) {
	for _, grades := range []int{0, 1, 4} {
		x := newFixture(t, Config{Alarms: grades})
		x.alarm(deviceID, 1, videoAlarm, "移动侦测")
		x.alarm(deviceID, 4, deviceAlarm, "")
		x.alarm(deviceID, 4, videoAlarm, "有人落水")
		if len(x.alarms) != 2 || x.alarms[0].Method != deviceAlarm || x.alarms[1].Text != "有人落水" {
			t.Errorf("alarms: %d: %+v", grades, x.alarms)
		}
	}
}

func TestTheKeyOfADeviceWhoseRegistrationHasEndedSoundsFromItsOwnAddress(t *testing.T) {
	x := newFixture(t, Config{Devices: []Device{{ID: deviceID, Unit: 10801}}})
	own := netip.MustParseAddrPort("127.0.0.1:5060")
	x.server.recordVisit(deviceID, own.Addr(), "the old password", x.now)
	req := sip.NewRequest(sip.MESSAGE, sip.Uri{User: serverID})
	req.AppendHeader(&sip.FromHeader{Address: sip.Uri{User: deviceID}})
	req.SetBody([]byte("<Notify><CmdType>Alarm</CmdType><AlarmMethod>2</AlarmMethod></Notify>"))
	for _, from := range []netip.AddrPort{netip.MustParseAddrPort("127.0.0.2:5060"), own} {
		if pass, answer := x.server.screenStranger(req, from); pass || answer.StatusCode != 403 {
			t.Errorf("from %s: it passes, or gets %v", from, answer)
		}
	}
	if len(x.alarms) != 1 || !x.alarms[0].Unverified || x.alarms[0].Unit != 10801 {
		t.Errorf("%+v", x.alarms)
	}
}

func TestAlarmsWithoutATimeAreNotTakenForRepetitions(t *testing.T) {
	x := newFixture(t, Config{Alarms: 2, Devices: []Device{{ID: deviceID, Unit: 10801}}})
	for range 2 {
		x.device.handleAlarm(message{DeviceID: deviceID, AlarmPriority: "1", AlarmMethod: "2"})
		x.now = x.now.Add(time.Hour)
	}
	if len(x.alarms) != 2 || x.alarms[0].ID == x.alarms[1].ID {
		t.Errorf("%+v", x.alarms)
	}
}
