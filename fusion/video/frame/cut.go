package frame

import "github.com/guantong-net/guantong/fusion/video"

// cut splits a payload into pieces that fit every path. Most cameras send packets for an MTU of 1500, but a
// viewer may be behind a tunnel.
func (f *Fitter) cut(payload []byte, send func(b []byte, last bool)) {
	if len(payload) <= packetSize {
		send(payload, true)
		return
	}
	switch f.codec {
	case video.H264:
		f.cutH264(payload, send)
	case video.H265:
		f.cutH265(payload, send)
	case video.VP8:
		cutVP8(payload, send)
	}
}

// cutH264 splits a NAL unit into fragments, or a fragment into smaller ones (RFC 6184 §5.8).
func (f *Fitter) cutH264(p []byte, send func([]byte, bool)) {
	switch f.kind(p) {
	case h264STAPA:
		f.cutAggregate(p, send)
	case h264FUA:
		sendFragments(p[:1], p[1], p[2:], send)
	default:
		head := []byte{(p[0] & h264OtherBits) | h264FUA}
		unitType := p[0] & h264TypeMask
		sendFragments(head, fuStart|fuEnd|unitType, p[1:], send)
	}
}

// cutH265 does the same for H.265 (RFC 7798 §4.4.3).
func (f *Fitter) cutH265(p []byte, send func([]byte, bool)) {
	switch f.kind(p) {
	case h265AP:
		f.cutAggregate(p, send)
	case h265FU:
		sendFragments(p[:2], p[2], p[3:], send)
	default:
		head := []byte{(p[0] & h265OtherBits) | (h265FU << 1), p[1]}
		unitType := (p[0] >> 1) & h265TypeMask
		sendFragments(head, fuStart|fuEnd|unitType, p[2:], send)
	}
}

// cutAggregate sends the units of an aggregate one by one.
func (f *Fitter) cutAggregate(p []byte, send func([]byte, bool)) {
	var units [][]byte
	f.units(p, func(u []byte) { units = append(units, u) })
	for i, u := range units {
		f.cut(u, func(b []byte, last bool) { send(b, last && i == len(units)-1) })
	}
}

// sendFragments sends a body in pieces of about equal size, each with head and fuHeader in front. Only the
// first piece keeps fuHeader's start bit, and only the last its end bit.
func sendFragments(head []byte, fuHeader byte, body []byte, send func([]byte, bool)) {
	maxBody := packetSize - len(head) - 1
	n := (len(body) + maxBody - 1) / maxBody
	for i := range n {
		m := fuHeader
		if i > 0 {
			m &^= fuStart
		}
		if i < n-1 {
			m &^= fuEnd
		}
		piece := body[i*len(body)/n : (i+1)*len(body)/n]
		b := make([]byte, 0, len(head)+1+len(piece))
		b = append(append(append(b, head...), m), piece...)
		send(b, i == n-1)
	}
}

// cutVP8 repeats the payload descriptor (RFC 7741 §4.2). In all pieces but the first, it says that no
// partition begins there.
func cutVP8(p []byte, send func([]byte, bool)) {
	head := vp8DescriptorSize(p)
	body, maxBody := p[head:], packetSize-head
	n := (len(body) + maxBody - 1) / maxBody
	for i := range n {
		b := append(append(make([]byte, 0, packetSize), p[:head]...), body[i*len(body)/n:(i+1)*len(body)/n]...)
		if i > 0 {
			b[0] &^= vp8Start
		}
		send(b, i == n-1)
	}
}

func vp8DescriptorSize(p []byte) int {
	head := 1
	if p[0]&vp8Extended == 0 || len(p) < 3 {
		return head
	}
	ext := p[1]
	head++
	if ext&vp8HasPictureID != 0 {
		head += 1 + int(p[2]>>7) // the ID has two octets if its top bit is set
	}
	if ext&vp8HasTL0Index != 0 {
		head++
	}
	if ext&vp8HasTIDOrKeyIndex != 0 {
		head++
	}
	return head
}
