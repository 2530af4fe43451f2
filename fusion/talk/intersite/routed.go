package intersite

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A call joins two sites, so its datagrams are routed one by one. A site on the way can't read them. It reserves
// bandwidth for them, and notes on each datagram which coding fits its link.

// Routed is a datagram of a call between two sites of the tree.
type Routed struct {
	From, To fusion.Site
	Line     uint64 // identifies the sender's end of the call
	Opens    bool   // the other end hasn't answered yet; if no way leads there, the datagram comes back as NoWay
	NoWay    bool   // From is the site that wasn't reached, and Line the receiver's own
	Rung     Rung   // the best coding that all links so far have room for
	Body     []byte

	hops uint8
}

// Calls gets the routed datagrams for this site.
type Calls interface {
	// Hear returns false if the call isn't at this node. It must not block or keep the body.
	Hear(Routed) bool
}

const routedHeaderSize = 1 + 1 + 2 + 2 + 8 // kind, rung and hops, both sites, line

func (r Routed) encode() []byte {
	kind := byte(kindRouted)
	if r.NoWay {
		kind = kindNoWay
	} else if r.Opens {
		kind = kindOpens
	}
	b := append(make([]byte, 0, routedHeaderSize+len(r.Body)), kind, byte(r.Rung)<<hopsBits|r.hops)
	b = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(b, uint16(r.From)), uint16(r.To))
	return append(binary.BigEndian.AppendUint64(b, r.Line), r.Body...)
}

const (
	hopsBits      = 5
	maxRoutedHops = 1<<hopsBits - 1
)

func isRouted(d []byte) bool { return len(d) > 0 && d[0] >= kindRouted && d[0] <= kindNoWay }

func decodeRouted(d []byte) (r Routed, ok bool) {
	if !isRouted(d) || len(d) < routedHeaderSize {
		return r, false
	}
	return Routed{Opens: d[0] == kindOpens, NoWay: d[0] == kindNoWay, Rung: Rung(d[1] >> hopsBits),
		hops: d[1] & maxRoutedHops, From: fusion.Site(binary.BigEndian.Uint16(d[2:])),
		To: fusion.Site(binary.BigEndian.Uint16(d[4:])), Line: binary.BigEndian.Uint64(d[6:]),
		Body: d[routedHeaderSize:]}, true
}

// Reaches reports whether a live way is known to a member of the tree.
func (b *Bridge) Reaches(s fusion.Site) bool { return b.nextTo(s) != 0 }

// nextTo returns the neighbour that leads to a site, or 0.
func (b *Bridge) nextTo(s fusion.Site) fusion.Site {
	m := b.cfg.Map()
	if s == b.cfg.Self || !m.InTree(s) {
		return 0
	}
	return m.LiveWay(s, b.plan.Load().Live)
}

// Route sends a datagram on its way, and reports whether it has left this node.
func (b *Bridge) Route(r Routed) bool { return b.forward(r, b.cfg.Pass) }

// forward sends a datagram by our own link to the next site, or passes it to the other nodes if one of them has a
// better link. pass is nil if the datagram has come from another node, so that it isn't passed round for ever.
func (b *Bridge) forward(r Routed, pass func([]byte)) bool {
	next := b.nextTo(r.To)
	own, elsewhere := b.carrierTo(next)
	switch {
	case next == 0 || r.hops == maxRoutedHops:
		return false
	case elsewhere && pass != nil:
		pass(r.encode())
		return true
	case own == nil || elsewhere:
		return false
	}
	r.hops++
	return own.out.route(r, b.cfg.Now())
}

// carrierTo returns this node's best link to a neighbour, and whether another node has a better one.
func (b *Bridge) carrierTo(s fusion.Site) (own *session, elsewhere bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for l := range b.sessions {
		if l.site == s && l.answers.Load() && (own == nil || byTurn(l.info(), own.info()) < 0) {
			own = l
		}
	}
	isBetter := func(link linkInfo) bool { return link.Site == s && (own == nil || byTurn(link, own.info()) < 0) }
	for _, links := range b.nodeLinks {
		elsewhere = elsewhere || slices.ContainsFunc(links, isBetter)
	}
	return own, elsewhere
}

// handleRouted handles a neighbour's routed datagram.
func (l *session) handleRouted(d []byte, now time.Time) {
	b := l.bridge
	r, ok := decodeRouted(d)
	switch {
	case !ok:
		l.malformed.Add(1)
		return
	case !l.up || !l.inTree.Load() || !b.cfg.Map().InTree(r.From) || r.From == b.cfg.Self:
		l.refused.Add(1)
		return
	}
	l.heardAt = now
	switch {
	case r.To == b.cfg.Self:
		if b.cfg.Calls != nil && !b.cfg.Calls.Hear(r) && b.cfg.Pass != nil {
			b.cfg.Pass(d) // the call may be at another node
		}
	case b.nextTo(r.To) != l.site && b.Route(r): // Route has sent it on; it never goes back where it came from
	case r.Opens: // it can't go on, so tell the caller's site
		l.out.route(Routed{NoWay: true, From: r.To, To: r.From, Line: r.Line}, now)
	}
}

// Passed receives the routed datagrams that other nodes of this site send by Config.Pass.
type Passed struct{ bridge *Bridge }

// Passed returns the receiver for those datagrams.
func (b *Bridge) Passed() Passed { return Passed{b} }

// Up does nothing, since datagrams have no state.
func (Passed) Up(string) {}

// Down does nothing either.
func (Passed) Down(string) {}

// Hear takes a datagram if this node has its call, or the link for it.
func (p Passed) Hear(_ string, d []byte) {
	b := p.bridge
	switch r, ok := decodeRouted(d); {
	case ok && r.To != b.cfg.Self:
		b.forward(r, nil)
	case ok && b.cfg.Calls != nil:
		b.cfg.Calls.Hear(r)
	}
}
