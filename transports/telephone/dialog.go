package telephone

import (
	"net/netip"
	"strings"
	"sync"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// dialog is the state of a SIP dialog (RFC 3261 §12). Requests go to the address that the first one came from
// or went to, since only that way leads through a NAT. A trunk's call is an exception: it may go on at a
// machine behind the trunk's load balancer (toGateway).
type dialog struct {
	callID, localTag, remoteTag string
	local, remote               party
	target                      sip.Uri
	routes                      []string // values of the Route headers
	transport                   string
	dest                        netip.AddrPort
	contact                     string // user part of our Contact
	trunk                       *trunk // the trunk that carries the call, or nil

	mu        sync.Mutex // also guards dest once there is a call
	localSeq  uint32
	remoteSeq uint32
	over      bool

	forks       map[string]*dialog // dialogs with other telephones that answered our call too, by their tags
	credentials []sip.Header       // credentials of our last INVITE
	// Session description of a provisional answer; some gateways don't repeat it in the final one.
	earlySDP []byte
}

// party is one end as From and To show it.
type party struct {
	name string
	uri  sip.Uri
}

// uasDialog makes the called side's dialog from an INVITE (RFC 3261 §12.1.1).
func (s *Server) uasDialog(req *sip.Request) *dialog {
	d := &dialog{
		callID: req.CallID().Value(), localTag: sipstack.Tag(), remoteSeq: req.CSeq().SeqNo, localSeq: 1,
		local:     party{req.To().DisplayName, *req.To().Address.Clone()},
		remote:    party{req.From().DisplayName, *req.From().Address.Clone()},
		transport: sip.NetworkToUpper(req.Transport()), dest: hopOf(req), contact: req.Recipient.User,
	}
	d.remoteTag, _ = req.From().Params.Get("tag")
	d.target = d.remote.uri
	if c := req.Contact(); c != nil {
		d.target = *c.Address.Clone()
	}
	d.routes = sipstack.Routes(req)
	return d
}

// confirm completes the dialog from the answer to our INVITE (RFC 3261 §12.1.2).
func (d *dialog) confirm(res *sip.Response) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.remoteTag, _ = res.To().Params.Get("tag")
	if c := res.Contact(); c != nil {
		d.target = *c.Address.Clone()
	}
	d.routes = sipstack.Routes(res)
	d.toGateway()
}

// hop returns the address that requests go to.
func (d *dialog) hop() netip.AddrPort {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.dest
}

// move sends further requests to another address, and makes the guard treat that one as known instead. The
// guard limits the rate of messages, more strictly for unknown addresses.
func (d *dialog) move(to netip.AddrPort, g *sipstack.Guard) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.over {
		g.Hold(to)
		g.Release(d.dest)
		d.dest = to
	}
}

// follow sends further requests the way that a newer dialog with the same telephone uses.
func (d *dialog) follow(newer *dialog) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.transport, d.dest, d.target = newer.transport, newer.dest, newer.target
}

// end releases the call's source at the guard.
func (d *dialog) end(g *sipstack.Guard) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.over {
		d.over = true
		g.Release(d.dest)
	}
}

// acceptSeq records the CSeq of a peer's request, and reports false if it isn't higher than the last one (RFC
// 3261 §12.2.2).
func (d *dialog) acceptSeq(req *sip.Request) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := req.CSeq().SeqNo
	if n <= d.remoteSeq {
		return false
	}
	d.remoteSeq = n
	if c := req.Contact(); c != nil && (req.Method == sip.INVITE || req.Method == sip.UPDATE) {
		d.target = *c.Address.Clone()
	}
	return true
}

// nextCSeq is inDialog's ackOf for every request but an ACK: those get the dialog's next CSeq.
const nextCSeq = 0

// inDialog makes a request inside the dialog (RFC 3261 §12.2.1.1). ackOf is the CSeq of the INVITE that an
// ACK belongs to.
func (s *Server) inDialog(d *dialog, method sip.RequestMethod, ackOf uint32) *sip.Request {
	d.mu.Lock()
	defer d.mu.Unlock()
	seq := ackOf
	if method != sip.ACK {
		d.localSeq++
		seq = d.localSeq
	}
	req := sipstack.Request{
		Way: s.way(d.transport, d.dest), Method: method, Target: d.target, Branch: sipstack.Tag(), Routes: d.routes,
		CallID: d.callID, Seq: seq, User: d.contact,
		From: sipstack.Party{Name: d.local.name, URI: d.local.uri, Tag: d.localTag},
		To:   sipstack.Party{Name: d.remote.name, URI: d.remote.uri, Tag: d.remoteTag},
	}.Build()
	if method == sip.ACK {
		for _, h := range d.credentials {
			req.AppendHeader(h)
		}
	}
	return req
}

// dialogKey identifies a dialog by its Call-ID and our tag.
func dialogKey(callID, localTag string) string { return callID + "\x00" + localTag }

// hasToken reports whether a header such as Supported, Allow or Require lists a token.
func hasToken(m interface{ GetHeaders(string) []sip.Header }, name, token string) bool {
	for _, h := range m.GetHeaders(name) {
		for t := range strings.SplitSeq(h.Value(), ",") {
			if strings.EqualFold(strings.TrimSpace(t), token) {
				return true
			}
		}
	}
	return false
}
