package telephones

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// wire transports messages between a telephone and its server.
type wire interface {
	send(b []byte, to netip.AddrPort) error // zero: the server
	receive() (b []byte, from netip.AddrPort, err error)
	localAddr() netip.AddrPort
	Close() error
}

func (c Config) open() (wire, error) {
	switch c.Transport {
	case "tcp", "tls":
		d := &net.Dialer{LocalAddr: &net.TCPAddr{IP: c.Local.AsSlice()}}
		var conn net.Conn
		var err error
		if c.Transport == "tls" {
			conn, err = tls.DialWithDialer(d, "tcp", c.Server.String(), c.TLS)
		} else {
			conn, err = d.Dial("tcp", c.Server.String())
		}
		if err != nil {
			return nil, fmt.Errorf("telephones: %s: %w", c.Name, err)
		}
		return &tcpWire{conn, bufio.NewReader(conn)}, nil
	}
	in, err := net.ListenUDP("udp", &net.UDPAddr{IP: c.Local.AsSlice()})
	if err != nil {
		return nil, fmt.Errorf("telephones: %s: %w", c.Name, err)
	}
	w := &udpWire{in: in, out: in, to: c.Server}
	if c.OtherPort {
		if w.out, err = net.ListenUDP("udp", &net.UDPAddr{IP: c.Local.AsSlice()}); err != nil {
			_ = in.Close()
			return nil, fmt.Errorf("telephones: %s: %w", c.Name, err)
		}
	}
	return w, nil
}

type udpWire struct {
	in, out *net.UDPConn
	to      netip.AddrPort
}

func (w *udpWire) send(b []byte, to netip.AddrPort) error {
	if !to.IsValid() {
		to = w.to
	}
	_, err := w.out.WriteToUDPAddrPort(b, to)
	return err
}

func (w *udpWire) receive() ([]byte, netip.AddrPort, error) {
	b := make([]byte, 65536)
	n, from, err := w.in.ReadFromUDPAddrPort(b)
	return b[:n], from, err
}

func (w *udpWire) localAddr() netip.AddrPort { return w.in.LocalAddr().(*net.UDPAddr).AddrPort() }

// Close implements wire.
func (w *udpWire) Close() error {
	if w.out != w.in {
		_ = w.out.Close()
	}
	return w.in.Close()
}

type tcpWire struct {
	net.Conn
	r *bufio.Reader
}

func (w *tcpWire) send(b []byte, _ netip.AddrPort) error {
	_, err := w.Write(b)
	return err
}

// receive reads one message. Its header ends with an empty line and contains the length of the body.
func (w *tcpWire) receive() (b []byte, from netip.AddrPort, err error) {
	var head strings.Builder
	length := 0
	for {
		line, err := w.r.ReadString('\n')
		if err != nil {
			return nil, from, err
		}
		if line == "\r\n" && head.Len() == 0 { // a keep-alive
			continue
		}
		head.WriteString(line)
		if line == "\r\n" {
			break
		}
		if name, value, _ := strings.Cut(line, ":"); strings.EqualFold(name, "content-length") {
			if length, err = strconv.Atoi(strings.TrimSpace(value)); err != nil || length < 0 || length > 65536 {
				return nil, from, fmt.Errorf("telephones: a message of %q octets", value)
			}
		}
	}
	body := make([]byte, length)
	_, err = io.ReadFull(w.r, body)
	return append([]byte(head.String()), body...), from, err
}

func (w *tcpWire) localAddr() netip.AddrPort { return w.LocalAddr().(*net.TCPAddr).AddrPort() }
