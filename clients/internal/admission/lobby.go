package admission

import (
	"net"
	"net/netip"
	"slices"
	"sync"
)

// Lobby limits the TCP connections that haven't logged in. It closes the oldest to make room, so idle connections
// can't lock anybody out.
type Lobby struct {
	most, mostBySource int

	mu      sync.Mutex
	waiting []net.Conn // the oldest first
}

// NewLobby makes a Lobby for so many connections in all, and from one address.
func NewLobby(most, mostBySource int) *Lobby { return &Lobby{most: most, mostBySource: mostBySource} }

// Enter adds a connection. crowded means that another one was closed for it.
func (l *Lobby) Enter(conn net.Conn) (crowded bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	source, count, oldest := sourceOf(conn), 0, 0
	for i, other := range slices.Backward(l.waiting) {
		if sourceOf(other) == source {
			count, oldest = count+1, i
		}
	}
	if crowded = count >= l.mostBySource || len(l.waiting) >= l.most; crowded {
		_ = l.waiting[oldest].Close()
		l.waiting = slices.Delete(l.waiting, oldest, oldest+1)
	}
	l.waiting = append(l.waiting, conn)
	return crowded
}

// Leave removes a connection that has logged in, or failed to.
func (l *Lobby) Leave(conn net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = slices.DeleteFunc(l.waiting, func(other net.Conn) bool { return other == conn })
}

func sourceOf(conn net.Conn) netip.Addr {
	return conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
}
