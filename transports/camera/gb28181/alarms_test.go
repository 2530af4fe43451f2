package gb28181

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
)

// desk is a gateway that isn't running, with a registered device. The test passes in its messages with say
// and sets the time.
type desk struct {
	t      *testing.T
	server *Server
	d      *device
	now    time.Time
	alarms []Alarm
	fixes  map[fusion.Number]string
}

func newDesk(t *testing.T, cfg Config) *desk {
	t.Helper()
	x := &desk{t: t, now: time.Date(2026, 8, 1, 8, 0, 0, 0, fusion.Beijing()), fixes: make(map[fusion.Number]string)}
	cfg.ID, cfg.Low, cfg.High = ours, 41000, 42999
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
	own := x.server.known[deviceID]
	own.ID = deviceID
	x.d = &device{server: x.server, id: deviceID, cfg: own, tasks: taskQueue{server: x.server},
		cameras: make(map[ID]*camera), folders: make(map[ID]folder), subscriptions: make(map[string]*subscription),
		lastAllowed: make(map[string]time.Time)}
	x.server.devices[deviceID] = x.d
	return x
}

// say passes in a document from the device.
func (x *desk) say(text string) {
	x.t.Helper()
	m, _, err := decode([]byte(text))
	if err != nil {
		x.t.Fatal(err)
	}
	x.d.handleDocument(m, false)
}

// alarm raises an alarm for the device or one behind it.
func (x *desk) alarm(id string, grade, method int, text string) {
	x.t.Helper()
	x.say(fmt.Sprintf("<Notify><CmdType>Alarm</CmdType><SN>1</SN><DeviceID>%s</DeviceID><AlarmPriority>%d</AlarmPriority><AlarmMethod>%d</AlarmMethod><AlarmTime>%s</AlarmTime><AlarmDescription>%s</AlarmDescription></Notify>",
		id, grade, method, x.now.Format(timeLayout), text))
}

// Neither an alarm of too low a grade nor one of another kind may delay the red key.
func TestARedKeyIsNotHeldBack(t *testing.T) {
	x := newDesk(t, Config{Alarms: 2, Devices: []Device{{ID: deviceID, Unit: 10801}}})
	x.alarm(deviceID, 4, 5, "移动侦测")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 2, 5, "越界")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 1, 2, "求救")
	x.now = x.now.Add(time.Second)
	x.alarm(deviceID, 1, 2, "求救") // pressed again
	if len(x.alarms) != 2 || x.alarms[1].Text != "求救" || x.alarms[0].Text != "越界" {
		t.Errorf("%+v", x.alarms)
	}
	if x.server.bad.graded.Load() != 1 || x.server.bad.alarms.Load() != 1 {
		t.Errorf("%d of no grade, %d too many", x.server.bad.graded.Load(), x.server.bad.alarms.Load())
	}
}

// An alarm of a device that nobody carries, such as a box at a dam, raises the alert of its configured unit.
// Without one it is counted, logged and shown.
func TestAnAlarmOfWhatNobodyCarries(t *testing.T) {
	const box, input, foreign = "34020000001340000001", "34020000001340000002", "34020000001340000003"
	x := newDesk(t, Config{Alarms: 4, Devices: []Device{{ID: deviceID, Name: "大坝录像机"}, {ID: input, Name: "闸门", AlertUnit: 10810, AlertGroup: group}, {ID: foreign, AlertUnit: 10811}}})
	x.d.entry(&catalogue{named: make(map[ID]bool)}, deviceItem{DeviceID: box})
	x.d.entry(&catalogue{named: make(map[ID]bool)}, deviceItem{DeviceID: input})
	x.alarm(box, 1, 2, "水位超限")
	if len(x.alarms) != 0 || x.server.bad.unitless.Load() != 1 {
		t.Errorf("%+v, %d counted", x.alarms, x.server.bad.unitless.Load())
	}
	if f := x.server.State().Facts; f[len(f)-1] != (transports.Fact{Name: "alarm_of_nobody",
		Value: "大坝录像机 08-01 08:00:00 水位超限"}) {
		t.Errorf("the gateways page says %+v", f)
	}
	x.alarm(foreign, 1, 2, "冒充")
	x.alarm(input, 1, 2, "水位超限")
	if len(x.alarms) != 1 || x.alarms[0].Unit != 10810 || x.alarms[0].Group != group || x.alarms[0].Device != "闸门" ||
		x.server.bad.claims.Load() != 1 {
		t.Errorf("%+v, %d claims", x.alarms, x.server.bad.claims.Load())
	}
	if _, alerts := x.d.expects(); !alerts {
		t.Error("the recorder's alarms are not followed")
	}
}
