package adapter

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// role joins an adapter's sessions to the server. Only run may block.
type role interface {
	// run does the work that outlasts the sessions.
	run(ctx context.Context)
	// attach says that a session's device works, and detach that it no longer does.
	attach(s *session)
	detach()
	// hear takes a line if it is the role's. It is called even while the device is down.
	hear(s *session, m protocol.Message) (taken bool)
	// describe adds what only this role knows.
	describe(*transports.GatewayState)
}

// roles are all roles of an adapter. The first that takes a line has it.
type roles []role

func (all roles) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for _, r := range all {
		running.Go(func() { r.run(ctx) })
	}
}

func (all roles) attach(s *session) {
	for _, r := range all {
		r.attach(s)
	}
}

func (all roles) detach() {
	for _, r := range all {
		r.detach()
	}
}

func (all roles) hear(s *session, m protocol.Message) bool {
	for _, r := range all {
		if r.hear(s, m) {
			return true
		}
	}
	return false
}

func (all roles) describe(s *transports.GatewayState) {
	for _, r := range all {
		r.describe(s)
	}
}
