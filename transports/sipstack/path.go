package sipstack

import (
	"cmp"
	"net/netip"
	"strings"
	"sync/atomic"

	"github.com/emiago/sipgo/sip"
)

// Canonical gives an address its one form: sockets for both IP versions return IPv4 addresses mapped into
// IPv6.
func Canonical(a netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(a.Addr().Unmap().WithZone(""), a.Port())
}

// Source returns the address that a request came from.
func Source(req *sip.Request) netip.AddrPort {
	src, _ := netip.ParseAddrPort(req.Source())
	return Canonical(src)
}

// Back returns the address for answers to a request. Over UDP its port is the one in the Via header, unless
// the sender asks for answers at its source port (RFC 3261 §18.2.2, RFC 3581). A sender behind a NAT can only
// be reached at its source.
func Back(req *sip.Request, src netip.AddrPort) netip.AddrPort {
	via := req.Via()
	if via == nil || !strings.EqualFold(via.Transport, "UDP") || via.Params.Has("rport") {
		return src
	}
	host, err := netip.ParseAddr(strings.Trim(via.Host, "[]"))
	behindNAT := err == nil && host.Unmap() != src.Addr().Unmap().WithZone("")
	if behindNAT || via.Port < 0 || via.Port > 65535 {
		return src
	}
	port := cmp.Or(uint16(via.Port), uint16(sip.DefaultUdpPort))
	return netip.AddrPortFrom(src.Addr(), port)
}

// addReceived adds a request's source address to its Via header if that names another one (RFC 3261 §18.2.1),
// so that the sender learns its public address from the answer. For senders with rport the stack does so.
func addReceived(req *sip.Request) {
	via, src := req.Via(), Source(req).Addr()
	if via == nil || !src.IsValid() || via.Params.Has("rport") {
		return
	}
	if viaHost, err := netip.ParseAddr(strings.Trim(via.Host, "[]")); err != nil || viaHost.Unmap() != src {
		via.Params.Add("received", src.String())
	}
}

// Receive is the first step for each request from the stack. It refuses and counts a request that isn't
// Complete. Answers to the others go to the address that Back gives; the stack alone may send them elsewhere.
func Receive(req *sip.Request, tx sip.ServerTransaction, malformed *atomic.Uint64) (sip.ServerTransaction, bool) {
	if !Complete(req) {
		malformed.Add(1)
		if req.Method != sip.ACK {
			// The sender may try again.
			_ = tx.Respond(sip.NewResponseFromRequest(req, 400, "Bad Request", nil))
		}
		return nil, false
	}
	addReceived(req)
	return toSender(req, tx), true
}

// toSender sends the answers to a UDP request without rport to the address that Back gives.
func toSender(req *sip.Request, tx sip.ServerTransaction) sip.ServerTransaction {
	src := Source(req)
	if !src.IsValid() || sip.IsReliable(req.Transport()) || req.Via() == nil || req.Via().Params.Has("rport") {
		return tx
	}
	return redirectedTx{tx, Back(req, src).String()}
}

// redirectedTx sends all answers of a transaction to one address.
type redirectedTx struct {
	sip.ServerTransaction
	to string
}

// Respond implements sip.ServerTransaction.
func (a redirectedTx) Respond(res *sip.Response) error {
	res.SetDestination(a.to)
	return a.ServerTransaction.Respond(res)
}
