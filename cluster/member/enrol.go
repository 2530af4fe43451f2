package member

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Two sites enrol each other by exchanging cards. A card holds a site's name, public keys and addresses. A
// token from the inviting site authorizes the exchange.

// EnrolRequest is what an invited site sends.
type EnrolRequest struct {
	Version uint8       `cbor:"1,keyasint"`
	Site    fusion.Site `cbor:"2,keyasint"` // the site that it wants to talk to
	Secret  []byte      `cbor:"3,keyasint"` // of the token
	Card    string      `cbor:"4,keyasint"` // its own
	At      int64       `cbor:"5,keyasint"` // its clock, milliseconds UTC
	// Proof takes the place of Secret between members of one tree: see Link.
	Proof []byte `cbor:"6,keyasint,omitempty"`
	// Calls take the place of all else, and get no answer: see CallForHelp.
	Calls [][]byte `cbor:"7,keyasint,omitempty"`
	// Founds says that a new township asks for its Founding. Without a card it isn't enrolled yet, and gets no people.
	Founds bool `cbor:"8,keyasint,omitempty"`
}

// EnrolReply is the answer of the inviting site, which has enrolled the other one by then.
type EnrolReply struct {
	frame.Refusal
	Card string `cbor:"4,keyasint,omitempty"`
	// Rolls prove to a field terminal that the site is a member: see Visit.
	Rolls []tree.Statement `cbor:"5,keyasint,omitempty"`

	Founding *Founding `cbor:"6,keyasint,omitempty"`
}

// Enrol enrols this site at the site that issued the token, and returns that site's card. The card's CA is
// the one that the token names. If the other site refuses, the error is a *fusion.Error with its reason.
func Enrol(ctx context.Context, t Token, address, card string, now func() time.Time) (pki.Card, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	conn, err := t.dial(ctx, address, mux.Enrol, now)
	if err != nil {
		return pki.Card{}, fmt.Errorf("enrol at %s: %w", address, err)
	}
	r, err := exchange(ctx, conn, EnrolRequest{Version: Version, Site: t.Site, Secret: t.Secret[:], Card: card, At: now().UnixMilli()})
	if err != nil {
		return pki.Card{}, err
	}
	return t.issuer(r.Card)
}

// exchangeCards sends a request, and closes the connection. The caller checks whose card has come back.
func exchangeCards(ctx context.Context, conn net.Conn, q EnrolRequest) (pki.Card, error) {
	r, err := exchange(ctx, conn, q)
	if err != nil {
		return pki.Card{}, err
	}
	return pki.ReadCard(r.Card)
}

// Enroller answers invited sites.
type Enroller struct {
	Self fusion.Site
	// Card returns this site's own card.
	Card func() (string, error)
	// Use spends the token and stores the site in the record. from is the request's remote address.
	Use func(ctx context.Context, u state.SiteEnrolling, from string) error
	// Known tells whether this site ever issued such a token. An unknown one must not cost a commit.
	Known func(hash []byte) (bool, error)
	// Member and Admit serve sites that come without a token. If Admit is nil, they are refused.
	Member Members
	Admit  func(ctx context.Context, card pki.Card, from string) error
	// Guest and Rolls serve other members' field terminals, which Admit then gets too. If Guest is nil, they are refused.
	Guest Members
	Rolls func() ([]tree.Statement, error)
	// Found returns the Founding of an invitation, or why it can't be used. If it is nil, townships are refused.
	Found func(hash []byte) (Founding, error)
	// Hear gets each bundle of CallForHelp, which it must verify. It may be nil.
	Hear func(bundle []byte)
	// Note audits a refusal that no command has recorded. It is called at most once per noteEvery.
	Note func(ctx context.Context, site fusion.Site, from, reason string)
	Now  func() time.Time
	Log  *slog.Logger

	lastNoted atomic.Int64 // when Note was last called, in Unix nanoseconds
}

// Serve answers invited sites until ctx ends.
func (e *Enroller) Serve(ctx context.Context, l net.Listener) error {
	return serveStrangers(ctx, l, e.answer)
}

