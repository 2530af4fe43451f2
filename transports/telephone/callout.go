package telephone

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// branch is one INVITE of an outgoing call: to one contact of an extension, or to one host of a trunk.
type branch struct {
	target        sip.Uri
	transport     string
	dest          netip.AddrPort
	from, to      party
	user          string // in our Contact header
	trunk         *trunk
	answerTimeout time.Duration // how long to wait for the first answer; 0: as long as the call rings
	noRingLimit   bool
}

// Dial implements switchboard.Dialler. An extension rings at all its contacts, and the first one to answer gets the
// call.
func (s *Server) Dial(ctx context.Context, to switchboard.Target) (switchboard.Line, error) {
	if s.standing.hasExtension(to.Unit) { // a radio would transmit the call's prompts and tones
		return nil, fusion.E(fusion.CutOff, "not_registered", "")
	}
	c, err := s.dial(ctx, dialTarget{Target: to})
	if err != nil {
		return nil, err
	}
	return c, nil
}

type dialTarget struct {
	switchboard.Target
	standing bool // the call is for a standing line
}

// hastyTimeout is how long to wait for the first answer if something else can be tried.
const hastyTimeout = 5 * time.Second

func (s *Server) dial(ctx context.Context, to dialTarget) (*call, error) {
	if isExtension := to.Unit != 0; isExtension {
		return s.dialUnit(to)
	}
	return s.dialTrunk(ctx, to)
}

func (s *Server) dialUnit(to dialTarget) (*call, error) {
	acc, ok := s.deps.Accounts.ByUnit(to.Unit)
	if !ok {
		return nil, fusion.E(fusion.NotFound, "extension_unknown", "")
	}
	contacts := s.contacts(to.Unit)
	if len(contacts) == 0 {
		return nil, fusion.E(fusion.CutOff, "not_registered", "")
	}
	var branches []branch
	for _, b := range contacts {
		host, timeout := sipstack.Host(s.localAddr(b.flow.Addr())), b.answerTimeout
		if to.standing {
			timeout = hastyTimeout
		}
		branches = append(branches, branch{
			target: b.contact, transport: b.transport, dest: b.flow, user: to.From, answerTimeout: timeout,
			from: party{"", sip.Uri{Scheme: "sip", User: to.From, Host: host}},
			to:   party{"", sip.Uri{Scheme: "sip", User: acc.User, Host: host}},
		})
	}
	c, err := s.newOutgoingCall(acc, nil, branches[0].dest.Addr(),
		dialTarget{Target: switchboard.Target{Video: to.Video}, standing: to.standing})
	if err != nil {
		return nil, err
	}
	c.caller = switchboard.Caller{Unit: acc.Unit, Name: acc.Name, Digits: acc.User, Addr: branches[0].dest.String()}
	c.launch(func(ctx context.Context) int { return c.ringAll(ctx, branches) })
	return c, nil
}

func (s *Server) dialTrunk(ctx context.Context, to dialTarget) (*call, error) {
	t := s.trunk(to.Trunk)
	if t == nil {
		return nil, fusion.E(fusion.NotFound, "trunk_unknown", "%s", to.Trunk)
	}
	if !dialable(to.Digits) {
		return nil, fusion.E(fusion.BadRequest, "digits_bad", "")
	}
	hosts := t.targets(ctx)
	if len(hosts) == 0 {
		return nil, fusion.E(fusion.CutOff, "trunk_unreachable", "%s", to.Trunk)
	}
	var branches []branch
	for _, h := range hosts {
		b := t.branch(to.Target, h)
		b.noRingLimit = to.Patient
		if len(hosts) > 1 || to.Hasty { // another host or trunk can be tried
			b.answerTimeout = hastyTimeout
		}
		branches = append(branches, b)
	}
	c, err := s.newOutgoingCall(Account{}, t, hosts[0].Addr(), to)
	if err != nil {
		return nil, err
	}
	c.caller = switchboard.Caller{Digits: to.Digits, Trunk: t.cfg.Name, Addr: hosts[0].String()}
	c.launch(func(ctx context.Context) int { return c.tryInOrder(ctx, branches) })
	return c, nil
}

// newOutgoingCall makes the call and counts it. An urgent call may use the capacity that is kept free, and it
// has no time limit for ringing.
func (s *Server) newOutgoingCall(acc Account, t *trunk, peer netip.Addr, to dialTarget) (*call, error) {
	c, err := s.newCall(acc, t)
	if err != nil {
		return nil, err
	}
	c.media.signalAddr = peer
	c.urgent = to.Patient // Patient lets a call ring without a limit, and such a call counts as urgent
	c.automatic, c.withVideo = to.Automatic, to.Video
	if to.standing {
		c.standing = newStandingCall(c)
	}
	if c.urgent {
		c.ringCtx, c.cancel = context.WithCancel(context.Background())
	} else {
		c.ringCtx, c.cancel = context.WithTimeout(context.Background(), s.cfg.Timers.Setup)
	}
	if !s.calls.admit(c, s.cfg.Limits, s.registrar.isDuty(acc.Unit)) {
		c.cancel()
		c.media.close()
		return nil, fusion.E(fusion.Busy, "calls_full", "")
	}
	s.counters.CallsOut.Add(1)
	c.media.start(c)
	return c, nil
}

