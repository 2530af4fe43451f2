package webrtc

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pion/sdp/v3"

	"github.com/guantong-net/guantong/fusion/video"
)

const (
	videoOfferMax = 160 << 10 // Chromium writes up to 5 KiB for each m-line
	videoMediaMax = 24
	maxFormats    = 64
)

// Header extensions that are used if the client offers them.
const (
	extSendTime     = "http://www.webrtc.org/experiments/rtp-hdrext/abs-send-time"
	extTransportSeq = "http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01"
	extMid          = "urn:ietf:params:rtp-hdrext:sdes:mid"
	extRid          = "urn:ietf:params:rtp-hdrext:sdes:rtp-stream-id"
	extRepairedRid  = "urn:ietf:params:rtp-hdrext:sdes:repaired-rtp-stream-id"
)

// format says how one codec uses an m-line.
type format struct {
	pt       uint8    // payload type; 0: the codec isn't used
	rtxPT    uint8    // for retransmissions (RFC 4588); 0: none
	fmtp     string   // as offered
	feedback []string // as offered
}

// formats has the format of each codec, by video.Codec.
type formats [video.VP8 + 1]format

// of gives the format of a codec. A codec that wasn't agreed on has no payload type; other sites may even use
// one that isn't known here.
func (f *formats) of(c video.Codec) format {
	if int(c) >= len(f) {
		return format{}
	}
	return f[c]
}

// videoMedium is one m-line for pictures and how it is answered.
type videoMedium struct {
	formats formats
	ext     map[string]uint8 // IDs of header extensions, by URI
	rids    []string         // simulcast layers, the smallest first
	ssrc    uint32           // as the client announces it; 0: not announced
	rtxSSRC uint32
}

// videoOffer is an offer with the details of its m-lines for pictures.
type videoOffer struct {
	offer
	video []videoMedium // one for each m-line in offer.media
}

// parseVideoOffer reads a client's offer for pictures. M-lines that receive get a slot each, those that send
// are tracks, in their order. Others are refused with port 0.
func parseVideoOffer(q VideoOffer) (videoOffer, error) {
	var o videoOffer
	if len(q.SDP) > videoOfferMax {
		return o, fmt.Errorf("longer than %d bytes", videoOfferMax)
	}
	var d sdp.SessionDescription
	if err := d.UnmarshalString(q.SDP); err != nil {
		return o, err
	}
	if len(d.MediaDescriptions) == 0 || len(d.MediaDescriptions) > videoMediaMax {
		return o, fmt.Errorf("%d m-lines; 1 to %d are taken", len(d.MediaDescriptions), videoMediaMax)
	}
	if err := o.readTransport(&d); err != nil {
		return o, err
	}
	allowance := videoAllowance{
		screens: min(q.Screens, MaxScreens), tracks: min(q.Tracks, MaxTracks), sound: q.Screens > 0,
		microphone: q.Microphone, preferVP8: q.preferVP8,
	}
	mids := make(map[string]bool)
	for _, m := range d.MediaDescriptions {
		om, v, err := decideVideoLine(m, &allowance)
		if err != nil {
			return o, err
		}
		if mids[om.mid] {
			return o, fmt.Errorf("two m-lines with mid %q", om.mid)
		}
		mids[om.mid] = true
		o.media, o.video = append(o.media, om), append(o.video, v)
	}
	if !slices.ContainsFunc(o.media, func(m offeredMedia) bool { return m.accepted && m.kind == "video" }) {
		return o, errors.New("no H.264, VP8 or H.265 over UDP/TLS/RTP/SAVPF that could be sent or received")
	}
	return o, nil
}

// videoAllowance says what a client may still get.
type videoAllowance struct {
	screens, tracks   int  // slots on which it watches, and tracks that it sends
	sound, microphone bool // it may hear a source's sound, and send its own
	preferVP8         bool // rather than H.264
}

