package peer

import (
	"io"
	"net"
	"sync"
)

// SerialPair returns both ends of a serial cable without a pseudoterminal, for tests in virtual time. As on a
// real cable, the device can always write, even if the host is writing too.
func SerialPair() (host io.ReadWriteCloser, device io.ReadWriter) {
	host, end := net.Pipe()
	l := &cable{Conn: end, out: make(chan []byte, 1024), closed: make(chan struct{})}
	go l.write()
	return host, l
}

// cable is the device's end. It can be read until the host closes its end.
type cable struct {
	net.Conn
	out    chan []byte
	closed chan struct{}
	once   sync.Once
}

func (l *cable) write() {
	for {
		select {
		case b := <-l.out:
			_, _ = l.Conn.Write(b) // the host may be gone
		case <-l.closed:
			return
		}
	}
}

// Write implements io.Writer. If the host doesn't read for long, data is lost.
func (l *cable) Write(b []byte) (int, error) {
	select {
	case l.out <- append([]byte(nil), b...):
	default:
	}
	return len(b), nil
}

// Read implements io.Reader.
func (l *cable) Read(b []byte) (int, error) {
	n, err := l.Conn.Read(b)
	if err != nil {
		l.once.Do(func() { close(l.closed) })
	}
	return n, err
}
