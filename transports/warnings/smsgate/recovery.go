package smsgate

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

const (
	tellTakenEvery = time.Second
	recoverEvery   = 5 * time.Second
)

// recovery ends an outage at a node that has had no text to send since.
type recovery struct {
	told           atomic.Int64 // when the other nodes were last told of a taken text, in Unix milliseconds
	takenElsewhere atomic.Bool  // since this node's last text
}

// noteOwnText tells the other nodes if the operator has taken a text.
func (g *Gateway) noteOwnText(err error) {
	g.recovery.takenElsewhere.Store(false)
	now, told := time.Now().UnixMilli(), g.recovery.told.Load()
	isDue := now < told || now-told >= tellTakenEvery.Milliseconds()
	if err == nil && g.deps.Share != nil && isDue && g.recovery.told.CompareAndSwap(told, now) {
		g.deps.Share([]Report{{Taken: true}})
	}
}

func (g *Gateway) keepRecovering(ctx context.Context) {
	for range jobs.Every(ctx, recoverEvery) {
		g.tryRecovery(ctx)
	}
}

// tryRecovery needs two signs: another node's text shows that the operator works, and an answer to a request without
// a text shows that this node reaches it. A refusal stays, since an operator may refuse one address alone.
func (g *Gateway) tryRecovery(ctx context.Context) {
	isDue := func() bool {
		return g.recovery.takenElsewhere.Load() && g.Link.State().Fault == transports.FaultNoAnswer
	}
	if !isDue() {
		return
	}
	answer, _ := g.Client.Exchange(ctx, http.MethodHead, g.cfg.URL, nil, nil) // operators may well refuse a HEAD
	status := answer.Status
	isReached := status == http.StatusNotImplemented ||
		(status != 0 && status < http.StatusInternalServerError && status != http.StatusTooManyRequests)
	if isReached && isDue() {
		g.Result(nil)
		g.saveFailure()
	}
}
