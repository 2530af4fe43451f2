package telephone

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"time"
	"unicode"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// notRefused takes the place of a SIP status code if there is no refusal.
const notRefused = 0

// onInvite takes a new call or a change of an existing one. The stack ends the transaction when this returns,
// so for a new call it stays here until the call is answered and acknowledged, or over.
func (s *Server) onInvite(req *sip.Request, tx sip.ServerTransaction) {
	if req.To().Params.Has("tag") { // it belongs to an existing dialog
		s.onReinvite(req, tx)
		return
	}
	if req.GetHeader("Require") != nil && !supportsRequired(req) {
		s.missed(req, Account{}, s.trunkOf(req), 420) // notes a missed call
		res := sip.NewResponseFromRequest(req, 420, "Bad Extension", nil)
		res.AppendHeader(sip.NewHeader("Unsupported", req.GetHeader("Require").Value()))
		s.respond(tx, res)
		return
	}
	acc, t, ok := s.identifyCaller(req, tx)
	if !ok {
		return
	}
	old, code, reason := s.findReplaced(req, acc, t)
	var c *call
	if code == notRefused {
		if c, code, reason = s.newIncomingCall(req, tx, acc, t); c == nil {
			s.missed(req, acc, t, code)
		}
	}
	if c == nil {
		s.counters.CallsRefused.Add(1)
		res := sip.NewResponseFromRequest(req, code, reason, nil)
		if code == 503 {
			res.AppendHeader(sip.NewHeader("Retry-After", "5"))
		}
		if code == 422 {
			res.AppendHeader(sip.NewHeader("Min-SE", seconds(s.cfg.Timers.MinSE)))
		}
		s.respond(tx, res)
		return
	}
	s.counters.CallsIn.Add(1)
	stillOpen := tx.OnCancel(func(*sip.Request) { c.finish(switchboard.Normal, locallyOnly) })
	if !stillOpen {
		c.finish(switchboard.Normal, locallyOnly)
		return
	}
	if s.outdated(acc) { // the account has changed since its password was checked
		c.finish(switchboard.NotAllowed, andTellFarEnd)
		<-c.finished
		return
	}
	s.respond(tx, c.response(c.dialog, 100, "Trying"))
	switch {
	case c.standing != nil:
		c.standing.answer()
	case old != nil && old.standing == nil:
		s.deps.Events.TakeOver(c, old)
	default:
		s.deps.Incoming.Incoming(c, t.called(req)) // the dialled number; t is nil for an extension
	}
	c.awaitSetup()
}

// findReplaced finds the call that a new one replaces (RFC 3891 §3). It must belong to the same extension or
// trunk. A ringing call may be a colleague's; the switchboard decides about that. The code says whether the
// new call is refused.
func (s *Server) findReplaced(req *sip.Request, acc Account, t *trunk) (old *call, code int, reason string) {
	replaces := sipstack.Value(req, "Replaces")
	if replaces == "" {
		return nil, notRefused, ""
	}
	old = s.calls.byReplaces(replaces)
	switch {
	case old == nil:
		return nil, 481, "Call/Transaction Does Not Exist"
	case old.isRinging() && t == nil: // an extension picks up a ringing call
		return old, notRefused, ""
	case old.trunk.name() != t.name() || old.account.Unit != acc.Unit:
		return nil, 403, "Forbidden"
	case strings.Contains(strings.ToLower(replaces), "early-only"):
		return nil, 486, "Busy Here"
	}
	return old, notRefused, ""
}

// supportsRequired reports whether we support every SIP option in a request's Require headers.
func supportsRequired(req *sip.Request) bool {
	for _, h := range req.GetHeaders("Require") {
		for t := range strings.SplitSeq(h.Value(), ",") {
			if t = strings.ToLower(strings.TrimSpace(t)); t != "timer" && t != "replaces" && t != "100rel" {
				return false
			}
		}
	}
	return true
}

// identifyCaller finds the extension by its digest, or the trunk by its address. If it finds neither, it has
// answered the request.
func (s *Server) identifyCaller(req *sip.Request, tx sip.ServerTransaction) (Account, *trunk, bool) {
	if t := s.trunkOf(req); t != nil {
		s.conns.Trust(sourceOf(req)) // the trunk may have connected before its name was resolved
		return Account{}, t, true
	}
	acc, ok := s.authenticate(req, tx)
	if ok {
		s.conns.Trust(sourceOf(req))
	}
	return acc, nil, ok
}

