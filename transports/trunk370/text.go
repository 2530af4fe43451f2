package trunk370

import (
	"bytes"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A DMR channel has two time slots. A text is one packet, which takes several bursts of 60 ms on its slot.
// A route connects a talk group with a DMR address; the flag UnitCall marks an address for one-to-one calls.

// Limits of texts.
const (
	preambles = 6 // bursts before a text, which wake radios that are saving power
	// Bursts that the repeater's software (MMDVMHost) adds to a text: 14 more preambles and two pauses.
	hostExtraBursts = 16
	maxQueuedTexts  = 16
	textRepeats     = 2                // each text is sent twice, as none is acknowledged; radios show it once
	duplicateWindow = 10 * time.Second // after this time, the same text again is a new one
	maxSlotWait     = 2 * time.Minute  // how long a text waits for a busy slot
	// How long the slot must have been quiet before a text. The DMR server hblink3 drops what begins within
	// 0.36 s of another transmission, and with it all that follows in the next 5 s.
	quietBefore = 500 * time.Millisecond
)

// Outgoing is a text for the radios of a group on a slot, or for one of them.
type Outgoing struct {
	Slot   byte
	Group  fusion.Number
	Radio  uint32        // 0: all
	From   fusion.Number // 0: the gateway's own number, which also takes the replies
	Body   string
	Urgent bool        // it passes the other texts that wait
	Done   func(error) // is called when the text has gone to the repeater, or has failed. It may be nil
}

// Busy and CutOff say that a text may be written again.
var (
	errTextsWait = fusion.E(fusion.Busy, "dmr_queue_full", "%d texts wait for the slot already", maxQueuedTexts)
	errSlotBusy  = fusion.E(fusion.Busy, "dmr_slot_busy", "the slot wasn't free, or the repeater is away")
	errStopping  = fusion.E(fusion.CutOff, "dmr_stopped", "the gateway stops")
)

// queuedPacket waits for its slot.
type queuedPacket struct {
	dmr.Packet
	done func(error) // may be nil
}

// lastText is the last text received. Radios repeat a text if they think that it got lost.
type lastText struct {
	dmr.Packet
	at   time.Time
	kept *atomic.Bool // it may be acknowledged
}

// repeatedBy reports whether a packet repeats the last text. If a person writes the same words twice, the
// second packet has a different sequence number.
func (l *lastText) repeatedBy(p *dmr.Packet) bool {
	return p.Address == l.Address && p.Sequence == l.Sequence && bytes.Equal(p.Body, l.Body) && time.Since(l.at) < duplicateWindow
}

// Write queues a text. If it returns an error, Done isn't called.
func (g *Gateway) Write(x Outgoing) error {
	toOneRadio := x.Radio != 0
	for _, s := range g.slots {
		if s == nil || s.cfg.Number != x.Slot {
			continue
		}
		for _, r := range s.cfg.Routes {
			needsRecipient := r.Address&UnitCall != 0 // a one-to-one route has no group address
			if r.Group != x.Group || (needsRecipient && !toOneRadio) {
				continue
			}
			t := dmr.Text{Address: dmr.Address{Source: uint32(x.From), Destination: r.Address, Group: true},
				Dialect: g.cfg.Dialect, Body: x.Body}
			if toOneRadio {
				t.Destination, t.Group = x.Radio, false
			}
			if x.From == 0 || x.From > maxNumber { // radios can't show this sender, so use the gateway's number
				t.Source = g.cfg.Radio
			}
			sequence := byte(rand.Uint32())
			p, err := t.Packet(sequence)
			if err != nil {
				return fusion.E(fusion.BadRequest, "dmr_text", "it can't go as a text: %v", err)
			}
			return s.queue(queuedPacket{p, x.Done}, x.Urgent)
		}
	}
	return fusion.E(fusion.NotFound, "dmr_no_route", "group %s has no radios on slot %d", x.Group, x.Slot)
}

func (s *slot) queue(p queuedPacket, urgent bool) error {
	queue := s.texts
	if urgent {
		queue = s.urgentTexts
	}
	select {
	case queue <- p:
		return nil
	default:
		return errTextsWait
	}
}

// acknowledge answers a packet for our own number, if its sender asks for that.
func (s *slot) acknowledge(p dmr.Packet) {
	if p.Format != dmr.Confirmed || p.Group || p.Destination != s.gateway.cfg.Radio {
		return
	}
	answer := dmr.Packet{
		Address: dmr.Address{Source: p.Destination, Destination: p.Source},
		Format:  dmr.Response, Service: p.Service, Sequence: p.Sequence, Answer: dmr.Acknowledged,
	}
	if s.queue(queuedPacket{Packet: answer}, true) != nil {
		s.gateway.count("not_acknowledged")
	}
}

// receiveData handles a burst of data, and passes on the text of a complete packet. A text is acknowledged only once
// it is kept, since the radio then shows it as delivered. s.mu is held.
func (s *slot) receiveData(t *dmr.Traffic) {
	p, ok := s.data.Add(t.Type, &t.Burst)
	if !ok {
		return
	}
	text, ok := dmr.ReadText(p)
	if !ok {
		s.gateway.count("other_data")
		text.Body, ok = s.wordsOfUnknown(p)
	}
	switch {
	case !ok:
		s.acknowledge(p)
		return
	case s.text.repeatedBy(&p):
		if s.text.at = time.Now(); s.text.kept.Load() {
			s.acknowledge(p)
		}
		return
	}
	last := lastText{p, time.Now(), new(atomic.Bool)}
	s.text = last
	kept := func() {
		last.kept.Store(true)
		s.acknowledge(last.Packet)
	}
	out := Text{Gateway: s.gateway.cfg.Name, Slot: s.cfg.Number, Radio: text.Source, Body: text.Body}
	address := text.Destination
	if !text.Group {
		address |= UnitCall
	}
	for _, r := range s.cfg.Routes {
		if r.Address == address {
			out.Group = r.Group
		}
	}
	hasRoute := out.Group != 0
	toGateway := !text.Group && text.Destination == s.gateway.cfg.Radio
	forUs := hasRoute || toGateway
	if s.gateway.deps.Text != nil && forUs {
		s.gateway.deps.Text(out, kept)
		return
	}
	if kept(); !s.raiseText(out, forUs) {
		s.gateway.count("other_text")
	}
}
