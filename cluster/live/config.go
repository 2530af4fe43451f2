package live

import (
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"log/slog"
	"time"
)

// Path carries frames to another node: an ordered stream in each direction, and datagrams. mux.Path
// implements it.
type Path interface {
	Node() string // the node at the other end, as proved by its certificate
	io.ReadWriter // the stream
	Ready() error // waits until the next datagram can probably leave at once
	SendDatagram([]byte) error
	ReceiveDatagram(context.Context) ([]byte, error)
	Close(reason string) error
}

// Port opens and accepts paths.
type Port interface {
	Dial(ctx context.Context, address, node string) (Path, error)
	Accept(context.Context) (Path, error)
}

// Config configures a Link. Zero fields get the defaults named here.
type Config struct {
	Self     string // this node's ID
	Port     Port
	Nodes    func() map[string]string         // the site's other nodes: ID → host:port
	Standing func() (term uint64, leads bool) // Raft's view of this node
	Frame    func(node string, frame []byte)  // gets speech frames, valid until it returns; called concurrently
	Pictures func(node string, frame []byte)  // the same for picture frames
	Arbiter  func(a Arbiter, silent []string) // gets a new arbiter, and the nodes that are up but silent
	Rand     io.Reader                        // for the IDs of sessions with other nodes; default crypto/rand
	Now      func() time.Time                 // default time.Now
	Log      *slog.Logger                     // default: discards
	Beat     time.Duration                    // between heartbeats; default 100 ms
	Quiet    time.Duration                    // a path silent for so long isn't used; default 350 ms
	Lost     time.Duration                    // a node that isn't heard for so long is down; default 1 s
	Island   time.Duration                    // without a leader for so long an island forms; default 400 ms
}

func (c *Config) defaults() {
	c.Beat = cmp.Or(c.Beat, 100*time.Millisecond)
	c.Quiet = cmp.Or(c.Quiet, 350*time.Millisecond)
	c.Lost = cmp.Or(c.Lost, time.Second)
	c.Island = cmp.Or(c.Island, 400*time.Millisecond)
	if c.Rand == nil {
		c.Rand = rand.Reader
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	if c.Frame == nil {
		c.Frame = func(string, []byte) {}
	}
	if c.Pictures == nil {
		c.Pictures = func(string, []byte) {}
	}
	if c.Arbiter == nil {
		c.Arbiter = func(Arbiter, []string) {}
	}
}

// Arbiter is the node that arbitrates the floors, as seen by this node.
type Arbiter struct {
	Node   string `json:"node"`             // empty if none is known yet
	Term   uint64 `json:"term"`             // the Raft term; on an island that of the last known leader
	Round  uint64 `json:"round,omitempty"`  // number of changes of arbiter within that term
	Island bool   `json:"island,omitempty"` // it arbitrates without being the leader
}

// Handler handles the messages of a topic. All handlers' methods are called one at a time and in order. They
// must not block.
type Handler interface {
	// Up reports that a node is up. It has discarded this node's earlier messages, so send it the full state.
	Up(node string)
	// Down reports that a node is gone, or was unreachable for too long. Discard the state that it has sent.
	Down(node string)
	// Hear passes one message. The handler may keep it.
	Hear(node string, message []byte)
}
