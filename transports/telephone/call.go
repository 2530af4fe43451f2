package telephone

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/desk"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/sipdoor"
)

// call is one telephone call and implements desk.Line. Once it is set up, its only goroutines are the two
// that read its sockets.
type call struct {
	s       *Server
	id      fusion.ID
	caller  desk.Caller
	account Account // the extension; zero for a trunk's call
	login   string  // of account, see loginOf
	trunk   *trunk
	m       *media
	secure  bool // signalling runs over TLS
	urgent  bool // an emergency call: it may use the capacity that is kept free
	adopted bool // it was taken over from another node

	invite     *sip.Request          // the INVITE that called us; nil for an outgoing call
	tx         sip.ServerTransaction // of invite
	offered    bool                  // invite brought an offer
	cancel     context.CancelFunc    // stops the ringing of an outgoing call
	rings      context.Context       // for an outgoing call: ends when it is answered or given up
	settled    chan struct{}         // closed when the call is over and the far end has been told
	acked      chan struct{}         // closed by the first ACK
	once       sync.Once             // guards the close of acked
	heardSIP   atomic.Int64          // time of the last SIP message, as media.at gives it
	pinging    atomic.Bool
	misses     atomic.Int32
	reported   atomic.Int64  // time of our last RTCP report, as media.at gives it
	muteStream atomic.Bool   // a floor tone is playing, and the stream pauses for it
	changing   atomic.Bool   // a re-INVITE or UPDATE is under way
	reack      atomic.Uint32 // CSeq of the last ACK
	acks       chan struct{} // signals each ACK

	speech speech // belongs to the goroutine that reads the socket

	mu           sync.Mutex
	state        callState
	elsewhere    bool    // it ended after somebody had answered: this telephone or another one
	rung         *dialog // dialog of the first telephone that rings, until one answers
	rungTag      string  // that telephone's tag
	d            *dialog
	params       codec.Params // what the telephone is sent
	format       codec.Params // what conversations send and get; stays when the telephone changes its codec
	fixed        bool         // conversations rely on format already
	early        bool
	held         bool
	seat         talk.Seat
	full         bool
	keys         keys
	player       *player
	timer        sessionTimer
	origin       origin // of our last session description
	transfer     *transfer
	events       bool   // the far end sends keys as telephone-events
	diverted     string // the number that the telephone is forwarded to
	heardRinging bool   // the caller has acknowledged our 180 (RFC 3262)
	asked        uint32 // CSeq of a re-INVITE whose ACK brings the answer to our offer; 0: none
}

type callState int

const (
	ringing callState = iota
	up
	ended
)

var _ desk.Line = (*call)(nil)

// errGone says that the far end has gone.
var errGone = fusion.E(fusion.Conflict, "caller_gone", "")

func (s *Server) newCall(acc Account, t *trunk) (*call, error) {
	m, err := newMedia(s.ports, &s.counters, s.now, sipdoor.Random)
	if err != nil {
		return nil, err
	}
	m.bitrate = s.cfg.OpusBitrate
	return &call{
		s: s, id: newID(), account: acc, trunk: t, m: m, settled: make(chan struct{}), acked: make(chan struct{}), acks: make(chan struct{}, 1),
		cancel: func() {}, login: loginOf(acc),
	}, nil
}

// ID implements desk.Line.
func (c *call) ID() fusion.ID { return c.id }

// Caller implements desk.Line.
func (c *call) Caller() desk.Caller { return c.caller }

// Unit implements talk.Leg.
func (c *call) Unit() fusion.Number { return c.account.Unit }

// Outlet implements voice.Sink.
func (c *call) Outlet() voice.Outlet { return c.s.outlet }

// Format implements voice.Sink. It is final once the call has been answered.
func (c *call) Format() codec.Params {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.format
}

// fix makes the format final: conversations may ask for it from now on.
func (c *call) fix() {
	c.mu.Lock()
	c.fixed = true
	c.mu.Unlock()
}

