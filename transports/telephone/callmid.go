package telephone

import (
	"context"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// inCall finds the call of a request inside a dialog and checks the request's CSeq. If it returns nil, it has
// answered the request.
func (s *Server) inCall(req *sip.Request, tx sip.ServerTransaction) (*call, *dialog) {
	c := s.calls.byRequest(req)
	if c == nil {
		s.respond(tx, sip.NewResponseFromRequest(req, 481, "Call/Transaction Does Not Exist", nil))
		return nil, nil
	}
	c.mu.Lock()
	d, over := c.dialog, c.state == ended
	c.mu.Unlock()
	if d == nil || over {
		s.respond(tx, sip.NewResponseFromRequest(req, 481, "Call/Transaction Does Not Exist", nil))
		return nil, nil
	}
	if from, _ := req.From().Params.Get("tag"); d.remoteTag != "" && from != d.remoteTag {
		s.respond(tx, sip.NewResponseFromRequest(req, 481, "Call/Transaction Does Not Exist", nil))
		return nil, nil
	}
	changesCall := req.Method == sip.INVITE || req.Method == sip.UPDATE || req.Method == sip.REFER
	if changesCall && !s.mayChange(c, d, req, tx) {
		return nil, nil
	}
	if !d.acceptSeq(req) {
		s.respond(tx, sip.NewResponseFromRequest(req, 500, "Out of Order", nil))
		return nil, nil
	}
	c.lastSIP.Store(c.media.at(s.now()))
	if c.standing != nil {
		c.standing.noteTalker(req)
	}
	return c, d
}

// mayChange reports whether the sender of a request may change the call. If not, it has answered the request.
// From the call's current address (d.hop), or in a trunk's call, the dialog's tags are proof enough. Tags can
// be overheard, so a telephone at another address must be registered there or log in.
func (s *Server) mayChange(c *call, d *dialog, req *sip.Request, tx sip.ServerTransaction) bool {
	if sourceOf(req) == d.hop() || c.trunk != nil ||
		s.registrar.registeredAt(c.account.Unit, sip.NetworkToUpper(req.Transport()), sourceOf(req)) {
		return true
	}
	acc, ok := s.authenticate(req, tx)
	if ok && acc.Unit != c.account.Unit {
		s.respond(tx, sip.NewResponseFromRequest(req, 403, "Forbidden", nil))
		return false
	}
	return ok
}

// followSource redirects signalling and speech to the source of a change, since the telephone is in another
// network now. A trunk is followed only to its own addresses.
func (c *call) followSource(d *dialog, req *sip.Request) {
	src := hopOf(req)
	if src == d.hop() || sip.NetworkToUpper(req.Transport()) != d.transport {
		return
	}
	if c.trunk != nil && !c.trunk.owns(src.Addr()) {
		return
	}
	d.move(src, c.server.guard)
	c.media.setSignalAddr(src.Addr())
	if stream := c.video.opened(); stream != nil {
		stream.media.setSignalAddr(src.Addr())
	}
}

func (s *Server) onBye(req *sip.Request, tx sip.ServerTransaction) {
	if c := s.calls.byRequest(req); c != nil && c.isOver() { // both ends hang up at once
		s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
		return
	}
	if c, _ := s.inCall(req, tx); c != nil {
		s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
		c.finish(switchboard.Normal, locallyOnly)
	}
}

// onStrayCancel answers a CANCEL that matches no transaction.
func (s *Server) onStrayCancel(req *sip.Request, tx sip.ServerTransaction) {
	s.respond(tx, sip.NewResponseFromRequest(req, 481, "Call/Transaction Does Not Exist", nil))
}

func (s *Server) onNotify(req *sip.Request, tx sip.ServerTransaction) {
	if c, _ := s.inCall(req, tx); c != nil {
		s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
	}
}

func (s *Server) onOptions(req *sip.Request, tx sip.ServerTransaction) {
	if c := s.calls.byRequest(req); c != nil {
		c.lastSIP.Store(c.media.at(s.now()))
	}
	s.respond(tx, s.optionsAnswer(req))
}

func (s *Server) onInfo(req *sip.Request, tx sip.ServerTransaction) {
	c, _ := s.inCall(req, tx)
	if c == nil {
		return
	}
	if stream := c.video.opened(); stream != nil && asksForKeyFrame(req) {
		stream.keyFrameRequested()
	}
	if len(req.Body()) == 0 || isIgnoredInfo(contentType(req)) {
		s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
		return
	}
	key, ok := parseInfo(contentType(req), req.Body())
	if !ok {
		s.counters.BadInfo.Add(1)
		s.respond(tx, sip.NewResponseFromRequest(req, 415, "Unsupported Media Type", nil))
		return
	}
	s.respond(tx, sip.NewResponseFromRequest(req, 200, "OK", nil))
	c.key(key, byInfo) // a key press (DTMF)
}

// onReinvite changes a call: hold, resume, a new media address or a refresh (RFC 3261 §14.2).
func (s *Server) onReinvite(req *sip.Request, tx sip.ServerTransaction) {
	c, d := s.inCall(req, tx)
	if c == nil {
		return
	}
	res := s.applyChange(c, d, req, tx)
	if res == nil {
		return
	}
	s.respond(tx, res) // from now on the far end may ask for the next change
	if req.Method == sip.INVITE {
		c.repeatUntilAck(tx, res)
	}
}

// onUpdate does the same for an UPDATE (RFC 3311).
func (s *Server) onUpdate(req *sip.Request, tx sip.ServerTransaction) { s.onReinvite(req, tx) }

// applyChange does what a re-INVITE or UPDATE asks for and returns the answer, or nil if it has refused the
// request.
func (s *Server) applyChange(c *call, d *dialog, req *sip.Request, tx sip.ServerTransaction) *sip.Response {
	timer, ok := readTimer(req, s.cfg.Timers)
	if !ok {
		res := sip.NewResponseFromRequest(req, 422, "Session Interval Too Small", nil)
		res.AppendHeader(sip.NewHeader("Min-SE", seconds(s.cfg.Timers.MinSE)))
		s.respond(tx, res)
		return nil
	}
	// Our own change is under way, or another one of theirs (RFC 3261 §14.2).
	if !c.changing.CompareAndSwap(false, true) {
		s.respond(tx, sip.NewResponseFromRequest(req, 491, "Request Pending", nil))
		return nil
	}
	defer c.changing.Store(false)
	body, err := sdpOf(req)
	var sess session
	if body != nil && err == nil {
		sess, err = c.renegotiate(body, nil) // nil: body is an offer, not an answer to ours
	}
	if err != nil {
		s.refuseSDP(req, tx, err)
		return nil
	}
	c.followSource(d, req)
	res := sip.NewResponseFromRequest(req, 200, "OK", nil)
	res.AppendHeader(s.contact(d.contact, d.transport, d.hop().Addr()))
	res.AppendHeader(sip.NewHeader("Allow", allowed))
	res.AppendHeader(sip.NewHeader("Supported", supported))
	switch {
	case body != nil:
		setSDP(res, c.local(d).answer(sess))
	case req.Method == sip.INVITE: // without an offer: we offer, and the ACK brings the answer
		setSDP(res, c.offerAllCodecs(d))
		c.mu.Lock()
		c.lateAnswerSeq = req.CSeq().SeqNo
		c.mu.Unlock()
	}
	timer.answer(res, req)
	c.mu.Lock()
	c.timer.renewed(timer, s.now())
	c.mu.Unlock()
	if body != nil {
		c.setHeld(!sess.send)
	} else {
		c.events().Held(c, c.isHeld()) // tells other nodes, too: the telephone's address may have changed
	}
	return res
}

// setSDP puts a session description into a message.
func setSDP(m interface {
	AppendHeader(sip.Header)
	SetBody([]byte)
}, body []byte) {
	ct := sip.ContentTypeHeader("application/sdp")
	m.AppendHeader(&ct)
	m.SetBody(body)
}

// takeAnswerFromAck takes the answer to our offer from an ACK. Exchanges do this when they join two calls.
func (c *call) takeAnswerFromAck(ack *sip.Request) {
	body, err := sdpOf(ack)
	if body == nil || err != nil {
		return // the call stays unchanged
	}
	sess, err := c.takeMidCallAnswer(body)
	if err != nil {
		c.server.counters.BadSDP.Add(1)
		c.server.deps.Log.Info("telephone: answer in an ACK", "call", c.id, "error", err)
		return
	}
	c.setHeld(!sess.send)
}

// setHeld records whether the far end has put us on hold, which it does by asking us not to send.
func (c *call) setHeld(held bool) {
	c.mu.Lock()
	changed := c.held != held
	c.held = held
	c.mu.Unlock()
	if changed {
		c.announceHold(held)
		return
	}
	c.events().Held(c, held) // even if unchanged, so that other nodes learn of a new address
}

func (c *call) isOver() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state == ended
}

