package typhoon

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/outpost"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
	"github.com/guantong-net/guantong/transports/satphone"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// These are the two sites, the city first.
const (
	city   fusion.Site = 1
	county fusion.Site = 2
)

// port is a connection that serves as a port without modem lines.
type port struct{ net.Conn }

// Set implements serial.Lines.
func (port) Set(serial.Line, bool) error { return serial.ErrNoLines }

// Get implements serial.Lines.
func (port) Get(serial.Line) (bool, error) { return false, serial.ErrNoLines }

// storm is the running scenario.
type storm struct {
	sites   [2]*outpost.Site
	air     *hf.Air
	sky     *peer.BeidouSky
	mobile  *peer.ATNetwork
	cards   [2]*peer.BeidouTerminal
	modems  [2]*hf.Modem
	desks   [2]*desk
	phones  [2]*peer.ATModem
	stop    context.CancelFunc
	running sync.WaitGroup
}

// startStorm starts both sites with their devices. Fading is the share of the time in which shortwave is
// gone.
func startStorm(ctx context.Context, seed uint64, fading float64) (*storm, error) {
	ctx, stop := context.WithCancel(ctx)
	s := &storm{stop: stop, air: hf.New(hf.Config{Rate: 300, Loss: fading, Fade: 10 * time.Second, Seed: seed}),
		sky: peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: 5 * time.Second, DelayMax: time.Minute, Loss: 0.004, Seed: seed}), mobile: peer.NewATNetwork(seed, 0.2, 15*time.Second)}
	texts := new(relay.Texts)
	for i, n := range []fusion.Site{city, county} {
		var err error
		if s.sites[i], err = outpost.New(n, texts, nil); err != nil {
			return s, err
		}
	}
	if err := outpost.Enrol(s.sites[0], s.sites[1]); err != nil {
		return s, err
	}
	for i := range s.sites {
		if err := s.sites[i].Share(s.sites[1-i]); err != nil {
			return s, err
		}
		var err error
		if s.desks[i], err = newDesk(s, i); err != nil {
			return s, err
		}
		s.plugIn(ctx, i)
	}
	return s, errors.Join(s.desks[0].start(ctx), s.desks[1].start(ctx))
}

// plugIn connects the radio, the Beidou card and the satellite phone of a site, and runs them.
func (s *storm) plugIn(ctx context.Context, i int) {
	callSigns, other := [2]string{"BY4ZS", "BY4SS"}, s.sites[1-i].Number
	modem := s.air.Modem()
	s.modems[i] = modem
	radio := shortwave.New(shortwave.Config{Call: callSigns[i], Stations: []shortwave.Station{{Site: other, Call: callSigns[1-i]}}, Rate: 300, Lowest: fusion.Routine, Nets: s.desks[i].nets, Net: frequency,
		Open:     func(context.Context) (serial.Port, error) { return port{modem.Data()}, nil },
		Commands: func(context.Context) (serial.Port, error) { return port{modem.Commands()}, nil }})
	numbers := [2]beidou.Number{4216930, 4216931}
	s.cards[i] = s.sky.Terminal(peer.BeidouCard{Number: uint32(numbers[i]), Generation: 3, Period: time.Minute, Level: 5, Bits: 14000})
	card := beidou.New(beidou.Config{Name: "beidou", Peers: []beidou.Peer{{Site: other, Card: numbers[1-i]}},
		Cards: beidou.NewCards("", func() (string, time.Duration, bool) { return "", 0, false }, time.Now),
		Open: func(context.Context) (io.ReadWriteCloser, error) {
			host, end := net.Pipe()
			s.running.Go(func() { _ = s.cards[i].Serve(end) })
			return host, nil
		}})
	phone := s.phone(i, other)
	s.running.Go(func() { _ = phone.Run(ctx) })
	s.running.Go(func() { _ = radio.Run(ctx) })
	s.running.Go(func() { _ = card.Run(ctx) })
	s.running.Go(func() {
		_ = s.sites[i].Run(ctx, []transports.ThinBearer{radio.Bearer(), card.Bearer(), phone.Bearer()}...)
	})
}

// phone returns a satellite phone. Its network loses a fifth of the short messages.
func (s *storm) phone(i int, other fusion.Site) *satphone.Phone {
	numbers := [2]string{"17400000001", "17400000002"}
	s.phones[i] = peer.NewATModem(peer.ATQuirks{Network: 4 * time.Second})
	s.mobile.Join(numbers[i], s.phones[i])
	return satphone.New(satphone.Config{
		Name: "天通", Peers: []satphone.Peer{{Site: other, Number: numbers[1-i]}}, Lowest: fusion.Priority,
		Message: func(context.Context, string, string, time.Time) error { return nil }, // nobody writes texts
		Open: func(context.Context) (io.ReadWriteCloser, error) {
			host, end := peer.SerialPair()
			s.running.Go(func() { _ = s.phones[i].Serve(end) })
			return host, nil
		},
	})
}

// setPhonesWorking decides whether the satellite phones find a network.
func (s *storm) setPhonesWorking(works bool) {
	for _, p := range s.phones {
		p.Change(func(q *peer.ATQuirks) { q.NoNetwork = !works })
	}
}

// close stops the sites and their devices.
func (s *storm) close() {
	s.stop()
	s.air.Close()
	s.running.Wait()
	s.sky.Wait()
	for _, d := range s.desks {
		if d != nil {
			d.close()
		}
	}
}

// setBeidouWorking decides whether the Beidou cards can send. Under a roof they can't.
func (s *storm) setBeidouWorking(works bool) {
	reason := 0
	if !works {
		const noSignal = 4
		reason = noSignal
	}
	for _, c := range s.cards {
		c.Change(func(c *peer.BeidouCard) { c.Refusal = reason })
	}
}
