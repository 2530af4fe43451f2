package trunk370

import (
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Alarm is an emergency of a radio: an emergency call, or the signal that many models send when the red key
// is pressed.
type Alarm struct {
	Gateway string
	Unit    fusion.Number // the unit number of the DMR time slot; 0: none
	Group   fusion.Number // the group that the radio called; 0: it has no talk group here
	Radio   uint32        // the radio's own number, which nobody has verified
	Text    string        // the words, if it is a text for help
}

const (
	// One press of the red key gives several signals; after such a pause it may be another press.
	newPressAfter = 2 * time.Second
	// Radios repeat an alarm until it is acknowledged; after such a pause it is a new one.
	newAlarmAfter = 30 * time.Second
	// A radio in an emergency marks each of its calls; after such a pause it is a new emergency.
	newEmergencyAfter = 5 * time.Minute
	maxAlarms         = 1024 // radios of a slot whose alarms are remembered
)

// alarms tells new alarms from repetitions.
type alarms map[uint32]time.Time // by radio: when its last alarm came

// fresh records a radio's alarm, and reports whether more than minGap has passed since its last. When the
// table is full, every alarm of a radio that isn't in it counts as new.
func (a alarms) fresh(from uint32, now time.Time, minGap time.Duration) bool {
	maps.DeleteFunc(a, func(_ uint32, last time.Time) bool { return now.Sub(last) > newEmergencyAfter })
	last, known := a[from]
	if known || len(a) < maxAlarms {
		a[from] = now
	}
	return !known || now.Sub(last) > minGap
}

// Alarm implements radio.Alarmer.
func (s *slot) Alarm(call radio.Call, group fusion.Number) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.raise(call.Unit, group, time.Now(), newEmergencyAfter)
}

// control handles a control block. Only alarms matter here. s.mu is held.
func (s *slot) control(t *dmr.Traffic, now time.Time) {
	block, ok := t.Burst.ControlBlock(dmr.Control)
	if c := dmr.CSBK(block); !ok || c.Opcode() != dmr.OpEmergency {
		return
	}
	address, from := dmr.CSBK(block).Parties()
	s.raise(from, s.groupAt(address), now, newAlarmAfter)
}

// raise reports a radio's emergency, as a repetition if it follows one within minGap. s.mu is held.
func (s *slot) raise(from uint32, group fusion.Number, now time.Time, minGap time.Duration) {
	if s.gateway.deps.Alarm == nil {
		s.gateway.count("alarm_not_wanted")
		return
	}
	a := Alarm{Gateway: s.gateway.cfg.Name, Unit: s.cfg.Unit, Group: group, Radio: from}
	samePress := now.Sub(s.alarms[from]) < newPressAfter
	isNew := s.alarms.fresh(from, now, minGap)
	if deps := s.gateway.deps; isNew {
		deps.Alarm(a)
	} else if !samePress && deps.AlarmAgain != nil {
		deps.AlarmAgain(a)
	}
}

// raiseText raises an alarm for a text that becomes no message, and reports whether it did. Texts between others need
// an explicit SOS, since their readers can help. s.mu is held.
func (s *slot) raiseText(t Text, forUs bool) bool {
	isCall := help.IsSOS(t.Body) || (forUs && help.MayBe(t.Body))
	if !isCall || t.Radio == s.gateway.cfg.Radio || s.gateway.deps.Alarm == nil {
		return false
	}
	s.gateway.deps.Alarm(Alarm{Gateway: t.Gateway, Unit: s.cfg.Unit, Group: t.Group, Radio: t.Radio, Text: t.Body})
	return true
}

// groupAt returns the group of a DMR talk group, or 0 if it has none here.
func (s *slot) groupAt(address uint32) (group fusion.Number) {
	for _, r := range s.cfg.Routes {
		if r.Address == address {
			group = r.Group
		}
	}
	return group
}
