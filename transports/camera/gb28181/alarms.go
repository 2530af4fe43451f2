package gb28181

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	minAlarmInterval = 5 * time.Second // shortest time between two alerts of one unit for the same kind of alarm
	keptAlarmWords   = 16              // texts of a device's latest alarms, by which repetitions are known
	alarmLogEvery    = time.Minute     // how often the log mentions alarms that raise no alert
)

// handleAlarm turns an alarm into an alert and confirms it to the device (GB/T 28181 §9.4).
func (d *device) handleAlarm(m message) {
	d.enqueue(func(ctx context.Context) {
		// On failure the device repeats the alarm.
		_ = d.send(ctx, message{XMLName: element("Response"), CmdType: "Alarm", SN: m.SN, DeviceID: d.id, Result: "OK"})
	})
	a, kind := alarmOf(m, d.server.deps.Now())
	mayBeForHelp := kind.mayBeForHelp(m)
	if !d.assignUnit(&a, m.DeviceID) {
		if !mayBeForHelp {
			return
		}
		a.Device, a.Unverified = string(d.id), true
	}
	if kind.isTrouble() && !mayBeForHelp {
		d.noteTrouble(kind, a.At)
		d.logUnraised(m, a, "the device reports trouble of its own")
		return
	}
	// Grade 1 is the most serious; an unknown grade is 0. cfg.Alarms is the last grade that raises an alert.
	if alertsOff := d.server.cfg.Alarms == 0; !mayBeForHelp && (alertsOff || a.Grade > d.server.cfg.Alarms) {
		d.server.bad.lowGrade.Add(1)
		d.logUnraised(m, a, "it is of no grade that raises an alert")
		return
	}
	if a.Unit == 0 {
		if d.noteUnitless(a); !mayBeForHelp {
			d.logUnraised(m, a, "nobody carries the device, and it has no alert_unit")
			return
		}
	}
	if !d.isNews(m.DeviceID, kind, a) {
		d.server.bad.alarms.Add(1)
		return
	}
	d.server.raise(d.id, m, a)
}

func alarmOf(m message, now time.Time) (Alarm, alarmKind) {
	kind := alarmKindOf(m)
	a := Alarm{Text: strings.TrimSpace(kind.name() + " " + strings.TrimSpace(m.AlarmDescription)), At: now}
	a.Grade, _ = strconv.Atoi(m.AlarmPriority)
	a.Method, _ = strconv.Atoi(m.AlarmMethod)
	if lat, lon, ok := parsePosition(m.Longitude, m.Latitude); ok {
		a.Lat, a.Lon = &lat, &lon
	}
	return a, kind
}

func (s *Server) raise(sender ID, m message, a Alarm) {
	// A device repeats an unconfirmed alarm with another serial number (SN), so the ID leaves out the SN.
	// Without the device's time a repetition looks like a new alarm, and two alerts are better than none.
	at := cmp.Or(m.AlarmTime, a.At.Format(time.RFC3339))
	sum := sha256.Sum256(fmt.Appendf(nil, "gb28181 alarm/1\x00%s\x00%s\x00%s\x00%s\x00%s",
		sender, m.DeviceID, at, m.AlarmMethod, a.Text))
	a.ID, a.Sender = fusion.ID(sum[:16]), sender
	if s.deps.Alarm != nil {
		s.deps.Alarm(a)
	}
}

// hearRefused raises what may be a call for help in a request that is refused: its device's registration or password
// has ended, or it sends too much. The device must have registered from that address.
func (s *Server) hearRefused(req *sip.Request, from netip.Addr) {
	id := ID(sipstack.User(req.From().Address))
	s.mu.Lock()
	visit, hasVisited := s.visits[id]
	s.mu.Unlock()
	if !hasVisited || visit.From != from || !bytes.Contains(req.Body(), []byte("Alarm")) {
		return
	}
	m, _, err := decode(document(req))
	isAlarm := err == nil && m.CmdType == "Alarm" && (req.Method == sip.NOTIFY || m.XMLName.Local == "Notify")
	if a, kind := alarmOf(m, s.deps.Now()); isAlarm && kind.mayBeForHelp(m) {
		cfg := s.configured[id]
		a.Unit, a.Device, a.Unverified = cmp.Or(cfg.Unit, cfg.AlertUnit), cmp.Or(cfg.Name, string(id)), true
		s.raise(id, m, a)
	}
}

// noteUnitless shows the administrator that a device lacks a unit.
func (d *device) noteUnitless(a Alarm) {
	d.server.bad.unitless.Add(1)
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	d.server.lastUnitless = strings.TrimSpace(fmt.Sprintf("%s %s %s", a.Device,
		a.At.In(fusion.Beijing()).Format("01-02 15:04:05"), clipText(a.Text)))
}

// isNews reports whether an alarm is more than a quick repetition. Each input, kind and grade has its own
// limit, so that a flood delays no emergency key. New words are news, except those of a camera's picture
// analysis.
func (d *device) isNews(input ID, kind alarmKind, a Alarm) bool {
	key := fmt.Sprintf("alarm %s %v %d", input, kind, min(max(a.Grade, 0), 9))
	isDue := d.rateAllows(key, a.Unit, a.At, minAlarmInterval)
	if kind.method == methodVideo {
		return isDue
	}
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	words := key + " " + a.Text
	isNew := !slices.Contains(d.alarmWords, words)
	if isNew {
		d.alarmWords = append(d.alarmWords[max(0, len(d.alarmWords)+1-keptAlarmWords):], words)
	}
	return isDue || isNew
}

// assignUnit finds the unit and the group for an alarm's alert. The settings of the camera or alarm box itself
// take priority over those of its recorder. It reports false if the ID belongs to another device.
func (d *device) assignUnit(a *Alarm, id ID) bool {
	if _, cfg := d.unitOf(id); cfg.ID == "" {
		return false
	}
	own := d.server.configured[id]
	for _, c := range []Device{own, d.cfg} {
		a.Unit = cmp.Or(c.Unit, c.AlertUnit) // the unit that carries the device, or else the one set for alerts
		if a.Unit == 0 {
			continue
		}
		a.Group = c.AlertGroup
		if a.Group == 0 && len(c.Groups) > 0 {
			a.Group = c.Groups[0]
		}
		if c.Unit != 0 { // only the alarm of a device that nobody carries names the device
			return true
		}
		break
	}
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	a.Device = cmp.Or(own.Name, d.cfg.Name, clipText(strings.TrimSpace(d.info.DeviceName)), string(id))
	return true
}

// logUnraised logs now and then that an alarm raises no alert.
func (d *device) logUnraised(m message, a Alarm, why string) {
	if d.rateAllows("log "+why, a.Unit, a.At, alarmLogEvery) {
		d.server.deps.Log.Info("GB/T 28181: an alarm raises no alert", "why", why, "id", d.id, "of", m.DeviceID,
			"unit", a.Unit, "grade", a.Grade, "method", a.Method, "text", a.Text)
	}
}