func (c *call) isHeld() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.held
}

// repeatUntilAck repeats the 200 of a re-INVITE until its ACK comes. If none comes, the call still goes on.
func (c *call) repeatUntilAck(tx sip.ServerTransaction, res *sip.Response) {
	if sip.IsReliable(res.Transport()) {
		return
	}
	seq := res.CSeq().SeqNo
	for interval := sip.T1; interval <= sip.T2; interval *= 2 {
		t := time.NewTimer(interval)
		select {
		case <-c.finished:
			t.Stop()
			return
		case <-tx.Done():
			t.Stop()
			return
		case <-c.acks:
			t.Stop()
		case <-t.C:
		}
		if c.lastAckSeq.Load() >= seq {
			return
		}
		_ = tx.Respond(res)
	}
}

func (s *Server) refuseSDP(req *sip.Request, tx sip.ServerTransaction, err error) {
	s.counters.BadSDP.Add(1)
	code, reason := refusalOf(err)
	s.respond(tx, sip.NewResponseFromRequest(req, code, reason, nil))
}

// renegotiate takes a new session description. The codec stays the same if the far end still offers it. If
// the description answers our offer, ours lists the formats that we offered.
func (c *call) renegotiate(body []byte, ours []format) (session, error) {
	d, err := parseSDP(body)
	if err != nil {
		return session{}, err
	}
	old := c.media.session()
	sess, err := c.agree(d.prefer(old.codec))
	if err != nil {
		return sess, err
	}
	if ours != nil {
		sess.acceptOurTypes(ours)
	}
	// The address 0.0.0.0 is the old way to put a call on hold, so keep the known address.
	if sess.addr.Addr().IsUnspecified() {
		sess.addr, sess.rtcp = old.addr, old.rtcp
	}
	if err := c.applySession(sess); err != nil {
		return sess, err
	}
	c.agreeVideo(d, c.secure)
	return sess, nil
}

