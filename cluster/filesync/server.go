package filesync

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

const (
	maxConns     = 64               // connections from other nodes at the same time
	idleTimeout  = time.Minute      // between two requests on a connection
	frameTimeout = 10 * time.Second // for sending one frame
)

// Bursts tells what this node has recorded of a burst that the record doesn't list yet.
// Package journal implements it.
type Bursts interface {
	Held(id fusion.ID) journal.Held
}

// Server answers other nodes.
type Server struct {
	store   Store
	bursts  Bursts                 // may be nil
	mapPath func(fusion.ID) string // may be nil
	limiter *sendLimiter
	log     *slog.Logger

	badFrames      atomic.Uint64
	octetsSent     atomic.Int64
	octetsReceived atomic.Int64
}

// Serve answers connections until ctx ends.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	var conns sync.WaitGroup
	defer conns.Wait()
	slots := make(chan struct{}, maxConns)
	return jobs.Accept(ctx, l, "nodes", func(conn net.Conn) {
		select {
		case slots <- struct{}{}:
		default:
			_ = conn.Close()
			return
		}
		conns.Go(func() {
			defer func() { <-slots }()
			s.serve(ctx, conn)
		})
	})
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	defer func() { _ = conn.Close() }()
	in := bufio.NewReader(conn)
	for ctx.Err() == nil {
		if conn.SetReadDeadline(time.Now().Add(idleTimeout)) != nil {
			return
		}
		var r request
		err := readFrame(in, &r)
		if err == nil {
			err = r.check()
		}
		if err == nil {
			err = s.answer(ctx, conn, in, r)
		}
		if errors.Is(err, frame.ErrInvalid) {
			s.badFrames.Add(1)
			s.log.Warn("a node sent what cannot be read", "from", conn.RemoteAddr().String(), "error", err)
		}
		if err != nil {
			return
		}
	}
}

// answer handles one request. An error closes the connection.
func (s *Server) answer(ctx context.Context, conn net.Conn, in io.Reader, r request) error {
	switch r.Kind {
	case askPing:
		return reply(conn, answer{})
	case askHave:
		return reply(conn, s.have(r))
	case askFetch:
		return s.fetch(ctx, conn, r, s.store.OpenFile)
	case askFetchPart:
		return s.fetch(ctx, conn, r, s.store.OpenPart)
	case askFetchMap:
		return s.fetch(ctx, conn, r, s.openMap)
	case askParts:
		return reply(conn, s.parts(r))
	case askPush:
		return s.push(conn, in, r)
	case askCopies:
		return reply(conn, s.copies(r))
	}
	return reply(conn, refusal(fusion.E(fusion.BadRequest, "unknown_request", "this version knows no request %d", r.Kind)))
}

func reply(conn net.Conn, a answer) error {
	if err := conn.SetWriteDeadline(time.Now().Add(frameTimeout)); err != nil {
		return err
	}
	return writeFrame(conn, a)
}

func (s *Server) have(r request) answer {
	stat := s.store.Has
	if r.Touch {
		stat = s.store.Touch
	}
	a := answer{Sizes: make([]int64, len(r.Names))}
	for i, name := range r.Names {
		size, ok := stat(name)
		if !ok {
			size = sizeMissing
		}
		a.Sizes[i] = size
	}
	return a
}

func (s *Server) copies(r request) answer {
	a := answer{Copies: make([]journal.Held, len(r.Bursts))}
	for i, id := range r.Bursts {
		a.Copies[i] = journal.Held{None: true}
		if s.bursts != nil {
			a.Copies[i] = s.bursts.Held(id)
		}
	}
	return a
}

func (s *Server) parts(r request) answer {
	a := answer{Sizes: make([]int64, len(r.Names))}
	for i, name := range r.Names {
		a.Sizes[i] = sizeMissing
		if f, size, err := openWithSize(s.store.OpenPart, name); err == nil {
			a.Sizes[i] = size
			_ = f.Close() // it was only read
		}
	}
	return a
}

// fetch sends a range of a file, as far as the file goes.
func (s *Server) fetch(ctx context.Context, conn net.Conn, r request, openFile func(string) (*sealed.File, error)) error {
	f, size, err := openWithSize(openFile, r.Names[0])
	if err == nil && r.Offset > size {
		err = errors.Join(fusion.E(fusion.BadRequest, "bad_range", "the content ends at %d", size), f.Close())
	}
	if err != nil {
		return reply(conn, refusal(err))
	}
	defer func() { _ = f.Close() }()
	n := min(r.Length, size-r.Offset, MaxRange)
	if _, err := f.Seek(r.Offset, io.SeekStart); err != nil {
		return reply(conn, refusal(err))
	}
	if err := reply(conn, answer{Size: size, Length: n}); err != nil {
		return err
	}
	s.octetsSent.Add(n)
	return s.limiter.send(ctx, conn, f, n, r.Background)
}

func openWithSize(openFile func(string) (*sealed.File, error), name string) (*sealed.File, int64, error) {
	f, err := openFile(name)
	if err != nil {
		return nil, 0, err
	}
	size, err := f.Size()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, size, nil
}

// push receives a file that another node pushes. The first answer says how much of it is here already. The
// file is synced before the last answer is sent.
func (s *Server) push(conn net.Conn, in io.Reader, r request) error {
	name := r.Names[0]
	if size, here := s.store.Touch(name); here {
		return reply(conn, answer{Offset: size})
	}
	p, err := s.store.Receive(name, r.Size)
	if err != nil {
		return reply(conn, refusal(err))
	}
	defer func() { _ = p.Close() }()
	offset := p.Offset()
	if offset == r.Size { // everything had arrived, but it was interrupted before the end
		if err := p.Commit(); err != nil {
			return reply(conn, refusal(err))
		}
		return reply(conn, answer{Offset: r.Size})
	}
	if err := reply(conn, answer{Offset: offset}); err != nil {
		return err
	}
	err = receive(conn, in, p, r.Size-offset)
	if err == nil {
		err = p.Commit()
	}
	if err == nil {
		s.octetsReceived.Add(r.Size - offset)
		return reply(conn, answer{})
	}
	return errors.Join(err, reply(conn, refusal(err))) // close the connection: unread file data may follow
}
