package trunk370

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// sendQueued sends queued packets, one burst every 60 ms, while nobody talks on the slot.
func (s *slot) sendQueued(ctx context.Context) {
	for {
		ordinary := s.texts
		if len(s.urgentTexts) > 0 {
			ordinary = nil
		}
		var p queuedPacket
		select {
		case <-ctx.Done():
			return
		case p = <-s.urgentTexts:
		case p = <-ordinary:
		}
		if err := s.transmitRepeatedly(ctx, p.Packet); p.done != nil {
			p.done(err)
		}
	}
}

// transmitRepeatedly fails if the packet hasn't left even once.
func (s *slot) transmitRepeatedly(ctx context.Context, p dmr.Packet) error {
	err := s.transmit(ctx, p)
	for i := 1; i < textRepeats && err == nil && p.Format != dmr.Response; i++ {
		_ = s.transmit(ctx, p) // it is counted
	}
	return err
}

// transmit sends a packet, and starts again if speech interrupts it.
func (s *slot) transmit(ctx context.Context, p dmr.Packet) error {
	preambleCount := preambles
	if p.Format == dmr.Response {
		preambleCount = 0 // the receiver is awake, since it waits for the answer
	} else if !s.gateway.cfg.Modem {
		preambleCount = 1 // the repeater adds more
	}
	bursts, err := p.Bursts(dmr.Base.Data(), s.gateway.cfg.Colour, preambleCount)
	if err != nil {
		s.gateway.count("not_sent")
		return err
	}
	tick := time.NewTicker(burstTime)
	defer tick.Stop()
	out := outStream{slot: s.cfg.Number, call: dmr.Call{Source: p.Source, Destination: p.Destination, Unit: !p.Group}, stream: rand.Uint32()}
	began := time.Now()
	for i := 0; i < len(bursts); {
		select {
		case <-ctx.Done():
			return errStopping
		case <-tick.C:
		}
		if time.Since(began) > maxSlotWait {
			s.gateway.count("not_sent")
			return errSlotBusy
		}
		if i == 0 && preambleCount > 0 && !s.quiet() { // a text waits for a quiet slot; an answer doesn't
			continue
		}
		if !s.sendDataBurst(&out, &bursts[i]) {
			i = 0 // start again, as a new stream
			out.stream, out.seq = rand.Uint32(), 0
			continue
		}
		i++
	}
	s.awaitRepeater(ctx, p)
	return nil
}

// quiet reports whether radios have been silent for long enough before a text.
func (s *slot) quiet() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.lastAnyBurst) >= quietBefore
}

// awaitRepeater waits while a repeater sends what it has added to a text. The repeater's queue holds about
// 8 s, and anything beyond that is lost.
func (s *slot) awaitRepeater(ctx context.Context, p dmr.Packet) {
	if s.gateway.cfg.Modem || p.Format == dmr.Response {
		return
	}
	jobs.Pause(ctx, hostExtraBursts*burstTime)
}

// sendDataBurst sends a burst of data. It returns false if somebody talks on the slot or the repeater,
// master or modem doesn't take it.
func (s *slot) sendDataBurst(out *outStream, b *dmr.Burst) bool {
	s.mu.Lock()
	busy := s.talking && (!s.encrypted || time.Since(s.lastCallBurst) <= callTimeout)
	s.mu.Unlock()
	s.air.mu.Lock()
	defer s.air.mu.Unlock()
	if busy || s.air.writer != nil { // a radio talks, or we are sending speech
		return false
	}
	typ, _ := b.SlotType()
	t := dmr.Traffic{Data: true, Type: typ.Type, Burst: *b}
	return out.send(s.gateway.system, &t) == nil
}
