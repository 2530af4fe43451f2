package telephone

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Limits of a session description: its length in bytes, its media lines, and the payload types of each line.
const (
	maxSDP     = 8192
	maxMedia   = 16
	maxFormats = 64
)

// Errors of session descriptions. A malformed one is answered with 400, an unacceptable one with 488.
var (
	errBadSDP     = errors.New("telephone: malformed session description")
	errNoAudio    = errors.New("telephone: no audio that both sides take")
	errPlainAudio = errors.New("telephone: SRTP over TLS only")
)

// format is one payload type of a session description.
type format struct {
	pt    uint8
	id    codec.ID // None for a telephone-event
	event bool
	clock int
}

// description is the part of a peer's SDP that we need.
type description struct {
	media []string // all media lines, with port 0 to refuse them in an answer: "image 0 udptl t38"
	audio          // the first line with speech over RTP
	more  []audio  // the others: many telephones offer the same speech with and without SRTP
	video []videoLine
}

// audio is one media line with speech over RTP.
type audio struct {
	endpoint
	formats []format
}

// endpoint is where and how a media line wants its RTP.
type endpoint struct {
	index   int            // its position among the media lines
	addr    netip.AddrPort // without an IP address if the peer gives none
	rtcp    netip.AddrPort
	mux     bool
	secure  bool // RTP/SAVP
	cryptos []crypto
	send    bool // the peer sends
	recv    bool // the peer wants to receive
}

// session returns our side of a session with the endpoint, still without formats and keys.
func (e endpoint) session() session {
	return session{addr: e.addr, rtcp: e.rtcp, mux: e.mux, send: e.recv, recv: e.send}
}

// section is a part of an SDP as written: the head, or a media line with its attributes.
type section struct {
	media      []string // fields of the m= line: kind, port, protocol, formats
	connection string   // value of the c= line
	bandwidths []string // values of the b= lines
	attributes []string // values of the a= lines
}

// parseSDP reads an offer or answer (RFC 4566, RFC 3264) as devices write them: only the parts that we need
// must be right. It keeps all media lines, so that the answer can refuse those that we don't use.
func parseSDP(b []byte) (d description, err error) {
	if len(b) > maxSDP {
		return d, fmt.Errorf("%w: %d bytes", errBadSDP, len(b))
	}
	head, list := sections(string(b))
	if len(list) == 0 || len(list) > maxMedia {
		return d, fmt.Errorf("%w: %d media lines", errBadSDP, len(list))
	}
	var lines []audio
	for i, m := range list {
		d.media = append(d.media, m.refused())
		if m.isMainVideo() {
			if v, err := m.video(head); err == nil { // a bad video line costs only the video
				v.index = i
				d.video = append(d.video, v)
			}
		}
		if !m.carries("audio") {
			continue
		}
		a, err := m.audio(head)
		if err != nil {
			return d, err
		}
		a.index = i
		lines = append(lines, a)
	}
	if len(lines) == 0 {
		return d, errNoAudio
	}
	d.audio, d.more = lines[0], lines[1:]
	return d, nil
}

// sections splits a description. It accepts any kind of line end, since devices use all of them.
func sections(text string) (head section, media []section) {
	current := &head
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\r", "\n"), "\n") {
		kind, value, _ := strings.Cut(line, "=")
		value = strings.TrimSpace(value)
		switch strings.TrimSpace(kind) {
		case "m":
			media = append(media, section{media: strings.Fields(value)})
			current = &media[len(media)-1]
		case "c":
			current.connection = value
		case "b":
			current.bandwidths = append(current.bandwidths, value)
		case "a":
			current.attributes = append(current.attributes, value)
		}
	}
	return head, media
}

// The first fields of an m= line, such as "audio 4000 RTP/AVP 8 0".
const (
	fieldKind     = 0
	fieldPort     = 1
	fieldProtocol = 2
)

// field returns one field of the m= line, or "" if the line is too short.
func (m section) field(i int) string {
	if i < len(m.media) {
		return m.media[i]
	}
	return ""
}

// formats returns the formats of the m= line.
func (m section) formats() []string {
	if len(m.media) < 4 {
		return nil
	}
	return m.media[3:min(len(m.media), 3+maxFormats)]
}

// refused returns the line with port 0, which is how an answer refuses it (RFC 3264 §6).
func (m section) refused() string {
	formats := cmp.Or(strings.Join(m.formats(), " "), "0")
	return fmt.Sprintf("%s 0 %s %s", m.field(fieldKind), m.field(fieldProtocol), formats)
}

// port returns the first port, or -1 if it is no number. "4000/2" means two ports from 4000 on.
func (m section) port() int {
	text, _, _ := strings.Cut(m.field(fieldPort), "/")
	n, err := strconv.Atoi(text)
	if err != nil {
		return -1
	}
	return n
}

