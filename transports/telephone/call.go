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
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// call is one telephone call and implements switchboard.Line. Once it is set up, its only goroutines are the two
// that read its sockets, and three more if it has video.
type call struct {
	server    *Server
	id        fusion.ID
	caller    switchboard.Caller
	account   Account // the extension; zero for a trunk's call
	login     string  // fingerprint of the account's user name and password
	trunk     *trunk
	media     *media
	standing  *standingCall // nil unless it is the call of a standing line
	secure    bool          // signalling runs over TLS
	urgent    bool          // an emergency call: it may use the capacity that is kept free
	automatic bool          // no person makes the call, so it mustn't take a trunk's last line
	withVideo bool          // our INVITE offers video
	adopted   bool          // it was taken over from another node

	invite      *sip.Request          // the INVITE that called us; nil for an outgoing call
	tx          sip.ServerTransaction // of invite
	offered     bool                  // invite brought an offer
	cancel      context.CancelFunc    // stops the ringing of an outgoing call
	ringCtx     context.Context       // for an outgoing call: ends when it is answered or given up
	finished    chan struct{}         // closed when the call is over and the far end has been told
	acked       chan struct{}         // closed by the first ACK
	ackOnce     sync.Once
	lastSIP     atomic.Int64 // time of the last SIP message, in ns since media.epoch
	pinging     atomic.Bool
	missedPings atomic.Int32
	lastReport  atomic.Int64  // time of our last RTCP report, in ns since media.epoch
	muteStream  atomic.Bool   // a floor tone is playing, and the stream pauses for it
	changing    atomic.Bool   // a re-INVITE or UPDATE is under way
	lastAckSeq  atomic.Uint32 // CSeq of the last ACK
	acks        chan struct{} // signals each ACK

	speech speech
	video  callVideo
	quiet  quietWatch

	mu               sync.Mutex
	state            callState
	answeredAnywhere bool    // it ended after somebody had answered: this telephone or another one
	earlyDialog      *dialog // dialog of the first telephone that rings, until one answers
	earlyTag         string  // that telephone's tag
	dialog           *dialog
	params           codec.Params // what the telephone is sent
	format           codec.Params // what conversations send and get; stays when the telephone changes its codec
	formatFixed      bool         // conversations rely on format already
	early            bool         // the far end of an outgoing call has said that it rings
	held             bool
	seat             talk.Seat
	fullDuplex       bool
	keys             keys
	player           *player
	timer            sessionTimer
	origin           origin // of our last session description
	transfer         *transfer
	keysAsEvents     bool   // the far end sends keys as telephone-events
	forwardedTo      string // the number that the telephone is forwarded to
	heardRinging     bool   // the caller has acknowledged our 180 (RFC 3262)
	lateAnswerSeq    uint32 // CSeq of a re-INVITE whose ACK brings the answer to our offer; 0: none

	referred atomic.Bool // the far end has sent a REFER
}

type callState int

const (
	ringing callState = iota
	up
	ended
)

var _ switchboard.Line = (*call)(nil)

// errGone says that the far end has gone.
var errGone = fusion.E(fusion.Conflict, "caller_gone", "")

func (s *Server) newCall(acc Account, t *trunk) (*call, error) {
	m, err := newMedia(s.ports, &s.counters, s.now, sipstack.Random)
	if err != nil {
		return nil, err
	}
	m.bitrate = s.cfg.OpusBitrate
	return &call{
		server: s, id: newID(), account: acc, trunk: t, media: m, finished: make(chan struct{}),
		acked: make(chan struct{}), acks: make(chan struct{}, 1), cancel: func() {}, login: loginOf(acc),
	}, nil
}

func (c *call) isIncoming() bool { return c.invite != nil }

// ID implements switchboard.Line.
func (c *call) ID() fusion.ID { return c.id }

// Caller implements switchboard.Line.
func (c *call) Caller() switchboard.Caller { return c.caller }

// Unit implements talk.Leg.
func (c *call) Unit() fusion.Number { return c.account.Unit }

// Outlet implements voice.Sink.
func (c *call) Outlet() voice.Outlet { return c.server.outlet }

// Format implements voice.Sink. It is final once the call has been answered.
func (c *call) Format() codec.Params {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.format
}

// fixFormat makes the format final: conversations may ask for it from now on.
func (c *call) fixFormat() {
	c.mu.Lock()
	c.formatFixed = true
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
	if c.player != nil && !c.player.overStream {
		c.stopClipLocked()
	} else if c.player != nil {
		c.player.next = switchboard.Silence // no prompt begins over speech
	}
	c.media.resetStream()
	return 0, true
}

// End implements voice.Sink.
func (c *call) End(voice.Info, int) { c.media.resetStream() }

// forward sends one packet of a stream. The payload is in buf, behind room for the header.
func (c *call) forward(p *voice.Packet, buf *scratch, n int, now time.Time) {
	if !c.muteStream.Load() {
		c.media.forward(p, buf, n, now)
	}
}