// trunkOf returns the trunk that a request comes from, or nil.
func (s *Server) trunkOf(req *sip.Request) *trunk {
	// Proxies leave their own credentials in the requests that they pass on, so another realm proves nothing.
	if c, _ := sipstack.CredentialsFor(req, s.cfg.Realm); c.Realm == s.cfg.Realm {
		return nil // credentials for our realm mark an extension
	}
	for _, t := range s.trunks.configured() {
		if t.owns(sourceOf(req).Addr()) && !s.fromTelephone(req, t) {
			return t
		}
	}
	return nil
}

// fromTelephone reports whether a request from a trunk's address comes from a telephone. Small sites run the
// exchange and a telephone on one machine or behind one NAT.
func (s *Server) fromTelephone(req *sip.Request, t *trunk) bool {
	src := sourceOf(req)
	acc, known := s.deps.Accounts.ByUser(sipstack.User(req.From().Address))
	return known && !t.hasHostAt(src) && s.registrar.registeredFrom(acc.Unit, src.Addr())
}

func (t *trunk) hasHostAt(a netip.AddrPort) bool { return t.hostAt(a) != "" }

// newIncomingCall makes the call, or returns the status to refuse it with.
func (s *Server) newIncomingCall(req *sip.Request, tx sip.ServerTransaction, acc Account, t *trunk) (*call, int, string) {
	transport := sip.NetworkToUpper(req.Transport())
	timer, ok := readTimer(req, s.cfg.Timers)
	if !ok {
		return nil, 422, "Session Interval Too Small"
	}
	urgent := s.isEmergency(t.called(req))
	// Check the limits before any socket is opened. admit checks them again, and counts the call.
	candidate := &call{server: s, account: acc, trunk: t, urgent: urgent}
	if !s.calls.fits(candidate, s.cfg.Limits, s.registrar.isDuty(acc.Unit)) {
		return nil, 503, "Service Unavailable"
	}
	c, err := s.newCall(acc, t)
	if err != nil {
		return nil, 503, "Service Unavailable"
	}
	c.invite, c.tx = req, tx
	c.secure = transport == "TLS"
	c.timer, c.urgent = timer, urgent
	c.caller = s.callerOf(req, acc, t)
	s.standing.incoming(c, t.called(req))
	c.media.signalAddr = sourceOf(req).Addr()
	if code, reason := c.takeOffer(req); code != notRefused {
		s.counters.BadSDP.Add(1)
		c.media.close()
		return nil, code, reason
	}
	c.dialog = s.uasDialog(req)
	c.dialog.trunk = t
	c.dialog.toGateway() // further requests bypass a trunk's load balancer
	if !s.calls.admit(c, s.cfg.Limits, s.registrar.isDuty(acc.Unit)) {
		c.media.close()
		return nil, 503, "Service Unavailable"
	}
	s.guard.Hold(c.dialog.dest) // during the call, strangers' rate limits don't apply to this address
	s.calls.addDialog(c.dialog, c)
	c.lastSIP.Store(c.media.at(s.now()))
	c.media.start(c)
	s.updateLamps(acc.Unit)
	return c, notRefused, ""
}

func contentType(req *sip.Request) string {
	if h := req.ContentType(); h != nil {
		return h.Value()
	}
	return ""
}

// clean removes control characters from a caller's name or number and limits its length, for screens.
func clean(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == unicode.ReplacementChar {
			return -1
		}
		return r
	}, strings.ToValidUTF8(s, ""))
	if r := []rune(s); len(r) > 64 {
		return string(r[:64])
	}
	return s
}

// takeOffer reads the caller's offer, if there is one, and agrees on it. The code says whether it is refused.
func (c *call) takeOffer(req *sip.Request) (int, string) {
	body, err := sdpOf(req)
	if err != nil {
		return refusalOf(err)
	}
	if body == nil {
		return notRefused, ""
	}
	offer, err := parseSDP(body)
	if err != nil {
		return refusalOf(err)
	}
	sess, err := c.agree(offer)
	if err != nil {
		return refusalOf(err)
	}
	if c.applySession(sess) != nil {
		return 500, "Server Internal Error"
	}
	c.keepVideoOffer(offer)
	c.offered = true
	c.held = !sess.send // a caller that wants no speech has us on hold
	return notRefused, ""
}

