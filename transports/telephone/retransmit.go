package telephone

import (
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// retransmitter sends an INVITE over UDP after it got no answer over TCP. It stays the same transaction: an
// exchange that is only slow knows the branch and rings once (RFC 3261 §17.2.3). The stack accepts answers
// from either transport, so the retransmitter only does what the stack would do to send over UDP.
type retransmitter struct {
	server   *Server
	request  *sip.Request // nil: not needed so far
	timer    *time.Timer
	interval time.Duration
}

// start sends the request over another transport repeatedly, until stop is called. It returns the new request.
func (r *retransmitter) start(transport string, req *sip.Request, d *dialog) *sip.Request {
	r.request, r.interval = req.Clone(), sip.T1
	r.request.Via().Transport = transport
	r.server.way(transport, d.hop()).Aim(r.request)
	r.timer = time.NewTimer(0)
	return r.request
}

// due signals when to send it again.
func (r *retransmitter) due() <-chan time.Time {
	if r.timer == nil {
		return nil
	}
	return r.timer.C
}

func (r *retransmitter) send() {
	if err := r.server.client.WriteRequest(r.request, sipstack.AsBuilt); err != nil {
		r.server.deps.Log.Debug("telephone: INVITE by UDP", "error", err)
	}
	r.timer.Reset(r.interval)
	r.interval *= 2
}

// stop ends the repetitions, since an answer has come.
func (r *retransmitter) stop() {
	if r.timer != nil {
		r.timer.Stop()
		r.timer = nil
	}
}

// acknowledge sends the ACK of a refusal over the transport of the repetitions.
func (r *retransmitter) acknowledge(res *sip.Response) {
	if r.request == nil || res.IsSuccess() || !sipstack.Complete(res) {
		return
	}
	req := sip.NewRequest(sip.ACK, *r.request.Recipient.Clone())
	for _, name := range []string{"Via", "Route", "Max-Forwards", "From", "Call-ID"} {
		sip.CopyHeaders(name, r.request, req)
	}
	sip.CopyHeaders("To", res, req)
	req.AppendHeader(&sip.CSeqHeader{SeqNo: r.request.CSeq().SeqNo, MethodName: sip.ACK})
	req.SetTransport(r.request.Transport())
	req.SetDestination(r.request.Destination())
	req.Laddr = r.request.Laddr
	req.SetBody(nil)
	if err := r.server.client.WriteRequest(req, sipstack.AsBuilt); err != nil {
		r.server.deps.Log.Debug("telephone: ACK by UDP", "error", err)
	}
}