// SingleStream implements voice.Sink.
func (c *call) SingleStream() bool { return true }

// Begin implements voice.Sink. It stops a prompt or tone that filled the silence.
func (c *call) Begin(voice.Info) (int, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == ended || c.held {
		return 0, false
	}
	if c.player != nil && !c.player.signal {
		c.stopLocked()
	} else if c.player != nil {
		c.player.then = desk.Silence // no prompt begins over speech
	}
	c.m.begin()
	return 0, true
}

// End implements voice.Sink.
func (c *call) End(voice.Info, int) { c.m.begin() }

// forward sends one packet of a stream. The payload is in buf, behind room for the header.
func (c *call) forward(p *voice.Packet, buf *scratch, n int, now time.Time) {
	if !c.muteStream.Load() {
		c.m.forward(p, buf, n, now)
	}
}

// Ringing implements desk.Line.
func (c *call) Ringing() {
	if c.invite == nil {
		return
	}
	c.s.background.Go(func() {
		c.mu.Lock()
		d, over := c.d, c.state != ringing
		c.mu.Unlock()
		switch {
		case over:
		case has(c.invite, "Require", "100rel"):
			c.ringReliably(c.response(d, 180, "Ringing"))
		default:
			c.s.respond(c.tx, c.response(d, 180, "Ringing"))
		}
	})
}

// response builds an answer to the INVITE inside its dialog.
func (c *call) response(d *dialog, code int, reason string) *sip.Response {
	res := sip.NewResponseFromRequest(c.invite, code, reason, nil)
	if to := res.To(); to != nil && code > 100 {
		to.Params.Remove("tag")
		to.Params.Add("tag", d.localTag)
	}
	if code > 100 && code < 300 {
		res.AppendHeader(c.s.contact(d.contact, d.transport, d.hop().Addr()))
	}
	return res
}

// Sit implements desk.Line.
func (c *call) Sit(seat talk.Seat, fullDuplex bool) {
	c.mu.Lock()
	c.seat, c.full = seat, fullDuplex
	c.keys.reset()
	held := c.held
	c.mu.Unlock()
	if seat != nil && held {
		seat.Hold(true)
	}
}

// Hang implements desk.Line.
func (c *call) Hang(cause desk.Cause) {
	c.finish(cause, cause != desk.Moved)
}

// finish ends the call; only the first call of it counts. tell says whether the far end still has to be told.
func (c *call) finish(cause desk.Cause, tell bool) {
	c.mu.Lock()
	if c.state == ended {
		c.mu.Unlock()
		return
	}
	was, d, seat := c.state, c.d, c.seat
	c.state, c.seat, c.elsewhere = ended, nil, cause == desk.Elsewhere || was == up
	c.stopLocked()
	tr := c.transfer
	c.mu.Unlock()
	c.cancel()
	if was == ringing && c.invite != nil {
		c.trunk.turnedAway(c.caller, cause)
	}
	if seat != nil {
		seat.Leave()
	}
	c.m.close()
	c.s.background.Go(func() {
		// First the switchboard, since telling a dead far end takes time.
		c.s.deps.Events.Ended(c, cause)
		c.s.changed(c.account.Unit)
		if tell {
			c.tell(was, d, cause, tr)
		}
		close(c.settled)
		c.s.calls.remove(c)
		if d != nil {
			c.s.calls.removeDialog(d)
			d.end(c.s.guard)
		}
	})
}

// tell ends the call at the far end: with a BYE, or by refusing its INVITE. A ringing outgoing call needs
// nothing, since its context has cancelled it.
func (c *call) tell(was callState, d *dialog, cause desk.Cause, tr *transfer) {
	switch {
	case was == up:
		if tr != nil {
			tr.end(cause)
			tr.done()
		}
		c.s.bye(d, cause)
	case c.invite != nil:
		code, reason := codeOf(cause)
		c.s.respond(c.tx, c.response(d, code, reason))
	}
}