// carries reports whether the line offers "audio" or "video" over RTP.
func (m section) carries(kind string) bool {
	switch strings.ToUpper(m.field(fieldProtocol)) {
	case "RTP/AVP", "RTP/SAVP", "RTP/AVPF", "RTP/SAVPF":
		return strings.EqualFold(m.field(fieldKind), kind) && m.port() != 0
	}
	return false
}

func (m section) audio(head section) (a audio, err error) {
	names := make(map[string]string)
	if a.endpoint, err = m.endpoint(head, names); err != nil {
		return a, err
	}
	for _, f := range m.formats() {
		if pt, err := strconv.ParseUint(f, 10, 7); err == nil {
			if known, ok := formatOf(uint8(pt), names[f]); ok {
				a.formats = append(a.formats, known)
			}
		}
	}
	return a, nil
}

// endpoint reads what all kinds of lines have. names collects the rtpmap lines by payload type.
func (m section) endpoint(head section, names map[string]string) (a endpoint, err error) {
	port := m.port()
	if port < 0 || port > 65535 {
		return a, fmt.Errorf("%w: port %q", errBadSDP, m.field(fieldPort))
	}
	connection := cmp.Or(m.connection, head.connection)
	host := connectionAddr(connection)
	a.addr = netip.AddrPortFrom(host, uint16(port))
	a.rtcp = netip.AddrPortFrom(host, uint16(port+1))
	a.secure = strings.Contains(strings.ToUpper(m.field(fieldProtocol)), "SAVP")
	a.send, a.recv = true, true
	for _, attribute := range head.attributes {
		a.direction(attribute)
	}
	for _, attribute := range m.attributes {
		a.direction(attribute)
		a.attribute(attribute, names)
	}
	if host.IsValid() && host.IsUnspecified() {
		a.recv = false // the old way to put a call on hold (RFC 3264 §8.4)
	}
	return a, nil
}

// connectionAddr reads "IN IP4 192.0.2.1/127". Some devices write a host name, which isn't resolved; the
// result is then invalid.
func connectionAddr(value string) netip.Addr {
	f := strings.Fields(value)
	if len(f) < 3 {
		return netip.Addr{}
	}
	host, _, _ := strings.Cut(f[2], "/")
	addr, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Addr{}
	}
	return addr.Unmap().WithZone("")
}

func (a *endpoint) direction(attribute string) {
	switch strings.ToLower(attribute) {
	case "sendrecv":
		a.send, a.recv = true, true
	case "sendonly":
		a.send, a.recv = true, false
	case "recvonly":
		a.send, a.recv = false, true
	case "inactive":
		a.send, a.recv = false, false
	}
}

// attribute reads one a= line. names collects the rtpmap lines by payload type.
func (a *endpoint) attribute(text string, names map[string]string) {
	key, value, _ := strings.Cut(text, ":")
	value = strings.TrimSpace(value)
	switch strings.ToLower(key) {
	case "rtpmap":
		if pt, name, ok := strings.Cut(value, " "); ok {
			names[pt] = strings.ToLower(strings.TrimSpace(name))
		}
	case "rtcp-mux":
		a.mux = true
	case "rtcp":
		port, _, _ := strings.Cut(value, " ")
		if n, err := strconv.ParseUint(port, 10, 16); err == nil && n > 0 {
			a.rtcp = netip.AddrPortFrom(a.addr.Addr(), uint16(n))
		}
	case "crypto":
		if c, ok := parseCrypto(value); ok && len(a.cryptos) < 8 {
			a.cryptos = append(a.cryptos, c)
		}
	}
}

// formatOf identifies a payload type: by its number (RFC 3551) or by its rtpmap. Some devices leave out the
// clock, or write G.722's sampling rate there.
func formatOf(pt uint8, name string) (format, bool) {
	if name == "" {
		name = map[uint8]string{0: "pcmu", 8: "pcma", 9: "g722"}[pt]
	}
	name, rest, _ := strings.Cut(name, "/")
	rate, _, _ := strings.Cut(rest, "/")
	f := format{pt: pt, clock: 8000}
	if n, err := strconv.Atoi(rate); err == nil {
		f.clock = n
	}
	switch {
	case name == "opus" && (f.clock == 48000 || rate == ""):
		f.id, f.clock = codec.Opus, 48000
	case name == "g722" && (f.clock == 8000 || f.clock == 16000):
		f.id, f.clock = codec.G722, 8000
	case name == "pcma" && f.clock == 8000:
		f.id = codec.PCMA
	case name == "pcmu" && f.clock == 8000:
		f.id = codec.PCMU
	case name == "telephone-event":
		f.event = true
	default:
		return f, false
	}
	return f, true
}

// sdpOf returns the session description of a message, or nil if it has none.
func sdpOf(m sip.Message) ([]byte, error) { return sipstack.Body(m, sipstack.SDP) }
