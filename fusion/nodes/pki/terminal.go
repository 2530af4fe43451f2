package pki

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Credential is what a home site makes for one of its field terminals: whoever holds it counts as that
// terminal. It contains a private key, so it is carried by hand in a file of its own.
type Credential struct {
	Format  string        `json:"format"`
	Unit    fusion.Number `json:"unit"`
	Name    string        `json:"name"`
	Counter uint32        `json:"counter"` // counts the terminal's incarnations; higher in each new credential
	CA      []byte        `json:"ca"`      // PEM; the terminal has its own authority, like a site
	CAKey   []byte        `json:"ca_key"`  // PEM
	Home    string        `json:"home"`    // card of its home site
	// Made is a time in ms UTC. If the terminal's clock shows an earlier one, it is wrong.
	Made int64 `json:"made"`
}

const (
	// CredentialFormat promises that both the terminal and its home read the encrypted records of thin links.
	CredentialFormat = "guantong-terminal-2"
	// ClearCredentialFormat is that of release 0.4, whose terminals read no other.
	ClearCredentialFormat = "guantong-terminal-1"

	maxCredential = 16 << 10
)

// TerminalNode is the ID of a terminal's only node.
const TerminalNode = "terminal"

// ErrBadCredential means that a text isn't a terminal's credential, or was changed.
var ErrBadCredential = errors.New("trust: no credential of a field terminal, or not whole")

// NewCredential makes a terminal's keys, and the card with which its home site enrols it.
func NewCredential(unit fusion.Number, name string, counter uint32, home Card, homeKey ed25519.PrivateKey, now time.Time) (Credential, Card, error) {
	c := Credential{Format: CredentialFormat, Unit: unit, Name: name, Counter: counter, Made: now.UnixMilli()}
	a, err := NewAuthority(fmt.Sprintf("Guantong terminal %s", unit), rand.Reader, now)
	if err != nil {
		return c, Card{}, err
	}
	if c.CAKey, err = a.Key(); err != nil {
		return c, Card{}, err
	}
	c.CA = a.Certificate()
	if c.Home, err = home.Write(homeKey); err != nil {
		return c, Card{}, err
	}
	card, err := c.card(a)
	return c, card, err
}

// ReadsRecords reports whether the terminal and its home encrypt what crosses a thin link.
func (c Credential) ReadsRecords() bool { return c.Format == CredentialFormat }

func (c Credential) card(a *Authority) (Card, error) {
	key, err := a.LetterKey()
	if err != nil {
		return Card{}, err
	}
	box, err := a.BoxKey()
	if err != nil {
		return Card{}, err
	}
	return Card{Site: c.Unit.Terminal(), Name: c.Name, CA: a.Root().Raw, Key: key.Public().(ed25519.PublicKey), Box: box.PublicKey().Bytes()}, nil
}

// Card returns the card that the terminal shows to other members of the tree, and the key that signs for it.
func (c Credential) Card() (string, ed25519.PrivateKey, error) {
	a, err := c.Authority()
	if err != nil {
		return "", nil, err
	}
	card, cardErr := c.card(a)
	key, err := a.LetterKey()
	if err = errors.Join(cardErr, err); err != nil {
		return "", nil, err
	}
	text, err := card.Write(key)
	return text, key, err
}

// ReadCredential parses a credential from JSON, and checks that it is complete.
func ReadCredential(data []byte) (c Credential, err error) {
	if len(data) > maxCredential {
		return c, ErrBadCredential
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(&c); err != nil || (c.Format != CredentialFormat && c.Format != ClearCredentialFormat) {
		return Credential{}, ErrBadCredential
	}
	// A terminal acts as a site, whose number follows from its unit's and must be in the terminals' range.
	if site := c.Unit.Terminal(); !site.Terminal() {
		return Credential{}, ErrBadCredential
	}
	home, err := ReadCard(c.Home)
	if err != nil || home.Site != c.Unit.Site() {
		return Credential{}, ErrBadCredential
	}
	if _, err := c.Authority(); err != nil {
		return Credential{}, fmt.Errorf("%w: %w", ErrBadCredential, err)
	}
	return c, nil
}

// Authority returns the terminal's own authority.
func (c Credential) Authority() (*Authority, error) {
	return LoadAuthority(c.CA, c.CAKey, rand.Reader)
}

// Certificate makes the certificate that the terminal shows to its home site.
func (c Credential) Certificate(incarnation uint64, now time.Time) (tls.Certificate, NodeName, error) {
	name := NodeName{Site: c.Unit.Terminal(), Incarnation: incarnation, Node: TerminalNode}
	a, err := c.Authority()
	if err != nil {
		return tls.Certificate{}, name, err
	}
	key, request, err := NewNodeKey(rand.Reader)
	if err != nil {
		return tls.Certificate{}, name, err
	}
	chain, err := a.IssueNode(request, name, now)
	if err != nil {
		return tls.Certificate{}, name, err
	}
	cert, err := tls.X509KeyPair(chain, key)
	return cert, name, err
}