func (e *Enroller) answer(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	from := conn.RemoteAddr().String()
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if conn.SetDeadline(time.Now().Add(requestTimeout)) != nil {
		return
	}
	var q EnrolRequest
	var r EnrolReply
	err := readFrame(conn, &q)
	if err == nil && len(q.Calls) > 0 && e.Hear != nil {
		for _, bundle := range fitCalls(q.Calls) {
			e.Hear(bundle)
		}
		return
	}
	card, cardErr := pki.ReadCard(q.Card)
	if err == nil && cardErr == nil && card.Site.Terminal() {
		r, err = e.host(ctx, conn, q, card)
	} else if err == nil && q.Founds {
		r, err = e.found(ctx, conn, q, card, cardErr)
	} else if err == nil {
		r.Card, err = e.enrol(ctx, conn, q, card, cardErr)
	}
	if err != nil {
		e.Log.WarnContext(ctx, "a site was not enrolled", "site", card.Site, "from", from, "error", err)
		r = EnrolReply{Refusal: refusal(err)}
		e.note(ctx, card.Site, from, r.Reason, err)
	} else if r.Card != "" {
		e.Log.InfoContext(ctx, "a site is enrolled", "site", card.Site, "name", card.Name, "from", from)
	}
	timeout := requestTimeout
	if r.Founding != nil { // an address book takes time on a slow link
		timeout = foundingTimeout
	}
	if conn.SetDeadline(time.Now().Add(timeout)) == nil {
		_ = frame.Write(conn, r, max(maxRollsFrame, MaxFile)) // a site that has gone can retry with another token
	}
}

// enrol checks a request, stores the site in the state, and returns our card.
func (e *Enroller) enrol(ctx context.Context, conn net.Conn, q EnrolRequest, card pki.Card, cardErr error) (string, error) {
	sum := sha256.Sum256(q.Secret)
	switch {
	case q.Version != Version:
		return "", fusion.E(fusion.BadRequest, "other_version", "the site speaks version %d, this one %d", q.Version, Version)
	case q.Site != e.Self:
		return "", fusion.E(fusion.NotAllowed, "other_site", "the token is of site %d, this is site %d", q.Site, e.Self)
	case cardErr != nil:
		return "", fusion.E(fusion.BadRequest, "bad_card", "the card cannot be read, or was altered")
	}
	if d := e.Now().UnixMilli() - q.At; d > maxSkew || d < -maxSkew {
		return "", fusion.E(fusion.BadRequest, "wrong_clock", "the site's clock is %s off", time.Duration(d)*time.Millisecond)
	}
	if q.Proof != nil {
		return e.link(ctx, conn, q, card)
	}
	known, err := e.Known(sum[:])
	if err != nil {
		return "", err
	}
	if !known {
		return "", fusion.E(fusion.NotAllowed, "token_unknown", "no such invitation was made at this site")
	}
	ours, err := e.Card()
	if err != nil {
		return "", err
	}
	if err := e.Use(ctx, state.SiteEnrolling{Hash: bytes.Clone(sum[:]), Peer: PeerOf(card)}, conn.RemoteAddr().String()); err != nil {
		return "", auditedError{err}
	}
	return ours, nil
}

// PeerOf returns the part of a card that the state keeps.
func PeerOf(c pki.Card) state.Peer {
	return state.Peer{Site: c.Site, Name: c.Name, Code: c.Code, Parent: c.Parent, CA: c.CA, Key: c.Key, Box: c.Box, Addresses: c.Addresses}
}

// note audits a refusal, unless the state has already done so, or there is no quorum to write it.
func (e *Enroller) note(ctx context.Context, site fusion.Site, from, reason string, err error) {
	if _, done := errors.AsType[auditedError](err); done || fusion.FaultOf(err) == fusion.CutOff {
		return
	}
	now, last := e.Now().UnixNano(), e.lastNoted.Load()
	notedRecently := now >= last && now-last < int64(noteEvery) // false if the clock went back
	if notedRecently {
		return
	}
	if !e.lastNoted.CompareAndSwap(last, now) {
		return // another goroutine is writing an entry
	}
	e.Note(ctx, site, from, reason)
}
