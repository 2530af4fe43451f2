package county

import (
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/testbed/fault/link"
)

// ipShape returns one direction of an IP bearer.
func ipShape(bearer string, rain bool) link.Shape {
	const kbit, mbit, ms = 1000, 1000_000, time.Millisecond
	shape := func(rate int64, delay time.Duration, loss float64) link.Shape {
		const leave = 0.8 // two losses in a row are rare
		return link.Shape{Rate: rate, Delay: delay, Enter: loss * leave, Leave: leave}
	}
	switch {
	case bearer == fibre:
		return shape(100*mbit, 3*ms, 0)
	case bearer == mobile:
		return shape(20*mbit, 25*ms, 0.005)
	case rain:
		return shape(64*kbit, 280*ms, 0.03)
	}
	return shape(2*mbit, 280*ms, 0.002)
}

// ipLine forwards UDP to one or several addresses.
type ipLine struct {
	bearer string
	links  []*link.Link
	rain   atomic.Bool
}

// leadTo returns the address that reaches a target through the line.
func (l *ipLine) leadTo(target string) (string, error) {
	shape := ipShape(l.bearer, false)
	k, err := link.New(link.Config{To: target, Up: shape, Down: shape})
	if err != nil {
		return "", err
	}
	l.links = append(l.links, k)
	return k.Address(), nil
}

func (l *ipLine) setCut(cut bool) error {
	for _, k := range l.links {
		if cut {
			k.Cut()
		} else {
			k.Heal()
		}
	}
	return nil
}

func (l *ipLine) setRain(rain bool) error {
	for _, k := range l.links {
		k.Reshape(ipShape(l.bearer, rain), ipShape(l.bearer, rain))
	}
	return nil
}

func (l *ipLine) reading() Reading {
	r := Reading{Rain: l.rain.Load()}
	shape := ipShape(l.bearer, r.Rain)
	r.Rate, r.DelayMS = shape.Rate, shape.Delay.Milliseconds()
	for _, k := range l.links {
		up, down := k.Stats()
		r.Octets += int64(up.Octets + down.Octets)
	}
	return r
}

func (l *ipLine) close() {
	for _, k := range l.links {
		_ = k.Close() // nothing is buffered
	}
}

type satelliteSettings struct {
	Listen string
	Rate   int64
}

// addDish connects a satellite modem to nodes.
func addDish(nodes []*node) error {
	for _, n := range nodes {
		if n.settings.Satellite != nil {
			continue
		}
		address, err := freeAddress(loopback)
		if err != nil {
			return err
		}
		n.settings.Satellite = &satelliteSettings{address, ipShape(satellite, false).Rate}
	}
	return nil
}
