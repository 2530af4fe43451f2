package webrtc

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"
)

// answer writes the SDP answer (RFC 8829 §5.3): ICE-lite, all candidates at once, DTLS server, one SSRC for
// each slot. It is written by hand and not by sdp.Marshal, since it is a fixed text with a few values.
func (s *Server) answer(x *Session) (string, error) {
	b, err := s.beginAnswer(x.offer.media)
	if err != nil {
		return "", err
	}
	next, first := 0, true
	for _, m := range x.offer.media {
		if !m.accepted {
			b.refuse(m)
			continue
		}
		s.answerMedia(b.line, x, m, first)
		first = false
		if m.send {
			slotLines(b.line, &x.slots[next], next)
			next++
		}
	}
	return b.String(), nil
}

// answerText is an answer that is being written.
type answerText struct{ strings.Builder }

func (b *answerText) line(format string, args ...any) {
	fmt.Fprintf(b, format, args...)
	b.WriteString("\r\n")
}

// beginAnswer writes everything before the first m-line.
func (s *Server) beginAnswer(media []offeredMedia) (*answerText, error) {
	id, err := randomNumber(s.cfg.Rand)
	if err != nil {
		return nil, err
	}
	b := new(answerText)
	b.line("v=0")
	b.line("o=- %d 2 IN IP4 127.0.0.1", id)
	b.line("s=-")
	b.line("t=0 0")
	b.line("a=ice-lite")
	b.line("a=group:BUNDLE%s", bundled(media))
	b.line("a=msid-semantic: WMS *")
	return b, nil
}

// refuse rejects an m-line.
func (b *answerText) refuse(m offeredMedia) {
	b.line("m=%s 0 UDP/TLS/RTP/SAVPF %s", m.kind, strings.Join(m.formats, " "))
	b.line("c=IN IP4 0.0.0.0")
	b.line("a=mid:%s", m.mid)
	b.line("a=inactive")
}

func bundled(media []offeredMedia) string {
	var b strings.Builder
	for _, m := range media {
		if m.accepted {
			b.WriteString(" " + m.mid)
		}
	}
	return b.String()
}

func (s *Server) answerMedia(line func(string, ...any), x *Session, m offeredMedia, first bool) {
	line("m=audio 9 UDP/TLS/RTP/SAVPF %d", m.pt)
	s.transportLines(line, x, m, first)
	line("a=rtpmap:%d opus/48000/2", m.pt)
	rate := "" // the browser's own choice
	if f := formatOf(x.offer.ptime); f.Limit {
		// A client on a thin link sends at a constant rate, so that others of its kind can take its packets unchanged.
		rate = fmt.Sprintf(";maxaveragebitrate=%d;cbr=1", f.Bitrate)
	}
	line("a=fmtp:%d minptime=10;useinbandfec=1;usedtx=1%s", m.pt, rate)
	line("a=ptime:%d", x.offer.ptime)
	if m.receive && x.offer.levelExtension != 0 {
		line("a=extmap:%d %s", x.offer.levelExtension, levelURI)
	}
}

// transportLines writes the lines that every accepted m-line has.
func (s *Server) transportLines(line func(string, ...any), x *Session, m offeredMedia, first bool) {
	line("c=IN IP4 0.0.0.0")
	line("a=rtcp:9 IN IP4 0.0.0.0")
	line("a=ice-ufrag:%s", x.ufrag)
	line("a=ice-pwd:%s", []byte(x.pwd)) // its String method writes something else
	line("a=fingerprint:sha-256 %s", s.fingerprint)
	setup := "passive" // the opposite of the client's
	if x.offer.passive {
		setup = "active"
	}
	line("a=setup:%s", setup)
	line("a=mid:%s", m.mid)
	var mode string
	switch {
	case m.send && m.receive:
		mode = "sendrecv"
	case m.send:
		mode = "sendonly"
	case m.receive:
		mode = "recvonly"
	}
	line("a=%s", mode)
	line("a=rtcp-mux")
	line("a=rtcp-rsize")
	if !first { // the bundle's first m-line counts for all (RFC 9143 §7.1.3)
		return
	}
	for _, c := range s.candidates(x.reachedAt) {
		line("a=candidate:%s", c)
	}
	line("a=end-of-candidates")
}

