package sipstack

import (
	"bytes"
	"net"
	"net/netip"
	"sync/atomic"

	"github.com/emiago/sipgo/sip"
)

// Screen decides which datagrams reach the SIP stack. The stack stores each source that it reads from, so
// strangers are answered here until they show that they receive what is sent to them.
type Screen struct {
	Guard  *Guard      // tells known sources from strangers, and limits how much each may send
	Parser *sip.Parser // its limit is the longest accepted message

	// Stranger decides on a stranger's request, which is Complete: pass it on, answer it, or drop it.
	Stranger func(req *sip.Request, src netip.AddrPort) (pass bool, answer *sip.Response)
	// Response reports whether to pass on a stranger's response: some devices answer from another port than
	// the one that was asked. Nil passes none.
	Response func(sip.Message) bool

	Limited, Malformed *atomic.Uint64 // count datagrams over a limit, and those that aren't SIP
}

// Socket wraps a socket for the stack, which then reads only datagrams that may pass.
func (s *Screen) Socket(c *net.UDPConn) net.PacketConn { return &socket{c, s} }

type socket struct {
	*net.UDPConn
	screen *Screen
}

// ReadFrom returns the next datagram that may pass.
func (c *socket) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, src, err := c.ReadFromUDPAddrPort(b)
		if err != nil {
			return n, nil, err
		}
		src = Canonical(src)
		if n = c.screen.filter(c.UDPConn, b, n, src); n > 0 {
			return n, net.UDPAddrFromAddrPort(src), nil
		}
	}
}

// filter decides on a datagram of n octets. It returns the length after a wrong Content-Length was corrected,
// or 0 to drop the datagram.
func (s *Screen) filter(conn *net.UDPConn, b []byte, n int, src netip.AddrPort) int {
	verdict := s.Guard.Admit(src, n)
	switch {
	case verdict == Drop:
		s.Limited.Add(1)
		return 0
	case n <= 4: // a keep-alive; known sources get an answer (RFC 5626 §3.5.1)
		if verdict == Known && string(b[:n]) == "\r\n\r\n" {
			_, _ = conn.WriteToUDPAddrPort(b[:2], src)
		}
		return 0
	case !plausible(b[:n], s.Parser.MaxMessageLength):
		s.Malformed.Add(1)
		return 0
	}
	n = fixContentLength(b, n)
	reply := func(text string, to netip.AddrPort) { _, _ = conn.WriteToUDPAddrPort([]byte(text), to) }
	if verdict == Stranger && !s.filterStranger(b[:n], src, reply) {
		return 0
	}
	return n
}

// filterStranger reports whether to pass on a stranger's message. If not, it may have answered it.
func (s *Screen) filterStranger(b []byte, src netip.AddrPort, write func(string, netip.AddrPort)) bool {
	m, err := s.Parser.ParseSIP(b)
	if err != nil {
		s.Malformed.Add(1)
		return false
	}
	req, isRequest := m.(*sip.Request)
	if !isRequest && s.Response != nil {
		return s.Response(m)
	}
	if !isRequest || !Complete(req) {
		s.Malformed.Add(1)
		return false
	}
	req.SetTransport("UDP")
	req.SetSource(src.String())
	addReceived(req)
	pass, answer := s.Stranger(req, src)
	if answer != nil {
		write(answer.String(), Back(req, src))
	}
	return pass
}

// plausible is a cheap check for SIP: a start line with the version, and an end of the headers.
func plausible(b []byte, longest int) bool {
	const minMessage, minStartLine, maxStartLine = 32, 12, 1024 // octets
	if len(b) < minMessage || len(b) > longest || b[0] < 'A' || b[0] > 'Z' {
		return false
	}
	eol := bytes.IndexByte(b, '\n')
	if eol < minStartLine || eol > maxStartLine {
		return false
	}
	line := bytes.TrimRight(b[:eol], "\r")
	if !bytes.HasPrefix(line, []byte("SIP/2.0 ")) && !bytes.HasSuffix(line, []byte(" SIP/2.0")) {
		return false
	}
	return bytes.Contains(b, []byte("\r\n\r\n"))
}
