package api

import (
	"cmp"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
)

// maxPhonePages limits the addresses among which people choose.
const maxPhonePages = 8

// phonePages lists the site's addresses that a phone may reach, the most suitable first. local says that phones
// can hardly reach any: the site announces only this machine's own addresses or its short name.
func phonePages(requestHost string, nodes []wire.NodeInfo, pages []string) (list []string, local bool) {
	announced := func(page string) bool {
		return slices.ContainsFunc(nodes, func(n wire.NodeInfo) bool { return n.URL == page })
	}
	// Lower is better. The kind of host weighs most, then being the request's own host, then being announced.
	rank := func(page string) int {
		kind := kindOfHost(page)
		r := 4 * int(kind)
		if !announced(page) {
			r++
		}
		if !strings.EqualFold(strings.TrimPrefix(page, "https://"), requestHost) {
			r += 2
		}
		return r
	}
	list = slices.DeleteFunc(slices.Clone(pages), func(page string) bool { return !strings.HasPrefix(page, "https://") })
	slices.SortStableFunc(list, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	// Drop loopback addresses, unless there are no others.
	if i := slices.IndexFunc(list, func(page string) bool { return kindOfHost(page) == loopbackHost }); i > 0 {
		list = list[:i]
	}
	local = len(list) == 0 || kindOfHost(list[0]) >= machineName // even the best is a short name or loopback
	return list[:min(len(list), maxPhonePages)], local
}

// hostKind says how likely a phone finds a host; the best comes first.
type hostKind int

const (
	fullName     hostKind = iota // guantong.example: one name may serve for all nodes
	ipAddress                    // 192.0.2.10
	machineName                  // server-1: only some networks know it
	loopbackHost                 // localhost: only this machine itself
)

func kindOfHost(page string) hostKind {
	u, err := url.Parse(page)
	if err != nil {
		return loopbackHost
	}
	host := u.Hostname()
	if ip, err := netip.ParseAddr(host); err == nil {
		if ip.IsLoopback() || ip.IsUnspecified() || ip.IsLinkLocalUnicast() {
			return loopbackHost
		}
		return ipAddress
	}
	switch {
	case host == "localhost" || strings.HasSuffix(host, ".localhost") || host == "" || net.ParseIP(host) != nil:
		return loopbackHost
	case !strings.Contains(host, ".") || strings.HasSuffix(host, ".local") || strings.HasSuffix(host, ".localdomain") || strings.HasSuffix(host, ".internal"):
		return machineName
	}
	return fullName
}
