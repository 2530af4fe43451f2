package api

import (
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// unrecordedShownFor is how long an alert is kept if nobody repeats or records it.
const unrecordedShownFor = time.Hour

// unrecordedAlerts keeps the alerts that sound without the record, for situation screens and later consoles.
type unrecordedAlerts struct {
	mu   sync.Mutex
	byID map[fusion.ID]soundedAlert
}

type soundedAlert struct {
	state.Alert
	lastSounded time.Time
}

func (u *unrecordedAlerts) add(a state.Alert, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byID == nil {
		u.byID = make(map[fusion.ID]soundedAlert)
	}
	u.forgetOld(now)
	if old, known := u.byID[a.ID]; known {
		u.byID[a.ID] = soundedAlert{old.Alert, now}
	} else if len(u.byID) < maxEarlyAlerts {
		u.byID[a.ID] = soundedAlert{a, now}
	}
}

func (u *unrecordedAlerts) forgetOld(now time.Time) {
	maps.DeleteFunc(u.byID, func(_ fusion.ID, a soundedAlert) bool { return now.Sub(a.lastSounded) > unrecordedShownFor })
}

// list returns the alerts that the record still lacks, and forgets the others.
func (u *unrecordedAlerts) list(v *state.View, now time.Time) (alerts []state.Alert) {
	for id, a := range u.snapshot(now) { // without the lock, so that a slow disk doesn't hold up a new alert
		used, _ := v.Used(id) // it may have been gathered into an alert that is cleared by now
		if _, err := v.AlertOfRequest(id); err == nil || used {
			u.forget(id)
		} else {
			alerts = append(alerts, a.Alert)
		}
	}
	return alerts
}

func (u *unrecordedAlerts) snapshot(now time.Time) map[fusion.ID]soundedAlert {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.forgetOld(now)
	return maps.Clone(u.byID)
}

func (u *unrecordedAlerts) forget(id fusion.ID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.byID, id)
}

// soundUnrecorded gives a new connection the alerts that it can't find in the record.
func (c *conn) soundUnrecorded() {
	s := c.server
	alerts, _ := view(s, func(v *state.View) ([]state.Alert, error) { return s.unrecorded.list(v, s.deps.Now()), nil })
	for _, a := range alerts {
		c.soundEarly(a)
	}
}
