package filesync

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
)

// Peer is another node of the site and its address.
type Peer struct{ Node, Address string }

// Dial connects to the node with this ID at an address.
type Dial func(ctx context.Context, address, node string) (net.Conn, error)

const (
	queryTimeout = 2 * time.Second // to reach a node and get a quick answer
	maxIdle      = 4               // idle connections that are kept per node
)

// client sends requests to other nodes. It is safe for concurrent use.
type client struct {
	dial    Dial
	limiter *sendLimiter

	pushed, fetched atomic.Int64 // octets

	mu     sync.Mutex
	idle   map[Peer][]*link
	closed bool
}

// link is a connection. It carries one request at a time.
type link struct {
	net.Conn
	in *bufio.Reader
}

// borrow returns an idle connection to a node, or dials a new one. fresh reports whether it is new.
func (c *client) borrow(ctx context.Context, to Peer, forceNew bool) (l *link, fresh bool, err error) {
	c.mu.Lock()
	if n := len(c.idle[to]); n > 0 && !forceNew {
		l = c.idle[to][n-1]
		c.idle[to] = c.idle[to][:n-1]
	}
	c.mu.Unlock()
	if l != nil {
		return l, false, nil
	}
	conn, err := c.dial(ctx, to.Address, to.Node)
	if err != nil {
		return nil, true, fusion.E(fusion.CutOff, "node_unreachable", "%v", err)
	}
	return &link{Conn: conn, in: bufio.NewReader(conn)}, true, nil
}

// giveBack keeps a connection for the next request.
func (c *client) giveBack(to Peer, l *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || len(c.idle[to]) >= maxIdle || l.SetDeadline(time.Time{}) != nil {
		_ = l.Close()
		return
	}
	if c.idle == nil {
		c.idle = make(map[Peer][]*link)
	}
	c.idle[to] = append(c.idle[to], l)
}

// close closes all idle connections.
func (c *client) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for _, links := range c.idle {
		for _, l := range links {
			_ = l.Close()
		}
	}
	c.idle = nil
}

// do sends a request. If an idle connection has died meanwhile, it tries again over a new one, which is safe
// because all requests can be repeated. readBody, if set, handles the answer and the data that follows it.
func (c *client) do(ctx context.Context, to Peer, r request, readBody func(*link, answer) error) error {
	l, fresh, err := c.borrow(ctx, to, false)
	if err != nil {
		return err
	}
	err = c.exchange(ctx, to, l, r, readBody)
	idleLinkDied := !fresh && errors.Is(err, errLink)
	if !idleLinkDied || ctx.Err() != nil {
		return err
	}
	if l, _, err = c.borrow(ctx, to, true); err != nil {
		return err
	}
	return c.exchange(ctx, to, l, r, readBody)
}

// errLink means that a connection broke before the answer came.
var errLink = &fusion.Error{Fault: fusion.CutOff, Reason: "node_silent"}

func (c *client) exchange(ctx context.Context, to Peer, l *link, r request, readBody func(*link, answer) error) error {
	stop := context.AfterFunc(ctx, func() { _ = l.Close() })
	a, err := l.roundTrip(r)
	reusable := err == nil
	if reusable {
		if err = a.Err(); err == nil && readBody != nil {
			err = readBody(l, a)
			reusable = err == nil
		}
	}
	stillOpen := stop() // false if ctx has ended, which closes the connection
	if stillOpen && reusable {
		c.giveBack(to, l)
	} else {
		_ = l.Close()
	}
	if _, typed := errors.AsType[*fusion.Error](err); err != nil && !typed {
		err = fusion.E(fusion.CutOff, "node_broke_off", "node %s: %v", to.Node, err)
	}
	return err
}

func (l *link) roundTrip(r request) (a answer, err error) {
	if err = l.SetDeadline(time.Now().Add(frameTimeout)); err == nil {
		if err = writeFrame(l, r); err == nil {
			err = readFrame(l.in, &a)
		}
	}
	if err != nil {
		return a, fusion.E(errLink.Fault, errLink.Reason, "%v", err)
	}
	return a, nil
}

