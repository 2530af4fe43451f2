package mux

import (
	"errors"
	"fmt"
	"net"
)

// Reachable returns the address at which others reach a node that listens at listen. If that has port 0, the
// port is taken from bound, the address in use.
func Reachable(listen, bound string) (string, error) {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return "", fmt.Errorf("nodes.listen: %w", err)
	}
	if _, boundPort, err := net.SplitHostPort(bound); err == nil {
		port = boundPort
	}
	ip := net.ParseIP(host)
	listensEverywhere := host == "" || (ip != nil && ip.IsUnspecified())
	if !listensEverywhere {
		return net.JoinHostPort(host, port), nil
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return "", err
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return net.JoinHostPort(n.IP.String(), port), nil
		}
	}
	if local := linkLocal(); local != "" {
		return net.JoinHostPort(local, port), nil
	}
	return "", errors.New("this machine has no address that other nodes could reach: set nodes.announce")
}

// linkLocal returns an address such as fe80::1%eth0, which a machine has even without a router or DHCP. It
// returns "" if there is none.
func linkLocal() string {
	all, err := net.Interfaces()
	if err != nil {
		return ""
	}
	for _, i := range all {
		addresses, err := i.Addrs()
		if err != nil || i.Flags&net.FlagUp == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		for _, a := range addresses {
			if n, ok := a.(*net.IPNet); ok && n.IP.To4() == nil && n.IP.IsLinkLocalUnicast() {
				return n.IP.String() + "%" + i.Name
			}
		}
	}
	return ""
}
