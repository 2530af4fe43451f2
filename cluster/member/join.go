package member

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

// joinTimeout is how long joining may take. The site may have to elect a leader meanwhile.
const joinTimeout = 30 * time.Second

// ErrOtherSite means that the server doesn't belong to the site that issued the token.
var ErrOtherSite = errors.New("member: the server is not of the site that the token is for: its CA is another one")

// Join asks a node of a site to add this node. request is a certificate request (pki.NewNodeKey). If the
// site refuses, the error is a *fusion.Error with its reason.
func Join(ctx context.Context, t Token, address, node, announce string, request []byte, now func() time.Time) (Grant, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	conn, err := t.dial(ctx, address, mux.Join, now)
	if err != nil {
		return Grant{}, fmt.Errorf("join at %s: %w", address, err)
	}
	defer func() { _ = conn.Close() }()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	return t.ask(conn, Request{
		Version: Version, Site: t.Site, Secret: t.Secret[:], Node: node, Address: announce, Certificate: request, At: now().UnixMilli(),
		Knows: state.ClusterVersion,
	})
}

// dial connects to a node of the site that issued the token.
func (t Token) dial(ctx context.Context, address, protocol string, now func() time.Time) (*tls.Conn, error) {
	return dialStranger(ctx, address, protocol, t.verify(now))
}

// dialStranger connects to a node whose CA isn't known yet, so all checks are left to verify.
func dialStranger(ctx context.Context, address, protocol string, verify func(tls.ConnectionState) error) (*tls.Conn, error) {
	conn, err := transports.DialTCP(ctx, address)
	if err != nil {
		return nil, err
	}
	return greetStranger(ctx, conn, protocol, verify)
}

func greetStranger(ctx context.Context, conn net.Conn, protocol string, verify func(tls.ConnectionState) error) (*tls.Conn, error) {
	tc := tls.Client(conn, &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocol}, ServerName: pki.NodeHost,
		InsecureSkipVerify: true, VerifyConnection: verify,
	})
	if err := tc.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return tc, nil
}

func (t Token) ask(conn net.Conn, r Request) (Grant, error) {
	if err := writeFrame(conn, r); err != nil {
		return Grant{}, fmt.Errorf("join: %w", err)
	}
	var g Grant
	if err := readFrame(conn, &g); err != nil {
		return Grant{}, fmt.Errorf("join: %w", err)
	}
	if err := g.Err(); err != nil {
		return Grant{}, err
	}
	if g.Site != t.Site {
		return Grant{}, ErrOtherSite
	}
	return g, nil
}

// verify returns a check that finds the token's CA in the server's chain and verifies the server's
// certificate with it.
func (t Token) verify(now func() time.Time) func(tls.ConnectionState) error {
	return func(cs tls.ConnectionState) error {
		for _, ca := range cs.PeerCertificates {
			if sha256.Sum256(ca.Raw) != t.CA {
				continue
			}
			roots := x509.NewCertPool()
			roots.AddCert(ca)
			leaf := cs.PeerCertificates[0]
			if _, err := leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: pki.NodeHost, CurrentTime: now()}); err != nil {
				return err
			}
			name, err := pki.NodeNameOf(leaf)
			if err == nil && name.Site != t.Site {
				err = ErrOtherSite
			}
			return err
		}
		return ErrOtherSite
	}
}