// refusalOf returns the status to refuse a session description with.
func refusalOf(err error) (int, string) {
	switch {
	case errors.Is(err, sipstack.ErrOtherBody):
		return 415, "Unsupported Media Type"
	case errors.Is(err, errBadSDP):
		return 400, "Bad Session Description"
	}
	return 488, "Not Acceptable Here"
}

// agree settles on a peer's description. If that uses SRTP, it adds our key.
func (c *call) agree(offer description) (session, error) {
	sess, err := agree(offer, c.codecs(), c.secure)
	if err != nil || sess.in == nil { // in is the peer's SRTP key, out is ours
		return sess, err
	}
	if old := c.media.session(); old.out != nil && old.out.suite == sess.in.suite {
		sess.out = old.out // a re-INVITE keeps our key
		return sess, nil
	}
	out := newCrypto(sess.in.tag, sess.in.suite)
	sess.out = &out
	return sess, nil
}

func (c *call) codecs() []codec.ID {
	if c.trunk != nil {
		return c.trunk.cfg.Codecs
	}
	return c.server.cfg.Codecs
}

// awaitSetup returns when the call is answered and acknowledged, or over. It ends a call that isn't answered
// in time.
func (c *call) awaitSetup() {
	setup := time.NewTimer(c.server.cfg.Timers.Setup)
	defer setup.Stop()
	select {
	case <-c.finished:
	case <-c.acked:
	case <-setup.C:
		c.mu.Lock()
		rings := c.state == ringing
		c.mu.Unlock()
		if rings {
			c.finish(switchboard.NoAnswer, andTellFarEnd)
		}
		select {
		case <-c.finished:
		case <-c.acked:
		}
	}
}

// local returns our side of the next session description.
func (c *call) local(d *dialog) local {
	c.mu.Lock()
	defer c.mu.Unlock()
	addr := c.server.localAddr(d.hop().Addr())
	if !c.origin.Addr.IsValid() {
		c.origin = origin{ID: uint64(c.media.ssrc), Addr: addr}
	}
	c.origin.Version++
	return local{addr: netip.AddrPortFrom(addr, c.media.port), origin: c.origin, video: c.videoLine()}
}

// Answer implements switchboard.Line. It repeats the 200 until the ACK comes (RFC 3261 §13.3.1.4).
func (c *call) Answer(ctx context.Context) error {
	c.mu.Lock()
	if !c.isIncoming() || c.state != ringing {
		was := c.state
		c.mu.Unlock()
		if was == up && c.isIncoming() {
			return c.awaitAck(ctx) // another goroutine is answering it already
		}
		if was == up {
			return nil
		}
		return errGone
	}
	c.state = up
	d := c.dialog
	c.mu.Unlock()
	c.server.updateLamps(c.account.Unit)
	res := c.buildOK(d)
	if err := c.tx.Respond(res); err != nil {
		c.finish(switchboard.Normal, locallyOnly)
		return errGone
	}
	c.server.background.Go(func() { c.repeatOKUntilAck(res) })
	return c.awaitAck(ctx)
}

// awaitAck waits until the caller has acknowledged the answer.
func (c *call) awaitAck(ctx context.Context) error {
	select {
	case <-c.acked:
		return nil
	case <-c.finished:
		return errGone
	case <-ctx.Done():
		return fusion.E(fusion.CutOff, "no_ack", "no ACK: %v", ctx.Err())
	}
}

// buildOK builds the 200 OK.
func (c *call) buildOK(d *dialog) *sip.Response {
	res := c.response(d, 200, "OK")
	res.AppendHeader(sip.NewHeader("Allow", allowed))
	res.AppendHeader(sip.NewHeader("Supported", supported))
	c.timer.answer(res, c.invite)
	c.timer.refreshed(c.server.now())
	ct := sip.ContentTypeHeader("application/sdp")
	res.AppendHeader(&ct)
	if c.offered {
		c.answerVideoOffer()
		res.SetBody(c.local(d).answer(c.media.session()))
		return res
	}
	res.SetBody(c.makeOffer(d, c.secure, c.expectsVideoOffer()))
	return res
}

