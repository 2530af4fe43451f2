package member

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports"
)

// Limits of one request with calls for help.
const (
	maxCalls      = 32
	maxCallOctets = maxFrame - 1<<10
)

// CallForHelp hands a field terminal's bundles to a node of its home, which refuses it a link. They are signed, so they
// need no other proof. The site doesn't answer. from may be nil.
func CallForHelp(ctx context.Context, from net.IP, address string, home pki.Card, bundles [][]byte, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn, err := dialEnroller(ctx, from, address, func(cs tls.ConnectionState) error {
		_, err := pki.VerifySite(cs, func(fusion.Site) []byte { return home.CA }, now)
		return err
	})
	if err != nil {
		return fmt.Errorf("call %s for help: %w", address, err)
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if err := writeFrame(conn, EnrolRequest{Version: Version, Site: home.Site, Calls: fitCalls(bundles)}); err != nil {
		return fmt.Errorf("call %s for help: %w", address, err)
	}
	_, _ = conn.Read(make([]byte, 1)) // the site hangs up when it has read all; closing first could discard the request
	return nil
}

// fitCalls returns the last bundles, as many as one request may have.
func fitCalls(bundles [][]byte) [][]byte {
	octets := 0
	for i, bundle := range slices.Backward(bundles) {
		if octets += len(bundle); octets > maxCallOctets || len(bundles)-i > maxCalls {
			return bundles[i+1:]
		}
	}
	return bundles
}

// dialEnroller connects a field terminal to a node's Enroller.
func dialEnroller(ctx context.Context, from net.IP, address string, verify func(tls.ConnectionState) error) (*tls.Conn, error) {
	dialer := transports.Dialer()
	dialer.LocalAddr = &net.TCPAddr{IP: from}
	tcp, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return greetStranger(ctx, tcp, mux.Enrol, verify)
}
