package peer

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"

	"golang.org/x/sys/unix"
)

// FreePorts returns n ports of loopback that are free for UDP and TCP. Nothing else takes them before the
// intended program starts, since they are below the ports for speech and those that the kernel chooses.
func FreePorts(n int) ([]int, error) {
	var out []int
	for i, start := 0, rand.IntN(portRange); len(out) < n; i++ {
		if i == portRange {
			return nil, errors.New("peer: no free ports on loopback")
		}
		port := firstPort + (start+i)%portRange
		switch err := reserve(port); {
		case errors.Is(err, unix.EADDRINUSE):
		case err != nil:
			return nil, fmt.Errorf("peer: reserve a port: %w", err)
		case isFree(port):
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

// reserve keeps other callers of FreePorts off a port until this process ends. The name of an abstract socket
// does that for all users of the machine, and leaves no file.
func reserve(port int) error {
	socket, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	if err := unix.Bind(socket, &unix.SockaddrUnix{Name: fmt.Sprint("@guantong-port-", port)}); err != nil {
		return errors.Join(err, unix.Close(socket))
	}
	return nil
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
