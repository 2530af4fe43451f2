package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha1"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/mumble"
)

// mumbleGateway serves Mumble apps.
type mumbleGateway struct {
	*mumble.Gateway
	apps            *apps
	siteCertificate *tls.Certificate
}

// openMumble creates the gateway if it is configured. It uses the console, which is opened later, only when it runs.
func (s *apps) openMumble(ctx context.Context) error {
	if s.cfg.Mumble.Listen == "" {
		return nil
	}
	secret, err := s.data.Authority.PasswordKey()
	if err != nil {
		return err
	}
	g := &mumbleGateway{apps: s}
	if g.siteCertificate, err = mumble.SiteCertificate(secret); err != nil {
		return err
	}
	g.Gateway, err = mumble.New(ctx, s.cfg.Mumble, mumble.Deps{
		LogIn: func(ctx context.Context, secret, remote string) (mumble.Account, error) {
			return s.console.api.MumbleLogIn(ctx, secret, remote)
		},
		Certificate: func(h *tls.ClientHelloInfo) (*tls.Certificate, error) { return g.certificate(h.ServerName), nil },
		Record:      s.node, Refusals: refusalsAt(s.node), Talks: conversations{s.speech.talks, s.people.directory},
		Membership: s.people.directory.Membership, Speak: s.warnings.gateways.voice.Sound,
		Keep: s.help.alarms.RaiseOf, Help: s.help.gate.Hear, NewID: newID, Rand: rand.Reader, Log: s.log,
	})
	if err != nil {
		return err
	}
	s.mumble = g
	return s.equipment.gateways.Add(g)
}

// certificate prefers one that phones trust without asking.
func (g *mumbleGateway) certificate(host string) *tls.Certificate {
	trust := g.apps.console.trust
	if g.apps.cfg.Console.Certificate != "" {
		return trust.certificateFor(host)
	}
	return cmp.Or(trust.acme.For(host), g.siteCertificate)
}

// address returns what links need, or nil without a gateway.
func (g *mumbleGateway) address() *api.MumbleAddress {
	if g == nil {
		return nil
	}
	c := g.apps.cfg.Mumble
	announce := cmp.Or(c.Announce, loopbackAddress(g.apps.cfg.Console.Announce, g.Addr()))
	return &api.MumbleAddress{Announce: announce, Port: g.Addr().Port(), TLSOnly: c.TLSOnly,
		Fingerprint: func(host string) string {
			return strings.ReplaceAll(fmt.Sprintf("% X", sha1.Sum(g.certificate(host).Certificate[0])), " ", ":")
		}}
}

// loopbackAddress returns the address for links if the gateway listens, or the console is announced, only on this
// machine. The phones' page would name another of its addresses.
func loopbackAddress(console string, gateway netip.AddrPort) string {
	host, _, _ := net.SplitHostPort(console)
	switch {
	case gateway.Addr().IsLoopback():
		return gateway.String()
	case gateway.Addr().IsUnspecified() && (host == "localhost" || net.ParseIP(host).IsLoopback()):
		return net.JoinHostPort(host, strconv.Itoa(int(gateway.Port())))
	}
	return ""
}

func (g *mumbleGateway) metrics(
	counter func(name, help string, f func() uint64), gauge func(name, help string, f func() float64),
) {
	if g == nil {
		return
	}
	gauge("mumble_clients", "Mumble apps that are connected.", func() float64 { return float64(g.Stats().Clients) })
	counter("mumble_sent_udp_total", "Speech packets sent to Mumble apps by UDP.",
		func() uint64 { return g.Stats().Datagrams })
	counter("mumble_sent_tls_total", "Speech packets sent to Mumble apps through TLS.",
		func() uint64 { return g.Stats().Tunnelled })
	counter("mumble_dropped_total", "Speech packets for Mumble apps that couldn't be sent.",
		func() uint64 { return g.Stats().Dropped })
	counter("mumble_presses_refused_total", "Push-to-talk requests of Mumble apps that were refused or cut off.",
		func() uint64 { return g.Stats().RefusedPresses })
	counter("mumble_logins_refused_total", "Log-ins of Mumble apps that were refused.",
		func() uint64 { return g.Stats().RefusedLogins })
	counter("mumble_malformed_total", "Mumble messages that were malformed or too large.",
		func() uint64 { return g.Stats().Malformed })
	counter("mumble_bad_datagrams_total", "Datagrams at the Mumble port that no app's key opens.",
		func() uint64 { return g.Stats().BadDatagrams })
	counter("mumble_limited_total", "Mumble connections and packets beyond a limit.",
		func() uint64 { return g.Stats().OverLimit })
}
