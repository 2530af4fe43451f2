package escalation

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// backlog holds the alarms that wait for their turn, as one entry for each device. The zero value is empty.
type backlog struct {
	devices map[string]*mergedAlarm
	order   []string // the devices, the oldest first
	unheard []alarm  // the first alarms of the devices that haven't sounded yet
}

// mergedAlarm stands for all alarms of a device: the time of the first, and the details of the latest.
type mergedAlarm struct {
	alarm
	id    fusion.ID // the alert is recorded under the ID with which it has sounded
	count int
}

func (b *backlog) add(device string, x alarm, newID func() fusion.ID) {
	if m := b.devices[device]; m != nil {
		if x.key != m.key { // the same key is only a repetition
			m.count++
		}
		m.key, m.alert = x.key, x.alert
		return
	}
	if b.devices == nil {
		b.devices = make(map[string]*mergedAlarm)
	}
	m := &mergedAlarm{alarm: x, id: newID(), count: 1}
	b.devices[device] = m
	b.order = append(b.order, device)
	b.unheard = append(b.unheard, m.asAlarm())
}

// next removes the device that has waited longest, and returns its alarm.
func (b *backlog) next() (alarm, bool) {
	if len(b.order) == 0 {
		return alarm{}, false
	}
	m := b.devices[b.order[0]]
	delete(b.devices, b.order[0])
	b.order = b.order[1:]
	return m.asAlarm(), true
}

func (b *backlog) takeUnheard() []alarm {
	list := b.unheard
	b.unheard = nil
	return list
}

func (m mergedAlarm) asAlarm() alarm {
	return alarm{m.key, m.at, func() state.Alert {
		a := m.alert()
		a.ID = m.id
		if m.count > 1 {
			a.Text += fmt.Sprintf("（共告警 %d 次）", m.count) // "n alarms in all"
		}
		return a
	}}
}
