package escalation

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// backlog holds the alarms that wait for their turn, as one entry for each device. The zero value is empty.
type backlog struct {
	devices map[string]*gathered
	order   []string // the devices, the oldest first
	unheard []alarm  // the first alarms of the devices that haven't sounded yet
}

// gathered stands for all alarms of a device: the time of the first, and the details of the latest.
type gathered struct {
	alarm
	id    fusion.ID // the alert is recorded under the ID with which it has sounded
	count int
}

func (b *backlog) add(device string, x alarm, newID func() fusion.ID) {
	if g := b.devices[device]; g != nil {
		if x.key != g.key {
			g.count++
		}
		g.key, g.alert = x.key, x.alert
		return
	}
	if b.devices == nil {
		b.devices = make(map[string]*gathered)
	}
	g := &gathered{alarm: x, id: newID(), count: 1}
	b.devices[device], b.order, b.unheard = g, append(b.order, device), append(b.unheard, g.asOne())
}

// next removes the device that has waited longest, and returns its alarm.
func (b *backlog) next() (alarm, bool) {
	if len(b.order) == 0 {
		return alarm{}, false
	}
	g := b.devices[b.order[0]]
	delete(b.devices, b.order[0])
	b.order = b.order[1:]
	return g.asOne(), true
}

func (b *backlog) takeUnheard() []alarm {
	list := b.unheard
	b.unheard = nil
	return list
}

func (g gathered) asOne() alarm {
	return alarm{g.key, g.at, func() state.Alert {
		a := g.alert()
		if a.ID = g.id; g.count > 1 {
			a.Text += fmt.Sprintf("（共告警 %d 次）", g.count)
		}
		return a
	}}
}
