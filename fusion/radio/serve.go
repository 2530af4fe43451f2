package radio

import (
	"cmp"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// handleEvents handles the queued events in order.
func (c *Channel) handleEvents() {
	c.mu.Lock()
	c.eventBatch, c.events = c.events, c.eventBatch[:0]
	c.queuedPackets = 0
	c.mu.Unlock()
	for i := range c.eventBatch {
		switch e := &c.eventBatch[i]; e.kind {
		case onCarrier, onRadioSpeech, onCarrierGone:
			c.hear(e)
		default:
			c.handle(e)
		}
		c.eventBatch[i] = event{}
	}
}

// hear puts an event of the radio side into the playout.
func (c *Channel) hear(e *event) {
	c.playout.put(e)
	if e.call.Emergency && c.cfg.MayEmergency {
		emergencyPlays := c.machine.call.Emergency
		if playsNow := c.playout.hurry(emergencyPlays); playsNow && !emergencyPlays {
			c.handle(e) // the talker has raised an emergency, which doesn't wait for their earlier words
		}
	}
	c.play(e.at)
}

// play handles the events of the radio side that are due.
func (c *Channel) play(now time.Time) {
	for e, ok := c.playout.take(now); ok; e, ok = c.playout.take(now) {
		c.handle(&e)
	}
}

// tick handles the timers that are due.
func (c *Channel) tick() {
	c.handleEvents() // first, since a burst with speech among them hasn't run dry
	now := time.Now()
	if c.play(now); c.playout.ranDry(now) {
		c.endBurst()
	}
	c.act(c.machine.Tick(now))
}

func (c *Channel) handle(e *event) {
	switch e.kind {
	case onRadioSpeech:
		c.handleRadioSpeech(e)
		return
	case onUp:
		c.setInService(e.on)
	case onReaches:
		c.machine.Reaches(e.at, e.on)
		defer c.tellGroups()
	case onCarrier:
		c.act(c.machine.Carrier(e.at, e.call))
	case onCarrierGone:
		c.act(c.machine.Gone(e.at))
	case onBurstBegin:
		c.act(c.machine.Begin(e.at, e.stream, e.route, e.info))
	case onBurstSpeech:
		c.act(c.machine.Speech(e.at, e.stream))
	case onBurstEnd:
		c.act(c.machine.End(e.at, e.stream))
	case onIndication:
		c.handleIndication(e)
	case onKeyed:
		c.act(c.machine.Keyed(e.at))
	case onKeyFailed:
		c.act(c.machine.KeyFailed(e.at, e.failure))
	case onKeyLater:
		c.act(c.machine.KeyLater(e.at, e.until))
	case onUnkeyed:
		c.act(c.machine.Unkeyed(e.at))
	case onDrained:
		c.act(c.machine.Drained(e.at, e.stream))
	case onNetSending:
		c.act(c.machine.Sending(e.at, e.net, e.burst, e.on))
	case onNetBusy:
		c.act(c.machine.Busy(e.at, e.net, e.on))
	case onYield:
		c.act(c.machine.Yield(e.at))
	case onStarved:
		c.act(c.machine.Starved(e.at, e.stream))
	}
	c.reportToNets()
	c.updateState(e)
	// This comes last, so that the State shows the failure by the time the groups are told of it.
	if e.kind == onKeyed || (e.kind == onKeyFailed && e.failure == transmitterBroken) {
		c.setTxWorks(e.kind == onKeyed)
	}
}

// reportToNets tells Nets who talks on a net and which speech waits, since data may share the frequency.
func (c *Channel) reportToNets() {
	if net := c.machine.heardNet(); net != c.heardNet {
		if c.heardNet != "" {
			c.deps.Nets.setHearing(c.heardNet, c, false)
		}
		c.heardNet = net
		if net != "" {
			c.deps.Nets.setHearing(net, c, true)
		}
	}
	if net, emergency := c.machine.waitingNet(); net != "" {
		c.deps.Nets.speechWaits(net, emergency)
	}
}

// setTxWorks tells the groups at once whether the radio side hears them.
func (c *Channel) setTxWorks(on bool) {
	failed := !on
	failedBefore := c.txFailed.Swap(failed)
	if failed != failedBefore {
		c.tellGroups()
	}
}

// tellGroups makes the groups ask anew whether the channel hears them.
func (c *Channel) tellGroups() {
	for _, s := range c.seats {
		if n, ok := s.(talk.Noticer); ok {
			n.Notice()
		}
	}
}

// setInService puts the channel into or out of service. Out of service, it neither hears nor is heard.
func (c *Channel) setInService(on bool) {
	if c.up == on {
		return
	}
	c.up = on
	if on { // a radio may be talking already
		c.joinNow()
	}
	c.act(c.machine.Up(time.Now(), on))
	for _, s := range c.seats {
		if s != nil {
			s.Hold(!on)
		}
	}
	c.mu.Lock()
	c.state.Up = on
	c.mu.Unlock()
}

func (c *Channel) handleIndication(e *event) {
	if e.indication.Kind == talk.Ended {
		c.seats[e.route] = nil
	}
	c.act(c.machine.Told(e.at, e.route, e.indication))
}

// act carries out the machine's actions.
func (c *Channel) act(acts []Action) {
	c.reportAlarm()
	for _, a := range acts {
		switch a.Act {
		case Ask:
			c.requestFloor(a)
		case LetGo:
			if s := c.seats[a.Route]; s != nil {
				s.Release()
			}
		case Flush:
			c.flush(a.Route)
		case Shut:
			c.dropPendingSpeech()
			if r, ok := c.air.(Refuser); ok {
				r.Refuse(a.Cause)
			}
		case KeyUp:
			c.keyUp(a)
		case SpeakNow, LetOut, KeyDown:
			c.command(txCommand{act: a.Act, stream: a.Stream})
		}
	}
	if g, _ := c.machine.Gate(); g == Drop {
		c.dropPendingSpeech()
	}
	c.dropStaleTracks()
}

func (c *Channel) requestFloor(a Action) {
	s := c.seats[a.Route]
	if s == nil {
		c.post(event{kind: onIndication, route: a.Route,
			indication: talk.Indication{Kind: talk.Denied, Request: a.Burst, Cause: NoGroup}})
		return
	}
	c.firstOfBurst = true
	s.Request(talk.Request{ID: a.Burst, Ordinary: true, Emergency: a.Emergency, Continued: c.machine.beganDuringOtherSpeech,
		Stranger: c.machine.call.Stranger, Name: callerName(c.cfg.Name, c.machine.call)})
}

// handleRadioSpeech handles a packet from the radio side.
func (c *Channel) handleRadioSpeech(e *event) {
	switch g, route := c.machine.Gate(); g {
	case Pass:
		c.push(route, e)
	case Keep:
		for len(c.pendingSpeech) > 0 && e.at.Sub(c.pendingSpeech[0].at) > maxPendingSpeech {
			c.recycle(c.pendingSpeech[0].payload)
			c.pendingSpeech = append(c.pendingSpeech[:0], c.pendingSpeech[1:]...)
		}
		c.pendingSpeech = append(c.pendingSpeech, *e)
		return
	}
	c.recycle(e.payload)
}

// push gives a packet to a group.
func (c *Channel) push(route int, e *event) {
	s := c.seats[route]
	d, err := codec.Duration(c.cfg.Format, e.payload)
	if s == nil || err != nil {
		c.mu.Lock()
		c.state.Lost++
		c.mu.Unlock()
		return
	}
	p := &c.packet
	ticks := c.cfg.Format.Ticks(d)
	p.Seq += uint16(1 + e.missing)
	p.Time += ticks * uint32(e.missing)
	p.Marker, p.Payload, p.Arrived = c.firstOfBurst, e.payload, e.at
	s.Push(p)
	p.Time += ticks
	c.firstOfBurst = false
}

// flush gives a group the speech that was kept for it.
func (c *Channel) flush(route int) {
	for i := range c.pendingSpeech {
		c.push(route, &c.pendingSpeech[i])
		c.recycle(c.pendingSpeech[i].payload)
		c.pendingSpeech[i] = event{}
	}
	c.pendingSpeech = c.pendingSpeech[:0]
}

func (c *Channel) dropPendingSpeech() {
	for i := range c.pendingSpeech {
		c.recycle(c.pendingSpeech[i].payload)
		c.pendingSpeech[i] = event{}
	}
	c.pendingSpeech = c.pendingSpeech[:0]
}

// recycle returns a buffer for reuse.
func (c *Channel) recycle(b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.freeBuffers) < maxFreeBuffers {
		c.freeBuffers = append(c.freeBuffers, b)
	}
}

