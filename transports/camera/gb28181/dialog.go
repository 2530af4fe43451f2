package gb28181

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// hop is where requests to a peer go: through the socket or connection that the peer knows us by.
type hop struct {
	transport string
	to        netip.AddrPort
}

// dialog is a call, a subscription or a single request (RFC 3261 §12).
type dialog struct {
	server                      *Server
	hop                         hop
	callID, localTag, remoteTag string
	local, remote               sip.Uri
	target                      sip.Uri
	routes                      []string               // values of the Route headers
	onBye                       func()                 // called when the peer hangs up
	onReplayEnd                 func()                 // called when the recording that the peer plays has ended
	onInfo                      func(*sip.Request) int // handles an INFO and returns the status code
	proof                       sipstack.Proof         // for peers that ask for our credentials
	acked                       chan struct{}          // for a peer's call: closed by its ACK
	ack                         func()                 // closes acked

	mu        sync.Mutex
	localCSeq uint32
}

// sourceOf returns the address at which a request's sender can be reached. Some devices send from other ports
// than they listen at.
func sourceOf(req *sip.Request) netip.AddrPort { return sipstack.Back(req, sipstack.Source(req)) }

var errNotRunning = errors.New("the gateway does not run")

// requestTimeout is how long a peer may take to answer a request. Calls may take longer.
const requestTimeout = 8 * time.Second

// newDialog makes a dialog with a peer, from our own ID to an ID there. If domain is empty, the peer's
// SIP address has its IP address and port as host.
func (s *Server) newDialog(h hop, own, id ID, domain string) *dialog {
	host := sipstack.Host(h.to.Addr())
	d := &dialog{
		server: s, hop: h, callID: sipstack.Tag() + sipstack.Tag(), localTag: sipstack.Tag(),
		localCSeq: uint32(sipstack.Random()>>48) + 1, local: sip.Uri{Scheme: "sip", User: string(own), Host: own.Domain()},
		remote: sip.Uri{Scheme: "sip", User: string(id), Host: domain},
		target: sip.Uri{Scheme: "sip", User: string(id), Host: host, Port: int(h.to.Port())},
	}
	if domain == "" {
		d.remote = d.target
	} else { // platforms may refuse requests that aren't for their own domain
		d.target = d.remote
	}
	return d
}

// register lets the peer's requests find the dialog until unregister.
func (d *dialog) register() {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	d.server.dialogs[d.callID] = d
}

func (d *dialog) unregister() {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	if d.server.dialogs[d.callID] == d {
		delete(d.server.dialogs, d.callID)
	}
}

// dialogOf finds the dialog that a peer's request belongs to.
func (s *Server) dialogOf(req *sip.Request) *dialog {
	if req.CallID() == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.dialogs[req.CallID().Value()]
	if d == nil || sourceOf(req).Addr() != d.hop.to.Addr() {
		return nil
	}
	return d
}

func (s *Server) runningStack() *stack {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stack == nil || s.stack.closing.Load() {
		return nil
	}
	return s.stack
}

// routeTo returns the transport, addresses and socket for sending to a peer.
func (s *Server) routeTo(st *stack, h hop) sipstack.Way {
	w := sipstack.Way{Transport: h.transport, Peer: h.to, Own: netip.AddrPortFrom(s.localAddr(h.to.Addr()), uint16(st.port))}
	if h.transport == "UDP" {
		w.Socket = st.udp
	}
	return w
}

// request makes the next request of a dialog. ackOf is the CSeq of the INVITE that an ACK belongs to;
// other methods pass 0.
func (d *dialog) request(st *stack, method sip.RequestMethod, ackOf uint32, contentType string, body []byte, headers ...sip.Header) *sip.Request {
	d.mu.Lock()
	defer d.mu.Unlock()
	seq := ackOf
	if method != sip.ACK {
		d.localCSeq++
		seq = d.localCSeq
	}
	req := sipstack.Request{
		Way: d.server.routeTo(st, d.hop), Method: method, Target: d.target, Branch: sipstack.Tag(), Routes: d.routes,
		CallID: d.callID, Seq: seq, User: sipstack.User(d.local), From: sipstack.Party{URI: d.local, Tag: d.localTag},
		To: sipstack.Party{URI: d.remote, Tag: d.remoteTag},
	}.Build()
	for _, h := range headers {
		req.AppendHeader(h)
	}
	if contentType != "" {
		t := sip.ContentTypeHeader(contentType)
		req.AppendHeader(&t)
	}
	req.SetBody(body)
	return req
}

// refusal is a final answer that isn't a success.
type refusal struct {
	code   int
	reason string
}

func (r refusal) Error() string { return fmt.Sprintf("%d %s", r.code, r.reason) }

