package sipstack

import (
	"net"
	"net/netip"
	"slices"

	"github.com/emiago/sipgo/sip"
)

// Way says how to reach a peer: through the same socket or connection that the peer knows us by.
type Way struct {
	Transport string // UDP, TCP or TLS
	Peer      netip.AddrPort
	Own       netip.AddrPort // our address as the peer reaches it
	Socket    *net.UDPConn   // our UDP socket; nil for TCP and TLS
}

// Party is one end of a dialog, as the From and To headers give it.
type Party struct {
	Name string
	URI  sip.Uri
	Tag  string // empty: not known yet
}

// Request holds all parts of a request, inside a dialog (RFC 3261 §12.2.1.1) or outside one.
type Request struct {
	Way      Way
	Method   sip.RequestMethod
	Target   sip.Uri
	Branch   string // new for each request
	Routes   []string
	From, To Party
	CallID   string
	Seq      uint32
	User     string // in our Contact header
}

// Contact returns the Contact header, which tells the peer where to send its requests.
func (w Way) Contact(user string) *sip.ContactHeader {
	u := sip.Uri{Scheme: "sip", User: user, Host: Host(w.Own.Addr()), Port: int(w.Own.Port())}
	if w.Transport != "UDP" {
		u.UriParams.Add("transport", sip.NetworkToLower(w.Transport))
	}
	return &sip.ContactHeader{Address: u}
}

// Build makes the request without a body.
func (r Request) Build() *sip.Request {
	target, routes := r.routing()
	req := sip.NewRequest(r.Method, *target.Clone())
	req.AppendHeader(r.Way.via(r.Branch))
	for _, route := range routes {
		req.AppendHeader(sip.NewHeader("Route", route))
	}
	hops, id := sip.MaxForwardsHeader(70), sip.CallIDHeader(r.CallID)
	from := &sip.FromHeader{DisplayName: r.From.Name, Address: *r.From.URI.Clone()}
	from.Params.Add("tag", r.From.Tag)
	to := &sip.ToHeader{DisplayName: r.To.Name, Address: *r.To.URI.Clone()}
	if r.To.Tag != "" {
		to.Params.Add("tag", r.To.Tag)
	}
	for _, h := range []sip.Header{&hops, from, to, &id, &sip.CSeqHeader{SeqNo: r.Seq, MethodName: r.Method}} {
		req.AppendHeader(h)
	}
	if r.Method != sip.BYE && r.Method != sip.ACK && r.Method != sip.MESSAGE {
		req.AppendHeader(r.Way.Contact(r.User))
	}
	r.Way.Aim(req)
	req.SetBody(nil)
	return req
}

// routing returns the request's target and its Route headers. A proxy whose address lacks "lr" expects to be
// the target itself, with the real target as the last route (RFC 3261 §12.2.1.1).
func (r Request) routing() (sip.Uri, []string) {
	var first sip.Uri
	if len(r.Routes) == 0 {
		return r.Target, nil
	}
	if _, err := sip.ParseAddressValue(r.Routes[0], &first, nil); err != nil || first.UriParams.Has("lr") {
		return r.Target, r.Routes
	}
	return first, append(slices.Clone(r.Routes[1:]), "<"+r.Target.String()+">")
}

// via returns our Via header. Its rport asks for answers along the same path (RFC 3581).
func (w Way) via(branch string) *sip.ViaHeader {
	v := &sip.ViaHeader{
		ProtocolName: "SIP", ProtocolVersion: "2.0", Transport: w.Transport, Host: Host(w.Own.Addr()), Port: int(w.Own.Port()),
	}
	v.Params.Add("branch", sip.RFC3261BranchMagicCookie+branch)
	v.Params.Add("rport", "")
	return v
}

// Aim sets the transport, destination and socket of a request.
func (w Way) Aim(req *sip.Request) {
	req.SetTransport(w.Transport)
	req.SetDestination(w.Peer.String())
	if w.Socket != nil {
		a := w.Socket.LocalAddr().(*net.UDPAddr)
		req.Laddr = sip.Addr{IP: a.IP, Port: a.Port, Zone: a.Zone}
	}
}

// Cancel makes the CANCEL of an INVITE of ours (RFC 3261 §9.1).
func Cancel(invite *sip.Request) *sip.Request {
	req := sip.NewRequest(sip.CANCEL, *invite.Recipient.Clone())
	for _, name := range []string{"Via", "Route", "Max-Forwards", "From", "To", "Call-ID"} {
		sip.CopyHeaders(name, invite, req)
	}
	req.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: sip.CANCEL})
	req.SetTransport(invite.Transport())
	req.SetDestination(invite.Destination())
	req.Laddr = invite.Laddr
	req.SetBody(nil)
	return req
}

// Routes returns the proxies of a Record-Route, the nearest first (RFC 3261 §12.1). The stack has already
// split header lines that name several.
func Routes(m sip.Message) (list []string) {
	for _, h := range m.GetHeaders("Record-Route") {
		list = append(list, h.Value())
	}
	if _, answer := m.(*sip.Response); answer {
		slices.Reverse(list)
	}
	return list
}

// OwnAddress returns our address as a peer sees it if there is no NAT between.
func OwnAddress(peer netip.Addr) netip.Addr {
	// Connecting a UDP socket sends nothing: it only makes the kernel choose a route.
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(peer, 9)))
	if err != nil {
		return netip.IPv4Unspecified()
	}
	defer func() { _ = c.Close() }()
	return c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap().WithZone("")
}