// Ringing implements switchboard.Line.
func (c *call) Ringing() {
	if !c.isIncoming() {
		return
	}
	c.server.background.Go(func() {
		c.mu.Lock()
		d, over := c.dialog, c.state != ringing
		c.mu.Unlock()
		switch {
		case over:
		case hasToken(c.invite, "Require", "100rel"):
			c.ringReliably(c.response(d, 180, "Ringing"))
		default:
			c.server.respond(c.tx, c.response(d, 180, "Ringing"))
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
		res.AppendHeader(c.server.contact(d.contact, d.transport, d.hop().Addr()))
	}
	return res
}

// Sit implements switchboard.Line.
func (c *call) Sit(seat talk.Seat, fullDuplex bool) {
	c.mu.Lock()
	c.seat, c.fullDuplex = seat, fullDuplex
	c.keys.reset()
	held := c.held
	c.mu.Unlock()
	if seat != nil && held {
		seat.Hold(true)
	}
}

// Hang implements switchboard.Line.
func (c *call) Hang(cause switchboard.Cause) {
	tellFarEnd := cause != switchboard.Moved // a moved call goes on at another node
	c.finish(cause, tellFarEnd)
}

// Values for finish's tellFarEnd.
const (
	andTellFarEnd = true
	locallyOnly   = false
)

// finish ends the call. Calling it again does nothing.
func (c *call) finish(cause switchboard.Cause, tellFarEnd bool) {
	c.mu.Lock()
	if c.state == ended {
		c.mu.Unlock()
		return
	}
	was, d, seat := c.state, c.dialog, c.seat
	c.state, c.seat = ended, nil
	c.answeredAnywhere = cause == switchboard.Elsewhere || was == up
	c.stopClipLocked()
	tr := c.transfer
	c.mu.Unlock()
	c.cancel()
	if was == ringing && c.isIncoming() {
		c.trunk.turnedAway(c.caller, cause) // notes a missed call; the trunk may be nil
	}
	if seat != nil {
		seat.Leave()
	}
	c.media.close()
	c.video.close()
	c.server.background.Go(func() {
		// First the switchboard, since telling a dead far end takes time.
		c.events().Ended(c, cause)
		c.server.updateLamps(c.account.Unit) // the busy lamps on colleagues' telephones
		if tellFarEnd {
			c.endAtFarEnd(was, d, cause, tr)
		}
		close(c.finished)
		c.server.calls.remove(c)
		if d != nil {
			c.server.calls.removeDialog(d)
			d.end(c.server.guard)
		}
	})
}

// endAtFarEnd ends the call at the far end: with a BYE, or by refusing its INVITE. A ringing outgoing call
// needs nothing, since its context has cancelled it.
func (c *call) endAtFarEnd(was callState, d *dialog, cause switchboard.Cause, tr *transfer) {
	switch {
	case was == up:
		if tr != nil {
			tr.end(cause)
			tr.reportResult()
		}
		c.server.bye(d, cause)
	case c.isIncoming():
		code, reason := codeOf(cause)
		c.server.respond(c.tx, c.response(d, code, reason))
	}
}

func (s *Server) bye(d *dialog, cause switchboard.Cause) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, err := s.ask(ctx, d, func() *sip.Request {
		req := s.inDialog(d, sip.BYE, nextCSeq)
		if cause != switchboard.Normal {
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
	res, err := s.client.Do(ctx, req, sipstack.AsBuilt)
	if err = sipstack.Final(res, err); errors.Is(err, sipstack.ErrMutilated) {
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
	tx, err := s.client.TransactionRequest(ctx, req, sipstack.AsBuilt)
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
			case !sipstack.Complete(res):
				s.counters.Malformed.Add(1)
				tx.Terminate()
				return nil, sipstack.ErrMutilated
			case res.IsSuccess():
				d.refreshed(res)
				s.ack(d, res)
			}
			return res, nil
		case <-tx.Done():
			return nil, sipstack.Final(nil, tx.Err())
		case <-ctx.Done():
			tx.Terminate()
			return nil, ctx.Err()
		}
	}
}

// codeOf translates a cause into a SIP status (RFC 3261 §21).
func codeOf(cause switchboard.Cause) (int, string) {
	switch cause {
	case switchboard.BusyHere:
		return 486, "Busy Here"
	case switchboard.NoAnswer:
		return 480, "Temporarily Unavailable"
	case switchboard.NotAllowed:
		return 403, "Forbidden"
	case switchboard.NotFound:
		return 404, "Not Found"
	case switchboard.Overloaded, switchboard.NoWay:
		return 503, "Service Unavailable"
	case switchboard.Failed:
		return 500, "Server Internal Error"
	}
	return 603, "Decline"
}

// causeOf translates the final answer to our INVITE into a cause.
func causeOf(code int) switchboard.Cause {
	switch code {
	case 301, 302:
		return switchboard.Forwarded
	case 486, 600:
		return switchboard.BusyHere
	case 408, 480, 487:
		return switchboard.NoAnswer
	case 401, 403, 407:
		return switchboard.NotAllowed
	case 404, 410, 484, 604:
		return switchboard.NotFound
	case 603:
		return switchboard.Refused
	case 503:
		return switchboard.Overloaded
	}
	return switchboard.Failed
}

// ForwardedTo implements switchboard.Forwarder.
func (c *call) ForwardedTo() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.forwardedTo
}

// applySession prepares the media for what both sides agreed on.
func (c *call) applySession(sess session) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == ended {
		return errGone
	}
	c.params, c.keysAsEvents = codec.Params{ID: sess.codec}, sess.hasEvent
	if sess.codec == codec.Opus {
		c.params.Bitrate = c.server.cfg.OpusBitrate
	}
	if !c.formatFixed {
		c.format = c.params
	}
	if err := c.media.apply(sess); err != nil {
		return errors.Join(errGone, err)
	}
	return nil
}
