package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// returnWindow is how long after its start a node counts as one that has come back. Networks start slowly.
const returnWindow = 5 * time.Minute

var errFenced = errors.New("fenced: the site went on without this node")

func fencedBy(incarnation uint64) error {
	return fmt.Errorf("%w, as incarnation %s: guantong rejoin", errFenced, state.IncarnationText(incarnation))
}

// watchFence stops a node that its site has left behind, or it would take calls for help that no desk sees. A
// node that has served all along stops only if other sites refuse it too, since the other one may be a copy.
func (s *server) watchFence(ctx context.Context) error {
	for range jobs.Every(ctx, time.Second/4) {
		newer := s.port.mux.Stats().Newer
		if newer == 0 {
			continue
		}
		if time.Since(s.started) < returnWindow || s.incarnationGuard != nil && len(s.incarnationGuard.RefusedBy()) > 0 {
			return fencedBy(newer)
		}
	}
	return nil
}

// standAside closes a fenced server, and tells operators why until ctx ends. The process stays, because a service
// manager would start it again.
func (s *server) standAside(ctx context.Context) error {
	port, lock := s.port.mux.Stats(), s.lock
	status := nodeStatus{Node: wire.Status{Node: s.cfg.Node, Version: version, Degraded: []string{"fenced"}}, Port: &port}
	status.Record.Fault = fencedBy(port.Newer).Error()
	s.lock = nil // the data directory stays locked
	defer func() { _ = lock.Close() }()
	if err := errors.Join(s.close(), s.cfg.restoreOwner(), s.openControl(ctx)); err != nil {
		return err
	}
	s.log.ErrorContext(ctx, "this node serves nobody", "error", status.Record.Fault)
	return jobs.Accept(ctx, s.control.listener, "operators", func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		_ = conn.SetDeadline(time.Now().Add(answerGrace))
		var answer any = controlReply{Error: status.Record.Fault}
		if line, _ := bufio.NewReader(io.LimitReader(conn, maxLine)).ReadString('\n'); line == "status\n" {
			answer = status
		}
		_ = json.NewEncoder(conn).Encode(answer) // fails only if the operator's program has ended
	})
}
