package smsgate

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/httpgate"
)

const (
	pullPause = 50 * time.Millisecond // between the batches of a full queue
	pullGrace = 2 * time.Second       // for a batch that is under way when the gateway stops
)

// queue is where an operator keeps reports or replies for us. One goroutine uses it.
type queue interface {
	fetch(ctx context.Context) ([]pulled, error)
	acknowledge(ctx context.Context, receipts []string) error
	close()
}

// pulled is a report or a reply.
type pulled struct {
	fields  any
	seconds int64  // the Unix time at which the operator got it, or 0
	receipt string // empty: the operator won't hand it over again
}

// sent returns the operator's time only for a reply that has waited long, since its clock may differ from ours.
func (p pulled) sent() time.Time {
	if at := time.Unix(p.seconds, 0); p.seconds > 0 && inbox.LateMark(at) != "" {
		return at
	}
	return time.Now()
}

type puller struct {
	queue
	failures int  // in a row
	spooled  bool // replies may wait in the spool
	fault    atomic.Pointer[error]
}

func (g *Gateway) keepPulling(ctx context.Context, p *puller) {
	defer p.close()
	// 腾讯云 hands a reply over only once, so a reload must not cut a request off.
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(pullGrace, cancel) })()
	for pause := pullPause; jobs.Pause(ctx, pause); {
		if pause = g.cfg.Pull.Every; g.pull(lasting, p) {
			pause = pullPause
		}
	}
}

// pull takes one batch, and reports whether more may be waiting.
func (g *Gateway) pull(ctx context.Context, p *puller) (more bool) {
	items, err := p.fetch(ctx)
	receipts, unsaved := g.takePulled(ctx, p, items)
	if len(receipts) > 0 {
		err = p.acknowledge(ctx, receipts)
	}
	if err = cmp.Or(err, unsaved); err == nil {
		p.failures = 0
		p.fault.Store(nil)
	} else if p.failures++; p.failures >= maxFailedQueries {
		p.fault.Store(&err)
	}
	return err == nil && len(items) > 0
}

// takePulled returns the receipts of the items that are dealt with, and why the others aren't.
func (g *Gateway) takePulled(ctx context.Context, p *puller, items []pulled) (receipts []string, unsaved error) {
	var reports []Report
	for _, item := range items {
		err := g.take(ctx, item.fields, func(ctx context.Context, from, text, id string) error {
			if item.receipt != "" {
				return g.deps.Reply(ctx, from, inbox.LateMark(item.sent())+text, id)
			}
			g.deps.Spool.LaterText(from, text, id, item.sent())
			p.spooled = true
			return nil
		}, &reports)
		if err != nil {
			g.Refused("a report or reply", err)
		}
		if httpgate.Passing(err) {
			unsaved = err
		} else if item.receipt != "" {
			receipts = append(receipts, item.receipt)
		}
	}
	g.settle(reports)
	if p.spooled { // the next batch stays at the operator meanwhile
		err := g.deps.Spool.Flush(ctx)
		p.spooled, unsaved = err != nil, cmp.Or(err, unsaved)
	}
	return receipts, unsaved
}

// pullError returns the operator's words for an answer without items.
func (g *Gateway) pullError(a httpgate.Answer, httpError error, secrets ...string) error {
	answer := parseAnswer(a.Body)
	status := field(answer, g.cfg.Answer.Status)
	if status == "" {
		return cmp.Or(g.Client.WebPage(a), httpError,
			error(fusion.E(fusion.BadRequest, "peer_refused", "the answer of %s has an unknown form", g.Name())))
	}
	words := g.Client.Quote(status+" "+field(answer, g.cfg.Answer.Words), append(secrets, g.secret)...)
	return fusion.E(fusion.BadRequest, "peer_refused", "%s answered: %s", g.Name(), words)
}

func (g *Gateway) pullFailure() error {
	for _, p := range g.pullers {
		if err := p.fault.Load(); err != nil {
			return *err
		}
	}
	return nil
}
