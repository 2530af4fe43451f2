package telephone

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// session is what both sides agreed on.
type session struct {
	codec    codec.ID // the codec that we send
	pt       uint8
	inbound  []format // all formats that the peer may send
	event    uint8    // payload type of telephone-events
	hasEvent bool
	addr     netip.AddrPort
	rtcp     netip.AddrPort
	mux      bool     // RTCP shares the RTP port
	send     bool     // we send
	recv     bool     // the peer sends
	in, out  *crypto  // the peer's SRTP key and ours; nil without SRTP
	media    []string // the peer's media lines, each in refused form (port 0); empty before the first SDP
	index    int      // which of them is the speech

	video *videoSession // set if this is the session of the call's video, which has no codec
}

// clock returns the RTP clock of what we send, in Hz.
func (s *session) clock() int {
	if s.video != nil {
		return video.ClockRate
	}
	return s.codec.Clock()
}

// format returns the meaning of one of the peer's payload types.
func (s *session) format(pt uint8) (format, bool) {
	for _, f := range s.inbound {
		if f.pt == pt {
			return f, true
		}
	}
	switch {
	case s.hasEvent && pt == s.event:
		return format{pt: pt, event: true, clock: s.codec.Clock()}, true
	case s.codec != codec.None && pt == s.pt:
		return format{pt: pt, id: s.codec, clock: s.codec.Clock()}, true
	}
	return format{}, false
}

// prefer moves a codec to the front of each media line.
func (d description) prefer(id codec.ID) description {
	first := func(a audio) audio {
		a.formats = slices.Clone(a.formats)
		slices.SortStableFunc(a.formats, func(x, y format) int {
			switch {
			case x.id == id && y.id != id:
				return -1
			case x.id != id && y.id == id:
				return 1
			}
			return 0
		})
		return a
	}
	d.audio, d.more = first(d.audio), slices.Clone(d.more)
	for i, a := range d.more {
		d.more[i] = first(a)
	}
	return d
}

// agree picks the best media line that both sides support. It prefers SRTP if signalling runs over TLS, and
// otherwise takes only lines without it.
func agree(d description, codecs []codec.ID, tls bool) (session, error) {
	err := errNoAudio
	for _, secure := range []bool{tls, !tls} { // the preferred kind first
		for _, a := range append([]audio{d.audio}, d.more...) {
			if a.secure != secure {
				continue
			}
			s, e := a.agree(codecs, tls)
			if e == nil {
				s.media, s.index = d.media, a.index
				return s, nil
			}
			err = e
		}
	}
	return session{}, err
}

// agree picks the peer's first format that we support, with telephone-events on the same clock, and the
// peer's SRTP key (RFC 3264 §6.1). The peer may also send any other codec that both sides know (RFC 3264 §7).
func (a audio) agree(codecs []codec.ID, tls bool) (session, error) {
	s := a.session()
	for _, f := range a.formats {
		if f.event || slices.Contains(codecs, f.id) {
			s.inbound = append(s.inbound, f)
		}
	}
	i := slices.IndexFunc(s.inbound, func(f format) bool { return !f.event })
	if i < 0 {
		return s, errNoAudio
	}
	s.codec, s.pt = s.inbound[i].id, s.inbound[i].pt
	for _, f := range s.inbound {
		if f.event && (!s.hasEvent || f.clock == s.codec.Clock()) {
			s.event, s.hasEvent = f.pt, true
		}
	}
	if a.secure && !tls {
		return s, errPlainAudio
	}
	if a.secure {
		j := slices.IndexFunc(a.cryptos, func(c crypto) bool { return c.suite.known() })
		if j < 0 {
			return s, fmt.Errorf("%w: no SRTP suite", errNoAudio)
		}
		s.in = &a.cryptos[j]
	}
	return s, nil
}

// Our payload types in offers.
var offerPT = [...]struct {
	id codec.ID
	pt uint8
}{{codec.Opus, 96}, {codec.G722, 9}, {codec.PCMA, 8}, {codec.PCMU, 0}}

// Our payload types for telephone-events at 8 and 48 kHz.
const (
	eventPT   = 101
	eventPT48 = 102
)

// offerFormats lists the payload types of our next offer. A number keeps its meaning for the whole call (RFC
// 3264 §8.3.2). The codec in use comes first, so that it stays.
func offerFormats(codecs []codec.ID, current session) (list []format) {
	if current.codec != codec.None {
		list = append(list, format{pt: current.pt, id: current.codec, clock: current.codec.Clock()})
	}
	taken := func(pt uint8) bool {
		_, known := current.format(pt)
		return known || slices.ContainsFunc(list, func(o format) bool { return o.pt == pt })
	}
	add := func(f format) {
		sameFormat := func(o format) bool { return o.id == f.id && o.event == f.event && o.clock == f.clock }
		if slices.ContainsFunc(list, sameFormat) {
			return
		}
		for _, o := range current.inbound {
			if sameFormat(o) {
				list = append(list, o)
				return
			}
		}
		for taken(f.pt) && f.pt < 127 { // find a free number above those that we normally use
			f.pt = max(f.pt, eventPT48) + 1
		}
		list = append(list, f)
	}
	// Telephone-events are offered once for each RTP clock in use.
	has48kHz, has8kHz := false, false
	for _, id := range codecs {
		for _, o := range offerPT {
			if o.id == id {
				add(format{pt: o.pt, id: id, clock: id.Clock()})
				if id == codec.Opus {
					has48kHz = true
				} else {
					has8kHz = true
				}
			}
		}
	}
	if has8kHz {
		add(format{pt: eventPT, event: true, clock: 8000})
	}
	if has48kHz {
		add(format{pt: eventPT48, event: true, clock: 48000})
	}
	return list
}

