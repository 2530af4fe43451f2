package internet

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// MaxAddresses is how many addresses of a site are kept.
const MaxAddresses = 8

const maxAddress = 64 // octets

// CanDial reports whether a text is a host and a port that another machine could call.
func CanDial(address string) bool {
	host, port, err := net.SplitHostPort(address)
	number, portErr := strconv.ParseUint(port, 10, 16)
	isOdd := func(r rune) bool { return r <= ' ' || r > '~' || r == '/' || r == '@' }
	return err == nil && portErr == nil && number != 0 && host != "" && !net.ParseIP(host).IsUnspecified() &&
		len(address) <= maxAddress && !strings.ContainsFunc(address, isOdd)
}

// Learn adds the addresses that a site has told to the known ones. from is the far end of the link.
//
// It does so only if the site's own addresses evidently work from here. Otherwise an operator has chosen a tunnel or
// an address translator, or not to dial at all. Old addresses stay while there is room, since a site may return.
func Learn(known, told []string, from string) []string {
	remote, _ := netip.ParseAddrPort(from)
	ip := remote.Addr().Unmap()
	var first, added []string // first is the address that the link came from, which is dialled before all others
	direct := false           // one of the told addresses is known, or is where the link came from
	for _, address := range told[:min(len(told), MaxAddresses)] {
		at, _ := netip.ParseAddrPort(address)
		portFits := at.Port() == remote.Port() || (ip.IsGlobalUnicast() && !ip.IsPrivate()) // a router may change it
		isUseless := !CanDial(address) || slices.Contains(added, address) || (at.Addr().IsLoopback() && !ip.IsLoopback())
		switch {
		case slices.Contains(known, address):
			direct = true
		case isUseless:
		case at.IsValid() && at.Addr() == ip && portFits && first == nil:
			first, direct = []string{address}, true
		default:
			added = append(added, address)
		}
	}
	// An address with a scheme belongs to another bearer. If all have one, this bearer isn't meant to dial the site.
	isPlain := func(address string) bool { return !strings.Contains(address, "://") }
	if !direct || !slices.ContainsFunc(known, isPlain) {
		return known
	}
	all := slices.Concat(first, known, added)
	for i := len(all) - 1; i >= 0 && len(all) > MaxAddresses; i-- { // addresses that the site no longer names go first
		if isPlain(all[i]) && !slices.Contains(told, all[i]) && all[i] != from {
			all = slices.Delete(all, i, i+1)
		}
	}
	return all[:min(len(all), MaxAddresses)]
}
