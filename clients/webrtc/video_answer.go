package webrtc

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/video"
)

// newVideoSession makes a session for an offer, with one SSRC for each slot and another for its
// retransmissions (RTX).
func (s *Server) newVideoSession(o videoOffer, events VideoEvents) (*VideoSession, error) {
	x, err := s.newSession(o.withoutMedia(), noSpeechEvents{events})
	if err != nil {
		return nil, err
	}
	v := &VideoSession{session: x}
	x.video, x.ssrcs = v, make([]uint32, 0, maxVideoSSRCs)
	used := map[uint32]bool{0: true}
	uniqueRandom := func() (n uint32) { // a failure is left in err, and returned at the end
		for used[n] && err == nil {
			var b [4]byte
			_, err = io.ReadFull(s.cfg.Rand, b[:])
			n = be32(b[:])
		}
		used[n] = true
		return n
	}
	// A first sequence number is in the lower half, so that losing the first packet can't hide a rollover
	// (RFC 3711 §3.3.1).
	firstSeq := func() uint16 { return uint16(uniqueRandom()) & 0x7FFF }
	v.arrivals.localSSRC = uniqueRandom()
	for i, m := range o.media {
		switch medium := &o.video[i]; {
		case m.kind == "audio" && m.send:
			v.sound = soundStream{
				ssrc: uniqueRandom(), pt: m.pt, seq: firstSeq(), time: uniqueRandom(), at: s.cfg.Now(),
			}
		case m.kind == "audio" && m.receive:
			v.mic.pt = m.pt
		case m.send: // the server sends: a pane is a slot on which the client watches
			p := pane{
				ssrc: uniqueRandom(), rtxSSRC: uniqueRandom(), formats: medium.formats,
				transportSeqID: medium.ext[extTransportSeq],
			}
			p.highestSeq, p.rtxSeq = firstSeq(), firstSeq()
			p.lastTimestamp, p.lastTimestampAt = uniqueRandom(), s.cfg.Now()
			p.sentSeq = p.highestSeq
			v.panes = append(v.panes, p)
			// Payload type 0 means that the client didn't offer the codec.
			v.noH264 = medium.formats.of(video.H264).pt == 0 && medium.formats.of(video.VP8).pt != 0
		case m.receive:
			v.tracks = append(v.tracks, newTrack(m.mid, medium))
		}
	}
	return v, err
}

// withoutMedia is the offer without its m-lines: a video session has no slots for speech.
func (o *videoOffer) withoutMedia() offer {
	b := o.offer
	b.media = nil
	return b
}

// answerVideo writes the SDP answer. It accepts the payload types of all codecs that the client can show, so
// that any source can use any slot.
func (s *Server) answerVideo(v *VideoSession, o videoOffer) (string, error) {
	b, err := s.beginAnswer(o.media)
	if err != nil {
		return "", err
	}
	next, first := 0, true
	for i, m := range o.media {
		if !m.accepted {
			b.refuse(m)
			continue
		}
		medium := &o.video[i]
		if m.kind == "audio" {
			b.line("m=audio 9 UDP/TLS/RTP/SAVPF %d", m.pt)
			s.transportLines(b.line, v.session, m, first)
			b.sound(m, &v.sound)
			first = false
			continue
		}
		b.line("m=video 9 UDP/TLS/RTP/SAVPF%s", medium.formats.list())
		s.transportLines(b.line, v.session, m, first)
		first = false
		wanted := []string{extTransportSeq}
		if m.receive {
			wanted = []string{extTransportSeq, extMid, extRid, extRepairedRid}
		}
		for _, uri := range wanted {
			if n := medium.ext[uri]; n != 0 {
				b.line("a=extmap:%d %s", n, uri)
			}
		}
		b.formats(&medium.formats)
		if m.send {
			b.pane(&v.panes[next], next)
			next++
		}
		b.simulcast(medium.rids)
	}
	return b.String(), nil
}

// preferred is the order of the codecs in answers.
var preferred = [...]video.Codec{video.H264, video.VP8, video.H265}

func (f *formats) list() string {
	var b strings.Builder
	for _, c := range preferred {
		for _, pt := range []uint8{f[c].pt, f[c].rtxPT} {
			if pt != 0 {
				b.WriteString(" " + strconv.Itoa(int(pt)))
			}
		}
	}
	return b.String()
}

var codecNames = map[video.Codec]string{video.H264: "H264", video.VP8: "VP8", video.H265: "H265"}

func (b *answerText) formats(f *formats) {
	for _, c := range preferred {
		x := &f[c]
		if x.pt == 0 {
			continue
		}
		b.line("a=rtpmap:%d %s/90000", x.pt, codecNames[c])
		if x.fmtp != "" {
			b.line("a=fmtp:%d %s", x.pt, x.fmtp)
		}
		for _, fb := range x.feedback {
			switch fb {
			case "transport-cc", "nack", "nack pli", "ccm fir":
				b.line("a=rtcp-fb:%d %s", x.pt, fb)
			}
		}
		if x.rtxPT != 0 {
			b.line("a=rtpmap:%d rtx/90000", x.rtxPT)
			b.line("a=fmtp:%d apt=%d", x.rtxPT, x.pt)
		}
	}
}

func (b *answerText) pane(p *pane, index int) {
	b.line("a=msid:pane%d pane%d", index, index)
	hasRTX := p.formats.hasRTX()
	if hasRTX {
		b.line("a=ssrc-group:FID %d %d", p.ssrc, p.rtxSSRC)
	}
	b.line("a=ssrc:%d cname:guantong", p.ssrc) // Chromium takes the first one for the pictures
	if hasRTX {
		b.line("a=ssrc:%d cname:guantong", p.rtxSSRC)
	}
}

func (f *formats) hasRTX() bool {
	return slices.ContainsFunc(f[:], func(x format) bool { return x.rtxPT != 0 })
}

func (b *answerText) simulcast(rids []string) {
	for _, rid := range rids {
		b.line("a=rid:%s recv", rid)
	}
	if len(rids) > 0 {
		b.line("a=simulcast:recv %s", strings.Join(rids, ";"))
	}
}