// makeOffer offers all our codecs, with SRTP if the telephone signals over TLS.
func (c *call) makeOffer(d *dialog, secure, withVideo bool) []byte {
	l := c.local(d)
	l.video = nil
	if withVideo {
		l.video = c.offerVideo(secure)
	}
	c.mu.Lock()
	previous := c.keys.offered // the SRTP keys of our earlier offer
	c.mu.Unlock()
	if secure && len(previous) > 0 {
		l.keys = previous
	} else if secure {
		l.keys = newKeys()
	}
	if secure {
		c.mu.Lock()
		c.keys.offered = l.keys
		c.mu.Unlock()
	}
	return l.offer(c.codecs(), session{}) // nothing is agreed yet
}

// takeAnswer settles on the peer's answer to our offer.
func (c *call) takeAnswer(body []byte, secure bool) error {
	answer, err := parseSDP(body)
	if err != nil {
		c.server.counters.BadSDP.Add(1)
		return err
	}
	sess, err := agree(answer, c.codecs(), secure)
	if err != nil {
		return err
	}
	sess.acceptOurTypes(offerFormats(c.codecs(), session{}))
	if sess.in != nil { // SRTP: find the key of ours that the answer has chosen
		c.mu.Lock()
		for i, k := range c.keys.offered {
			if k.suite == sess.in.suite && k.tag == sess.in.tag {
				sess.out = &c.keys.offered[i]
			}
		}
		c.mu.Unlock()
		if sess.out == nil {
			return errNoAudio
		}
	}
	if err := c.applySession(sess); err != nil {
		return err
	}
	c.agreeVideo(answer, secure)
	return nil
}

// repeatOKUntilAck repeats the 200 at the intervals of RFC 3261 §13.3.1.4. Without an ACK within 64·T1 it
// ends the call.
func (c *call) repeatOKUntilAck(res *sip.Response) {
	interval, total := sip.T1, time.Duration(0)
	for total < 64*sip.T1 {
		t := time.NewTimer(interval)
		select {
		case <-c.acked:
			t.Stop()
			return
		case <-c.finished:
			t.Stop()
			return
		case <-t.C:
		}
		total += interval
		interval = min(2*interval, sip.T2)
		_ = c.tx.Respond(res)
	}
	c.finish(switchboard.Failed, andTellFarEnd)
}

// onAck takes the ACK of a 2xx, which may bring the answer to our offer.
func (s *Server) onAck(req *sip.Request, _ sip.ServerTransaction) {
	c := s.calls.byRequest(req)
	if c == nil {
		return
	}
	seq := req.CSeq().SeqNo
	c.lastAckSeq.Store(seq)
	jobs.Poke(c.acks)
	c.lastSIP.Store(c.media.at(s.now()))
	c.mu.Lock()
	// The ACK of the call's first INVITE makes the audio format final, so formatFixed tells it from later
	// ones.
	isFirstAck := c.isIncoming() && c.state == up && !c.formatFixed
	bringsLateAnswer := c.lateAnswerSeq != 0 && c.lateAnswerSeq == seq // the ACK of a re-INVITE that had no offer
	if isFirstAck && c.offered {
		c.formatFixed = true
	}
	if bringsLateAnswer {
		c.lateAnswerSeq = 0
	}
	c.mu.Unlock()
	switch {
	case isFirstAck:
		s.handleFirstAck(c, req)
	case bringsLateAnswer:
		c.takeAnswerFromAck(req)
	}
}

// handleFirstAck completes the setup of a call. If the caller sent no offer, this ACK answers ours.
func (s *Server) handleFirstAck(c *call, req *sip.Request) {
	if !c.offered {
		body, err := sdpOf(req)
		if err == nil {
			err = c.takeAnswer(body, c.secure)
		}
		if err != nil {
			c.trunk.noteMissed(c.caller, transports.MissedCodec, codecNames(body))
			c.finish(switchboard.Failed, andTellFarEnd)
			return
		}
		c.fixFormat()
	}
	c.ackOnce.Do(func() { close(c.acked) })
}
