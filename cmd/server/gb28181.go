package server

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera/gb28181"
	"github.com/guantong-net/guantong/transports/kind"
)

// openGB28181 creates the gateway to GB/T 28181 devices and platforms.
func (s *equipment) openGB28181(c gb28181.Settings, sw *video.Switch) (kind.Parts, error) {
	cfg, err := c.WithPasswords(transports.PasswordBy)
	if err != nil {
		return kind.Parts{}, fmt.Errorf("cameras.gb28181: %w", err)
	}
	gw, err := gb28181.New(cfg, gb28181.Deps{
		Video: sw, Radio: s.radioDeps(), Located: s.cameraLocated, Alarm: s.cameraAlarm, Where: s.lastLocation,
		Ears: s.aacDecoder, Log: s.log,
		// Places keeps the networks that devices came from across restarts, and Visits their registrations.
		Places: sealed.JSON[map[gb28181.ID][]netip.Prefix]{Vault: s.data.Vault,
			Name: s.data.KeyFile("gb28181-places.json")},
		Visits: sealed.JSON[map[gb28181.ID]gb28181.Visit]{Vault: s.data.Vault,
			Name: s.data.KeyFile("gb28181-registered.json")},
	})
	if err != nil {
		return kind.Parts{}, err
	}
	return kind.Parts{Gateways: []transports.Gateway{gw}, Close: gw.RemoveCameras,
		InCall: func() bool { return slices.ContainsFunc(gw.State().Channels, radio.State.InCall) }}, nil
}

// lastLocation returns a unit's last known location.
func (s *equipment) lastLocation(unit fusion.Number) (lat, lon float64, at time.Time, ok bool) {
	fix, ok := state.Find(s.node, (*state.View).Fix, unit)
	return fix.Lat, fix.Lon, time.UnixMilli(int64(fix.At)), ok
}

// alertRaised reports a new alert to higher platforms. Exercises aren't reported, nor are later changes, such
// as an escalation or a call to other sites.
func (s *equipment) alertRaised(a state.Alert) {
	escalated := a.Stage != 0 || len(a.Calls) > 0
	isNewAndReal := a.State == state.AlertRaised && !escalated && a.Exercise == "" && a.Carries == ""
	if !isNewAndReal || time.Since(time.UnixMilli(int64(a.Raised))) >= time.Minute {
		return
	}
	for _, gw := range devices.Find[*gb28181.Server](&s.devices) {
		gw.Raised(gb28181.Alarm{ID: a.ID, Unit: a.Unit, Group: a.Group, Text: a.Text,
			At: time.UnixMilli(int64(a.Raised)), Lat: a.Lat, Lon: a.Lon})
	}
}

// cameraLocated records a camera's location as that of the unit which carries it.
func (s *equipment) cameraLocated(unit fusion.Number, lat, lon float64, at time.Time) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := s.node.WriteOrHold(ctx, command.FixSet, newID(),
		state.Fix{Unit: unit, Lat: lat, Lon: lon, At: state.Millis(at.UnixMilli())}); err != nil {
		s.log.Warn("a camera's position was not taken", "unit", unit, "error", err)
	}
}

// cameraAlarm turns a device's alarm into an emergency alert.
func (s *equipment) cameraAlarm(a gb28181.Alarm) {
	if a.Unverified {
		s.help.gate.Hear(help.Call{ID: a.ID, Device: state.CameraAlarm + "unverified " + string(a.Sender), Unit: a.Unit,
			Claims: a.Device, Key: true, Text: a.Text, Lat: a.Lat, Lon: a.Lon})
		return
	}
	text := "【" + cmp.Or(a.Device, "执法记录仪") + "】" + a.Text // "body-worn camera"
	alert := state.Alert{ID: a.ID, Unit: a.Unit, Group: a.Group, Text: text, Lat: a.Lat, Lon: a.Lon}
	// The alarm method is part of the name, so that a motion alarm isn't merged with a press of the SOS key.
	alert.Device = state.CameraAlarm + strconv.Itoa(a.Method) + " " + a.Device
	if a.Unit == 0 { // makers give many devices the same name
		alert.Device += " " + string(a.Sender)
	}
	s.help.alarms.RaiseOf(alert.Device+" "+a.Unit.String(), "camera "+a.ID.String(),
		func() state.Alert { return alert })
}
