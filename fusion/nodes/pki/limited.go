package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
)

// LimitedCA is a CA for phones and browsers, which is valid only within its limits. DESIGN.md explains it.
type LimitedCA struct {
	Root   *x509.Certificate // devices install it
	Bridge *x509.Certificate // the site CA's name and key, signed by Root, with the same limits
}

// Limit makes a limited CA. The root's key signs the bridge, and is then forgotten.
func (a *Authority) Limit(limits Limits) (LimitedCA, error) {
	if len(limits.names) == 0 || len(limits.networks) == 0 || len(limits.List()) > maxNames {
		return LimitedCA{}, fmt.Errorf("a limited CA has a name and a network, and at most %d of both", maxNames)
	}
	key, keyErr := ecdsa.GenerateKey(elliptic.P256(), a.rand)
	serial, serialErr := newSerial(a.rand)
	if err := errors.Join(keyErr, serialErr); err != nil {
		return LimitedCA{}, fmt.Errorf("make a limited CA: %w", err)
	}
	// The digits tell a site's CAs apart in a phone's list. A common name has at most 64 characters.
	name := fmt.Sprintf("%.48s limited %.6s", a.cert.Subject.CommonName, serial.Text(16))
	t := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: name, Organization: []string{"Guantong"}},
		NotBefore: a.cert.NotBefore, NotAfter: a.cert.NotAfter,
		IsCA: true, BasicConstraintsValid: true, MaxPathLen: 1, KeyUsage: a.cert.KeyUsage,
	}
	limits.apply(t)
	root, err := parsed(x509.CreateCertificate(a.rand, t, t, key.Public(), key))
	if err != nil {
		return LimitedCA{}, err
	}
	t.SerialNumber = new(big.Int).Add(serial, big.NewInt(1))
	t.RawSubject, t.SubjectKeyId = a.cert.RawSubject, a.cert.SubjectKeyId
	t.MaxPathLen, t.MaxPathLenZero = 0, true
	bridge, err := parsed(x509.CreateCertificate(a.rand, t, root, a.key.Public(), key))
	return LimitedCA{root, bridge}, err
}

// ReadLimited parses a limited CA from DER. It reports false unless that was made for this CA's key.
func (a *Authority) ReadLimited(rootDER, bridgeDER []byte) (LimitedCA, bool) {
	root, rootErr := x509.ParseCertificate(rootDER)
	bridge, bridgeErr := x509.ParseCertificate(bridgeDER)
	return LimitedCA{root, bridge}, rootErr == nil && bridgeErr == nil && a.key.PublicKey.Equal(bridge.PublicKey)
}

// PEMWithBridge returns the CA for programs that use OpenSSL. That tries only the first bridge that a server sends,
// but prefers one from its own file.
func (c LimitedCA) PEMWithBridge() []byte {
	return append(c.PEM(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Bridge.Raw})...)
}

// PEM returns the root alone, as devices install it.
func (c LimitedCA) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Root.Raw})
}

// Permits reports whether the CA is valid for a name or an address.
func (c LimitedCA) Permits(host string) bool { return LimitsOf(c.Root).Permits(host) }

func parsed(der []byte, err error) (*x509.Certificate, error) {
	if err != nil {
		return nil, fmt.Errorf("make certificate: %w", err)
	}
	return x509.ParseCertificate(der)
}
