package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// FreePorts returns n ports of loopback that are free for UDP and TCP. Nothing else takes them before the
// intended program starts, since they are below the ports for speech and those that the kernel chooses.
func FreePorts(n int) ([]int, error) {
	lock, err := lockPorts()
	if err != nil {
		return nil, err
	}
	defer func() { _ = lock.Close() }()
	var out []int
	for tries := 0; len(out) < n; tries++ {
		if tries > 20*n {
			return nil, errors.New("peer: no free ports on loopback")
		}
		port, err := lock.next()
		if err != nil {
			return nil, err
		}
		if isFree(port) {
			out = append(out, port)
		}
	}
	return out, nil
}

const (
	firstPort = 12_000
	portRange = 10_000
	// The RTP port ranges begin here. Servers may share a range: each takes the next pair if one is in use.
	firstRTPPort = firstPort + portRange
	rtpRanges    = 5
	rtpRangeSize = 2000
)

// portLock is a locked file that the machine's tests share. It stores the last port given out. Ports are
// given in order: with random ones, two tests could get the same port before either opened it.
type portLock struct{ *os.File }

func lockPorts() (portLock, error) {
	name := filepath.Join(os.TempDir(), fmt.Sprintf("guantong-ports-%d", os.Getuid()))
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return portLock{}, fmt.Errorf("peer: ports: %w", err)
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX); err != nil { // until the file is closed
		return portLock{}, errors.Join(fmt.Errorf("peer: ports: %w", err), f.Close())
	}
	return portLock{f}, nil
}

func (t portLock) next() (int, error) {
	var last [4]byte
	if _, err := t.ReadAt(last[:], 0); err != nil && !errors.Is(err, io.EOF) {
		return 0, fmt.Errorf("peer: ports: %w", err)
	}
	n := binary.LittleEndian.Uint32(last[:]) + 1
	binary.LittleEndian.PutUint32(last[:], n)
	if _, err := t.WriteAt(last[:], 0); err != nil {
		return 0, fmt.Errorf("peer: ports: %w", err)
	}
	return firstPort + int(n%portRange), nil
}

func isFree(port int) bool {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return false
	}
	defer func() { _ = l.Close() }()
	u, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return false
	}
	return u.Close() == nil
}