// decideVideoLine decides about one m-line, and deducts what it grants from the allowance. An m-line
// that can't be used is no error: it is returned without accepted set.
func decideVideoLine(m *sdp.MediaDescription, allowance *videoAllowance) (offeredMedia, videoMedium, error) {
	om, err := parseMLine(m)
	if err != nil {
		return om, videoMedium{}, err
	}
	_, mux := m.Attribute("rtcp-mux")
	switch {
	case !mux || !slices.Equal(m.MediaName.Protos, []string{"UDP", "TLS", "RTP", "SAVPF"}):
		return om, videoMedium{}, nil
	case om.kind == "audio":
		return soundLine(m, om, allowance), videoMedium{}, nil
	case om.kind != "video":
		return om, videoMedium{}, nil
	}
	theySend, theyReceive := direction(m)
	v := videoMedium{ext: extensions(m)}
	switch {
	case theyReceive && allowance.screens > 0:
		v.formats = readFormats(m, rankForViewer)
		if !v.formats.any() {
			return om, v, nil
		}
		allowance.screens--
		om.send = true // this server sends
	case theySend && allowance.tracks > 0:
		v.formats = readFormats(m, rankForSender).best(allowance.preferVP8)
		if !v.formats.any() {
			return om, v, nil
		}
		allowance.tracks--
		om.receive = true
		v.rids = simulcast(m)
		v.ssrc, v.rtxSSRC = announcedSSRCs(m)
	}
	om.accepted = om.send || om.receive
	return om, v, nil
}

func (f *formats) any() bool {
	return slices.ContainsFunc(f[:], func(x format) bool { return x.pt != 0 })
}

// best keeps only the codec that a client should send: H.264, which players and other platforms can show,
// too, unless VP8 is needed.
func (f formats) best(vp8 bool) (one formats) {
	order := []video.Codec{video.H264, video.VP8, video.H265}
	if vp8 {
		order[0], order[1] = video.VP8, video.H264
	}
	for _, c := range order {
		if f[c].pt != 0 {
			one[c] = f[c]
			return one
		}
	}
	return one
}

// H.264 profiles, as the beginning of a profile-level-id.
const (
	profileBaseline            = "42"
	profileConstrainedBaseline = "42e0"
	profileMain                = "4d"
	profileHigh                = "64"
	profileHigh444             = "f4"
)

// rankForViewer prefers high H.264 profiles, since their decoders can show all lower ones. The exception
// is High 4:4:4, which ranks last, like an unknown profile. The highest rank wins.
func rankForViewer(fmtp string) int {
	return map[string]int{profileBaseline: 1, profileMain: 2, profileHigh444: 0, profileHigh: 4}[profileOf(fmtp)[:2]]
}

// rankForSender prefers low H.264 profiles, which every viewer can show.
func rankForSender(fmtp string) int {
	if p := profileOf(fmtp); p[:4] == profileConstrainedBaseline {
		return 5
	}
	return map[string]int{profileBaseline: 4, profileMain: 3, profileHigh: 2}[profileOf(fmtp)[:2]]
}

// profileOf gives the profile-level-id, or the default of RFC 6184 §8.1.
func profileOf(fmtp string) string {
	if p := strings.ToLower(parameter(fmtp, "profile-level-id")); len(p) == 6 {
		return p
	}
	return "42000a"
}

func parameter(fmtp, name string) string {
	for part := range strings.SplitSeq(fmtp, ";") {
		if k, v, _ := strings.Cut(strings.TrimSpace(part), "="); strings.EqualFold(k, name) {
			return v
		}
	}
	return ""
}

// offeredFormat is a payload type as an m-line describes it.
type offeredFormat struct {
	name, fmtp string
	feedback   []string
}

// readFormats finds the best payload type for each codec, and the one for its repeated packets.
func readFormats(m *sdp.MediaDescription, rank func(fmtp string) int) formats {
	offered := make(map[uint8]*offeredFormat)
	lookup := func(value string) (*offeredFormat, string) {
		pt, rest, _ := strings.Cut(value, " ")
		n, err := strconv.ParseUint(pt, 10, 8)
		if err != nil || !usablePayloadType(n) || len(offered) >= maxFormats {
			return &offeredFormat{}, rest // not stored, so the attribute is ignored
		}
		if offered[uint8(n)] == nil {
			offered[uint8(n)] = &offeredFormat{}
		}
		return offered[uint8(n)], rest
	}
	for _, a := range m.Attributes {
		f, rest := lookup(a.Value)
		switch a.Key {
		case "rtpmap":
			f.name = strings.ToLower(strings.TrimSpace(rest))
		case "fmtp":
			f.fmtp = rest
		case "rtcp-fb":
			f.feedback = append(f.feedback, rest)
		}
	}
	return chooseFormats(offered, rank)
}