// callAnswered takes the place of a SIP status code when a call was answered.
const callAnswered = 0

// launch starts to ring. try returns the status that ended the attempt, or callAnswered.
func (c *call) launch(try func(context.Context) int) {
	c.server.background.Go(func() {
		defer c.cancel()
		if code := try(c.ringCtx); code != callAnswered {
			c.finish(causeOf(code), locallyOnly)
		}
	})
}

// ringAll calls all branches at once and returns callAnswered or the most telling refusal (RFC 3261 §16.7).
func (c *call) ringAll(ctx context.Context, branches []branch) int {
	var wg sync.WaitGroup
	codes := make([]int, len(branches))
	for i, b := range branches {
		wg.Go(func() { codes[i] = c.ring(ctx, b) })
	}
	wg.Wait()
	best := 0 // no refusal yet
	for _, code := range codes {
		if code == callAnswered {
			return callAnswered
		}
		if best == 0 || refusalRank(code) < refusalRank(best) {
			best = code
		}
	}
	return best
}

// refusalRank orders refusals: a lower rank tells the caller more. Refusals about the person come before
// those about a telephone or its connection.
func refusalRank(code int) int {
	switch {
	case code >= 600: // declined everywhere
		return 0
	case code < 400: // forwarded, also when busy or not answered
		return 1
	case code == 486: // busy
		return 2
	case code == 480 || code == 487 || code == 408: // not answered
		return 4
	case code < 500:
		return 3
	}
	return 5
}

// tryInOrder tries the hosts of a trunk in order of preference.
func (c *call) tryInOrder(ctx context.Context, branches []branch) int {
	code := 503
	for _, b := range branches {
		code = c.ring(ctx, b)
		// Only a time-out or a server failure is worth trying the next host.
		serverFailed := code == 500 || code == 502 || code == 503 || code == 504
		if code != sip.StatusRequestTimeout && !serverFailed {
			return code
		}
		if ctx.Err() != nil {
			return sip.StatusRequestTerminated
		}
	}
	return code
}

// ring sends one INVITE and follows it to its end. It returns callAnswered, or else the
// status that refused it.
func (c *call) ring(ctx context.Context, b branch) int {
	d := &dialog{
		callID: sipstack.Tag() + sipstack.Tag(), localTag: sipstack.Tag(), local: b.from, remote: b.to, target: b.target,
		transport: b.transport, dest: b.dest, contact: b.user, trunk: b.trunk,
	}
	c.server.calls.addDialog(d, c)
	c.server.guard.Hold(b.dest) // exempts the address from strangers' rate limits
	code := c.sendInvite(ctx, b, d)
	c.server.guard.Release(b.dest)
	if code != callAnswered {
		c.server.calls.removeDialog(d)
	}
	return code
}

// sendInvite sends the INVITE. It sends it again with credentials when challenged, to a new number when
// redirected, with a longer session interval when asked for one, and without video or SRTP when the offer was refused.
func (c *call) sendInvite(ctx context.Context, b branch, d *dialog) int {
	secure, credentials := d.transport == "TLS", b.trunk.proof()
	withVideo := c.withVideo
	for range maxAttempts {
		req := c.buildInvite(d, b, secure, withVideo)
		credentials.Add(req)
		d.keepCredentials(req)
		res, tryUDP := c.awaitFinal(ctx, req, d, secure, b)
		if res != nil {
			b.trunk.recordAnswer(res.StatusCode, true) // for the trunk's status; the trunk may be nil
			b.trunk.noteCarried(res.IsSuccess())
		} else if !tryUDP && ctx.Err() == nil {
			b.trunk.recordAnswer(0, false) // no answer
		}
		switch {
		case res == nil && tryUDP && ctx.Err() == nil: // TCP has failed: repeat over UDP
		case res == nil:
			return sip.StatusRequestTimeout
		case res.IsSuccess():
			return callAnswered
		case c.intervalTooShort(res): // repeat with the longer session interval
		case sipstack.Challenged(res):
			if credentials.Take(res) != nil {
				return res.StatusCode
			}
		case res.IsRedirection():
			if !c.followRedirect(res, d, b) {
				return res.StatusCode
			}
			credentials = b.trunk.proof() // credentials are valid for one number only
		case withVideo && slices.Contains([]int{415, 488, 606}, res.StatusCode): // give up the video before the SRTP
			withVideo = false
		case res.StatusCode == 488 && secure: // repeat without SRTP
			secure, withVideo = false, c.withVideo
		default:
			return res.StatusCode
		}
	}
	return 403
}

