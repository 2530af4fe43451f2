package serial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"time"

	"go.bug.st/serial"
)

// Config selects a port and its speed.
type Config struct {
	// Address is the path of the port. Names in /dev/serial/by-id are best, because they don't depend on the
	// socket. The path may contain * if only one device matches. tcp://HOST:PORT is a device server that
	// passes octets on unchanged.
	Address string
	Baud    int    // bit/s; 0: 115200. 8 data bits, no parity, 1 stop bit
	Parity  string // "", "even" or "odd"
	// LinesDown opens the port with RTS and DTR down, because they key the transmitter on some radios'
	// cables. Otherwise they are up, because many modems are silent without them.
	LinesDown bool
}

// Line is one of the control lines of a serial port.
type Line string

// The lines. RTS and DTR are set by this machine, the others by the device.
const (
	RTS Line = "rts"
	DTR Line = "dtr"
	CTS Line = "cts"
	DSR Line = "dsr"
	DCD Line = "dcd"
	RI  Line = "ri"
)

// Lines are the control lines of an open port. The methods return ErrNoLines if it has none.
type Lines interface {
	// Set raises or drops RTS or DTR.
	Set(l Line, on bool) error
	// Get reports whether one of the other lines is up.
	Get(l Line) (bool, error)
}

// Port is an open port. Read waits for at least one octet. It returns an error when the port is closed or
// disconnected.
type Port interface {
	io.ReadWriteCloser
	Lines
}

// Errors of Open and Lines.
var (
	ErrAbsent  = errors.New("serial: the device is not there")
	ErrSeveral = errors.New("serial: several devices fit the name")
	ErrNoLines = errors.New("serial: the port has no modem lines")
)

const (
	scheme      = "tcp://"
	dialLimit   = 10 * time.Second
	writeLimit  = 10 * time.Second
	defaultBaud = 115200
	lowestBaud  = 50
	highestBaud = 4_000_000
)

// Check returns an error if the address or the speed is invalid.
func (c Config) Check() error {
	if address, isTCP := strings.CutPrefix(c.Address, scheme); isTCP {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return fmt.Errorf("%q is not tcp://host:port", c.Address)
		}
	} else if !filepath.IsAbs(c.Address) {
		return fmt.Errorf("%q is neither a port such as /dev/serial/by-id/... nor tcp://host:port", c.Address)
	}
	if c.Baud != 0 && (c.Baud < lowestBaud || c.Baud > highestBaud) {
		return fmt.Errorf("baud %d is not %d to %d", c.Baud, lowestBaud, highestBaud)
	}
	if _, ok := parities[c.Parity]; !ok {
		return fmt.Errorf("parity %q is not even, odd or empty", c.Parity)
	}
	return nil
}

// Open opens a port.
func Open(ctx context.Context, c Config) (Port, error) {
	if err := c.Check(); err != nil {
		return nil, fmt.Errorf("open port: %w", err)
	}
	if address, isTCP := strings.CutPrefix(c.Address, scheme); isTCP {
		d := net.Dialer{Timeout: dialLimit, KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 5 * time.Second, Count: 3}}
		conn, err := d.DialContext(ctx, "tcp", address)
		if err != nil {
			return nil, fmt.Errorf("open port: %w", err)
		}
		return remote{conn}, nil
	}
	path, err := find(c.Address)
	if err != nil {
		return nil, fmt.Errorf("open port %s: %w", c.Address, err)
	}
	baud := cmp.Or(c.Baud, defaultBaud)
	mode := serial.Mode{BaudRate: baud, DataBits: 8, Parity: parities[c.Parity], InitialStatusBits: &serial.ModemOutputBits{RTS: !c.LinesDown, DTR: !c.LinesDown}}
	done := hideFromChildren() // child processes must not inherit the port
	defer done()
	p, err := serial.Open(path, &mode)
	// Some USB devices and pseudo terminals have no RTS and DTR, so try again without setting them.
	if portErr := (*serial.PortError)(nil); errors.As(err, &portErr) && portErr.Code() == serial.InvalidSerialPort {
		mode.InitialStatusBits = nil
		p, err = serial.Open(path, &mode)
	}
	if err != nil {
		return nil, fmt.Errorf("open port %s: %w", path, err)
	}
	return local{p}, nil
}

// find returns the only file that matches a name.
func find(name string) (string, error) {
	found, err := filepath.Glob(name)
	switch {
	case err != nil:
		return "", err
	case len(found) == 0:
		return "", ErrAbsent
	case len(found) > 1:
		return "", fmt.Errorf("%w: %s", ErrSeveral, strings.Join(found, ", "))
	}
	return found[0], nil
}

var parities = map[string]serial.Parity{"": serial.NoParity, "even": serial.EvenParity, "odd": serial.OddParity}

// local is a port of this machine.
type local struct{ serial.Port }

// Set implements Lines.
func (p local) Set(l Line, on bool) error {
	switch l {
	case RTS:
		return wrapLinesError(p.SetRTS(on))
	case DTR:
		return wrapLinesError(p.SetDTR(on))
	}
	return fmt.Errorf("serial: %q is no line of ours", l)
}

// Get implements Lines.
func (p local) Get(l Line) (bool, error) {
	b, err := p.GetModemStatusBits()
	if err != nil {
		return false, wrapLinesError(err)
	}
	switch l {
	case CTS:
		return b.CTS, nil
	case DSR:
		return b.DSR, nil
	case DCD:
		return b.DCD, nil
	case RI:
		return b.RI, nil
	}
	return false, fmt.Errorf("serial: %q is no line of the device's", l)
}

func wrapLinesError(err error) error {
	if err != nil {
		return errors.Join(ErrNoLines, err)
	}
	return nil
}

// remote is a port of a device server.
type remote struct{ net.Conn }

// Write implements Port. A server that accepts nothing for writeLimit counts as gone.
func (p remote) Write(b []byte) (int, error) {
	if err := p.SetWriteDeadline(time.Now().Add(writeLimit)); err != nil {
		return 0, err
	}
	return p.Conn.Write(b)
}

// Set implements Lines.
func (remote) Set(Line, bool) error { return ErrNoLines }

// Get implements Lines.
func (remote) Get(Line) (bool, error) { return false, ErrNoLines }

// Open opens the port for a device that needs none of its lines.
func (c Config) Open(ctx context.Context) (io.ReadWriteCloser, error) { return Open(ctx, c) }