// takeMidCallAnswer takes the answer to an offer that we made during the call.
func (c *call) takeMidCallAnswer(body []byte) (session, error) {
	return c.renegotiate(body, offerFormats(c.codecs(), c.media.session()))
}

// offerAgreedCodec offers only what is agreed already.
func (c *call) offerAgreedCodec(d *dialog) []byte {
	s := c.media.session()
	s.send, s.recv = true, true
	return c.local(d).unheld().answer(s) // an answer has the same form, and lists just one codec
}

// offerAllCodecs offers all our codecs, for an INVITE without an offer: the far end may be another telephone
// now (RFC 6337 §5.1).
func (c *call) offerAllCodecs(d *dialog) []byte {
	s, l := c.media.session(), c.local(d)
	if s.out != nil {
		l.keys = []crypto{*s.out}
	}
	return l.offer(c.codecs(), s)
}

// announceHold tells the seat and the switchboard.
func (c *call) announceHold(held bool) {
	c.mu.Lock()
	seat := c.seat
	if held {
		c.keys.reset()
	}
	c.mu.Unlock()
	if seat != nil {
		seat.Hold(held)
	}
	c.events().Held(c, held)
}

// streamEnded handles the far end's RTCP BYE. That only ends its stream, so ask whether the call still exists.
func (c *call) streamEnded() { c.server.background.Go(c.ping) }

// tick does what is due during a call: session refresh, asking a silent peer, RTCP reports and keep-alives.
func (c *call) tick(now time.Time) {
	c.mu.Lock()
	if c.state != up {
		c.mu.Unlock()
		return
	}
	refresh, expired := c.timer.due(now)
	playing, params := c.player != nil, c.params
	converses := c.seat != nil && c.fullDuplex && !c.held && c.standing == nil
	c.mu.Unlock()
	if expired {
		c.server.counters.CallsSilent.Add(1)
		c.finish(switchboard.Failed, andTellFarEnd)
		return
	}
	if refresh {
		c.server.background.Go(c.refresh)
	}
	c.media.loosen(now) // accept another port from a quiet peer: a NAT may have changed it
	c.watchQuiet(now, converses)
	nowNs := c.media.at(now)
	if c.silentFor() > c.server.cfg.Timers.PeerSilence {
		c.server.background.Go(c.ping)
	}
	if last := c.lastReport.Load(); nowNs-last > int64(reportEvery) {
		c.lastReport.Store(nowNs)
		c.media.report(now) // RTCP
	}
	// On a standing line, any packet of sound may key a transmitter.
	if !playing && c.standing == nil && nowNs-c.media.lastSent.Load() > int64(c.server.cfg.Timers.KeepAlive) {
		if f, err := c.server.library.silence(params); err == nil {
			const firstFrame = true
			c.media.frame(new(scratch), f, firstFrame, now)
		}
	}
}

