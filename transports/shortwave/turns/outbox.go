package turns

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/outbox"
)

const (
	maxTransmissions = 5  // of one packet
	maxUnconfirmed   = 48 // packets of one level or above; five levels of them fit the 256 numbers
)

// Packet is a packet to send. Data has 1 to Config.Frame - Overhead octets.
type Packet struct {
	To    Address
	Level fusion.Precedence
	Data  []byte

	receiver      *peer // nil: all
	number        byte
	transmissions int
	firstSent     time.Time
	unsent        bool    // new, or known to be lost
	missing       []*peer // whose receipts we await
}

// window numbers packets, and holds them until they are confirmed or given up.
type window struct {
	packets outbox.Queue[*Packet]
	number  byte
}

func (w *window) add(p *Packet, receiver *peer) {
	p.receiver, p.unsent = receiver, true
	w.packets.Add(p.Level, p)
}

func (w *window) withdraw(p *Packet) bool {
	w.packets.RemoveIf(func(q *Packet) bool { return q == p && p.transmissions == 0 })
	return p.transmissions == 0
}

func (w *window) expire(sentBefore time.Time) {
	w.packets.RemoveIf(func(p *Packet) bool {
		return p.transmissions > 0 && (len(p.missing) == 0 || p.firstSent.Before(sentBefore))
	})
}

// next returns the most urgent packet that may be transmitted and matches, or nil.
func (w *window) next(match func(*Packet) bool) *Packet {
	unconfirmed := 0
	for p := range w.packets.All() {
		if p.unsent && (p.transmissions > 0 || unconfirmed < maxUnconfirmed) && match(p) {
			return p
		}
		unconfirmed += min(p.transmissions, 1)
	}
	return nil
}

func levelOf(p *Packet) fusion.Precedence {
	if p == nil {
		return nothing
	}
	return p.Level
}

func (w *window) unsentFor(receiver *peer) fusion.Precedence {
	return levelOf(w.next(func(p *Packet) bool { return p.receiver == receiver }))
}

// levelFor returns the level of the most urgent packet that a station has yet to get or to confirm.
func (w *window) levelFor(station *peer) fusion.Precedence {
	for p := range w.packets.All() {
		if p.receiver == station || slices.Contains(p.missing, station) {
			return p.Level
		}
	}
	return nothing
}

// take notes a transmission. Silent stations aren't asked to confirm a packet for all.
func (w *window) take(now time.Time, p *Packet, peers []*peer) numbered {
	if p.transmissions == 0 {
		w.number++
		w.packets.RemoveIf(func(old *Packet) bool { return old.transmissions > 0 && old.number == w.number })
		p.number, p.firstSent = w.number, now
		for _, station := range peers {
			if station == p.receiver || p.To == All && !station.silent {
				p.missing = append(p.missing, station)
			}
		}
	}
	p.transmissions++
	p.unsent = false
	return numbered{to: p.To, number: p.number, data: p.Data}
}

// settle stops awaiting a station's receipts for the packets that match.
func (w *window) settle(station *peer, match func(*Packet) bool) {
	for p := range w.packets.All() {
		if i := slices.Index(p.missing, station); i >= 0 && match(p) {
			p.missing = slices.Delete(p.missing, i, i+1)
		}
	}
	w.expire(time.Time{})
}

// repeatOnce queues again what has gone to a station only once. Further transmissions are kept for known losses.
func (w *window) repeatOnce(station *peer) {
	for p := range w.packets.All() {
		p.unsent = p.unsent || p.receiver == station && p.transmissions == 1
	}
}

// repeatFor queues again what a station has left unconfirmed in its turn.
func (w *window) repeatFor(station *peer) {
	w.settle(station, func(p *Packet) bool { return p.transmissions >= maxTransmissions })
	for p := range w.packets.All() {
		p.unsent = p.unsent || slices.Contains(p.missing, station)
	}
}
