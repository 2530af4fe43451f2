package member

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
)

// Registrar answers nodes that want to join.
type Registrar struct {
	Authority *pki.Authority
	Site      func() (state.Site, error)
	// Began returns how the site's incarnation began, and the cluster version that a new node must know.
	Began func() (state.Recovery, uint32, error)
	// Use spends a token in the record. from is the request's remote address.
	Use func(ctx context.Context, u state.TokenUse, from string) error
	// Known tells whether this site ever issued such a token. An unknown one must not cost a commit.
	Known func(hash []byte) (bool, error)
	// Settings returns Grant.Settings and Grant.FreeName, or why a token can't be used. It may be nil.
	Settings func(hash []byte) (settings []byte, freeName string, err error)
	// Note audits a refusal that no command has recorded. It is called at most once per noteEvery.
	Note func(ctx context.Context, node, from, reason string)
	Now  func() time.Time
	Log  *slog.Logger

	lastNoted atomic.Int64 // when Note was last called, in Unix nanoseconds
}

// noteEvery limits the audit entries, so that somebody who tries tokens can't flood the audit log.
const noteEvery = 10 * time.Second

const (
	requestTimeout     = 5 * time.Second // for a new node to send its request
	maxConcurrentJoins = 4               // each may cost a commit
)

// Serve answers new nodes until ctx ends.
func (r *Registrar) Serve(ctx context.Context, l net.Listener) error {
	return serveStrangers(ctx, l, r.answer)
}

// serveStrangers answers peers that have a token but no certificate, a few at a time.
func serveStrangers(ctx context.Context, l net.Listener, answer func(context.Context, net.Conn)) error {
	var conns sync.WaitGroup
	defer conns.Wait()
	slots := make(chan struct{}, maxConcurrentJoins)
	return jobs.Accept(ctx, l, "newcomers", func(conn net.Conn) {
		slots <- struct{}{}
		conns.Go(func() {
			defer func() { <-slots }()
			// A silent peer must not delay the stop of this node: a deadline in the past ends the read.
			stop := context.AfterFunc(ctx, func() { _ = conn.SetReadDeadline(time.Unix(1, 0)) })
			defer stop()
			answer(ctx, conn)
		})
	})
}

func (r *Registrar) answer(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	from := conn.RemoteAddr().String()
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if conn.SetDeadline(time.Now().Add(requestTimeout)) != nil {
		return
	}
	var q Request
	err := readFrame(conn, &q)
	var g Grant
	if err == nil && q.AsksSettings && r.Settings != nil {
		hash := sha256.Sum256(q.Secret)
		g.Site = q.Site
		g.Settings, g.FreeName, err = r.Settings(hash[:])
	} else if err == nil {
		g, err = r.grant(ctx, q, from)
	}
	if err != nil {
		r.Log.WarnContext(ctx, "a node was not let in", "node", q.Node, "from", from, "error", err)
		r.note(ctx, q, from, err)
		g = Grant{Refusal: refusal(err)}
	} else if g.Chain != nil {
		r.Log.InfoContext(ctx, "a node joins", "node", q.Node, "address", q.Address, "from", from)
	}
	if conn.SetDeadline(time.Now().Add(requestTimeout)) == nil {
		_ = writeFrame(conn, g) // a node that has gone can retry with another token
	}
}

// note audits a refusal, unless the state has already done so, or there is no quorum to write it.
func (r *Registrar) note(ctx context.Context, q Request, from string, err error) {
	if _, applied := errors.AsType[auditedError](err); applied || fusion.FaultOf(err) == fusion.CutOff {
		return
	}
	now, last := r.Now().UnixNano(), r.lastNoted.Load()
	notedRecently := now >= last && now-last < int64(noteEvery) // false if the clock went back
	if notedRecently {
		return
	}
	if !r.lastNoted.CompareAndSwap(last, now) {
		return // another goroutine is writing an entry
	}
	node := q.Node
	if pki.CheckNodeID(node) != nil {
		node = ""
	}
	r.Note(ctx, node, from, refusal(err).Reason)
}

// auditedError marks a refusal by the state, which has audited it.
type auditedError struct{ error }

func (a auditedError) Unwrap() error { return a.error }

