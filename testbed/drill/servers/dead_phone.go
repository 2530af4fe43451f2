package servers

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// phone is a telephone that can continue at another node when its own dies. It knows all nodes, like a
// telephone with a second proxy. If it hears nothing for long while somebody talks, it registers with the
// next node and calls again.
type phone struct {
	account   peer.Account
	node      int // index in nodes
	nodes     []*site.Node
	died      time.Time // when a server died
	firstNode int
	mu        sync.Mutex
	handset   *telephones.Handset
	stop      context.CancelFunc
	watching  sync.WaitGroup
	lastHeard time.Time // when it last heard a packet
	dialled   time.Time
	returned  time.Time // when it first heard a packet again after its server's death
	redialled bool      // it had to call again
}

// silenceTimeout is how long a telephone waits in silence before it tries another server.
const silenceTimeout = 2500 * time.Millisecond

// breakGap is the gap that counts as a break in the stream. Normally a packet comes every 20 ms.
const breakGap = 200 * time.Millisecond

// call registers, calls the group, and starts to watch the call.
func (p *phone) call(ctx context.Context) error {
	p.firstNode = p.node
	if err := p.connect(ctx); err != nil {
		return err
	}
	life, stop := context.WithCancel(context.WithoutCancel(ctx))
	p.stop = stop
	p.watching.Go(func() { p.watch(life) })
	return nil
}

func (p *phone) connect(ctx context.Context) error {
	n := p.nodes[p.node]
	from := harness.LocalTo(n.SIP, 3000+p.firstNode) // the telephone's own address; the number tells clients apart
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
	defer cancel()
	fresh, err := telephones.Connect(ctx, n.SIP, harness.Local(1).String(),
		telephones.Config{Local: from, User: p.account.User, Password: p.account.Password, Heard: p.hear})
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.handset, p.dialled = fresh, time.Now()
	return nil
}

// noteDeath notes when the server died.
func (p *phone) noteDeath(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.died = at
}

func (p *phone) hear(at time.Time, _ []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.awaitsReturn() && at.Sub(p.lastHeard) > breakGap {
		p.returned = at
	}
	p.lastHeard = at
}

// awaitsReturn reports whether a server has died and speech hasn't resumed since. The caller holds mu.
func (p *phone) awaitsReturn() bool { return !p.died.IsZero() && p.returned.IsZero() }

// watch moves to the next node when this one is silent, but not before a server has died.
func (p *phone) watch(ctx context.Context) {
	for harness.Pause(ctx, 100*time.Millisecond) == nil {
		p.mu.Lock()
		silent := p.awaitsReturn() && time.Since(p.lastHeard) > silenceTimeout && time.Since(p.dialled) > silenceTimeout
		old := p.handset
		p.redialled = p.redialled || silent
		p.mu.Unlock()
		if !silent {
			continue
		}
		p.node = (p.node + 1) % len(p.nodes)
		if p.connect(ctx) == nil && old != nil {
			old.Close()
		}
	}
}

// recovery returns how long after the death the telephone heard packets again, and whether it had to call
// again.
func (p *phone) recovery() (after time.Duration, redialled, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.returned.Sub(p.died), p.redialled, !p.returned.IsZero()
}

func (p *phone) close() {
	p.stop()
	p.watching.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = p.handset.Hang(ctx) // its server may be gone
	p.handset.Close()
}
