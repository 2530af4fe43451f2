package county

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	cardPeriod, shortPeriod = time.Minute, 5 * time.Second
	countyCard              = 900001
)

type beidouSettings struct {
	Port    string
	Peers   []string
	Handset string
}

// beidouNet is the satellites and all cards. The county has one card for all its lines.
type beidouNet struct {
	sky       *peer.BeidouSky
	terminals []*peer.BeidouTerminal
	county    *beidouLine
	settings  *beidouSettings // the county's
	shortened atomic.Bool
}

func newBeidouNet(county *node) *beidouNet {
	b := &beidouNet{sky: peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: time.Second, DelayMax: 4 * time.Second})}
	b.county = b.addTerminal(&county.machine)
	b.settings = &beidouSettings{Port: b.county.port()}
	county.settings.Beidou = b.settings
	return b
}

func (b *beidouNet) addCard() *beidouLine {
	number := uint32(countyCard + len(b.terminals))
	t := b.sky.Terminal(peer.OrdinaryBeidouCard(number))
	b.terminals = append(b.terminals, t)
	return &beidouLine{net: b, card: number, terminal: t}
}

func (b *beidouNet) addTerminal(m *machine) *beidouLine {
	l := b.addCard()
	l.device = attach(m, func(ports []io.ReadWriter) { _ = l.terminal.Serve(ports[0]) }, "beidou")
	return l
}

// addPeer adds a terminal that the county's configuration knows by a key, "site" or "unit", and a number.
func (b *beidouNet) addPeer(m *machine, key string, number int) *beidouLine {
	l := b.addTerminal(m)
	b.settings.Peers = append(b.settings.Peers, fmt.Sprintf("{%s: %d, card: %d}", key, number, l.card))
	return l
}

func (b *beidouNet) addSite(s *site) *beidouLine {
	n := s.deviceNode()
	l := b.addPeer(&n.machine, "site", int(s.number))
	n.settings.Beidou = &beidouSettings{Port: l.port(),
		Peers: []string{fmt.Sprintf("{site: %d, card: %d}", countyNumber, countyCard)}}
	return l
}

func period(shortened bool) time.Duration {
	if shortened {
		return shortPeriod
	}
	return cardPeriod
}

func (b *beidouNet) setShortened(yes bool) error {
	for _, t := range b.terminals {
		t.Change(func(c *peer.BeidouCard) { c.Period = period(yes) })
		t.ReportCard()
	}
	return nil
}

// beidouLine is a card that writes to the county's. A cut breaks its terminal.
type beidouLine struct {
	net      *beidouNet
	card     uint32
	terminal *peer.BeidouTerminal
	device   *serialDevice // nil for a handset
}

func (l *beidouLine) port() string { return l.device.ports[0].Name }

func (l *beidouLine) setCut(cut bool) error { return l.device.setBroken(cut) }

func (l *beidouLine) reading() Reading {
	r := Reading{Packet: peer.OrdinaryBeidouCard(l.card).Bits / 8, PeriodS: period(l.net.shortened.Load()).Seconds(),
		Dead: !l.net.county.device.works() || l.device != nil && !l.device.works()}
	for _, x := range l.sent() {
		r.Packets++
		r.Octets += int64(x.Bits / 8)
	}
	return r
}

// sent returns the short messages from and to the card.
func (l *beidouLine) sent() []peer.BeidouSent {
	return slices.DeleteFunc(l.net.sky.Log(), func(x peer.BeidouSent) bool {
		refused := x.Reason != 0
		return refused || x.From != l.card && x.To != l.card
	})
}