// do sends a request and waits for its final answer.
func (d *dialog) do(ctx context.Context, method sip.RequestMethod, contentType string, body []byte, headers ...sip.Header) (*sip.Response, error) {
	st := d.server.runningStack()
	if st == nil {
		return nil, errNotRunning
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	build := func() *sip.Request { return d.request(st, method, 0, contentType, body, headers...) }
	// proof.Send repeats the request with our credentials if the peer asks for them.
	res, err := d.proof.Send(build, func(req *sip.Request) (*sip.Response, error) {
		if err := st.reach(ctx, d.hop); err != nil {
			return nil, err
		}
		res, err := st.client.Do(ctx, req, sipstack.AsBuilt)
		return res, sipstack.Final(res, err)
	})
	if errors.Is(err, sipstack.ErrMutilated) {
		d.server.bad.malformed.Add(1)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", method, err)
	}
	if !res.IsSuccess() {
		return res, refusal{res.StatusCode, res.Reason}
	}
	return res, nil
}

// confirm completes the dialog from a successful answer (RFC 3261 §12.1.2).
func (d *dialog) confirm(res *sip.Response) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.remoteTag, _ = res.To().Params.Get("tag")
	if c := res.Contact(); c != nil {
		d.target = *c.Address.Clone()
	}
	d.routes = sipstack.Routes(res)
}

// inviteTimeout is how long a peer may take to answer a call. A recorder may have to wake a camera first.
const inviteTimeout = 20 * time.Second

// invite calls and returns the session description of the answer. If ctx ends first, the call is cancelled,
// or hung up if the answer crossed the CANCEL.
func (d *dialog) invite(ctx context.Context, offer string, headers ...sip.Header) (string, error) {
	st := d.server.runningStack()
	if st == nil {
		return "", errNotRunning
	}
	req := d.request(st, sip.INVITE, 0, contentSDP, []byte(offer), headers...)
	ctx, cancel := context.WithTimeout(ctx, inviteTimeout)
	defer cancel()
	tx, err := st.client.TransactionRequest(context.WithoutCancel(ctx), req, sipstack.AsBuilt)
	if err != nil {
		return "", fmt.Errorf("INVITE: %w", err)
	}
	// A repeated answer shows that our ACK was lost (RFC 3261 §13.2.2.4). The transaction ends by itself.
	tx.OnRetransmission(func(res *sip.Response) {
		if res.IsSuccess() {
			_ = d.acknowledge(st, req)
		}
	})
	res, err := finalResponse(ctx, tx)
	if err != nil {
		defer tx.Terminate()
		if errors.Is(err, sipstack.ErrMutilated) { // a final answer came, but without the required headers
			d.server.bad.malformed.Add(1)
		} else {
			d.abandon(st, req, tx)
		}
		return "", fmt.Errorf("INVITE: %w", err)
	}
	if !res.IsSuccess() {
		return "", refusal{res.StatusCode, res.Reason}
	}
	d.confirm(res)
	if err := d.acknowledge(st, req); err != nil {
		return "", err
	}
	return sdpOf(res), nil
}

func (d *dialog) acknowledge(st *stack, invite *sip.Request) error {
	if st.closing.Load() {
		return errNotRunning
	}
	if err := st.client.WriteRequest(d.request(st, sip.ACK, invite.CSeq().SeqNo, "", nil), sipstack.AsBuilt); err != nil {
		return fmt.Errorf("ACK: %w", err)
	}
	return nil
}

func finalResponse(ctx context.Context, tx sip.ClientTransaction) (*sip.Response, error) {
	for {
		select {
		case res := <-tx.Responses():
			if res == nil || res.IsProvisional() {
				continue
			}
			if !sipstack.Complete(res) {
				return nil, sipstack.ErrMutilated
			}
			return res, nil
		case <-tx.Done():
			return nil, sipstack.Final(nil, tx.Err())
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// abandon cancels a call that isn't answered yet (RFC 3261 §9.1). If an answer crosses the CANCEL, it is
// acknowledged and the call hung up.
func (d *dialog) abandon(st *stack, invite *sip.Request, tx sip.ClientTransaction) {
	if st.closing.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if _, err := st.client.Do(ctx, sipstack.Cancel(invite), sipstack.AsBuilt); err != nil {
		return // the peer can't be reached
	}
	if res, err := finalResponse(ctx, tx); err == nil && res.IsSuccess() {
		d.confirm(res)
		_ = d.acknowledge(st, invite)
		d.hangUp()
	}
}

// hangUp ends the call. It ignores the result: if the peer can't be reached, its media is no longer accepted
// anyway.
func (d *dialog) hangUp() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_, _ = d.do(ctx, sip.BYE, "", nil)
}

// onBye ends a call, whoever made it.
func (s *Server) onBye(req *sip.Request, tx sip.ServerTransaction) {
	d := s.dialogOf(req)
	if d == nil {
		s.answer(tx, req, 481, "Call/Transaction Does Not Exist")
		return
	}
	s.answer(tx, req, 200, "OK")
	d.unregister()
	if d.onBye != nil {
		d.onBye()
	}
}

// onInfo handles a higher platform's control of a replay (MANSRTSP).
func (s *Server) onInfo(req *sip.Request, tx sip.ServerTransaction) {
	d := s.dialogOf(req)
	if d == nil || d.onInfo == nil {
		s.answer(tx, req, 481, "Call/Transaction Does Not Exist")
		return
	}
	code := d.onInfo(req)
	s.answer(tx, req, code, map[int]string{200: "OK"}[code])
}
