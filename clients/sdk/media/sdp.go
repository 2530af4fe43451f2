package media

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/pion/sdp/v3"
)

const (
	answerMax     = 64 << 10
	maxCandidates = 32
)

// answer has the parts of the server's SDP that a client needs.
type answer struct {
	ufrag, pwd, fingerprint string
	candidates              []netip.AddrPort
	slots                   map[uint32]int // slots by SSRC
	rtxSlots                map[uint32]int // slots by the SSRC of their retransmissions (RTX)
}

// offer writes the same offer as a console: the microphone with slot 0, and the other slots.
func (c *Conn) offer() string {
	var b strings.Builder
	mids := make([]string, c.cfg.Slots)
	for i := range mids {
		mids[i] = strconv.Itoa(i)
	}
	fmt.Fprintf(&b, "v=0\r\no=- %d 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\na=group:BUNDLE %s\r\n", c.ssrc>>1, strings.Join(mids, " "))
	for i := range mids {
		fmt.Fprintf(&b, "m=audio 9 UDP/TLS/RTP/SAVPF %d\r\nc=IN IP4 0.0.0.0\r\na=mid:%d\r\na=rtcp-mux\r\na=rtcp-rsize\r\n",
			opusPayloadType, i)
		c.transportLines(&b)
		fmt.Fprintf(&b, "a=rtpmap:%d opus/48000/2\r\na=fmtp:%d minptime=10;useinbandfec=1\r\n", opusPayloadType, opusPayloadType)
		if i > 0 {
			b.WriteString("a=recvonly\r\n")
			continue
		}
		fmt.Fprintf(&b, "a=sendrecv\r\na=msid:mic mic\r\na=ssrc:%d cname:media\r\n", c.ssrc)
	}
	return b.String()
}

// transportLines writes the ICE and DTLS lines that every m-line needs.
func (c *Conn) transportLines(b *strings.Builder) {
	sum := fmt.Sprintf("% X", sha256.Sum256(c.cert.Certificate[0]))
	fmt.Fprintf(b, "a=ice-ufrag:%s\r\na=ice-pwd:%s\r\na=setup:active\r\na=fingerprint:sha-256 %s\r\n", c.ufrag, "notusedbyanicelitepeer00", strings.ReplaceAll(sum, " ", ":"))
}

// parseAnswer reads the server's answer.
func parseAnswer(text string) (answer, error) {
	a := answer{slots: make(map[uint32]int), rtxSlots: make(map[uint32]int)}
	if len(text) > answerMax {
		return a, fmt.Errorf("longer than %d bytes", answerMax)
	}
	var d sdp.SessionDescription
	if err := d.UnmarshalString(text); err != nil {
		return a, err
	}
	slots := 0
	for _, m := range d.MediaDescriptions {
		if m.MediaName.Port.Value == 0 { // a rejected m-line
			continue
		}
		a.readTransport(m)
		if a.readSSRCs(m, slots) {
			slots++
		}
	}
	if a.ufrag == "" || a.pwd == "" || a.fingerprint == "" || len(a.candidates) == 0 {
		return a, errors.New("no ICE credentials, fingerprint or candidates")
	}
	return a, nil
}

// readSSRCs reads the SSRCs of an m-line's slot: the first is for packets, the second for retransmissions.
// It reports whether there was one.
func (a *answer) readSSRCs(m *sdp.MediaDescription, slot int) bool {
	found := false
	for _, attr := range m.Attributes {
		ssrc, _, _ := strings.Cut(attr.Value, " ")
		n, err := strconv.ParseUint(ssrc, 10, 32)
		if attr.Key != "ssrc" || err != nil {
			continue
		}
		if _, known := a.slots[uint32(n)]; known {
			continue
		}
		if found {
			a.rtxSlots[uint32(n)] = slot
		} else {
			a.slots[uint32(n)] = slot
		}
		found = true
	}
	return found
}

// readTransport reads the transport attributes of an m-line.
func (a *answer) readTransport(m *sdp.MediaDescription) {
	for _, attr := range m.Attributes {
		switch attr.Key {
		case "ice-ufrag":
			a.ufrag = attr.Value
		case "ice-pwd":
			a.pwd = attr.Value
		case "fingerprint":
			if hash, sum, _ := strings.Cut(attr.Value, " "); hash == "sha-256" {
				a.fingerprint = strings.ReplaceAll(sum, ":", "")
			}
		case "candidate":
			if c, ok := parseCandidate(attr.Value); ok && len(a.candidates) < maxCandidates {
				a.candidates = append(a.candidates, c)
			}
		}
	}
}

// parseCandidate reads a UDP host candidate (RFC 8839 §5.1).
func parseCandidate(s string) (netip.AddrPort, bool) {
	f := strings.Fields(s) // foundation, component, transport, priority, address, port, "typ", type
	if len(f) < 8 || f[1] != "1" || !strings.EqualFold(f[2], "udp") {
		return netip.AddrPort{}, false
	}
	ip, err := netip.ParseAddr(f[4])
	port, err2 := strconv.ParseUint(f[5], 10, 16)
	return netip.AddrPortFrom(ip, uint16(port)), err == nil && err2 == nil && port > 0
}