// acceptOurTypes adds the payload types of our offer to what the peer may send. Its answer has its own
// numbers for what it wants to receive, but it sends with ours (RFC 3264 §5.1).
func (s *session) acceptOurTypes(ours []format) {
	theirs := s.inbound
	s.inbound = nil
	for _, f := range ours {
		if slices.ContainsFunc(theirs, func(o format) bool { return o.id == f.id && o.event == f.event }) {
			s.inbound = append(s.inbound, f)
		}
	}
	for _, f := range theirs {
		if _, known := s.format(f.pt); !known {
			s.inbound = append(s.inbound, f)
		}
	}
}

// origin identifies our session descriptions of one call. Only its version ever changes, even when another
// node continues the call (RFC 3264 §8).
type origin struct {
	ID      uint64     `json:"id"`
	Version uint64     `json:"version"`
	Addr    netip.Addr `json:"addr"`
}

// local is our side of a session description.
type local struct {
	addr   netip.AddrPort
	origin origin
	keys   []crypto
	video  *localVideo // nil: none
}

// unheld returns our side for an offer, which proposes both directions whatever was agreed before.
func (l local) unheld() local {
	if l.video != nil {
		line := *l.video
		line.send, line.recv = true, true
		l.video = &line
	}
	return l
}

// offer writes an offer of these codecs, with the media lines that the call already has.
func (l local) offer(codecs []codec.ID, current session) []byte {
	firstOffer := current.codec == codec.None
	current.mux = current.mux || firstOffer
	return l.unheld().write(offerFormats(codecs, current), l.keys, "sendrecv", current)
}

// answer writes our answer to an agreed description. It refuses all media lines but the speech and the video.
func (l local) answer(s session) []byte {
	list := []format{{pt: s.pt, id: s.codec, clock: s.codec.Clock()}}
	if f, ok := s.format(s.event); ok && s.hasEvent {
		list = append(list, f)
	}
	var keys []crypto
	if s.out != nil {
		keys = []crypto{*s.out}
	}
	return l.write(list, keys, direction(s.send, s.recv), s)
}

func (l local) write(formats []format, keys []crypto, dir string, s session) []byte {
	var b strings.Builder
	o := l.origin
	fmt.Fprintf(&b, "v=0\r\no=- %d %d IN %s %s\r\ns=-\r\nc=IN %s %s\r\nt=0 0\r\n", o.ID, o.Version, family(o.Addr), o.Addr, family(l.addr.Addr()), l.addr.Addr())
	for i, m := range s.media {
		switch {
		case i == s.index:
			l.speech(&b, formats, keys, dir, s.mux)
		case l.video != nil && i == l.video.index:
			l.video.write(&b)
		default:
			fmt.Fprintf(&b, "m=%s\r\n", m)
		}
	}
	if len(s.media) == 0 {
		l.speech(&b, formats, keys, dir, s.mux)
		if l.video != nil {
			l.video.write(&b)
		}
	}
	return []byte(b.String())
}

// speech writes the media line of the speech.
func (l local) speech(b *strings.Builder, formats []format, keys []crypto, dir string, mux bool) {
	proto := "RTP/AVP"
	if len(keys) > 0 {
		proto = "RTP/SAVP"
	}
	fmt.Fprintf(b, "m=audio %d %s", l.addr.Port(), proto)
	for _, f := range formats {
		fmt.Fprintf(b, " %d", f.pt)
	}
	b.WriteString("\r\n")
	for _, f := range formats {
		f.write(b)
	}
	for _, k := range keys {
		fmt.Fprintf(b, "a=crypto:%s\r\n", k)
	}
	fmt.Fprintf(b, "a=ptime:20\r\na=%s\r\n", dir)
	if mux {
		b.WriteString("a=rtcp-mux\r\n")
	}
}

func (f format) write(b *strings.Builder) {
	switch {
	case f.event:
		fmt.Fprintf(b, "a=rtpmap:%d telephone-event/%d\r\na=fmtp:%d 0-15\r\n", f.pt, f.clock, f.pt)
	case f.id == codec.Opus:
		fmt.Fprintf(b, "a=rtpmap:%d opus/48000/2\r\na=fmtp:%d useinbandfec=1;maxplaybackrate=16000;stereo=0\r\n", f.pt, f.pt)
	default:
		fmt.Fprintf(b, "a=rtpmap:%d %s/8000\r\n", f.pt, f.id)
	}
}

func family(a netip.Addr) string {
	if a.Is6() {
		return "IP6"
	}
	return "IP4"
}

func direction(send, recv bool) string {
	switch {
	case send && recv:
		return "sendrecv"
	case send:
		return "sendonly"
	case recv:
		return "recvonly"
	}
	return "inactive"
}
