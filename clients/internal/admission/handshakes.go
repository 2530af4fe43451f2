package admission

import (
	"errors"
	"net/netip"
	"runtime"
	"sync/atomic"
	"time"
)

// longestWait is about a page's patience, so few handshakes are computed for pages that have given up.
const longestWait = 3 * time.Second

var errTooMany = errors.New("admission: too many TLS handshakes wait")

// Handshakes keeps TLS handshakes from taking all processors. Private addresses have a queue of their own, since
// desks are on the site's network and most phones aren't.
type Handshakes struct {
	private, public chan struct{}
	waiting         atomic.Int64
}

// NewHandshakes gives each queue half of the processors.
func NewHandshakes() *Handshakes {
	n := max(1, runtime.GOMAXPROCS(0)/2)
	return &Handshakes{private: make(chan struct{}, n), public: make(chan struct{}, n)}
}

// Backlog adds the waiting handshakes to that of the processors. Any of them may be a dispatcher's, or bring a call
// for help, so they go before the phones that are known to be in no hurry.
func (h *Handshakes) Backlog() int { return Backlog() + int(h.waiting.Load()) }

// Begin waits for a handshake's turn. Call done before anything waits for the client.
func (h *Handshakes) Begin(from netip.Addr) (done func(), err error) {
	h.waiting.Add(1)
	defer h.waiting.Add(-1)
	running := h.public
	if from.IsPrivate() {
		running = h.private
	}
	select {
	case running <- struct{}{}:
		runtime.Gosched() // otherwise each handshake would hand its processor straight to the next
		return func() { <-running }, nil
	case <-time.After(longestWait):
		return nil, errTooMany
	}
}
