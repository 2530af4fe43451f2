package carrier

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/warnings/carrier/pdu"
)

const (
	heartbeatEvery = 20 * time.Second
	firstPause     = time.Second      // before connecting again; it doubles
	maxPause       = 30 * time.Second // also after a refused log-in, since operators lock accounts that keep trying
	stopTimeout    = time.Second
)

// Run implements transports.Gateway. It keeps the gateway logged in.
func (g *Gateway) Run(ctx context.Context) error {
	var replies sync.WaitGroup
	defer replies.Wait()
	replies.Go(func() { g.takeReplies(ctx) })
	backoff := jobs.Backoff{First: firstPause, Longest: maxPause}
	backoff.Reconnect(ctx, maxPause, func() {
		err := g.connect(ctx)
		if ctx.Err() == nil {
			g.health.Result(g.explain(err))
		}
		if _, refused := errors.AsType[pdu.Refusal](err); refused {
			backoff.SkipToLongest()
		}
	})
	return nil
}

// connect serves one connection, and returns why it has ended.
func (g *Gateway) connect(ctx context.Context) error {
	conn, err := g.dial(ctx, "tcp", g.cfg.Address)
	if err != nil {
		return err
	}
	s := newSession(conn, g.protocol)
	var reader sync.WaitGroup
	defer reader.Wait()
	defer s.end(errClosed)
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now().Add(stopTimeout)) })()
	reader.Go(func() { s.read(g.handle) })

	response, err := s.ask(ctx, g.protocol.Login(time.Now()))
	if err != nil {
		return err
	}
	if err := g.protocol.LoggedIn(response); err != nil {
		return err
	}
	g.health.Result(nil)
	g.session.Store(s)
	defer g.session.Store(nil)
	for {
		select {
		case <-s.ended:
			return s.cause
		case <-time.After(heartbeatEvery):
			_, _ = s.ask(ctx, g.protocol.Heartbeat()) // silence ends the session
		case <-ctx.Done():
			// Without a log-out, the operator may count the connection against the account for a while.
			_, err := s.ask(context.WithoutCancel(ctx), g.protocol.Logout())
			return err
		}
	}
}

// handle takes a request of the operator. It never waits for the record, or responses would be held up.
func (g *Gateway) handle(s *session, p pdu.Packet) {
	r, err := g.protocol.Request(p)
	switch {
	case err != nil:
		g.health.Refused("a delivery", fusion.E(fusion.BadRequest, "sms_unreadable", "%v", err))
	case r.Reply != nil:
		g.queueReply(delivery{*r.Reply, func(kept bool) { s.answer(p, kept) }})
		return
	case r.Report != nil:
		g.takeReport(Report{*r.Report, r.ReportFrom})
	}
	if s.answer(p, err == nil); r.Logout {
		s.end(errClosed)
	}
}

// explain turns the error of a request into one for dispatchers.
func (g *Gateway) explain(err error) error {
	switch r, refused := errors.AsType[pdu.Refusal](err); {
	case !refused:
		return fusion.E(fusion.CutOff, "peer_unreachable", "%s does not answer: %v", g.cfg.Address, err)
	case r.Later:
		return fusion.E(fusion.Busy, "sms_later", "%s answered: %s", g.Name(), r.Words)
	default:
		return fusion.E(fusion.BadRequest, "sms_refused", "%s answered: %s", g.Name(), r.Words)
	}
}

func (g *Gateway) notLoggedIn() error {
	why := g.health.State().Why
	if why == "" {
		why = g.Name() + " is still logging in"
	}
	return fusion.E(fusion.CutOff, "peer_unreachable", "%s", why)
}
