package e2e

import (
	"net"
	"net/netip"
	"sync"
	"testing"
)

// nat is an address translator between browsers and a server's media port. Each client gets a port of its
// own, and a new one after dropMappings.
type nat struct {
	inside *net.UDPConn
	server *net.UDPAddr

	mu      sync.Mutex
	outside map[netip.AddrPort]*net.UDPConn
}

func newNAT(t *testing.T, server string) *nat {
	t.Helper()
	to, err := net.ResolveUDPAddr("udp", server)
	if err != nil {
		t.Fatal(err)
	}
	inside, err := net.ListenUDP("udp", &net.UDPAddr{IP: to.IP})
	if err != nil {
		t.Fatal(err)
	}
	n := &nat{inside: inside, server: to, outside: make(map[netip.AddrPort]*net.UDPConn)}
	var out, replies sync.WaitGroup
	out.Go(func() { n.forward(&replies) })
	t.Cleanup(func() {
		_ = inside.Close()
		out.Wait()
		n.dropMappings()
		replies.Wait()
	})
	return n
}

func (n *nat) address() string { return n.inside.LocalAddr().String() }

// dropMappings gives every client a new port. What arrives at the old ones is lost.
func (n *nat) dropMappings() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for client, c := range n.outside {
		_ = c.Close()
		delete(n.outside, client)
	}
}

func (n *nat) forward(replies *sync.WaitGroup) {
	b := make([]byte, 2048)
	for {
		size, client, err := n.inside.ReadFromUDPAddrPort(b)
		if err != nil {
			return
		}
		n.mu.Lock()
		c := n.outside[client]
		if c == nil {
			if c, err = net.DialUDP("udp", nil, n.server); err == nil {
				n.outside[client] = c
				replies.Go(func() { n.forwardReplies(c, client) })
			}
		}
		n.mu.Unlock()
		if c != nil {
			_, _ = c.Write(b[:size]) // lost if the server is down
		}
	}
}

func (n *nat) forwardReplies(c *net.UDPConn, client netip.AddrPort) {
	b := make([]byte, 2048)
	for {
		size, err := c.Read(b)
		if size > 0 {
			_, _ = n.inside.WriteToUDPAddrPort(b[:size], client) // it may be lost
		}
		n.mu.Lock()
		known := n.outside[client] == c
		n.mu.Unlock()
		if err != nil && !known {
			return
		}
	}
}