// Values for the touch parameter of have.
const (
	withTouch    = true
	withoutTouch = false
)

// have returns the sizes of files on a node, with sizeMissing for those that it lacks. If touch is set, the
// node protects the files from pruning.
func (c *client) have(ctx context.Context, to Peer, names []string, touch bool) (sizes []int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	err = c.do(ctx, to, request{Kind: askHave, Names: names, Touch: touch}, func(_ *link, a answer) error {
		if len(a.Sizes) != len(names) {
			return fmt.Errorf("%w: %d sizes of %d contents", frame.ErrInvalid, len(a.Sizes), len(names))
		}
		sizes = a.Sizes
		return nil
	})
	return sizes, err
}

// copies returns which recordings of bursts a node has.
func (c *client) copies(ctx context.Context, to Peer, ids []fusion.ID) (copies []journal.Held, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	err = c.do(ctx, to, request{Kind: askCopies, Bursts: ids}, func(_ *link, a answer) error {
		if len(a.Copies) != len(ids) {
			return fmt.Errorf("%w: %d copies of %d bursts", frame.ErrInvalid, len(a.Copies), len(ids))
		}
		copies = a.Copies
		return nil
	})
	return copies, err
}

// ping returns nil if a node answers.
func (c *client) ping(ctx context.Context, to Peer) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return c.do(ctx, to, request{Kind: askPing}, nil)
}

// fetch writes a range of a file to w, at most MaxRange octets, and returns the size of the whole file.
func (c *client) fetch(ctx context.Context, from Peer, name string, offset, length int64, background bool, w io.Writer) (size int64, err error) {
	length = min(length, MaxRange)
	return c.fetchRange(ctx, from, request{Kind: askFetch, Names: []string{name}, Offset: offset, Length: length, Background: background}, w)
}

func (c *client) fetchRange(ctx context.Context, from Peer, r request, w io.Writer) (size int64, err error) {
	offset, length := r.Offset, r.Length
	err = c.do(ctx, from, r, func(l *link, a answer) error {
		outsideRequest := a.Length < 0 || a.Length > length
		outsideFile := a.Size < 0 || offset+a.Length > a.Size
		emptyBeforeEnd := a.Length == 0 && length > 0 && offset < a.Size
		if outsideRequest || outsideFile || emptyBeforeEnd {
			return fmt.Errorf("%w: %d bytes at %d of %d", frame.ErrInvalid, a.Length, offset, a.Size)
		}
		size = a.Size
		err := receive(l, l.in, w, a.Length)
		if err == nil {
			c.fetched.Add(a.Length)
		}
		return err
	})
	return size, err
}

// push copies a file to a node. If it returns nil, the file is synced to that node's disk.
func (c *client) push(ctx context.Context, to Peer, store Store, name string) error {
	f, size, err := openWithSize(store.OpenFile, name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	return c.do(ctx, to, request{Kind: askPush, Names: []string{name}, Size: size}, func(l *link, a answer) error {
		if a.Offset == size { // Offset is how much of the file the node has already
			return nil
		}
		if a.Offset < 0 || a.Offset > size {
			return fmt.Errorf("%w: it has %d of %d bytes", frame.ErrInvalid, a.Offset, size)
		}
		if _, err := f.Seek(a.Offset, io.SeekStart); err != nil {
			return err
		}
		const background = false
		if err := c.limiter.send(ctx, l, f, size-a.Offset, background); err != nil {
			return l.refusalOr(err)
		}
		c.pushed.Add(size - a.Offset)
		if err := l.SetReadDeadline(time.Now().Add(syncTimeout)); err != nil {
			return err
		}
		var end answer
		if err := readFrame(l.in, &end); err != nil {
			return err
		}
		return end.Err()
	})
}

// syncTimeout is how long a node may take to sync the end of a file.
const syncTimeout = 15 * time.Second

// refusalOr returns the node's reason for rejecting a file, if it sent one, or else err.
func (l *link) refusalOr(err error) error {
	var a answer
	if l.SetReadDeadline(time.Now().Add(time.Second)) == nil && readFrame(l.in, &a) == nil && a.Err() != nil {
		return a.Err()
	}
	return err
}
