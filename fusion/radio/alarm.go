package radio

import "github.com/guantong-net/guantong/fusion"

// Alarmer is an optional interface of an Air (transmitter) whose radios can make emergency calls.
type Alarmer interface {
	// Alarm reports an emergency call from the radio side, whether or not it gets the floor. The group is 0 if
	// the call has none here. Echoes of our own speech aren't reported. It must not block.
	Alarm(call Call, group fusion.Number)
}

// reportAlarm tells the gateway once of each emergency call, in case no dispatcher is listening to its group.
func (c *Channel) reportAlarm() {
	m, wasAlarmed := c.machine, c.alarmed
	somebodyTalks := m.rx == rxRequesting || m.rx == rxTalking || m.rx == rxRefused
	c.alarmed = m.call.Emergency && somebodyTalks
	a, ok := c.air.(Alarmer)
	if !ok || !c.alarmed || wasAlarmed {
		return
	}
	var group fusion.Number
	if m.refusal != NoGroup {
		group = m.cfg.Routes[m.route].Group
	}
	a.Alarm(m.call, group)
}
