package relay

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
)

const (
	refusalPause   = time.Second // nothing is sent for so long after the device has refused a packet
	untilNextEvent = time.Hour   // the wait when no timer is needed
)

// thinSession runs a thin link. One goroutine does everything but wait for the device.
type thinSession struct {
	relay    *Relay
	open     *openLink
	link     ThinLink
	pair     *thin.Pair
	end      *thin.End
	stream   *deviceStream // nil: the link's device has none
	channels []*thinChannel
	events   chan func() // from the goroutines that wait for the device
	refused  bool        // see listenOnly

	keyOut, keyIn compact.Key
	echoed        []uint64 // the nonces of the last probes that were answered
	clockNotes    []string // the last clock notes that have arrived
}

type thinChannel struct {
	*thin.Channel
	cancelSend  context.CancelFunc // takes back the device's packet; nil: it has none
	pausedUntil time.Time
}

func (s *thinSession) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer s.relay.down(s.open)
	defer cancel()
	s.events = make(chan func())
	s.listen(ctx, s.end.Direct, s.link.ReceivePacket)
	if station, is := s.link.(stationLink); is && s.end.Net != nil {
		s.listen(ctx, s.end.Net, station.ReceiveNet)
	}
	for {
		select {
		case <-time.After(s.step(ctx)):
		case x := <-s.open.toSend:
			s.enqueue(x)
		case handle := <-s.events:
			handle()
		case nonce := <-s.open.probes.toSend:
			s.sendProbe(nonce)
		case n := <-s.open.probes.clockNotes:
			s.queueClockNote(n)
		case <-s.open.dropsAdded:
			s.dropTransfers()
		case <-s.link.Done():
			return
		}
	}
}

// post has the session's goroutine handle an event. It returns false if that has ended.
func (s *thinSession) post(ctx context.Context, handle func()) bool {
	select {
	case s.events <- handle:
		return true
	case <-ctx.Done():
		return false
	}
}

// step does what can be done now, and returns how long there will be nothing else to do.
func (s *thinSession) step(ctx context.Context) time.Duration {
	s.fill()
	wait := untilNextEvent
	for _, c := range s.channels {
		wait = min(wait, s.transmit(ctx, c))
	}
	if s.fill() { // the device's new packet has changed the room
		return 0
	}
	return wait
}

// fill reports room to the queue and takes the frame that it sends in answer, until the queue sends none.
func (s *thinSession) fill() (took bool) {
	for s.end.ReportRoom() && len(s.open.toSend) > 0 {
		s.enqueue(<-s.open.toSend)
		took = true
	}
	return took
}

// transmit takes back an overtaken packet, or gives the device the next one. It returns how long the channel can wait.
func (s *thinSession) transmit(ctx context.Context, c *thinChannel) time.Duration {
	now := time.Now()
	if c.Overtaken() {
		c.cancelSend()
	}
	if now.Before(c.pausedUntil) {
		return c.pausedUntil.Sub(now)
	}
	if p := c.Next(now); p != nil {
		sendCtx, cancel := context.WithCancel(ctx)
		c.cancelSend = cancel
		s.relay.running.Go(func() {
			err := s.sendPacket(sendCtx, p.Level, p.Data, p.Net, false)
			s.post(ctx, func() { s.handleResult(c, err) })
		})
	}
	if due, ok := c.Due(now); ok && c.cancelSend == nil {
		return max(due.Sub(now), time.Millisecond)
	}
	return untilNextEvent
}

func (s *thinSession) sendPacket(ctx context.Context, level fusion.Precedence, packet []byte, onNet, toAll bool) error {
	if l, is := s.link.(netLink); is && (onNet || toAll) {
		return l.SendNet(ctx, level, packet, toAll)
	}
	return s.link.SendPacket(ctx, level, packet)
}

// sendNote sends a frame that the queue doesn't know, in place of an earlier one with that number.
func (s *thinSession) sendNote(number uint64, level fusion.Precedence, frame []byte) {
	if d := s.stream; d != nil && s.pair.ReadsRecords() {
		d.with(func() { d.stream.SendNote(s.open.id, number, level, frame) })
	} else if err := s.end.SendNote(time.Now(), number, level, frame); err != nil {
		s.relay.linkFailed(s.open, err)
	}
}

func (s *thinSession) handleResult(c *thinChannel, err error) {
	c.cancelSend()
	if c.cancelSend = nil; err == nil {
		c.Sent()
		return
	}
	if !c.Overtaken() { // otherwise transmit cancelled the packet, and the device hasn't failed
		c.pausedUntil = time.Now().Add(refusalPause)
		s.relay.linkFailed(s.open, err)
	}
	c.TakenBack()
}

func (s *thinSession) enqueue(x queue.Send) {
	if err := s.end.Send(time.Now(), x); err != nil {
		s.relay.log.Debug("a thin bearer does not take an op", "site", s.link.Neighbour(), "error", err)
	}
}

func (s *thinSession) logFrame(o *op.Op, octets int) {
	inner := o.Inside()
	s.relay.log.Debug("an op goes by a thin bearer", "site", s.link.Neighbour(), "bearer", s.link.Profile().Name,
		"type", inner.Type, "origin", inner.Origin, "octets", octets)
}

// dropTransfers removes transfers that need not go on.
func (s *thinSession) dropTransfers() {
	s.relay.mu.Lock()
	drops := s.open.drops
	s.open.drops = nil
	s.relay.mu.Unlock()
	for _, transfer := range drops {
		if s.end.Drop(transfer); s.stream != nil {
			s.stream.with(func() { s.stream.stream.DropNote(s.open.id, transfer) })
		}
	}
}

func (s *thinSession) listen(ctx context.Context, c *thin.Channel, receive func(context.Context) ([]byte, error)) {
	s.channels = append(s.channels, &thinChannel{Channel: c})
	s.relay.running.Go(func() {
		defer s.link.Close("it cannot be received on")
		for s.relay.waitForRoom(s.open) {
			if p, err := receive(ctx); err != nil || !s.post(ctx, func() { s.handlePacket(c, p) }) {
				return
			}
		}
	})
}

func (s *thinSession) handlePacket(c *thin.Channel, packet []byte) {
	for _, f := range c.Receive(time.Now(), packet) {
		if s.takeNote(f) {
			continue
		}
		notes, genuine, err := s.end.Take(f)
		for _, n := range notes {
			s.takeNote(n)
		}
		if err != nil {
			s.relay.reject(fusion.ReasonOf(err))
			s.relay.log.Debug("what came by a thin bearer is not taken", "site", s.link.Neighbour(), "octets", len(f),
				"error", err)
		}
		if genuine {
			s.open.probes.noteHeard()
		}
	}
}

// takeNote handles a frame if it is a probe or a note about clocks, and reports whether it is.
func (s *thinSession) takeNote(frame []byte) bool {
	return !s.refused && (s.takeProbe(frame) || s.takeClockNote(frame))
}