func slotLines(line func(string, ...any), t *slot, index int) {
	line("a=msid:slot%d slot%d", index, index)
	line("a=ssrc:%d cname:guantong", t.ssrc)
	line("a=ssrc:%d msid:slot%d slot%d", t.ssrc, index, index)
}

func randomNumber(random io.Reader) (uint32, error) {
	var b [4]byte
	_, err := io.ReadFull(random, b[:])
	return be32(b[:]) >> 1, err
}

// hostList caches the machine's addresses: reading them for each offer would cost more than the answer.
type hostList struct {
	mu     sync.Mutex
	readAt time.Time
	addrs  []netip.Addr
}

const hostListTTL = 5 * time.Second

func (h *hostList) get(now time.Time) []netip.Addr {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.addrs != nil && now.Sub(h.readAt) < hostListTTL {
		return h.addrs
	}
	list, err := net.InterfaceAddrs()
	if err != nil {
		return h.addrs
	}
	h.readAt, h.addrs = now, h.addrs[:0:0] // no capacity: callers may still read the old list
	for _, a := range list {
		n, ok := a.(*net.IPNet)
		if !ok {
			continue
		}
		ip, ok := netip.AddrFromSlice(n.IP)
		if ip = ip.Unmap(); ok && !ip.IsLinkLocalUnicast() && !ip.IsMulticast() {
			h.addrs = append(h.addrs, ip)
		}
	}
	sort.SliceStable(h.addrs, func(i, j int) bool { return rank(h.addrs[i]) < rank(h.addrs[j]) })
	return h.addrs
}

// rank orders addresses: IPv6 before IPv4 (RFC 8421), loopback last.
func rank(a netip.Addr) int {
	switch {
	case a.IsLoopback() && a.Is4():
		return 2
	case a.IsLoopback():
		return 3
	case a.Is4():
		return 1
	}
	return 0
}

// candidates lists the addresses of this server, the best first (RFC 8839 §5.1). FFmpeg tries only the first
// one, so that is the one by which the client has already reached us, or one of the same family.
func (s *Server) candidates(reachedAt netip.Addr) []string {
	list := slices.Clone(s.reachable())
	if reachedAt = reachedAt.Unmap(); reachedAt.IsValid() {
		distance := func(a netip.AddrPort) int {
			switch {
			// A loopback address may only mean a proxy on this machine.
			case a.Addr() == reachedAt && !reachedAt.IsLoopback():
				return 0
			case a.Addr().Is4() == reachedAt.Is4():
				return 1
			}
			return 2
		}
		slices.SortStableFunc(list, func(a, b netip.AddrPort) int { return distance(a) - distance(b) })
	}
	var out []string
	for i, a := range list {
		const hostPreference = 126
		priority := hostPreference<<24 | (65535-i)<<8 | 255 // RFC 8445 §5.1.2.1
		out = append(out, fmt.Sprintf("%d 1 udp %d %s %d typ host", i+1, priority, a.Addr(), a.Port()))
	}
	return out
}

// Addresses lists the addresses that browsers are told.
func (s *Server) Addresses() []netip.AddrPort { return s.reachable() }

func (s *Server) reachable() []netip.AddrPort {
	local := s.sock.Local
	var out []netip.AddrPort
	for _, a := range s.cfg.Announce {
		if a.Port() == 0 {
			a = netip.AddrPortFrom(a.Addr(), local.Port())
		}
		out = append(out, a)
	}
	if len(out) > 0 {
		return out
	}
	if bound := local.Addr().Unmap(); !bound.IsUnspecified() {
		return []netip.AddrPort{netip.AddrPortFrom(bound, local.Port())}
	}
	only4 := local.Addr().Is4()
	for _, a := range s.hosts.get(s.cfg.Now()) {
		if !only4 || a.Is4() {
			out = append(out, netip.AddrPortFrom(a, local.Port()))
		}
	}
	return out
}
