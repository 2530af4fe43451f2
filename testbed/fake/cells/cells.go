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
	all   []*cell
	dials atomic.Int64

	mu     sync.Mutex
	rand   *rand.Rand
	adrift []net.Conn // given up in dark cells; closing them would tell their other ends
}

type cell struct {
	address net.IP
	dark    chan struct{} // closed when the cell goes dark
	since   time.Time     // when it went dark; set before dark is closed
}

// New returns a network in which all cells work.
func New(c Config) (*Network, error) {
	if c.Cells < 1 || c.Cells > Most {
		return nil, fmt.Errorf("cells: a network has 1 to %d cells", Most)
	}
	n := &Network{cfg: c, rand: rand.New(rand.NewPCG(c.Seed, 3))}
	for i := range c.Cells {
		n.all = append(n.all, &cell{address: net.IPv4(127, 1, 0, byte(i+1)), dark: make(chan struct{})})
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
		c.since = time.Now()
		close(c.dark)
	}
}

// Close closes the connections that were given up in dark cells.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.adrift {
		_ = c.Close() // nobody uses it
	}
	n.adrift = nil
}

// Dials returns how many connections were dialled in working cells.
func (n *Network) Dials() int64 { return n.dials.Load() }

// live returns the cells that work. The caller holds n.mu.
func (n *Network) live() (list []*cell) {
	for _, c := range n.all {
		if !c.lost() {
			list = append(list, c)
		}
	}
	return list
}

func (c *cell) lost() bool {
	select {
	case <-c.dark:
		return true
	default:
		return false
	}
}

// Phone is a telephone of the network.
type Phone struct {
	n *Network

	mu    sync.Mutex
	cell  *cell
	left  time.Time // when its previous cell went dark
	found time.Time // when it found another cell, or will
}

// Phone returns a new telephone, in a working cell if there is one.
func (n *Network) Phone() *Phone {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := &Phone{n: n, cell: n.all[0]}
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
	if p.cell.lost() {
		return p.cell.since
	}
	return p.left
}

// Dial opens a connection through the telephone's cell.
func (p *Phone) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := p.attach(time.Now())
	if err != nil {
		return nil, err
	}
	p.n.dials.Add(1)
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: c.address}}
	conn, err := d.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &line{Conn: conn, n: p.n, cell: c, over: make(chan struct{})}, nil
}

// attach returns the telephone's cell. If that is dark, attach looks for another one.
func (p *Phone) attach(now time.Time) (*cell, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.cell.lost() {
		return p.cell, nil
	}
	p.n.mu.Lock()
	defer p.n.mu.Unlock()
	if p.found.Before(p.cell.since) {
		least, most := p.n.cfg.Search[0], p.n.cfg.Search[1]
		p.found = p.cell.since.Add(least + time.Duration(p.n.rand.Int64N(int64(most-least)+1)))
	}
	live := p.n.live()
	if now.Before(p.found) || len(live) == 0 {
		return nil, ErrNoNetwork
	}
	p.left, p.cell = p.cell.since, live[p.n.rand.IntN(len(live))]
	return p.cell, nil
}

// line is a connection through a cell. When the cell is dark, nothing arrives, and everything written is
// lost.
type line struct {
	net.Conn
	n    *Network
	cell *cell
	once sync.Once
	over chan struct{}
}

// Read implements net.Conn.
func (l *line) Read(b []byte) (int, error) {
	n, err := l.Conn.Read(b)
	if !l.cell.lost() {
		return n, err
	}
	// In a dark cell a read ends only when the line is closed or its deadline passes.
	for {
		select {
		case <-l.over:
			return 0, net.ErrClosed
		case <-time.After(50 * time.Millisecond):
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return 0, err
		}
		_, err = l.Conn.Read(make([]byte, 1))
	}
}

// Write implements net.Conn.
func (l *line) Write(b []byte) (int, error) {
	if l.cell.lost() {
		return len(b), nil
	}
	return l.Conn.Write(b)
}

// Close implements net.Conn.
func (l *line) Close() (err error) {
	l.once.Do(func() {
		close(l.over)
		if !l.cell.lost() {
			err = l.Conn.Close()
			return
		}
		l.n.mu.Lock()
		defer l.n.mu.Unlock()
		l.n.adrift = append(l.n.adrift, l.Conn)
		err = l.Conn.SetReadDeadline(time.Unix(1, 0)) // ends a pending Read
	})
	return err
}
