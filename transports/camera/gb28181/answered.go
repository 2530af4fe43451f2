package gb28181

import (
	"context"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// acceptDialog makes our side of a dialog that a peer's INVITE or SUBSCRIBE begins (RFC 3261 §12.1.1).
func (s *Server) acceptDialog(req *sip.Request) *dialog {
	d := &dialog{
		server: s, hop: hop{sip.NetworkToUpper(req.Transport()), sourceOf(req)}, callID: req.CallID().Value(),
		localTag: sipstack.Tag(), localCSeq: 1, local: *req.To().Address.Clone(), remote: *req.From().Address.Clone(),
		target: *req.From().Address.Clone(), acked: make(chan struct{}),
	}
	d.ack = sync.OnceFunc(func() { close(d.acked) })
	if platform := s.platformOf(req); platform != nil {
		d.proof = platform.proof() // our credentials, in case the higher platform asks for them
	}
	d.remoteTag, _ = req.From().Params.Get("tag")
	if c := req.Contact(); c != nil {
		d.target = *c.Address.Clone()
	}
	d.routes = sipstack.Routes(req)
	return d
}

// accept makes the 200 for a peer's call, which begins the dialog.
func (d *dialog) accept(req *sip.Request, sdp []byte) *sip.Response {
	res := sip.NewResponseFromRequest(req, 200, "OK", sdp)
	d.localTag, _ = res.To().Params.Get("tag")
	if st := d.server.runningStack(); st != nil {
		res.AppendHeader(d.server.routeTo(st, d.hop).Contact(sipstack.User(req.Recipient)))
	}
	kind := sip.ContentTypeHeader(contentSDP)
	res.AppendHeader(&kind)
	return res
}

// answerCall answers a peer's call and repeats the answer until its ACK comes. If none comes, it calls end.
// ctx is the call's.
func (d *dialog) answerCall(ctx context.Context, end func(), tx sip.ServerTransaction, res *sip.Response) error {
	if err := tx.Respond(res); err != nil {
		return err
	}
	d.server.spawn(func(context.Context) {
		if !d.retransmit(ctx, tx, res) {
			end()
		}
	})
	return nil
}

// retransmit repeats a 200 at the intervals of RFC 3261 §13.3.1.4. It reports false without an ACK in 64·T1.
func (d *dialog) retransmit(ctx context.Context, tx sip.ServerTransaction, res *sip.Response) bool {
	wait, giveUp := sip.T1, time.After(64*sip.T1)
	for {
		select {
		case <-d.acked:
			return true
		case <-tx.Acks(): // ACKs that wrongly reuse the INVITE's branch
			return true
		case <-ctx.Done():
			return true
		case <-giveUp:
			return false
		case <-time.After(wait):
		}
		wait = min(2*wait, sip.T2)
		_ = tx.Respond(res) // if this one fails, another one follows
	}
}

// onAck handles the ACK of a peer's call.
func (s *Server) onAck(req *sip.Request) {
	if d := s.dialogOf(req); d != nil && d.ack != nil {
		d.ack()
	}
}