// ping probes a silent peer with an OPTIONS inside the dialog. Any answer but 481 or 408 shows that it is
// alive. A 481 or 408 ends the call at once, and so does a second unanswered ping in a row.
func (c *call) ping() {
	if !c.pinging.CompareAndSwap(false, true) {
		return
	}
	defer c.pinging.Store(false)
	c.mu.Lock()
	d, over := c.dialog, c.state != up
	c.mu.Unlock()
	if over {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), c.server.cfg.Timers.PingTimeout)
	defer cancel()
	res, err := c.server.ask(ctx, d, func() *sip.Request { return c.server.inDialog(d, sip.OPTIONS, nextCSeq) })
	switch {
	case err == nil && hasDialog(res):
		c.noteAlive()
	case err == nil || c.missedPings.Add(1) >= 2:
		c.server.counters.CallsSilent.Add(1)
		c.server.deps.Log.Info("telephone: call cleared, the peer is gone", "call", c.id, "addr", c.caller.Addr)
		c.finish(switchboard.Failed, andTellFarEnd)
	}
}

// refresh renews the session with an UPDATE if the peer supports it (RFC 4028 §7.4), or else with an INVITE
// that repeats what is agreed.
func (c *call) refresh() {
	if !c.changing.CompareAndSwap(false, true) {
		return
	}
	defer c.changing.Store(false)
	c.mu.Lock()
	d, timer, over := c.dialog, c.timer, c.state != up
	c.mu.Unlock()
	if over {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), c.server.cfg.Timers.PingTimeout)
	defer cancel()
	method := sip.INVITE
	if timer.useUpdate {
		method = sip.UPDATE
	}
	res, err := c.sendRefresh(ctx, d, method)
	if err != nil {
		return // the next tick tries again until the session expires
	}
	if res.IsSuccess() {
		c.takeRefreshAnswer(res)
		c.lastSIP.Store(c.media.at(c.server.now()))
	} else if res.StatusCode == 481 || res.StatusCode == 408 {
		c.finish(switchboard.Failed, andTellFarEnd)
	}
}

// sendRefresh sends a session refresh and takes the session timer from its answer. It asks again if the far
// end wants a longer interval.
func (c *call) sendRefresh(ctx context.Context, d *dialog, method sip.RequestMethod) (*sip.Response, error) {
	for try := 1; ; try++ {
		c.mu.Lock()
		timer := c.timer
		c.mu.Unlock()
		res, err := c.server.ask(ctx, d, func() *sip.Request { return c.buildRefresh(d, method, timer) })
		if err != nil {
			return nil, err
		}
		if res.IsSuccess() {
			c.mu.Lock()
			c.timer.confirmed(res, c.server.now())
			c.mu.Unlock()
		}
		if !c.intervalTooShort(res) || try == maxAttempts {
			return res, nil
		}
	}
}

// intervalTooShort reports whether to ask again since the far end wants a longer session interval.
func (c *call) intervalTooShort(res *sip.Response) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.timer.tooShort(res)
}

// takeRefreshAnswer takes a new media address from the answer to our re-INVITE.
func (c *call) takeRefreshAnswer(res *sip.Response) {
	if body, err := sdpOf(res); err == nil && body != nil {
		if _, err := c.takeMidCallAnswer(body); err != nil {
			c.server.deps.Log.Info("telephone: answer to a refresh", "call", c.id, "error", err)
		}
	}
}

// buildRefresh builds the request that refreshes the session as agreed.
func (c *call) buildRefresh(d *dialog, method sip.RequestMethod, timer sessionTimer) *sip.Request {
	req := c.server.inDialog(d, method, nextCSeq)
	req.AppendHeader(sip.NewHeader("Supported", supported))
	timer.ask(req) // adds the session timer's headers
	if method == sip.INVITE {
		setSDP(req, c.offerAgreedCodec(d))
	}
	return req
}

// ack sends the ACK of a 2xx (RFC 3261 §13.2.2.4).
func (s *Server) ack(d *dialog, res *sip.Response) {
	req := s.inDialog(d, sip.ACK, res.CSeq().SeqNo)
	if err := s.client.WriteRequest(req, sipstack.AsBuilt); err != nil {
		s.deps.Log.Debug("telephone: ACK", "error", err)
	}
}
