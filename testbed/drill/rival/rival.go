package rival

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// ErrNotInstalled means that a program isn't on this machine.
var ErrNotInstalled = errors.New("rival: not installed")

// Record is a cluster of another program.
type Record interface {
	// Write writes a value through a node (0: the leader), and returns when it is acknowledged.
	Write(ctx context.Context, node int, value []byte) error
	// Nodes returns the processes, whose usage is measured.
	Nodes() []*peer.Process
	// Version returns the program's version, and how it syncs.
	Version() string
	Close()
}

// Places are the folders in which the nodes keep their data.
type Places struct {
	Dir  string   // for configuration and certificates
	Data []string // one for each node; they must exist
}

// identity is a key and a self-signed certificate for all nodes.
type identity struct {
	cert, key string // PEM files
	pool      *x509.CertPool
	pair      tls.Certificate
}

func newIdentity(dir string) (*identity, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("rival: identity: %w", err)
	}
	now := time.Now()
	t := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: now.Add(-time.Hour), NotAfter: now.Add(24 * time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, t, t, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("rival: identity: %w", err)
	}
	secret, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("rival: identity: %w", err)
	}
	i := &identity{cert: filepath.Join(dir, "cert.pem"), key: filepath.Join(dir, "key.pem"), pool: x509.NewCertPool()}
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: secret})
	i.pool.AppendCertsFromPEM(certPEM)
	i.pair, err = tls.X509KeyPair(certPEM, keyPEM)
	if err = errors.Join(err, os.MkdirAll(dir, 0o700), os.WriteFile(i.cert, certPEM, 0o600), os.WriteFile(i.key, keyPEM, 0o600)); err != nil {
		return nil, fmt.Errorf("rival: identity: %w", err)
	}
	return i, nil
}

func (i *identity) client() *tls.Config {
	return &tls.Config{RootCAs: i.pool, Certificates: []tls.Certificate{i.pair}, MinVersion: tls.VersionTLS12}
}

// retry repeats f until it works, because a new cluster has no leader yet.
func retry(ctx context.Context, what string, f func(context.Context) error) error {
	for {
		short, cancel := context.WithTimeout(ctx, 3*time.Second)
		err := f(short)
		cancel()
		if err == nil {
			return nil
		}
		if !jobs.Pause(ctx, 100*time.Millisecond) {
			return fmt.Errorf("rival: %s: %w: %w", what, ctx.Err(), err)
		}
	}
}

// cluster holds the processes of any program.
type cluster struct {
	version string
	nodes   []*peer.Process
	leader  int // index in nodes
}

// Nodes implements Record.
func (c *cluster) Nodes() []*peer.Process { return c.nodes }

// Version implements Record.
func (c *cluster) Version() string { return c.version }

func (c *cluster) kill() {
	for _, p := range c.nodes {
		p.Kill()
	}
}

// explain adds the end of each node's log to an error.
func (c *cluster) explain(err error) error {
	logs := ""
	for _, p := range c.nodes {
		logs += "\n" + p.Log().Tail(400)
	}
	return fmt.Errorf("rival: %s: %w%s", c.version, err, logs)
}

// index returns the index of a node as Record.Write counts them, beginning with the leader.
func (c *cluster) index(node int) int { return (c.leader + node) % len(c.nodes) }
