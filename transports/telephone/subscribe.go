package telephone

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// Telephones subscribe to their voice mail as soon as they have registered (RFC 3842), and some try again at
// once when refused. There is no voice mail here, so each gets the answer that it has none. Nothing is
// stored.

// mailEvent is the event package of voice mail.
const mailEvent = "message-summary"

// onSubscribe handles a subscription (RFC 6665).
func (s *Server) onSubscribe(req *sip.Request, tx sip.ServerTransaction) {
	acc, ok := s.authenticate(req, tx)
	if !ok {
		return
	}
	event, _, _ := strings.Cut(sipstack.Value(req, "Event"), ";")
	switch strings.TrimSpace(event) {
	case lampEvent: // a busy lamp, which shows a colleague's calls
		s.onLamp(req, tx, acc)
	case mailEvent:
		d, life := s.subscription(req, time.Hour)
		s.accept(req, tx, d, life)
		s.background.Go(func() {
			s.notify(d, mailEvent, stateFor(life), "application/simple-message-summary", "Messages-Waiting: no\r\n")
		})
	default:
		res := sip.NewResponseFromRequest(req, 489, "Bad Event", nil)
		res.AppendHeader(sip.NewHeader("Allow-Events", mailEvent+", "+lampEvent))
		s.respond(tx, res)
	}
}

// subscription returns the dialog of a new or renewed subscription, and how long it lasts.
func (s *Server) subscription(req *sip.Request, longest time.Duration) (*dialog, time.Duration) {
	d := s.uasDialog(req)
	if tag, ok := req.To().Params.Get("tag"); ok {
		d.localTag = tag
	}
	d.localSeq = uint32(s.now().Unix()) // our CSeq must grow across renewals; the clock does so without state
	if n, err := strconv.ParseUint(sipstack.Value(req, "Expires"), 10, 32); err == nil {
		longest = min(longest, time.Duration(n)*time.Second)
	}
	return d, longest
}

// accept grants a subscription.
func (s *Server) accept(req *sip.Request, tx sip.ServerTransaction, d *dialog, life time.Duration) {
	res := sip.NewResponseFromRequest(req, 200, "OK", nil)
	res.To().Params.Remove("tag")
	res.To().Params.Add("tag", d.localTag)
	res.AppendHeader(s.contact(d.contact, d.transport, d.dest.Addr()))
	res.AppendHeader(sip.NewHeader("Expires", seconds(life)))
	s.respond(tx, res)
}

func stateFor(life time.Duration) string {
	if life == 0 {
		return "terminated;reason=timeout"
	}
	return "active;expires=" + seconds(life)
}

// notify sends a subscriber the current state and returns the status of its answer, or 0 if there was none.
func (s *Server) notify(d *dialog, event, state, typ, body string) int {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	res, err := s.ask(ctx, d, func() *sip.Request {
		req := s.inDialog(d, sip.NOTIFY, nextCSeq)
		req.AppendHeader(sip.NewHeader("Event", event))
		req.AppendHeader(sip.NewHeader("Subscription-State", state))
		ct := sip.ContentTypeHeader(typ)
		req.AppendHeader(&ct)
		req.SetBody([]byte(body))
		return req
	})
	if err != nil {
		s.deps.Log.Debug("telephone: NOTIFY", "error", err)
		return 0
	}
	return res.StatusCode
}