// chooseFormats picks the payload type with the highest rank for each codec, and the RTX type that refers to
// it (apt).
func chooseFormats(offered map[uint8]*offeredFormat, rank func(string) int) (out formats) {
	const noCodec = video.Codec(0)
	best := [len(out)]int{}      // the highest score so far, by codec
	for pt := range uint8(128) { // in order, so that the same offer always has the same answer
		f := offered[pt]
		if f == nil {
			continue
		}
		c, score := noCodec, 1
		switch f.name {
		case "h264/90000":
			if parameter(f.fmtp, "packetization-mode") == "1" {
				c, score = video.H264, 1+rank(f.fmtp)
			}
		case "h265/90000":
			c = video.H265
		case "vp8/90000":
			c = video.VP8
		}
		if c != noCodec && score > best[c] {
			best[c], out[c] = score, format{pt: pt, fmtp: f.fmtp, feedback: f.feedback}
		}
	}
	for pt, f := range offered {
		if f.name != "rtx/90000" {
			continue
		}
		for c := range out {
			if out[c].pt != 0 && parameter(f.fmtp, "apt") == strconv.Itoa(int(out[c].pt)) {
				out[c].rtxPT = pt
			}
		}
	}
	return out
}

// extensions reads the numbers of header extensions (RFC 8285 §5) that fit the one-octet form.
func extensions(m *sdp.MediaDescription) map[string]uint8 {
	ext := make(map[string]uint8)
	for _, a := range m.Attributes {
		if a.Key != "extmap" {
			continue
		}
		id, uri, _ := strings.Cut(a.Value, " ")
		id, _, _ = strings.Cut(id, "/")
		uri, _, _ = strings.Cut(uri, " ")
		if n, err := strconv.ParseUint(id, 10, 8); err == nil && n >= 1 && n <= maxExtensionID {
			switch uri {
			case extSendTime, extTransportSeq, extMid, extRid, extRepairedRid:
				ext[uri] = uint8(n)
			}
		}
	}
	return ext
}

// simulcast reads the layers that the client would send (RFC 8853 §5.1): the first alternative of each.
// "send q;h,m;~f" gives q, h and f; the tilde marks a paused layer.
func simulcast(m *sdp.MediaDescription) (rids []string) {
	value, ok := m.Attribute("simulcast")
	if !ok {
		return nil
	}
	words := strings.Fields(value)
	for i := 0; i+1 < len(words); i += 2 {
		if words[i] != "send" {
			continue
		}
		for rid := range strings.SplitSeq(words[i+1], ";") {
			rid, _, _ = strings.Cut(strings.TrimPrefix(rid, "~"), ",")
			if rid != "" && len(rid) <= 16 && len(rids) < video.MaxLayers && !slices.Contains(rids, rid) {
				rids = append(rids, rid)
			}
		}
	}
	return rids
}

// announcedSSRCs reads the SSRC that the client names, and the one for repeated packets (RFC 5576 §4).
func announcedSSRCs(m *sdp.MediaDescription) (ssrc, rtxSSRC uint32) {
	number := func(s string) uint32 {
		n, _ := strconv.ParseUint(s, 10, 32)
		return uint32(n)
	}
	for _, a := range m.Attributes {
		switch words := strings.Fields(a.Value); {
		case a.Key == "ssrc-group" && len(words) == 3 && words[0] == "FID":
			return number(words[1]), number(words[2])
		case a.Key == "ssrc" && len(words) > 0 && ssrc == 0:
			ssrc = number(words[0])
		}
	}
	return ssrc, 0
}
