package crowd

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"sync"

	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Options choose the behaviour of all phones.
type Options struct {
	Released bool // play the released page, which is told of all units and fetches gaps in its events
	PacketMS int  // length of the speech packets that phones ask for
}

// Site holds what all phones of one server share.
type Site struct {
	Options
	HTTP2 bool // the server offers it

	server      *peer.Server
	trusted     []*x509.Certificate
	certificate *tls.Certificate // for DTLS

	mu       sync.Mutex
	setbacks map[string]int
}

// NewSite prepares phones for a running site. They open its first node.
func NewSite(ctx context.Context, nodes []*peer.Server, o Options) (*Site, error) {
	server := nodes[0]
	dialer := tls.Dialer{Config: peer.Pinned(server.Trust)}
	dialer.Config.NextProtos = []string{"h2", "http/1.1"}
	conn, err := dialer.DialContext(ctx, "tcp", server.HTTP)
	if err != nil {
		return nil, fmt.Errorf("crowd: ask for HTTP/2: %w", err)
	}
	defer conn.Close()
	s := &Site{Options: o, server: server, setbacks: map[string]int{}}
	for _, n := range nodes {
		s.trusted = append(s.trusted, n.Trust)
	}
	s.HTTP2 = conn.(*tls.Conn).ConnectionState().NegotiatedProtocol == "h2"
	s.certificate, err = media.NewCertificate()
	return s, err
}

// Setbacks returns the refusals, time-outs and lost connections since the last call, counted by cause.
func (s *Site) Setbacks() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer clear(s.setbacks)
	return maps.Clone(s.setbacks)
}

// setback counts a failure, unless the phone has given that work up itself.
func (s *Site) setback(ctx context.Context, what string, err error) {
	if ctx.Err() != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setbacks[what+": "+rootCause(err).Error()]++
}

// rootCause drops the wrappers of an error, whose port numbers would make each text unique.
func rootCause(err error) error {
	switch e := err.(type) {
	case interface{ Unwrap() []error }:
		return rootCause(e.Unwrap()[0])
	case interface{ Unwrap() error }:
		if inner := e.Unwrap(); inner != nil {
			return rootCause(inner)
		}
	}
	return err
}
