package camera

import (
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion/people/identity"
)

// LobbySize is how many connections to one port may wait to show a key or a password.
const LobbySize = 256

// Lobby holds the connections that haven't said who they are. A newcomer always gets in, so idle connections can't
// keep a drone out. Its zero value is ready, and it is safe for concurrent use.
type Lobby struct {
	mu      sync.Mutex
	waiting []*guest // the oldest first
}

type guest struct {
	from  string
	evict func()
}

// Enter adds a connection. If the lobby is full, it calls evict of the oldest connection from the address that has
// the most. evict must not block, and isn't called after leave has returned. leave may be called more than once.
func (l *Lobby) Enter(from net.Addr, evict func()) (leave func()) {
	g := &guest{Origin(from), evict}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.waiting = append(l.waiting, g); len(l.waiting) > LobbySize {
		counts, most := make(map[string]int), 0
		for _, other := range l.waiting {
			counts[other.from]++
			most = max(most, counts[other.from])
		}
		i := slices.IndexFunc(l.waiting, func(other *guest) bool { return counts[other.from] == most })
		l.waiting[i].evict()
		l.waiting = slices.Delete(l.waiting, i, i+1)
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.waiting = slices.DeleteFunc(l.waiting, func(other *guest) bool { return other == g })
	}
}

// Origin returns the address that limits apply to, which for IPv6 is a network.
func Origin(a net.Addr) string {
	p, err := netip.ParseAddrPort(a.String())
	if err != nil {
		return a.String()
	}
	return identity.Subscriber(p.Addr().Unmap().WithZone("")).String()
}
