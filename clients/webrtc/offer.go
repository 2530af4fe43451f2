package webrtc

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/pion/sdp/v3"
)

const (
	offerMax       = 64 << 10
	mediaMax       = 2 * maxSlots
	maxMidLength   = 64
	maxExtensionID = 14 // in the one-octet form of header extensions (RFC 8285 §4.2)
)

// offer has what is needed of a page's SDP.
type offer struct {
	ufrag, hash    string
	fingerprint    []byte
	passive        bool // the client is the DTLS server, so this side starts
	media          []offeredMedia
	hasUplink      bool // an m-line has the microphone
	uplinkPT       uint8
	ptime          int   // length of packets in ms, both ways
	levelExtension uint8 // ID of the header extension with the microphone's level; 0: none
}

// offeredMedia is one m-line and how it is answered.
type offeredMedia struct {
	kind     string
	mid      string
	formats  []string
	pt       uint8
	accepted bool
	send     bool // the server sends: it gets a slot
	receive  bool // the client sends: it is the microphone
}

// parseOffer reads a page's offer (RFC 8829) and decides about each m-line. The first one that sends is the
// microphone; those that receive get a slot each. Others are refused with port 0.
func parseOffer(text string, slots int) (offer, error) {
	o := offer{ptime: defaultPtime}
	if len(text) > offerMax {
		return o, fmt.Errorf("longer than %d bytes", offerMax)
	}
	var d sdp.SessionDescription
	if err := d.UnmarshalString(text); err != nil {
		return o, err
	}
	if len(d.MediaDescriptions) == 0 || len(d.MediaDescriptions) > mediaMax {
		return o, fmt.Errorf("%d m-lines; 1 to %d are taken", len(d.MediaDescriptions), mediaMax)
	}
	if err := o.readTransport(&d); err != nil {
		return o, err
	}
	if o.passive {
		return o, errors.New("a=setup must be actpass or active: for speech this end is the DTLS server")
	}
	mids := make(map[string]bool, len(d.MediaDescriptions))
	for _, m := range d.MediaDescriptions {
		om, err := o.decideMLine(m, &slots)
		if err != nil {
			return o, err
		}
		if mids[om.mid] {
			return o, fmt.Errorf("two m-lines with mid %q", om.mid)
		}
		mids[om.mid] = true
		o.media = append(o.media, om)
	}
	if !o.hasUplink && o.slots() == 0 {
		return o, errors.New("no Opus audio over UDP/TLS/RTP/SAVPF that could be sent or received")
	}
	return o, nil
}

// readTransport reads what a bundle has once: ICE, fingerprint, role. It may be in the session part or in the
// first m-line.
func (o *offer) readTransport(d *sdp.SessionDescription) error {
	get := func(key string) string {
		if v, ok := d.MediaDescriptions[0].Attribute(key); ok {
			return v
		}
		v, _ := d.Attribute(key)
		return v
	}
	// A substring would keep the whole SDP in memory.
	o.ufrag = strings.Clone(get("ice-ufrag"))
	if n, p := len(o.ufrag), len(get("ice-pwd")); n < 4 || n > 256 || p < 22 || p > 256 { // RFC 8839 §5.4
		return errors.New("no usable a=ice-ufrag and a=ice-pwd")
	}
	switch get("setup") {
	case "actpass", "active":
	case "passive": // FFmpeg
		o.passive = true
	default:
		return errors.New("a=setup must be actpass, active or passive")
	}
	hash, value, ok := strings.Cut(get("fingerprint"), " ")
	sum, err := hex.DecodeString(strings.ReplaceAll(strings.TrimSpace(value), ":", ""))
	want := map[string]int{"sha-256": 32, "sha-384": 48, "sha-512": 64}[strings.ToLower(hash)]
	if !ok || err != nil || want == 0 || len(sum) != want {
		return errors.New("no usable a=fingerprint (sha-256, sha-384, sha-512)")
	}
	o.hash, o.fingerprint = strings.Clone(strings.ToLower(hash)), sum
	return nil
}

// parseMLine reads what every m-line must have.
func parseMLine(m *sdp.MediaDescription) (offeredMedia, error) {
	mid, _ := m.Attribute("mid")
	om := offeredMedia{kind: m.MediaName.Media, mid: mid, formats: m.MediaName.Formats}
	if mid == "" || len(mid) > maxMidLength || strings.ContainsAny(mid, " \t") {
		return om, errors.New("an m-line without a usable a=mid")
	}
	if len(om.formats) == 0 {
		return om, errors.New("an m-line without formats")
	}
	return om, nil
}

