package member

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"fmt"
	"net"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxRollsFrame limits an answer that has the rolls of all levels above.
const maxRollsFrame = maxFrame + tree.MaxDepth*tree.MaxBody

// Visit enrols a field terminal as a guest at whichever member of its home's tree answers at an address, and returns
// that site's card. The terminal doesn't know the members, so the site proves that it is one. from may be nil.
func Visit(ctx context.Context, from net.IP, address, card string, key ed25519.PrivateKey, known tree.Outlook, now time.Time) (pki.Card, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var host pki.NodeName
	conn, err := dialEnroller(ctx, from, address, func(cs tls.ConnectionState) (err error) {
		host, err = pki.NodeNameOf(cs.PeerCertificates[0]) // only a claim, until the card proves it
		return err
	})
	if err != nil {
		return pki.Card{}, fmt.Errorf("visit %s: %w", address, err)
	}
	text, err := proofText(conn, tree.Identity{Site: host.Site}, card)
	if err != nil {
		_ = conn.Close()
		return pki.Card{}, err
	}
	r, err := exchange(ctx, conn, EnrolRequest{Version: Version, Site: host.Site, Card: card, Proof: ed25519.Sign(key, text)})
	if err != nil {
		return pki.Card{}, err
	}
	theirs, err := pki.ReadCard(r.Card)
	if err != nil || theirs.Site != host.Site || !known.Proves(tree.Identity{Site: theirs.Site, Key: tree.KeyOf(theirs.Key)}, r.Rolls) {
		return pki.Card{}, state.ErrNoMember
	}
	_, err = pki.VerifySite(conn.ConnectionState(), func(fusion.Site) []byte { return theirs.CA }, now)
	return theirs, err
}

// exchange sends a request, and closes the connection.
func exchange(ctx context.Context, conn net.Conn, q EnrolRequest) (r EnrolReply, _ error) {
	defer func() { _ = conn.Close() }()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := writeFrame(conn, q); err != nil {
		return r, fmt.Errorf("enrol: %w", err)
	}
	if err := frame.Read(conn, &r, max(maxRollsFrame, MaxFile)); err != nil {
		return r, fmt.Errorf("enrol: %w", err)
	}
	return r, r.Err()
}

// host enrols another member's terminal. Its clock doesn't count: it may be calling for help.
func (e *Enroller) host(ctx context.Context, conn net.Conn, q EnrolRequest, card pki.Card) (r EnrolReply, err error) {
	if e.Guest == nil || !e.Guest.vouchFor(card) {
		return r, state.ErrNoMember
	}
	if text, err := proofText(conn, tree.Identity{Site: e.Self}, q.Card); err != nil || !ed25519.Verify(card.Key, text, q.Proof) {
		return r, state.ErrNoMember
	}
	if r.Card, err = e.Card(); err != nil {
		return r, err
	}
	if r.Rolls, err = e.Rolls(); err != nil {
		return r, err
	}
	if err := e.Admit(ctx, card, conn.RemoteAddr().String()); err != nil {
		return r, auditedError{err}
	}
	return r, nil
}
