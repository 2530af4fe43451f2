package member

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

// A fresh server first asks what its code is for, which doesn't use the code up. So it can check all that may fail at
// its own end before it joins.

const foundingTimeout = time.Minute

// ErrUnreachable means that the code's site gave no answer.
var ErrUnreachable = fusion.E(fusion.Conflict, "join_unreachable", "no server of the site that made the code answers")

// connect tries the code's addresses in turn, and keeps only the one that answers.
func (c *Code) connect(ctx context.Context, protocol string, now func() time.Time) (conn net.Conn, err error) {
	const dialTimeout, maxAddresses = 10 * time.Second, 3
	addresses := strings.Split(c.Address, ",")
	for _, address := range addresses[:min(len(addresses), maxAddresses)] {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		conn, err = c.dial(ctx, address, protocol, now)
		if cancel(); err == nil {
			c.Address = address
			return conn, nil
		}
	}
	return nil, fmt.Errorf("%w: %s: %v", ErrUnreachable, c.Address, err)
}

// AskSettings returns the settings of the code's site, and a name that none of its nodes has.
func (c *Code) AskSettings(ctx context.Context, now func() time.Time) (settings []byte, node string, _ error) {
	conn, err := c.connect(ctx, mux.Join, now)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(joinTimeout)); err != nil {
		return nil, "", err
	}
	g, err := c.ask(conn, Request{Version: Version, Site: c.Site, Secret: c.Secret[:], AsksSettings: true})
	return g.Settings, g.FreeName, err
}

// AskFounding returns the township that the code founds, without its people.
func (c *Code) AskFounding(ctx context.Context, now func() time.Time) (Founding, error) {
	f, _, err := c.requestFounding(ctx, "", now)
	return f, err
}

// Found enrols a new township as Enrol does, and also returns its people.
func (c *Code) Found(ctx context.Context, card string, now func() time.Time) (Founding, pki.Card, error) {
	f, text, err := c.requestFounding(ctx, card, now)
	if err != nil {
		return f, pki.Card{}, err
	}
	parent, err := c.issuer(text)
	return f, parent, err
}

func (c *Code) requestFounding(ctx context.Context, card string, now func() time.Time) (Founding, string, error) {
	ctx, cancel := context.WithTimeout(ctx, foundingTimeout)
	defer cancel()
	conn, err := c.connect(ctx, mux.Enrol, now)
	if err != nil {
		return Founding{}, "", err
	}
	r, err := exchange(ctx, conn,
		EnrolRequest{Version: Version, Site: c.Site, Secret: c.Secret[:], Card: card, At: now().UnixMilli(), Founds: true})
	if err == nil && r.Founding == nil {
		err = errors.New("enrol: the answer describes no township")
	}
	if err != nil {
		return Founding{}, "", err
	}
	return *r.Founding, r.Card, nil
}

// issuer reads a card, which must be that of the token's site.
func (t Token) issuer(text string) (pki.Card, error) {
	card, err := pki.ReadCard(text)
	if err == nil && (card.Site != t.Site || sha256.Sum256(card.CA) != t.CA) {
		return pki.Card{}, ErrOtherSite
	}
	return card, err
}

// found answers a new township. It gets the people only when it uses its code up.
func (e *Enroller) found(ctx context.Context, conn net.Conn, q EnrolRequest, card pki.Card, cardErr error,
) (r EnrolReply, _ error) {
	if e.Found == nil || q.Proof != nil { // with a proof, the code wouldn't be used up
		return r, ErrBadCode
	}
	hash := sha256.Sum256(q.Secret)
	f, err := e.Found(hash[:])
	if err != nil {
		return r, err
	}
	if r.Founding = &f; q.Card == "" {
		f.People = nil
		return r, nil
	}
	r.Card, err = e.enrol(ctx, conn, q, card, cardErr)
	return r, err
}