// refusal tells a stranger nothing of an error that has no reason.
func refusal(err error) frame.Refusal {
	if _, ok := errors.AsType[*fusion.Error](err); !ok {
		err = fusion.E(fusion.BadRequest, "bad_request", "the request cannot be read")
	}
	return frame.RefusalOf(err)
}

// grant checks a request, uses up its token, and issues the certificate.
func (r *Registrar) grant(ctx context.Context, q Request, from string) (Grant, error) {
	site, err := r.Site()
	if err != nil {
		return Grant{}, err
	}
	began, version, err := r.Began()
	if err != nil {
		return Grant{}, err
	}
	pin, err := r.check(q, site)
	if err != nil {
		return Grant{}, err
	}
	if q.Knows < version {
		return Grant{}, fusion.E(fusion.NotAllowed, "older_version", "the node's program knows cluster version %d, the site is at %d: it takes a newer program", q.Knows, version)
	}
	sum := sha256.Sum256(q.Secret)
	if known, err := r.Known(sum[:]); err != nil || !known {
		return Grant{}, errors.Join(err, fusion.E(fusion.NotAllowed, "token_unknown", "no such token was made at this site"))
	}
	if err := r.Use(ctx, state.TokenUse{Hash: sum[:], Node: q.Node, Address: q.Address, Key: pin}, from); err != nil {
		return Grant{}, auditedError{err}
	}
	chain, err := r.Authority.IssueNode(q.Certificate, pki.NodeName{Site: site.Number, Incarnation: site.Incarnation, Node: q.Node}, r.Now())
	if err != nil {
		return Grant{}, err
	}
	key, err := r.Authority.Key()
	return Grant{
		Chain: chain, CA: r.Authority.Certificate(), CAKey: key,
		Site: site.Number, SiteName: site.Name, Realm: site.Realm, Incarnation: site.Incarnation,
		FromIndex: began.Index, FromTerm: began.Term,
	}, err
}

// check refuses whatever can be refused before the token is used up. It returns the pin (SHA-256) of the
// new node's public key.
func (r *Registrar) check(q Request, site state.Site) (pin string, err error) {
	if q.Version != Version {
		return "", fusion.E(fusion.BadRequest, "other_version", "the node speaks version %d, this one %d", q.Version, Version)
	}
	if q.Site != site.Number {
		return "", fusion.E(fusion.NotAllowed, "other_site", "the token is for site %d, this is site %d", q.Site, site.Number)
	}
	if err := pki.CheckNodeID(q.Node); err != nil {
		return "", fusion.E(fusion.BadRequest, "bad_node", "%v", err)
	}
	host, port, err := net.SplitHostPort(q.Address)
	noHost := host == "" || net.ParseIP(host).IsUnspecified()
	noPort := port == "" || port == "0"
	if err != nil || noHost || noPort {
		return "", fusion.E(fusion.BadRequest, "bad_address", "%q is no host:port by which the other nodes reach it (nodes.announce)", q.Address)
	}
	if d := r.Now().UnixMilli() - q.At; d > maxSkew || d < -maxSkew {
		return "", fusion.E(fusion.BadRequest, "wrong_clock", "the node's clock is %s off", time.Duration(d)*time.Millisecond)
	}
	req, err := x509.ParseCertificateRequest(q.Certificate)
	if err == nil {
		err = req.CheckSignature()
	}
	if err != nil {
		return "", fusion.E(fusion.BadRequest, "bad_request", "the certificate request cannot be read: %v", err)
	}
	return pki.KeyPin(&x509.Certificate{RawSubjectPublicKeyInfo: req.RawSubjectPublicKeyInfo}), nil
}

// Admit refuses nodes that were removed, and nodes with another key than the one they joined with.
func Admit(record state.Record, name pki.NodeName, pin string) error {
	n, ok := state.Find(record, (*state.View).Node, name.Node)
	switch {
	case !ok:
		return nil // our record may be behind, and the certificate is valid
	case n.Role == state.NodeRemoved:
		return fusion.E(fusion.NotAllowed, "node_removed", "node %s was removed from the site", name.Node)
	case n.Key != "" && n.Key != pin:
		return fusion.E(fusion.NotAllowed, "other_key", "node %s joined with another key", name.Node)
	}
	return nil
}
