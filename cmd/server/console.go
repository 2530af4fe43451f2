package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/cluster/floating"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// console serves the web pages, and the API with its WebSocket.
type console struct {
	*core
	nodes  *siteNodes
	people *people

	partnerCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)

	api           *api.Server
	listener      net.Listener
	trust         *browserTrust // the TLS certificate, and the page from which browsers get the site's CA
	sessions      *identity.Sessions
	savedSessions sealed.JSON[[]identity.Saved]
}

// URL returns the console's address for a browser on this machine.
func (c *console) URL() string {
	_, port, err := net.SplitHostPort(c.listener.Addr().String())
	if err != nil {
		return "https://" + c.cfg.Console.Listen
	}
	return "https://localhost:" + port
}

// Run serves until ctx ends.
func (c *console) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return c.api.Run(ctx) })
	g.Go(func() error {
		return c.api.Serve(ctx, c.listener,
			&tls.Config{GetCertificate: c.trust.certificate, MinVersion: tls.VersionTLS13})
	})
	g.Go(func() error { return c.trust.servePlain(ctx) }) // HTTP without TLS, for ACME and the CA's page
	g.Go(func() error { return c.trust.acme.Run(ctx) })
	g.Go(func() error { return c.trust.follow(ctx) })
	g.Go(func() error { return c.sessions.Keep(ctx, c.savedSessions, c.log) })
	return g.Wait()
}

// consoleURL returns the URL at which browsers reach this node.
func (c *console) consoleURL() string {
	address := c.cfg.Console.Announce
	if address == "" {
		_, port, err := net.SplitHostPort(c.listener.Addr().String())
		if err != nil {
			return c.URL()
		}
		address = net.JoinHostPort(c.nodes.host(c.cfg.Console.Listen), port)
	}
	return "https://" + strings.ToLower(strings.TrimSuffix(address, ":443"))
}

// answersAt is false for the machine's other addresses if the console is bound to one. A phone's QR code mustn't name them.
func (c *console) answersAt(host, port string) bool {
	bound, isTCP := c.listener.Addr().(*net.TCPAddr)
	if !isTCP || bound.IP.IsUnspecified() || port != strconv.Itoa(bound.Port) || host == bound.IP.String() {
		return true
	}
	return !slices.Contains(datadir.OwnAddresses(), host) || slices.Contains(datadir.ConsoleHosts(c.cfg), host)
}

// ownOrigins returns the URLs at which this node's console can be opened: all names in its certificate, at
// the port where it listens and at the port that it announces.
func (c *console) ownOrigins() (list []string) {
	ports := []string{}
	bound, announced := c.listener.Addr().String(), strings.TrimPrefix(c.consoleURL(), "https://")
	for _, address := range []string{bound, announced} {
		_, port, err := net.SplitHostPort(address)
		// The announced address has no port if it is 443, so that error is expected.
		port = cmp.Or(port, "443")
		if (err == nil || port == "443") && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	names := datadir.ServerNames(c.cfg)
	if a, err := floating.Parse(c.cfg.Nodes.Floating); err == nil && c.cfg.Nodes.Floating != "" {
		names = append(names, a.Prefix.Addr().String())
	}
	list = append(list, c.consoleURL())
	for _, name := range names {
		for _, port := range ports {
			if !c.answersAt(name, port) {
				continue
			}
			origin := "https://" + strings.TrimSuffix(net.JoinHostPort(strings.ToLower(name), port), ":443")
			if !slices.Contains(list, origin) {
				list = append(list, origin)
			}
		}
	}
	return list
}
