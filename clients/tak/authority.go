package tak

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Authority signs the certificates of the gateway and its devices. It is not the site's CA, so a device's
// certificate opens no other port.
type Authority struct {
	key         *ecdsa.PrivateKey
	certificate *x509.Certificate
}

// NewAuthority derives the authority from the site's secret, so that all nodes have the same.
func NewAuthority(secret []byte) (*Authority, error) {
	raw, err := hkdf.Key(sha256.New, secret, nil, "tak authority", 32)
	if err != nil {
		return nil, fmt.Errorf("derive a key: %w", err)
	}
	raw[0] &= 0x7F // stay below the curve's order
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), raw)
	if err != nil {
		return nil, fmt.Errorf("derive a key: %w", err)
	}
	public, err := key.PublicKey.Bytes()
	if err != nil {
		return nil, fmt.Errorf("derive a key: %w", err)
	}
	// Each site has its own name, since one app may trust several.
	hash := sha256.Sum256(public)
	root := lasting(fmt.Sprintf("Guantong TAK %x", hash[:6]))
	root.IsCA, root.MaxPathLenZero, root.KeyUsage = true, true, x509.KeyUsageCertSign
	a := &Authority{key: key, certificate: root}
	a.certificate, err = a.sign(root, key.Public())
	return a, err
}

// lasting begins a certificate that no wrong clock makes invalid. The record says when a device ends.
func lasting(name string) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: name}, BasicConstraintsValid: true,
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)}
}

func (a *Authority) sign(template *x509.Certificate, key crypto.PublicKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, key, a.key)
	if err != nil {
		return nil, fmt.Errorf("sign a certificate: %w", err)
	}
	return x509.ParseCertificate(der)
}

func (a *Authority) deviceCertificate(device fusion.ID, key crypto.PublicKey) (*x509.Certificate, error) {
	c := lasting(device.String())
	c.KeyUsage, c.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	return a.sign(c, key)
}

// deviceOf returns the device that a verified connection belongs to.
func deviceOf(c tls.ConnectionState) (fusion.ID, error) {
	return fusion.ParseID(c.VerifiedChains[0][0].Subject.CommonName)
}

// serverTLS demands a device's certificate. Ours is signed for each connection, since iPhones refuse one that is
// valid for long.
func (a *Authority) serverTLS(host string, now func() time.Time) (*tls.Config, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key: %w", err)
	}
	ours := func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		c := &x509.Certificate{Subject: pkix.Name{CommonName: fusion.Shorten(host, 64)},
			NotBefore: now().AddDate(0, -6, 0), NotAfter: now().AddDate(0, 6, 0),
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
		if ip := net.ParseIP(host); ip != nil {
			c.IPAddresses = []net.IP{ip}
		} else {
			c.DNSNames = []string{host}
		}
		c, err := a.sign(c, key.Public())
		if err != nil {
			return nil, err
		}
		return &tls.Certificate{Certificate: [][]byte{c.Raw}, PrivateKey: key}, nil
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(a.certificate)
	return &tls.Config{GetCertificate: ours, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: trusted,
		MinVersion: tls.VersionTLS12, SessionTicketsDisabled: true}, nil
}
