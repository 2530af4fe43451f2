package linear

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
)

// History holds the requests of clients, and the answers. It is safe for concurrent use.
type History struct {
	begun time.Time
	model porcupine.Model

	mu  sync.Mutex
	ops []porcupine.Operation
}

// neverAnswered is the return time of an operation without an answer.
const neverAnswered = math.MaxInt64

// Pending is an operation without an answer.
type Pending struct {
	history *History
	op      porcupine.Operation
}

func newHistory(m porcupine.Model) *History { return &History{begun: time.Now(), model: m} }

func (h *History) now() int64 { return int64(time.Since(h.begun)) }

// ask records a request that a client makes now.
func (h *History) ask(client int, input any) *Pending {
	return &Pending{history: h,
		op: porcupine.Operation{ClientId: client, Input: input, Call: h.now(), Return: neverAnswered}}
}

// answer records the answer, which has just arrived.
func (p *Pending) answer(output any) {
	p.op.Output, p.op.Return = output, p.history.now()
	p.keep()
}

// lost records that there will be no answer. The operation may take effect at any time.
func (p *Pending) lost(output any) {
	p.op.Output = output
	p.keep()
}

func (p *Pending) keep() {
	p.history.mu.Lock()
	defer p.history.mu.Unlock()
	p.history.ops = append(p.history.ops, p.op)
}

// Len returns the number of operations.
func (h *History) Len() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.ops)
}

// Check returns an error if the history isn't linearizable, or if limit was too short to find out.
func (h *History) Check(limit time.Duration) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	// Split the history here and not in porcupine, so that an error lists only the part that failed.
	parts := [][]porcupine.Operation{h.ops}
	whole := h.model
	if h.model.Partition != nil {
		parts, whole.Partition = h.model.Partition(h.ops), nil
	}
	end := time.Now().Add(limit)
	for _, ops := range parts {
		switch porcupine.CheckOperationsTimeout(whole, ops, max(time.Until(end), time.Millisecond)) {
		case porcupine.Illegal:
			return fmt.Errorf("linear: %d operations could not have come from one machine: %s", len(ops), describe(ops))
		case porcupine.Unknown:
			return fmt.Errorf("linear: %d operations were not checked within %v", len(ops), limit)
		}
	}
	return nil
}

// maxDescribed is the largest number of operations in an error.
const maxDescribed = 40

// describe lists operations in the order of their requests.
func describe(ops []porcupine.Operation) string {
	ops = slices.SortedFunc(slices.Values(ops), func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	out := ""
	for _, op := range ops[:min(len(ops), maxDescribed)] {
		end := "…"
		if op.Return != neverAnswered {
			end = fmt.Sprintf("%.3f", time.Duration(op.Return).Seconds())
		}
		out += fmt.Sprintf("\n%.3f to %s client %d: %+v → %v", time.Duration(op.Call).Seconds(), end, op.ClientId, op.Input, op.Output)
	}
	return out
}
