package tcpcl

import (
	"errors"
	"net"
	"slices"
	"time"

	"github.com/guantong-net/guantong/transports"
)

// The reasons why a peer can't be used. The console translates these texts.
var (
	errSilent    = errors.New("the bundle node doesn't answer")
	errClosed    = errors.New("the bundle node closes the connection: does it know this site")
	errVersion   = errors.New("the bundle node speaks another version of TCPCL")
	errNoTLS     = errors.New("the bundle node has no TLS, and isn't listed as one without")
	errTLS       = errors.New("TLS with the bundle node fails")
	errWrongNode = errors.New("the bundle node isn't the one that is listed")
	errNotTCPCL  = errors.New("what answers isn't a TCPCL node")
)

var reasons = []error{errSilent, errClosed, errVersion, errNoTLS, errTLS, errWrongNode, errNotTCPCL}

const unknownBars = -1 // see transports.GatewayState.Bars

// shortReason returns the text for the console, without the details that only the log needs.
func shortReason(err error) string {
	if i := slices.IndexFunc(reasons, func(known error) bool { return errors.Is(err, known) }); i >= 0 {
		return reasons[i].Error()
	}
	return err.Error()
}

// refusedByTLS reports whether the other end has refused our certificate. With TLS 1.3 we learn that only
// after the handshake.
func refusedByTLS(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// condition is a peer's last fault, or nil, and since when the peer has been failing or working.
type condition struct {
	err   error
	since time.Time
}

// setCondition records why a peer can't be used, or nil if it can. Only changes are logged.
func (b *Bearer) setCondition(p *Peer, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	was := b.conditions[p]
	if err != nil && b.linked(p) {
		return // the fault belongs to somebody else at the peer's address
	}
	since := was.since
	if since.IsZero() || (err == nil) != (was.err == nil) {
		since = b.cfg.Now()
	}
	b.conditions[p] = condition{err, since}
	if err != nil && (was.err == nil || shortReason(was.err) != shortReason(err)) {
		b.cfg.Log.Warn("a TCPCL peer is of no use", "peer", p.Name, "address", p.Address, "error", err)
	}
}

// linked reports whether there is a session with a peer. The caller holds b.mu.
func (b *Bearer) linked(p *Peer) bool {
	return b.links[linkKey{neighbour: p.Neighbour()}] != nil || b.links[linkKey{neighbour: p.Neighbour(), outgoing: true}] != nil
}

// Peers returns the state of the peers, which the console shows as gateways. If another node of this site
// dials them, that node reports them.
func (b *Bearer) Peers() (list []transports.GatewayState) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range b.cfg.Peers {
		c := b.conditions[p]
		st := transports.GatewayState{Name: p.Name, Kind: "dtn", Device: p.Node.String(), Port: "tcp " + p.Address,
			Since: c.since, Bars: unknownBars, Up: b.linked(p)}
		if p.Address == "" && len(p.From) > 0 {
			st.Port = "tcp " + p.From[0].String()
		}
		if c.err != nil && !st.Up {
			st.Fault, st.Why = transports.FaultRefused, shortReason(c.err)
			if errors.Is(c.err, errSilent) {
				st.Fault = transports.FaultNoAnswer
			}
		}
		if !st.Up && c.err == nil && !b.cfg.Dials() {
			st.Kind = "" // leaves it to the node that dials
		}
		list = append(list, st)
	}
	return list
}
