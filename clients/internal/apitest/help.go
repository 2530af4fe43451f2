package apitest

import (
	"context"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
)

// Help is a gate that only collects its alerts.
type Help struct {
	*help.Gate

	mu     sync.Mutex
	raised []state.Alert
}

func newHelp() *Help {
	h := &Help{}
	h.Gate = help.NewGate(help.Deps{Raise: h.raise, Store: func(context.Context, state.Alert) error { return nil }})
	return h
}

func (h *Help) raise(_, _ string, alert func() state.Alert) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.raised = append(h.raised, alert())
}

// Raised returns the alerts so far.
func (h *Help) Raised() []state.Alert {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.raised)
}
