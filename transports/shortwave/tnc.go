package shortwave

import (
	"bufio"
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/serial"
)

// The first octet of a KISS frame has its type in the low four bits.
const (
	kissTypeMask = 0x0f
	kissData     = 0
)

// useKISS uses a KISS modem until its port fails.
func (r *Radio) useKISS(ctx context.Context, p serial.Port) error {
	ctx, cancel := context.WithCancel(ctx)
	all := newStations()
	all.offerLinks(ctx, r, func(ctx context.Context, to *link, level fusion.Precedence, packet []byte) error {
		return r.transmit(ctx, p, to, level, packet)
	})
	all.runs.Go(func() { r.net.run(ctx, p) })
	defer r.air.end()
	defer all.runs.Wait()
	defer cancel()
	r.ear.Understood() // another device may be plugged in now
	in := bufio.NewReader(r.ear.At(p))
	for {
		f, err := readKISS(in)
		if err != nil {
			return fmt.Errorf("read from the modem: %w", err)
		}
		r.ear.Understood()
		if f[0]&kissTypeMask != kissData {
			r.noteOtherType(f)
			continue
		}
		to, from, packet, ok := parseHead(f[1:])
		l := all.linkTo(from)
		switch {
		case from == r.self && ok:
			r.counters.Echoes.Add(1)
		case ok && to == r.net.destination:
			r.net.hear(from, l, packet)
		case !ok || l == nil || to != r.self: // another kind of frame, an unlisted sender, or not for us
			r.counters.Strange.Add(1)
		default:
			r.receive(l, packet)
		}
	}
}

// transmit passes a packet to the modem after the previous one was sent, and returns when this one was sent.
func (r *Radio) transmit(ctx context.Context, p serial.Port, to *link, level fusion.Precedence, packet []byte) error {
	// Wait first for our other senders (gate), then for people who talk on the same frequency (air).
	if err := r.gate.enter(ctx, level); err != nil {
		return err
	}
	defer r.gate.leave()
	if err := r.air.begin(ctx, level); err != nil {
		return err
	}
	defer r.air.endUnlessMore()
	frame := append(appendHead([]byte{kissData}, to.call, r.self), packet...)
	if _, err := p.Write(appendKISS(nil, frame)); err != nil {
		to.Close("the modem takes nothing")
		return fmt.Errorf("write to the modem: %w", err)
	}
	r.counters.Sent.Add(1)
	// The modem doesn't report when it has finished, so wait as long as the packet takes on the air.
	select {
	case <-time.After(r.packetTime(len(packet))):
	case <-to.Done():
	}
	return nil
}
