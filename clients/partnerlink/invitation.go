package partnerlink

import (
	"bytes"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// ServerName is the TLS name by which a link asks for the site's pinned key. No DNS has it (RFC 6761).
const ServerName = "partner.guantong.invalid"

const (
	invitationPrefix = "GTP1."
	maxInvitation    = 4096 // octets
	maxSecret        = 128
	maxAddress       = 260 // octets: a DNS name and a port
	// MaxAddresses limits the addresses in an invitation.
	MaxAddresses = 8
)

// Invitation is what one site gives to another, so that it can connect.
type Invitation struct {
	Addresses []string `json:"addresses"` // host:port
	Pin       []byte   `json:"pin"`       // the inviting site's Ed25519 key
	Secret    string   `json:"secret"`
}

// String returns the text that people pass on.
func (i Invitation) String() string {
	data, _ := json.Marshal(i) // strings and octets can't fail
	return invitationPrefix + base64.RawURLEncoding.EncodeToString(data)
}

var errInvitation = fusion.E(fusion.BadRequest, "bad_invitation", "this is no whole invitation of a partner's site")

// ParseInvitation reads an invitation. It ignores white space, which mail and chat programs add.
func ParseInvitation(text string) (i Invitation, _ error) {
	code, found := strings.CutPrefix(strings.Join(strings.Fields(text), ""), invitationPrefix)
	if !found || len(code) > maxInvitation {
		return i, errInvitation
	}
	data, err := base64.RawURLEncoding.DecodeString(code)
	if err != nil || json.Unmarshal(data, &i) != nil {
		return Invitation{}, errInvitation
	}
	return i, i.Check()
}

// Check refuses an invitation with which nobody could connect.
func (i Invitation) Check() error {
	if len(i.Pin) != ed25519.PublicKeySize || i.Secret == "" || len(i.Secret) > maxSecret ||
		len(i.Addresses) == 0 || len(i.Addresses) > MaxAddresses || slices.ContainsFunc(i.Addresses, isUnusable) {
		return errInvitation
	}
	return nil
}

func isUnusable(address string) bool {
	u, err := url.Parse("wss://" + address)
	return err != nil || u.Host != address || u.Hostname() == "" || len(address) > maxAddress
}

// NewCertificate derives the key of links from a secret that all nodes of a site share. So the pin outlasts the
// console's certificates.
func NewCertificate(secret []byte) (*tls.Certificate, error) {
	seed, err := hkdf.Key(sha256.New, secret, nil, "partner link", ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("derive the key of partners' links: %w", err)
	}
	key := ed25519.NewKeyFromSeed(seed)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{ServerName},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)}
	der, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("sign the certificate of partners' links: %w", err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}

// PinOf returns the pin of a certificate from NewCertificate.
func PinOf(c *tls.Certificate) []byte {
	return c.PrivateKey.(ed25519.PrivateKey).Public().(ed25519.PublicKey)
}

var errWrongKey = errors.New("the server doesn't have the invitation's key")

// Pinned returns a TLS configuration that accepts only the server with this key.
func Pinned(pin []byte) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, ServerName: ServerName,
		InsecureSkipVerify: true, // the pin replaces the chain
		VerifyConnection: func(s tls.ConnectionState) error {
			if key, ok := s.PeerCertificates[0].PublicKey.(ed25519.PublicKey); !ok || !bytes.Equal(key, pin) {
				return errWrongKey
			}
			return nil
		}}
}