func (o *offer) decideMLine(m *sdp.MediaDescription, slots *int) (offeredMedia, error) {
	om, err := parseMLine(m)
	if err != nil {
		return om, err
	}
	pt, ok := opusType(m)
	_, mux := m.Attribute("rtcp-mux")
	if !ok || om.kind != "audio" || !mux || strings.Join(m.MediaName.Protos, "/") != "UDP/TLS/RTP/SAVPF" {
		return om, nil
	}
	om.pt = pt
	theySend, theyReceive := direction(m)
	if theySend && !o.hasUplink {
		om.receive = true
		o.hasUplink, o.uplinkPT = true, pt
		o.levelExtension = audioLevel(m)
	}
	if theyReceive && *slots > 0 {
		om.send = true
		*slots--
	}
	om.accepted = om.send || om.receive
	// Chromium writes a=ptime:20 itself, so a client's wish comes as a second line.
	for _, a := range m.Attributes {
		if a.Key == "ptime" {
			asked, _ := strconv.Atoi(strings.TrimSpace(a.Value)) // 0 if unreadable, which gives the default
			o.ptime = max(o.ptime, packetTime(asked))
		}
	}
	return om, nil
}

const levelURI = "urn:ietf:params:rtp-hdrext:ssrc-audio-level" // RFC 6464

// audioLevel finds the header extension for the microphone's level (RFC 8285 §6).
func audioLevel(m *sdp.MediaDescription) uint8 {
	for _, a := range m.Attributes {
		if a.Key != "extmap" {
			continue
		}
		id, rest, _ := strings.Cut(a.Value, " ")
		uri, _, _ := strings.Cut(rest, " ")
		n, err := strconv.ParseUint(id, 10, 8) // an ID with a direction, such as "1/recvonly", fails and is skipped
		if uri == levelURI && err == nil && n >= 1 && n <= maxExtensionID {
			return uint8(n)
		}
	}
	return 0
}

// direction tells what the page would do on an m-line; the default is sendrecv (RFC 8866 §6.7).
func direction(m *sdp.MediaDescription) (send, receive bool) {
	for _, a := range m.Attributes {
		switch a.Key {
		case "sendrecv":
			return true, true
		case "sendonly":
			return true, false
		case "recvonly":
			return false, true
		case "inactive":
			return false, false
		}
	}
	return true, true
}

// opusType finds the payload type of Opus (RFC 7587 §7).
func opusType(m *sdp.MediaDescription) (uint8, bool) {
	for _, a := range m.Attributes {
		if a.Key != "rtpmap" {
			continue
		}
		pt, name, ok := strings.Cut(a.Value, " ")
		n, err := strconv.ParseUint(pt, 10, 8)
		if !ok || err != nil || !strings.EqualFold(strings.TrimSpace(name), "opus/48000/2") {
			continue
		}
		if usablePayloadType(n) {
			return uint8(n), true
		}
	}
	return 0, false
}

// usablePayloadType leaves out the static types below 35, and 64 to 95, which look like RTCP (RFC 5761 §4).
func usablePayloadType(n uint64) bool { return (n >= 35 && n <= 63) || (n >= 96 && n <= 127) }

// slots counts the m-lines on which the server sends.
func (o *offer) slots() int {
	n := 0
	for _, m := range o.media {
		if m.send {
			n++
		}
	}
	return n
}

// newSlots makes the slots, with random SSRCs, first sequence numbers and timestamps (RFC 3550 §5.1).
func newSlots(random io.Reader, o offer, now time.Time) ([]slot, error) {
	slots := make([]slot, 0, o.slots())
	used := map[uint32]bool{0: true}
	for _, m := range o.media {
		if !m.send {
			continue
		}
		var b [10]byte
		ssrc := uint32(0)
		for used[ssrc] {
			if _, err := io.ReadFull(random, b[:]); err != nil {
				return nil, err
			}
			ssrc = be32(b[:])
		}
		used[ssrc] = true
		ts := be32(b[4:])
		// The first number is in the lower half, so that losing the first packet can't hide a rollover (RFC
		// 3711 §3.3.1).
		high := binary.BigEndian.Uint16(b[8:]) & 0x7FFF
		slots = append(slots, slot{ssrc: ssrc, pt: m.pt, highestSeq: high, highestTS: ts, anchor: now, anchorTS: ts})
	}
	return slots, nil
}
