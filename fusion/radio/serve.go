package radio

import (
	"cmp"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// serve handles the queued events in order.
func (c *Channel) serve() {
	c.mu.Lock()
	c.work, c.events = c.events, c.work[:0]
	c.packs = 0
	c.mu.Unlock()
	for i := range c.work {
		c.one(&c.work[i])
		c.work[i] = event{}
	}
}

func (c *Channel) one(e *event) {
	switch e.kind {
	case speech:
		c.hear(e)
		return
	case up:
		c.turn(e.on)
		return
	case carrier:
		c.act(c.m.Carrier(e.at, e.call))
	case gone:
		c.act(c.m.Gone(e.at))
	case begins:
		c.act(c.m.Begin(e.at, e.stream, e.route, e.info))
	case speaks:
		c.act(c.m.Speech(e.at, e.stream))
	case ends:
		c.act(c.m.End(e.at, e.stream))
	case told:
		c.told(e)
	case keyed:
		c.works(true)
		c.act(c.m.Keyed(e.at))
	case keyFailed:
		if e.hitch == broken {
			c.works(false)
		}
		c.act(c.m.KeyFailed(e.at, e.hitch))
	case keyLater:
		c.act(c.m.KeyLater(e.at, e.until))
	case unkeyed:
		c.act(c.m.Unkeyed(e.at))
	case drained:
		c.act(c.m.Drained(e.at, e.stream))
	case netSent:
		c.act(c.m.Sending(e.at, e.net, e.burst, e.on))
	case netBusy:
		c.act(c.m.Busy(e.at, e.net, e.on))
	case yields:
		c.act(c.m.Yield(e.at))
	case starved:
		c.act(c.m.Starved(e.at, e.stream))
	}
	c.share()
	c.show(e)
}

// share tells Nets who talks on a net and which speech waits, since data may share the frequency.
func (c *Channel) share() {
	if net := c.m.hears(); net != c.hears {
		if c.hears != "" {
			c.d.Nets.hears(c.hears, c, false)
		}
		if c.hears = net; net != "" {
			c.d.Nets.hears(net, c, true)
		}
	}
	if net, emergency := c.m.waits(); net != "" {
		c.d.Nets.waits(net, emergency)
	}
}

// works tells the groups at once whether the radio side hears them.
func (c *Channel) works(on bool) {
	if c.mute.Swap(!on) == !on {
		return
	}
	for _, s := range c.seats {
		if n, ok := s.(talk.Noticer); ok {
			n.Notice()
		}
	}
}

// turn puts the channel into or out of service. Out of service, it neither hears nor is heard.
func (c *Channel) turn(on bool) {
	if c.up == on {
		return
	}
	c.up = on
	c.act(c.m.Up(time.Now(), on))
	for _, s := range c.seats {
		if s != nil {
			s.Hold(!on)
		}
	}
	c.mu.Lock()
	c.state.Up = on
	c.mu.Unlock()
}

func (c *Channel) told(e *event) {
	if e.told.Kind == talk.Ended {
		c.seats[e.route] = nil
	}
	c.act(c.m.Told(e.at, e.route, e.told))
}

// act carries out the machine's actions.
func (c *Channel) act(acts []Action) {
	c.reportAlarm()
	for _, a := range acts {
		switch a.Act {
		case Ask:
			c.ask(a)
		case LetGo:
			if s := c.seats[a.Route]; s != nil {
				s.Release()
			}
		case Flush:
			c.flush(a.Route)
		case Shut:
			c.drop()
			if r, ok := c.air.(Refuser); ok {
				r.Refuse(a.Cause)
			}
		case KeyUp:
			c.keyUp(a)
		case SpeakNow, LetOut, KeyDown:
			c.order(order{act: a.Act, stream: a.Stream})
		}
	}
	if g, _ := c.m.Gate(); g == Drop {
		c.drop()
	}
	c.sweep()
}

func (c *Channel) ask(a Action) {
	s := c.seats[a.Route]
	if s == nil {
		c.note(event{kind: told, route: a.Route, told: talk.Indication{Kind: talk.Denied, Request: a.Burst, Cause: NoGroup}})
		return
	}
	c.fresh = true
	s.Request(talk.Request{ID: a.Burst, Ordinary: true, Emergency: a.Emergency, Name: callerName(c.cfg.Name, c.m.call)})
}

// hear handles a packet from the radio side.
func (c *Channel) hear(e *event) {
	switch g, route := c.m.Gate(); g {
	case Pass:
		c.push(route, e)
	case Keep:
		for len(c.kept) > 0 && e.at.Sub(c.kept[0].at) > keptMost {
			c.give(c.kept[0].payload)
			c.kept = append(c.kept[:0], c.kept[1:]...)
		}
		c.kept = append(c.kept, *e)
		return
	}
	c.give(e.payload)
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
	p.Marker, p.Payload, p.Arrived = c.fresh, e.payload, e.at
	s.Push(p)
	p.Time += ticks
	c.fresh = false
}

// flush gives a group the speech that was kept for it.
func (c *Channel) flush(route int) {
	for i := range c.kept {
		c.push(route, &c.kept[i])
		c.give(c.kept[i].payload)
		c.kept[i] = event{}
	}
	c.kept = c.kept[:0]
}

func (c *Channel) drop() {
	for i := range c.kept {
		c.give(c.kept[i].payload)
		c.kept[i] = event{}
	}
	c.kept = c.kept[:0]
}

// give returns a buffer for reuse.
func (c *Channel) give(b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.free) < bufferMost {
		c.free = append(c.free, b)
	}
}

func (c *Channel) keyUp(a Action) {
	s := c.m.find(a.Stream)
	if s == nil {
		c.note(event{kind: keyFailed})
		return
	}
	r := c.cfg.Routes[s.route]
	c.order(order{act: KeyUp, stream: s.id, to: Transmission{
		Burst: s.info.Burst, Route: r, Talker: s.info.Talker, Name: s.info.Name, Precedence: s.info.Precedence, Emergency: s.info.Emergency,
	}})
}

// order passes an order to the transmitter.
func (c *Channel) order(o order) {
	select {
	case c.orders <- o:
	case <-c.over:
	}
}

// sweep drops the speech of bursts that the machine has forgotten.
func (c *Channel) sweep() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.tracks) == len(c.m.streams) {
		return
	}
	for id := range c.tracks {
		if c.m.find(id) == nil && !c.pending(id) {
			delete(c.tracks, id)
		}
	}
}

// pending reports whether the event for a burst's beginning is still queued. c.mu is held.
func (c *Channel) pending(id int) bool { return id > c.m.newest }

// show updates the State.
func (c *Channel) show(e *event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	st, m := &c.state, c.m
	st.Heard, st.Sends, st.Group, st.Closed = "", "", 0, m.closed
	if m.rx == asking || m.rx == talking || m.rx == shut {
		st.Heard, st.Group, st.Last = m.call.Who(), c.cfg.Routes[m.route].Group, e.at
		st.Heard = cmp.Or(st.Heard, c.cfg.Name)
	}
	if s := m.find(m.stream); s != nil && m.tx != off && m.tx != downing {
		st.Sends, st.Group = s.info.Name, c.cfg.Routes[s.route].Group
	}
	st.Bursts, st.Refused, st.Echoes, st.Sent, st.Failed = m.count.bursts, m.count.refused, m.count.echoes, m.count.sent, m.count.failed
}
