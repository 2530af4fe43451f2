package live

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// maxInbox is how many messages may wait for their handlers. Further ones aren't acknowledged, so they are
// sent again.
const maxInbox = 65536

type eventKind uint8

const (
	nodeUp eventKind = iota
	nodeDown
	nodeMessage
	newArbiter
)

// event is something that handlers have to be told.
type event struct {
	kind    eventKind
	node    string
	topic   string
	body    []byte
	arbiter Arbiter
	silent  []string
}

// inbox is an ordered queue of events. put never blocks, so its caller may hold locks that handlers need.
type inbox struct {
	mu   sync.Mutex
	list []event
	wake chan struct{}
}

func (b *inbox) full() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.list) >= maxInbox
}

func (b *inbox) put(e event) {
	b.mu.Lock()
	b.list = append(b.list, e)
	b.mu.Unlock()
	jobs.Poke(b.wake)
}

func (b *inbox) take() []event {
	b.mu.Lock()
	defer b.mu.Unlock()
	list := b.list
	b.list = nil
	return list
}

// dispatch passes the events to the handlers one at a time.
func (l *Link) dispatch(ctx context.Context) {
	for {
		select {
		case <-l.inbox.wake:
		case <-ctx.Done():
			return
		}
		for _, e := range l.inbox.take() {
			l.deliver(e)
		}
	}
}

func (l *Link) deliver(e event) {
	switch e.kind {
	case nodeUp:
		for _, h := range l.handlers {
			h.Up(e.node)
		}
	case nodeDown:
		for _, h := range l.handlers {
			h.Down(e.node)
		}
	case nodeMessage:
		l.topics[e.topic].Hear(e.node, e.body)
	case newArbiter:
		l.cfg.Arbiter(e.arbiter, e.silent)
	}
}
