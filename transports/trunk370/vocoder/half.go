package vocoder

import (
	"io"
	"sync"
	"time"
)

// block is a packet for the chip, or the fields of an answer. It is copied by value, so that speech allocates
// nothing.
type block struct {
	n      int
	octets [headLength + 2 + 2*frameSamples]byte
}

func (b *block) bytes() []byte { return b.octets[:b.n] }

// half is the encoding or decoding half of a chip, with its queued packets and answers.
type half struct {
	initArg     byte // the argument of fieldInit that clears its state
	in          chan block
	out         chan block
	outYielding chan block // replaces out while yields is set

	// pending counts the answers that are due, and stale those of them that belong to the previous user. Only
	// the port's goroutine uses them.
	pending, stale int

	mu       sync.Mutex
	user     any
	lastUsed time.Time
	yields   bool // the user gives way to others, as the decoder of a recording does
}

// keepFor is how long a user keeps the half after their last speech if somebody else wants it. It is short, so
// that an immediate answer is heard.
const keepFor = 100 * time.Millisecond

func newHalf(initArg byte) *half {
	return &half{
		initArg: initArg, in: make(chan block, queueLength),
		out: make(chan block, queueLength), outYielding: make(chan block, queueLength),
	}
}

// take lends the half to a user, or extends the loan. ok is false while somebody else talks through it. isNew
// says that the user didn't have it before.
func (h *half) take(user any, now time.Time) (ok, isNew bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.user == user {
		h.lastUsed = now
		return true, false
	}
	if h.user != nil && now.Sub(h.lastUsed) < keepFor && !h.yields {
		return false, false
	}
	h.user, h.lastUsed, h.yields = user, now, false
	// Drop the previous user's packets, and have the chip clear its state.
	drain(h.in)
	var b block
	b.n = len(packet(b.octets[:0], typeControl, fieldInit, h.initArg))
	select {
	case h.in <- b:
	default: // the queue is full, so the chip keeps the last user's state, which does little harm
	}
	return true, true
}

// takeIfFree is like take, for a user who can wait. Anybody who talks takes the half away again.
func (h *half) takeIfFree(user any, now time.Time) bool {
	ok, _ := h.take(user, now)
	h.mu.Lock()
	defer h.mu.Unlock()
	ok = ok && h.user == user // a talker may have taken it since take unlocked
	if ok {
		h.yields = true
	}
	return ok
}

// has reports whether the user has the half.
func (h *half) has(user any) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.user == user
}

func (h *half) free(user any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.user == user {
		h.user = nil
	}
}

func (h *half) busy() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.user != nil
}

func drain(c <-chan block) {
	for {
		select {
		case <-c:
		default:
			return
		}
	}
}

// next returns the queue to send from, or nil while the chip has enough to do.
func (h *half) next() <-chan block {
	if h.pending >= window {
		return nil
	}
	return h.in
}

// answered handles an answer. If nobody fetches answers, the oldest one is dropped.
func (h *half) answered(b *block) {
	if h.pending > 0 {
		h.pending--
	}
	if h.stale > 0 {
		h.stale--
		return
	}
	h.mu.Lock()
	out := h.out
	if h.yields {
		out = h.outYielding
	}
	h.mu.Unlock()
	select {
	case out <- *b:
	default:
		select {
		case <-out:
		default:
		}
		out <- *b // never blocks, since only the port's goroutine sends here
	}
}

// put queues a packet for the chip. It returns false if the queue is full.
func (h *half) put(b *block) bool {
	select {
	case h.in <- *b:
		return true
	default:
		return false
	}
}

// send sends a packet to the chip. A packet that clears the chip's state also makes the answers that are
// still due worthless.
func (h *half) send(conn io.Writer, b *block) error {
	if b.octets[typeAt] == typeControl {
		h.stale = h.pending
		drain(h.out)
		drain(h.outYielding)
	} else {
		h.pending++
	}
	_, err := conn.Write(b.bytes())
	return err
}

func (h *half) reset() { h.pending, h.stale = 0, 0 }
