package forward

import (
	"bufio"
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Node is what other nodes may request from this one.
type Node interface {
	// ProposeHere proposes a command if this node leads.
	ProposeHere(ctx context.Context, cmd command.Command) (state.Result, error)
	// CommitHere is like ProposeHere and also returns the command's index and term in the log.
	CommitHere(ctx context.Context, cmd command.Command) (Committed, error)
	// Index returns, if this node leads, the index that a state must have applied to be current.
	Index(ctx context.Context) (uint64, error)
	Progress() Progress
	// ProposeSaved sends a command that was accepted before to the leader, wherever that is.
	ProposeSaved(ctx context.Context, cmd command.Command) (state.Result, error)
}

const (
	maxInFlight  = 1024 // requests of one connection at a time; more have to wait
	serveTimeout = 10 * time.Second
)

// Server answers the requests of other nodes.
type Server struct {
	node      Node
	log       *slog.Logger
	malformed atomic.Uint64
}

// NewServer returns a Server for a node.
func NewServer(node Node, log *slog.Logger) *Server { return &Server{node: node, log: log} }

// Malformed counts connections that were closed because of an unreadable frame.
func (s *Server) Malformed() uint64 { return s.malformed.Load() }

// Serve answers connections until ctx ends.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	var conns sync.WaitGroup
	defer conns.Wait()
	return jobs.Accept(ctx, l, "nodes", func(conn net.Conn) {
		conns.Go(func() { s.serve(ctx, conn) })
	})
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	out := make(chan []byte, maxQueuedFrames)
	var running sync.WaitGroup
	running.Go(func() { defer cancel(); writeFrames(ctx, conn, out) })
	slots := make(chan struct{}, maxInFlight)
	in := bufio.NewReader(conn)
	for ctx.Err() == nil {
		var r request
		if err := readFrame(in, &r); err != nil {
			if errors.Is(err, frame.ErrInvalid) {
				s.malformed.Add(1)
				s.log.Warn("a node sent what cannot be read", "from", conn.RemoteAddr().String(), "error", err)
			}
			break
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			s.reply(ctx, r, out)
		})
	}
	cancel()
	running.Wait()
}

func (s *Server) reply(ctx context.Context, r request, out chan<- []byte) {
	callCtx, cancel := context.WithTimeout(ctx, serveTimeout)
	defer cancel()
	framed, err := encodeFrame(s.answer(callCtx, r))
	if err != nil {
		s.log.Error("answer to a node", "error", err)
		return
	}
	select {
	case out <- framed:
	case <-ctx.Done():
	}
}

func (s *Server) answer(ctx context.Context, r request) answer {
	v, err := s.carryOut(ctx, r)
	if err != nil {
		return refusal(r.Seq, err)
	}
	body, err := command.Marshal(v)
	if err != nil {
		return refusal(r.Seq, err)
	}
	return answer{Seq: r.Seq, Body: body}
}

func (s *Server) carryOut(ctx context.Context, r request) (any, error) {
	switch r.Kind {
	case askPropose, askRoute, askCommit:
		cmd, err := command.Decode(r.Body)
		if err != nil {
			return nil, fusion.E(fusion.BadRequest, "bad_command", "%v", err)
		}
		switch r.Kind {
		case askRoute:
			return s.node.ProposeSaved(ctx, cmd)
		case askCommit:
			return s.node.CommitHere(ctx, cmd)
		}
		return s.node.ProposeHere(ctx, cmd)
	case askIndex:
		return s.node.Index(ctx)
	case askProgress:
		return s.node.Progress(), nil
	}
	return nil, fusion.E(fusion.BadRequest, "unknown_request", "this version knows no request %d", r.Kind)
}
