package member

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Token is what an operator carries from a node of the site to a new one: "GTJ1." and then, in base64url (RFC
// 4648 §5), the site's number, the SHA-256 of its CA's certificate and a secret of 16 octets.
type Token struct {
	Site   fusion.Site
	CA     [sha256.Size]byte
	Secret [16]byte
}

const (
	tokenPrefix = "GTJ1."
	// invitePrefix marks a token for enrolling another site. No node can join with it.
	invitePrefix = "GTS1."
	siteSize     = 2
	tokenSize    = siteSize + sha256.Size + 16
)

// ErrBadToken means that a text is not a token.
var ErrBadToken = errors.New("member: not a join token (GTJ1.…)")

// NewToken returns a new token of a site with this CA certificate.
func NewToken(site fusion.Site, ca *x509.Certificate, random io.Reader) (Token, error) {
	t := Token{Site: site, CA: sha256.Sum256(ca.Raw)}
	if _, err := io.ReadFull(random, t.Secret[:]); err != nil {
		return t, fmt.Errorf("make token: %w", err)
	}
	return t, nil
}

// String returns the token as the operator gives it to a new node.
func (t Token) String() string { return tokenPrefix + t.body() }

// Invitation returns the token as it is given to another site.
func (t Token) Invitation() string { return invitePrefix + t.body() }

func (t Token) body() string {
	b := binary.BigEndian.AppendUint16(make([]byte, 0, tokenSize), uint16(t.Site))
	b = append(append(b, t.CA[:]...), t.Secret[:]...)
	return base64.RawURLEncoding.EncodeToString(b)
}

// Hash returns what the site stores of the token.
func (t Token) Hash() []byte {
	sum := sha256.Sum256(t.Secret[:])
	return sum[:]
}

func parseToken(text, prefix string) (t Token, err error) {
	body, ok := strings.CutPrefix(text, prefix)
	b, err := base64.RawURLEncoding.Strict().DecodeString(body)
	if !ok || err != nil || len(b) != tokenSize {
		return t, ErrBadToken
	}
	t.Site = fusion.Site(binary.BigEndian.Uint16(b))
	copy(t.CA[:], b[siteSize:])
	copy(t.Secret[:], b[siteSize+sha256.Size:])
	if t.Site < 1 || t.Site > fusion.MaxSite {
		return t, ErrBadToken
	}
	return t, nil
}

// ParseInvitation parses TOKEN@host:port, or a Code, for a new node.
func ParseInvitation(text string) (t Token, address string, err error) {
	if c, err := ParseCode(text); err == nil && !c.Township {
		first, _, _ := strings.Cut(c.Address, ",")
		return c.Token, first, nil
	}
	return parseInvitation(text, tokenPrefix)
}

// ParseSiteInvitation parses TOKEN@host:port, for another site.
func ParseSiteInvitation(text string) (t Token, address string, err error) {
	return parseInvitation(text, invitePrefix)
}

func parseInvitation(text, prefix string) (t Token, address string, err error) {
	token, address, ok := strings.Cut(input.Compact(text), "@")
	if !ok || !strings.Contains(address, ":") {
		return t, "", fmt.Errorf("%w and the address of a node: TOKEN@host:port", ErrBadToken)
	}
	t, err = parseToken(token, prefix)
	return t, address, err
}