// followRedirect takes the new number from a redirection (RFC 3261 §8.1.3.4) and reports whether to send the
// INVITE again. For a trunk the new number is called through the same trunk, whatever host the answer names.
// For a telephone the switchboard decides.
func (c *call) followRedirect(res *sip.Response, d *dialog, b branch) bool {
	to := res.Contact()
	if to == nil {
		return false
	}
	number := callerID(to.Address)
	if b.trunk == nil {
		c.mu.Lock()
		c.forwardedTo = number
		c.mu.Unlock()
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !dialable(number) || number == d.target.User {
		return false
	}
	d.target.User, d.remote.uri.User = number, number
	return true
}

// dialable reports whether a trunk can dial these digits.
func dialable(digits string) bool {
	return digits != "" && len(digits) <= 32 && strings.Trim(digits, "0123456789*#+") == ""
}

// maxAttempts is how often at most an INVITE is sent again because of its answers.
const maxAttempts = 6

func (c *call) buildInvite(d *dialog, b branch, secure, withVideo bool) *sip.Request {
	req := c.server.inDialog(d, sip.INVITE, nextCSeq)
	req.AppendHeader(sip.NewHeader("Allow", allowed))
	req.AppendHeader(sip.NewHeader("Supported", supported))
	c.mu.Lock()
	c.timer.ask(req)
	c.mu.Unlock()
	if b.trunk != nil {
		for k, v := range b.trunk.cfg.Headers {
			req.AppendHeader(sip.NewHeader(k, v))
		}
	}
	ct := sip.ContentTypeHeader("application/sdp")
	req.AppendHeader(&ct)
	req.SetBody(c.makeOffer(d, secure, withVideo))
	return req
}

// awaitFinal waits for the final answer and reports progress. When ctx ends it cancels the INVITE and goes on
// waiting, since an answer may cross the CANCEL (RFC 3261 §9.1). tryUDP says that the INVITE has failed over
// TCP and may be repeated over UDP.
func (c *call) awaitFinal(
	ctx context.Context, req *sip.Request, d *dialog, secure bool, b branch,
) (res *sip.Response, tryUDP bool) {
	err := c.server.reach(ctx, req)
	var tx sip.ClientTransaction
	if err == nil {
		tx, err = c.server.client.TransactionRequest(context.WithoutCancel(ctx), req, sipstack.AsBuilt)
	}
	if err != nil {
		c.server.deps.Log.Info("telephone: INVITE", "dest", d.dest, "error", err)
		return nil, b.trunk.fallBackToUDP(req)
	}
	c.server.ackAgain(tx, d)
	firstAnswerDue := afterOrNever(b.firstAnswerTimeout(req))
	probe := c.newRingingProbe(b) // checks that a far end that rings without a limit is still there
	defer probe.stop()
	done, gotProvisional, cancelled := ctx.Done(), false, false
	var giveUp <-chan time.Time
	// A long INVITE to a UDP trunk goes over TCP first. If nothing answers there, overUDP repeats it.
	overUDP := &retransmitter{server: c.server}
	defer overUDP.stop()
	for {
		select {
		case res := <-tx.Responses():
			if res == nil {
				tx.Terminate()
				return nil, false
			}
			firstAnswerDue, probe.unanswered = nil, 0
			overUDP.stop()
			if res.IsProvisional() {
				if !gotProvisional && cancelled { // a CANCEL may only follow a provisional answer
					c.sendCancel(req)
				}
				gotProvisional = true
				c.handleProvisional(res, d, secure)
				continue
			}
			overUDP.acknowledge(res)
			return c.handleFinal(tx, res, d, secure), false
		case <-tx.Done():
			triedUDP := overUDP.request != nil
			return nil, !triedUDP && b.trunk.fallBackToUDP(req)
		case <-overUDP.due():
			overUDP.send()
		case <-firstAnswerDue:
			triedUDP := overUDP.request != nil
			if triedUDP || !b.trunk.fallBackToUDP(req) {
				tx.Terminate()
				return nil, false
			}
			req = overUDP.start("UDP", req, d)
			firstAnswerDue = afterOrNever(b.answerTimeout)
		case <-probe.tick:
			if !gotProvisional || cancelled {
				continue
			}
			if stillThere := probe.resend(req); !stillThere {
				c.sendCancel(req) // the far end may still be ringing, though it doesn't answer probes
				tx.Terminate()
				return nil, false
			}
		case <-done:
			done, cancelled = nil, true
			t := time.NewTimer(10 * time.Second)
			defer t.Stop()
			giveUp = t.C
			if gotProvisional {
				c.sendCancel(req)
			}
		case <-giveUp:
			tx.Terminate()
			return nil, false
		}
	}
}

// afterOrNever is time.After, except that 0 means never.
func afterOrNever(d time.Duration) <-chan time.Time {
	if d == 0 {
		return nil
	}
	return time.After(d)
}

// handleFinal takes the final answer to an INVITE. It returns nil if the answer lacks headers.
func (c *call) handleFinal(tx sip.ClientTransaction, res *sip.Response, d *dialog, secure bool) *sip.Response {
	if !sipstack.Complete(res) {
		c.server.counters.Malformed.Add(1)
		tx.Terminate()
		return nil
	}
	if res.IsSuccess() {
		c.handleSuccess(res, d, secure)
	}
	return res // a refusal needs no ACK from us: the SIP stack sends it
}

// ackAgain acknowledges each repetition of the 200, since our ACK was lost (RFC 3261 §13.2.2.4). The
// transaction ends 64·T1 after the first 200. If other telephones have answered our call too, ackAgain hangs
// them up.
func (s *Server) ackAgain(tx sip.ClientTransaction, d *dialog) {
	tx.OnRetransmission(func(res *sip.Response) {
		if !res.IsSuccess() || !sipstack.Complete(res) {
			return
		}
		answered, hangUp := d.fork(res) // the dialog of the telephone that sent this 200
		if answered == nil {
			return
		}
		s.ack(answered, res)
		if hangUp {
			s.background.Go(func() { s.bye(answered, switchboard.Normal) })
		}
	})
}

// sendCancel cancels our INVITE (RFC 3261 §9.1). If somebody else has answered, it says so, so that the
// telephone lists no missed call (RFC 3326).
func (c *call) sendCancel(invite *sip.Request) {
	s, req := c.server, sipstack.Cancel(invite)
	c.mu.Lock()
	if c.answeredAnywhere || c.state == up {
		req.AppendHeader(sip.NewHeader("Reason", `SIP;cause=200;text="Call completed elsewhere"`))
	}
	c.mu.Unlock()
	s.background.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if _, err := s.client.Do(ctx, req, sipstack.AsBuilt); err != nil {
			s.deps.Log.Debug("telephone: CANCEL", "error", err)
		}
	})
}

