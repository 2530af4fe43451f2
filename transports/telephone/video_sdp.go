package telephone

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Profiles of H.264 (profile_idc). A decoder for one of these three also decodes those with lower numbers.
const (
	baselineProfile = 66
	mainProfile     = 77
	highProfile     = 100
)

// h264Format is one H.264 payload type of a session description (RFC 6184 §8.1).
type h264Format struct {
	pt           uint8
	profileLevel [3]byte // profile, constraint flags, level
	fragments    bool    // packetization-mode 1: a unit may be cut into several packets
	largerFrames bool    // max-fs allows larger pictures than the level does
	pli, fir     bool    // key frames may be requested by these RTCP messages (RFC 4585, RFC 5104)
	sets         [][]byte
}

// ourH264 returns the formats of our first offer, all at level 4.0. Most cameras send the High profile, and old
// terminals know only Baseline without fragments.
func ourH264() []h264Format {
	high, baseline := [3]byte{highProfile, 0, 40}, [3]byte{baselineProfile, 0xe0, 40}
	return []h264Format{
		{pt: 112, profileLevel: high, fragments: true, pli: true, fir: true},
		{pt: 113, profileLevel: baseline, fragments: true, pli: true, fir: true},
		{pt: 114, profileLevel: baseline, pli: true, fir: true},
	}
}

// decodes reports whether the format covers the profile and level of a sequence parameter set.
func (f h264Format) decodes(sps []byte) bool {
	if len(sps) < 4 {
		return true
	}
	profile, level := sps[1], sps[3]
	return profile <= f.profileLevel[0] && (level <= f.profileLevel[2] || f.largerFrames)
}

// videoLine is one media line with video over RTP.
type videoLine struct {
	endpoint
	protocol string
	formats  []h264Format
	bps      uint64 // the most that the peer wants to get; 0: it doesn't say
}

// isMainVideo reports whether the line offers a camera's video over RTP. Slides have a line of their own (RFC 4796).
func (m section) isMainVideo() bool {
	isSlides := func(a string) bool { return strings.HasPrefix(a, "content:") && !strings.Contains(a, "main") }
	return m.carries("video") && !slices.ContainsFunc(m.attributes, isSlides)
}

func (m section) video(head section) (v videoLine, err error) {
	names := make(map[string]string)
	if v.endpoint, err = m.endpoint(head, names); err != nil {
		return v, err
	}
	v.protocol, v.bps = strings.ToUpper(m.field(fieldProtocol)), cmp.Or(m.bitRate(), head.bitRate())
	for _, text := range m.formats() {
		pt, err := strconv.ParseUint(text, 10, 7)
		if name, _, _ := strings.Cut(names[text], "/"); err != nil || name != "h264" {
			continue
		}
		if f, ok := m.h264(uint8(pt)); ok {
			v.formats = append(v.formats, f)
		}
	}
	return v, nil
}

// bitRate returns the section's limit in bit/s (RFC 4566 §5.8, RFC 3890), or 0.
func (m section) bitRate() (bps uint64) {
	for _, b := range m.bandwidths {
		kind, value, _ := strings.Cut(b, ":")
		n, _ := strconv.ParseUint(strings.TrimSpace(value), 10, 32) // 0 if it is no number
		switch strings.ToUpper(kind) {
		case "TIAS":
			return n
		case "AS", "CT":
			bps = 1000 * n
		}
	}
	return bps
}

// h264 reads a payload type's attributes. ok is false if its packets are interleaved, or its profile is an extension.
func (m section) h264(pt uint8) (f h264Format, ok bool) {
	f = h264Format{pt: pt, profileLevel: [3]byte{baselineProfile, 0, 10}} // the RFC's default
	interleaved := false
	for _, attribute := range m.attributes {
		key, rest, _ := strings.Cut(attribute, ":")
		about, value, _ := strings.Cut(strings.TrimSpace(rest), " ")
		if about != "*" && about != strconv.Itoa(int(pt)) {
			continue
		}
		switch strings.ToLower(key) {
		case "rtcp-fb":
			message := strings.Join(strings.Fields(strings.ToLower(value)), " ")
			f.pli, f.fir = f.pli || message == "nack pli", f.fir || message == "ccm fir"
		case "fmtp":
			for parameter := range strings.SplitSeq(value, ";") {
				name, value, _ := strings.Cut(parameter, "=")
				name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
				interleaved = interleaved || (name == "packetization-mode" && value == "2")
				f.readParameter(name, value)
			}
		}
	}
	return f, !interleaved && slices.Contains([]byte{baselineProfile, mainProfile, highProfile}, f.profileLevel[0])
}

func (f *h264Format) readParameter(name, value string) {
	switch name {
	case "packetization-mode":
		f.fragments = value == "1"
	case "max-fs":
		f.largerFrames = true
	case "profile-level-id":
		if b, err := hex.DecodeString(value); err == nil && len(b) == len(f.profileLevel) {
			f.profileLevel = [3]byte(b)
		}
	case "sprop-parameter-sets":
		for text := range strings.SplitSeq(value, ",") {
			if set, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "=")); err == nil {
				f.sets = append(f.sets, set)
			}
		}
	}
}

// chooseVideo picks the video line to use, or says why there is none. Video must be encrypted if the sound is, and
// its keys may come only over TLS.
func chooseVideo(lines []videoLine, soundIsSecure, tls bool) (videoLine, switchboard.VideoState) {
	why := switchboard.VideoRefused
	for _, v := range lines {
		switch {
		case len(v.formats) == 0:
		case v.secure && tls && len(v.cryptos) > 0, !v.secure && !soundIsSecure:
			return v, switchboard.VideoWaiting
		default:
			why = switchboard.VideoInsecure
		}
	}
	return videoLine{}, why
}

// best returns the format in which most sources can be sent as they are.
func (v videoLine) best() h264Format {
	rank := func(f h264Format) int {
		if f.fragments {
			return 1<<8 + int(f.profileLevel[0])
		}
		return int(f.profileLevel[0])
	}
	return slices.MaxFunc(v.formats, func(a, b h264Format) int { return cmp.Compare(rank(a), rank(b)) })
}

// localVideo is the video line of a session description of ours.
type localVideo struct {
	index      int // its position among the media lines
	port       uint16
	protocol   string
	formats    []h264Format
	keys       []crypto
	send, recv bool
	mux        bool
}

func (v *localVideo) write(b *strings.Builder) {
	fmt.Fprintf(b, "m=video %d %s", v.port, v.protocol)
	for _, f := range v.formats {
		fmt.Fprintf(b, " %d", f.pt)
	}
	fmt.Fprintf(b, "\r\nb=AS:%d\r\n", askedVideoRate/1000)
	for _, f := range v.formats {
		f.write(b)
	}
	for _, k := range v.keys {
		fmt.Fprintf(b, "a=crypto:%s\r\n", k)
	}
	fmt.Fprintf(b, "a=%s\r\n", direction(v.send, v.recv))
	if v.mux {
		b.WriteString("a=rtcp-mux\r\n")
	}
}

func (f h264Format) write(b *strings.Builder) {
	fmt.Fprintf(b, "a=rtpmap:%d H264/90000\r\na=fmtp:%d profile-level-id=%x", f.pt, f.pt, f.profileLevel)
	if f.fragments {
		b.WriteString(";packetization-mode=1")
	}
	b.WriteString("\r\n")
	if f.pli {
		fmt.Fprintf(b, "a=rtcp-fb:%d nack pli\r\n", f.pt)
	}
	if f.fir {
		fmt.Fprintf(b, "a=rtcp-fb:%d ccm fir\r\n", f.pt)
	}
}