func (s *Server) bye(d *dialog, cause desk.Cause) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, err := s.ask(ctx, d, func() *sip.Request {
		req := s.inDialog(d, sip.BYE, 0)
		if cause != desk.Normal {
			code, _ := codeOf(cause)
			req.AppendHeader(sip.NewHeader("Reason", `SIP;cause=`+strconv.Itoa(code)))
		}
		return req
	})
	if err != nil {
		s.deps.Log.Debug("telephone: BYE", "error", err)
	}
}

// roundTrip sends a request inside a dialog and waits for its final answer.
func (s *Server) roundTrip(ctx context.Context, req *sip.Request) (*sip.Response, error) {
	if err := s.reach(ctx, req); err != nil {
		return nil, err
	}
	res, err := s.client.Do(ctx, req, sipdoor.AsBuilt)
	if err = sipdoor.Final(res, err); errors.Is(err, sipdoor.ErrMutilated) {
		s.counters.Malformed.Add(1)
	}
	if err != nil {
		return nil, err
	}
	return res, nil
}

// reinvite is roundTrip for an INVITE inside a dialog. It acknowledges the 200, and each repetition of it.
func (s *Server) reinvite(ctx context.Context, d *dialog, req *sip.Request) (*sip.Response, error) {
	if err := s.reach(ctx, req); err != nil {
		return nil, err
	}
	tx, err := s.client.TransactionRequest(ctx, req, sipdoor.AsBuilt)
	if err != nil {
		return nil, err
	}
	s.ackAgain(tx, d)
	for {
		select {
		case res := <-tx.Responses():
			switch {
			case res == nil || res.IsProvisional():
				continue
			case !sipdoor.Complete(res):
				s.counters.Malformed.Add(1)
				tx.Terminate()
				return nil, sipdoor.ErrMutilated
			case res.IsSuccess():
				d.refreshed(res)
				s.ack(d, res)
			}
			return res, nil
		case <-tx.Done():
			return nil, sipdoor.Final(nil, tx.Err())
		case <-ctx.Done():
			tx.Terminate()
			return nil, ctx.Err()
		}
	}
}

// codeOf translates a cause into a SIP status (RFC 3261 §21).
func codeOf(cause desk.Cause) (int, string) {
	switch cause {
	case desk.BusyHere:
		return 486, "Busy Here"
	case desk.NoAnswer:
		return 480, "Temporarily Unavailable"
	case desk.NotAllowed:
		return 403, "Forbidden"
	case desk.NotFound:
		return 404, "Not Found"
	case desk.Overloaded:
		return 503, "Service Unavailable"
	case desk.Failed:
		return 500, "Server Internal Error"
	}
	return 603, "Decline"
}

// causeOf translates the final answer to our INVITE into a cause.
func causeOf(code int) desk.Cause {
	switch code {
	case 301, 302:
		return desk.Forwarded
	case 486, 600:
		return desk.BusyHere
	case 408, 480, 487:
		return desk.NoAnswer
	case 401, 403, 407:
		return desk.NotAllowed
	case 404, 410, 484, 604:
		return desk.NotFound
	case 603:
		return desk.Refused
	case 503:
		return desk.Overloaded
	}
	return desk.Failed
}

// ForwardedTo implements desk.Forwarder.
func (c *call) ForwardedTo() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.diverted
}

// settle prepares the media for what both sides agreed on.
func (c *call) settle(sess session) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == ended {
		return errGone
	}
	c.params, c.events = codec.Params{ID: sess.codec}, sess.hasEvent
	if sess.codec == codec.Opus {
		c.params.Bitrate = c.s.cfg.OpusBitrate
	}
	if !c.fixed {
		c.format = c.params
	}
	if err := c.m.apply(sess); err != nil {
		return errors.Join(errGone, err)
	}
	return nil
}