func (c *Channel) keyUp(a Action) {
	s := c.machine.find(a.Stream)
	if s == nil {
		c.post(event{kind: onKeyFailed})
		return
	}
	r := c.cfg.Routes[s.route]
	c.command(txCommand{act: KeyUp, stream: s.id, transmission: Transmission{
		Burst: s.info.Burst, Route: r, Talker: s.info.Talker, Name: s.info.Name, Precedence: s.info.Precedence, Emergency: s.info.Emergency,
	}})
}

// command passes a command to the transmitter.
func (c *Channel) command(cmd txCommand) {
	select {
	case c.txCommands <- cmd:
	case <-c.done:
	}
}

// dropStaleTracks drops the speech of bursts that the machine has forgotten.
func (c *Channel) dropStaleTracks() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.tracks) == len(c.machine.streams) {
		return
	}
	for id := range c.tracks {
		if c.machine.find(id) == nil && !c.beginQueued(id) {
			delete(c.tracks, id)
		}
	}
}

// beginQueued reports whether the event for a burst's beginning is still queued. IDs rise, so the machine
// hasn't seen any above its newest. c.mu is held.
func (c *Channel) beginQueued(id int) bool { return id > c.machine.newestStream }

// updateState updates the State.
func (c *Channel) updateState(e *event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	st, m := &c.state, c.machine
	st.Heard, st.Sends, st.Group = "", "", 0
	st.Closed, c.stuckAt = m.refusal, m.stuckAt()
	if m.rx == rxRequesting || m.rx == rxTalking || m.rx == rxRefused {
		st.Heard, st.Group, st.Last = m.call.Who(), c.cfg.Routes[m.route].Group, e.at
		st.Heard = cmp.Or(st.Heard, c.cfg.Name)
	}
	if s := m.find(m.txStreamID); s != nil && m.keyedOrKeying() {
		st.Sends, st.Group = s.info.Name, c.cfg.Routes[s.route].Group
	}
	st.Bursts, st.Refused, st.Echoes = m.count.bursts, m.count.refused, m.count.echoes
	st.Sent, st.Failed = m.count.sent, m.count.failed
}