// handleProvisional reports that the far end rings. A 183 may bring early media.
func (c *call) handleProvisional(res *sip.Response, d *dialog, secure bool) {
	if res.StatusCode < 180 {
		return
	}
	if !sipstack.Complete(res) {
		c.server.counters.Malformed.Add(1)
		return
	}
	c.mu.Lock()
	rings := c.state == ringing
	c.mu.Unlock()
	if !rings { // another telephone got the call, and speech goes there
		return
	}
	// The session description may come only in a later provisional answer.
	if body, err := sdpOf(res); err == nil && body != nil {
		d.mu.Lock()
		d.earlySDP = body
		d.mu.Unlock()
		if err := c.takeAnswer(body, secure); err != nil {
			c.server.deps.Log.Debug("telephone: early media", "error", err)
		}
	}
	c.mu.Lock()
	first := !c.early && c.state == ringing
	if first {
		c.early = true
		c.earlyDialog = d
		c.earlyTag, _ = res.To().Params.Get("tag")
	}
	c.mu.Unlock()
	if !first {
		return
	}
	c.server.updateLamps(c.account.Unit)
	c.events().Answered(c, true) // true: it only rings so far
}

// handleSuccess handles a 2xx. The first one gets the call; any other is acknowledged and hung up.
func (c *call) handleSuccess(res *sip.Response, d *dialog, secure bool) {
	d.confirm(res)
	c.server.ack(d, res)
	now := c.server.now()
	c.mu.Lock()
	won := c.state == ringing
	if won {
		c.state, c.dialog, c.secure = up, d, secure
		c.timer.confirmed(res, now)
		c.server.guard.Hold(d.dest)
	}
	c.mu.Unlock()
	if !won {
		c.server.calls.removeDialog(d)
		c.server.background.Go(func() { c.server.bye(d, switchboard.Normal) })
		return
	}
	c.cancel() // the other branches stop ringing
	c.lastSIP.Store(c.media.at(now))
	body, err := sdpOf(res)
	if body == nil {
		d.mu.Lock()
		body = d.earlySDP
		d.mu.Unlock()
	}
	if err == nil {
		err = c.takeAnswer(body, secure)
	}
	if err != nil {
		c.finish(switchboard.Failed, andTellFarEnd)
		return
	}
	c.fixFormat()
	c.events().Answered(c, false) // false: answered, not merely ringing
	c.server.updateLamps(c.account.Unit)
}
