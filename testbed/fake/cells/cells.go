package cells

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Most is the largest number of cells in a network.
const Most = 200

// ErrNoNetwork is the error for a telephone without a cell.
var ErrNoNetwork = errors.New("cells: no network")

// Config configures a Network.
type Config struct {
	Cells  int
	Search [2]time.Duration // how long a telephone looks for another cell, at least and at most
	Seed   uint64
}

// Network is a public mobile network. It is safe for concurrent use.
type Network struct {
	cfg   Config
	cells []*cell
	dials atomic.Int64

	mu        sync.Mutex
	rand      *rand.Rand
	abandoned []net.Conn // given up in dark cells; closing them would tell their other ends
}

type cell struct {
	address   net.IP
	dark      chan struct{} // closed when the cell goes dark
	darkSince time.Time     // when it went dark; set before dark is closed
}

// New returns a network in which all cells work.
func New(c Config) (*Network, error) {
	if c.Cells < 1 || c.Cells > Most {
		return nil, fmt.Errorf("cells: a network has 1 to %d cells", Most)
	}
	n := &Network{cfg: c, rand: rand.New(rand.NewPCG(c.Seed, 3))}
	for i := range c.Cells {
		n.cells = append(n.cells, &cell{address: net.IPv4(127, 1, 0, byte(i+1)), dark: make(chan struct{})})
	}
	return n, nil
}

// Darken turns off some of the working cells at the same time.
func (n *Network) Darken(cells int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	live := n.live()
	n.rand.Shuffle(len(live), func(i, j int) { live[i], live[j] = live[j], live[i] })
	for _, c := range live[:min(cells, len(live))] {
		c.darkSince = time.Now()
		close(c.dark)
	}
}

// Close closes the connections that were given up in dark cells.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.abandoned {
		_ = c.Close() // nobody uses it
	}
	n.abandoned = nil
}

// Dials returns how many connections were dialled in working cells.
func (n *Network) Dials() int64 { return n.dials.Load() }

// live returns the cells that work. The caller holds n.mu.
func (n *Network) live() (list []*cell) {
	for _, c := range n.cells {
		if !c.isDark() {
			list = append(list, c)
		}
	}
	return list
}

func (c *cell) isDark() bool {
	select {
	case <-c.dark:
		return true
	default:
		return false
	}
}

// Phone is a telephone of the network.
type Phone struct {
	network *Network

	mu      sync.Mutex
	cell    *cell
	lostAt  time.Time // when its previous cell went dark
	foundAt time.Time // when it found another cell, or will
}

// Phone returns a new telephone, in a working cell if there is one.
func (n *Network) Phone() *Phone {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := &Phone{network: n, cell: n.cells[0]}
	if live := n.live(); len(live) > 0 {
		p.cell = live[n.rand.IntN(len(live))]
	}
	return p
}

// Lost returns when the telephone lost its last cell, even if it has found another one since. It is zero if
// it never lost one.
func (p *Phone) Lost() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cell.isDark() {
		return p.cell.darkSince
	}
	return p.lostAt
}

// Dial opens a connection through the telephone's cell.
func (p *Phone) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := p.attach(time.Now())
	if err != nil {
		return nil, err
	}
	p.network.dials.Add(1)
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: c.address}}
	conn, err := d.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &cellConn{Conn: conn, network: p.network, cell: c, closed: make(chan struct{})}, nil
}

// attach returns the telephone's cell. If that is dark, attach looks for another one.
func (p *Phone) attach(now time.Time) (*cell, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.cell.isDark() {
		return p.cell, nil
	}
	p.network.mu.Lock()
	defer p.network.mu.Unlock()
	if p.foundAt.Before(p.cell.darkSince) { // the search after this loss has no end time yet
		least, most := p.network.cfg.Search[0], p.network.cfg.Search[1]
		p.foundAt = p.cell.darkSince.Add(least + time.Duration(p.network.rand.Int64N(int64(most-least)+1)))
	}
	live := p.network.live()
	if now.Before(p.foundAt) || len(live) == 0 {
		return nil, ErrNoNetwork
	}
	p.lostAt, p.cell = p.cell.darkSince, live[p.network.rand.IntN(len(live))]
	return p.cell, nil
}

// cellConn is a connection through a cell. When the cell is dark, nothing arrives, and everything written is
// lost.
type cellConn struct {
	net.Conn
	network *Network
	cell    *cell
	once    sync.Once
	closed  chan struct{}
}

// Read implements net.Conn.
func (l *cellConn) Read(b []byte) (int, error) {
	n, err := l.Conn.Read(b)
	if !l.cell.isDark() {
		return n, err
	}
	// In a dark cell a read ends only when the connection is closed or its deadline passes.
	for {
		select {
		case <-l.closed:
			return 0, net.ErrClosed
		case <-time.After(50 * time.Millisecond):
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return 0, err
		}
		_, err = l.Conn.Read(make([]byte, 1)) // only to notice the deadline; the data is dropped
	}
}

// Write implements net.Conn.
func (l *cellConn) Write(b []byte) (int, error) {
	if l.cell.isDark() {
		return len(b), nil
	}
	return l.Conn.Write(b)
}

// Close implements net.Conn.
func (l *cellConn) Close() (err error) {
	l.once.Do(func() {
		close(l.closed)
		if !l.cell.isDark() {
			err = l.Conn.Close()
			return
		}
		l.network.mu.Lock()
		defer l.network.mu.Unlock()
		l.network.abandoned = append(l.network.abandoned, l.Conn)
		err = l.Conn.SetReadDeadline(time.Unix(1, 0)) // ends a pending Read
	})
	return err
}
