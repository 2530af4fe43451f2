package telephone

import (
	"net/netip"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// toGateway sends further requests of a trunk's call to the next machine on its route, if that belongs to the
// trunk: a load balancer takes only the first request. Another port of the same machine is ignored, since it
// may not be reachable through a NAT.
func (d *dialog) toGateway() {
	next := d.target
	if len(d.routes) > 0 {
		next = sip.Uri{} // the parser keeps the old port if the text has none
		if _, err := sip.ParseAddressValue(d.routes[0], &next, nil); err != nil {
			return
		}
	}
	host, err := netip.ParseAddr(strings.Trim(next.Host, "[]"))
	if err != nil || d.trunk == nil || d.transport != "UDP" {
		return
	}
	if host.Unmap() == d.dest.Addr() || !d.trunk.owns(host) {
		return
	}
	port := next.Port
	if port <= 0 || port > 65535 {
		port = sip.DefaultUdpPort
	}
	d.dest = netip.AddrPortFrom(host.Unmap(), uint16(port))
}

// refreshed takes the far end's new address from its answer to a re-INVITE or UPDATE (RFC 3261 §12.2.1.2).
func (d *dialog) refreshed(res *sip.Response) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if c := res.Contact(); c != nil {
		d.target = *c.Address.Clone()
	}
}

// maxForks limits how many telephones that answered late are remembered for one call. Any more are hung up
// again with each repetition of their answers.
const maxForks = 10

// fork returns the dialog that a further 200 to our INVITE belongs to. That is d if the 200 is a repetition.
// A proxy may ring several telephones (RFC 3261 §13.2.2.4); a second one that answers gets a new dialog, and
// hangUp tells the caller to end that dialog.
func (d *dialog) fork(res *sip.Response) (answered *dialog, hangUp bool) {
	tag, _ := res.To().Params.Get("tag")
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case tag == d.remoteTag:
		return d, false
	case d.remoteTag == "": // the first 200 is still being processed; ignore this one, since it will be repeated
		return nil, false
	case d.forks[tag] != nil:
		return d.forks[tag], false
	}
	other := &dialog{
		callID: d.callID, localTag: d.localTag, local: d.local, remote: d.remote, target: d.target, transport: d.transport,
		dest: d.dest, contact: d.contact, trunk: d.trunk, localSeq: d.localSeq, credentials: d.credentials,
	}
	other.confirm(res)
	if d.forks == nil {
		d.forks = make(map[string]*dialog)
	}
	if len(d.forks) < maxForks {
		d.forks[tag] = other
	}
	return other, true
}
