package gb28181

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// Payload types (GB/T 28181-2022 §C.2.3 and RFC 3551).
const (
	payloadPCMA = 8
	payloadPS   = 96
	payloadH264 = 98
	payloadH265 = 100
)

// description holds the parts of an SDP that we need (RFC 4566, with the lines y=, f= and u= of GB/T 28181).
type description struct {
	session      string // Play, Playback, Download, Talk
	user         ID
	addr         netip.Addr
	port         uint16
	media        string // video, audio
	tcp          bool
	setup        string         // for TCP: active, passive
	formats      map[int]string // rtpmap by payload type, in upper case, such as PS/90000
	payloads     []int
	direction    string // sendonly, recvonly, sendrecv
	ssrc         uint32 // from the y= line, at least 1; 0: none
	speed        int    // of a download; 0: not given
	secondStream string // attribute that requests the smaller stream
	from, to     time.Time
}

var errBadSDP = errors.New("the SDP cannot be used")

const maxSDP = 8192

// parseSDP reads a description. It accepts the standard's own lines in any order, and any kind of line end.
func parseSDP(text string) (d description, err error) {
	if len(text) > maxSDP {
		return d, errBadSDP
	}
	d.formats = make(map[int]string)
	for line := range strings.Lines(text) {
		kind, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		if !ok {
			continue
		}
		if err := d.parseLine(kind, strings.TrimSpace(value)); err != nil {
			return d, err
		}
	}
	if len(d.payloads) == 0 || !d.addr.IsValid() {
		return d, fmt.Errorf("%w: no media, or no address", errBadSDP)
	}
	return d, nil
}

func (d *description) parseLine(kind, value string) error {
	fields := strings.Fields(value)
	switch kind {
	case "s":
		d.session = value
	case "u":
		id, _, _ := strings.Cut(value, ":")
		d.user = ID(id)
	case "c":
		if len(fields) < 3 {
			return fmt.Errorf("%w: c=%s", errBadSDP, value)
		}
		host, _, _ := strings.Cut(fields[2], "/")
		var err error
		if d.addr, err = netip.ParseAddr(host); err != nil {
			return fmt.Errorf("%w: %w", errBadSDP, err)
		}
		d.addr = d.addr.Unmap()
	case "t":
		if len(fields) == 2 {
			d.from, d.to = parseUnixTime(fields[0]), parseUnixTime(fields[1])
		}
	case "m":
		if d.media == "" { // only the first m= line counts
			return d.parseMediaLine(fields)
		}
	case "a":
		d.parseAttribute(value)
	case "y":
		n, err := strconv.ParseUint(value, 10, 32)
		if err == nil {
			d.ssrc = uint32(n)
		}
	}
	return nil
}

func parseUnixTime(s string) time.Time {
	if n, err := strconv.ParseInt(s, 10, 64); err == nil && n > 0 {
		return time.Unix(n, 0)
	}
	return time.Time{}
}

// parseMediaLine reads the fields of an m= line, such as "video 30000 RTP/AVP 96 98".
func (d *description) parseMediaLine(fields []string) error {
	if len(fields) < 4 || (fields[0] != "video" && fields[0] != "audio") {
		return fmt.Errorf("%w: %q", errBadSDP, fields)
	}
	port, err := strconv.ParseUint(fields[1], 10, 16)
	if err != nil {
		return fmt.Errorf("%w: port %q", errBadSDP, fields[1])
	}
	d.media, d.port, d.tcp = fields[0], uint16(port), strings.HasPrefix(fields[2], "TCP")
	const firstPayload, maxPayloads = 3, 32
	for _, f := range fields[firstPayload:min(len(fields), firstPayload+maxPayloads)] {
		if n, err := strconv.Atoi(f); err == nil && n >= 0 && n < 128 {
			d.payloads = append(d.payloads, n)
		}
	}
	return nil
}

func (d *description) parseAttribute(value string) {
	name, rest, _ := strings.Cut(value, ":")
	switch name {
	case "setup":
		d.setup = strings.TrimSpace(rest)
	case "sendonly", "recvonly", "sendrecv":
		d.direction = name
	case "downloadspeed":
		d.speed, _ = strconv.Atoi(strings.TrimSpace(rest))
	case "rtpmap":
		number, format, _ := strings.Cut(strings.TrimSpace(rest), " ")
		if n, err := strconv.Atoi(number); err == nil && len(d.formats) < 32 {
			d.formats[n] = strings.ToUpper(strings.TrimSpace(format))
		}
	}
}

// write returns a description as text.
func (d description) write(owner ID) string {
	var b strings.Builder
	family := "IP4"
	if d.addr.Is6() {
		family = "IP6"
	}
	seconds := func(t time.Time) int64 {
		if t.IsZero() {
			return 0
		}
		return t.Unix()
	}
	fmt.Fprintf(&b, "v=0\r\no=%s 0 0 IN %s %s\r\ns=%s\r\n", owner, family, d.addr, d.session)
	if d.user != "" {
		fmt.Fprintf(&b, "u=%s:0\r\n", d.user)
	}
	transport := "RTP/AVP"
	if d.tcp {
		transport = "TCP/RTP/AVP"
	}
	fmt.Fprintf(&b, "c=IN %s %s\r\nt=%d %d\r\nm=%s %d %s", family, d.addr, seconds(d.from), seconds(d.to), d.media, d.port, transport)
	for _, p := range d.payloads {
		fmt.Fprintf(&b, " %d", p)
	}
	b.WriteString("\r\n")
	for _, p := range d.payloads {
		if f := d.formats[p]; f != "" {
			fmt.Fprintf(&b, "a=rtpmap:%d %s\r\n", p, f)
		}
	}
	if d.tcp {
		fmt.Fprintf(&b, "a=setup:%s\r\na=connection:new\r\n", d.setup)
	}
	if d.speed > 0 {
		fmt.Fprintf(&b, "a=downloadspeed:%d\r\n", d.speed)
	}
	if d.secondStream != "" {
		fmt.Fprintf(&b, "a=%s\r\n", d.secondStream)
	}
	fmt.Fprintf(&b, "a=%s\r\ny=%010d\r\n", d.direction, d.ssrc)
	if d.media == "audio" {
		b.WriteString("f=v/////a/1/8/1\r\n") // G.711, 64 kbit/s, 8 kHz
	}
	return b.String()
}

// picturesOffer lists the formats that we accept. The program stream comes first, since devices send it
// whatever they answer.
func picturesOffer() ([]int, map[int]string) {
	return []int{payloadPS, payloadH264, payloadH265}, map[int]string{payloadPS: "PS/90000", payloadH264: "H264/90000", payloadH265: "H265/90000"}
}
