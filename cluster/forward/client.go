package forward

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Dial connects to the node with this ID at an address.
type Dial func(ctx context.Context, address, node string) (net.Conn, error)

const (
	callTimeout     = 5 * time.Second // for one answer; after that the connection counts as dead
	writeTimeout    = 5 * time.Second
	maxQueuedFrames = 256
)

// errSilent is the cause if a node didn't answer within callTimeout.
var errSilent = errors.New("forward: no answer")

// Client sends requests to other nodes. It is safe for concurrent use.
type Client struct {
	dial Dial

	mu     sync.Mutex
	links  map[string]*link // by node and address
	closed bool
}

// NewClient returns a Client that connects with dial.
func NewClient(dial Dial) *Client { return &Client{dial: dial, links: make(map[string]*link)} }

// Close closes all connections.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for _, l := range c.links {
		l.cancel()
	}
	return nil
}

// Commit asks the leader to propose an encoded command, and also returns its index and term in the log.
func (c *Client) Commit(ctx context.Context, node, address string, cmd []byte) (Committed, error) {
	var done Committed
	err := c.ask(ctx, node, address, askCommit, cmd, &done)
	return done, err
}

// Route asks any node to send an encoded command to the leader. It is for nodes that don't belong to the
// quorum yet.
func (c *Client) Route(ctx context.Context, node, address string, cmd []byte) (state.Result, error) {
	var res state.Result
	err := c.ask(ctx, node, address, askRoute, cmd, &res)
	return res, err
}

// Index asks the leader which index a state must have applied to be current.
func (c *Client) Index(ctx context.Context, node, address string) (uint64, error) {
	var index uint64
	err := c.ask(ctx, node, address, askIndex, nil, &index)
	return index, err
}

// Progress asks a node for its progress.
func (c *Client) Progress(ctx context.Context, node, address string) (Progress, error) {
	var p Progress
	err := c.ask(ctx, node, address, askProgress, nil, &p)
	return p, err
}

// ask sends a request and decodes its answer. If the node was never reached, the error is no_leader. If it
// may have been carried out but no readable answer came, it is outcome_unknown.
func (c *Client) ask(ctx context.Context, node, address string, k kind, body []byte, into any) error {
	ctx, cancel := context.WithTimeoutCause(ctx, callTimeout, errSilent)
	defer cancel()
	l, err := c.link(ctx, node, address)
	if err != nil {
		return fusion.E(fusion.CutOff, "no_leader", "%v", err)
	}
	a, err := l.call(ctx, k, body)
	if err != nil {
		return err
	}
	if err := a.err(); err != nil {
		return err
	}
	err = command.Unmarshal(a.Body, into)
	if k == askProgress && errors.Is(err, command.ErrUnknownField) {
		return nil // the Progress of a later version may have more fields
	}
	if err != nil {
		return fusion.E(fusion.CutOff, "outcome_unknown", "the answer cannot be read: %v", err)
	}
	return nil
}

// link returns the connection to a node and opens it if necessary. Concurrent callers share the attempt.
func (c *Client) link(ctx context.Context, node, address string) (*link, error) {
	key := node + "@" + address
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return nil, net.ErrClosed
	}
	l := c.links[key]
	if l == nil {
		l = &link{ready: make(chan struct{}), waiting: make(map[uint64]chan answer), out: make(chan []byte, maxQueuedFrames)}
		l.ctx, l.cancel = context.WithCancel(context.WithoutCancel(ctx))
		c.links[key] = l
		go c.connect(l, key, node, address)
	}
	c.mu.Unlock()
	select {
	case <-l.ready:
		return l, l.dialErr
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (c *Client) connect(l *link, key, node, address string) {
	conn, err := c.dial(l.ctx, address, node)
	l.dialErr = err
	close(l.ready)
	if err == nil {
		stop := context.AfterFunc(l.ctx, func() { _ = conn.Close() })
		go l.write(conn)
		l.read(conn)
		stop()
		_ = conn.Close()
	}
	l.cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.links[key] == l {
		delete(c.links, key)
	}
}

// link is a connection to another node.
type link struct {
	ready   chan struct{} // closed when the connection is open or has failed
	dialErr error
	ctx     context.Context // ends with the connection
	cancel  context.CancelFunc
	out     chan []byte

	mu      sync.Mutex
	seq     uint64
	waiting map[uint64]chan answer // by the request's Seq
}

func (l *link) call(ctx context.Context, k kind, body []byte) (answer, error) {
	reply := make(chan answer, 1)
	l.mu.Lock()
	l.seq++
	seq := l.seq
	l.waiting[seq] = reply
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.waiting, seq)
	}()
	frame, err := encodeFrame(request{Seq: seq, Kind: k, Body: body})
	if err != nil {
		return answer{}, fusion.E(fusion.BadRequest, "bad_command", "%v", err)
	}
	select {
	case l.out <- frame:
	case <-l.ctx.Done():
		return answer{}, fusion.E(fusion.CutOff, "no_leader", "the connection to the leader ended")
	case <-ctx.Done():
		return answer{}, fusion.E(fusion.CutOff, "no_leader", "%v", ctx.Err())
	}
	select {
	case a := <-reply:
		return a, nil
	case <-l.ctx.Done():
		return answer{}, fusion.E(fusion.CutOff, "outcome_unknown", "the connection to the leader ended")
	case <-ctx.Done():
		if context.Cause(ctx) == errSilent {
			l.cancel()
		}
		return answer{}, fusion.E(fusion.CutOff, "outcome_unknown", "%v", ctx.Err())
	}
}

func (l *link) write(conn net.Conn) {
	defer l.cancel()
	writeFrames(l.ctx, conn, l.out)
}

func (l *link) read(conn net.Conn) {
	in := bufio.NewReader(conn)
	for {
		var a answer
		if readFrame(in, &a) != nil {
			return
		}
		l.mu.Lock()
		reply := l.waiting[a.Seq]
		delete(l.waiting, a.Seq)
		l.mu.Unlock()
		if reply != nil {
			reply <- a
		}
	}
}

// writeFrames writes frames. It flushes only when no more are waiting.
func writeFrames(ctx context.Context, conn net.Conn, frames <-chan []byte) {
	out := bufio.NewWriterSize(conn, 64<<10)
	for {
		select {
		case f := <-frames:
			if conn.SetWriteDeadline(time.Now().Add(writeTimeout)) != nil {
				return
			}
			if _, err := out.Write(f); err != nil {
				return
			}
			if len(frames) == 0 && out.Flush() != nil {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}
