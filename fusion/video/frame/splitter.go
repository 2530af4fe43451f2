package frame

import "bytes"

// Splitter splits an encoder's H.264 byte stream (ITU-T H.264 Annex B) into pictures. It is for one
// goroutine.
type Splitter struct {
	rest     []byte // data from the start of the last unit
	data     []byte // the picture so far
	hasSlice bool   // data contains a coded slice, not just parameter sets
}

const startCode = "\x00\x00\x01"

// Push takes the next octets and calls emit with every picture that they complete. A picture is complete when
// the next one begins. emit may keep its data.
func (s *Splitter) Push(b []byte, emit func(data []byte)) {
	searched := max(len(s.rest)-2, len(startCode)) // a start code may have arrived in two parts
	s.rest = append(s.rest, b...)
	for {
		if !bytes.HasPrefix(s.rest, []byte(startCode)) {
			at := bytes.Index(s.rest, []byte(startCode))
			if at < 0 {
				s.rest = s.rest[max(len(s.rest)-2, 0):] // no start code so far
				return
			}
			s.rest, searched = s.rest[at:], len(startCode)
		}
		if len(s.rest) >= len(startCode)+2 {
			s.emitIfNewPicture(s.rest[len(startCode):len(startCode)+2], emit)
		}
		end := -1
		if len(s.rest) > searched {
			end = bytes.Index(s.rest[searched:], []byte(startCode))
		}
		if end < 0 {
			if len(s.rest) > MaxPicture {
				s.rest, s.data, s.hasSlice = nil, nil, false
			}
			return
		}
		s.addUnit(s.rest[len(startCode) : searched+end])
		s.rest, searched = s.rest[searched+end:], len(startCode)
	}
}

// firstSliceBit is set in a slice's second octet if the slice begins with macroblock 0.
const firstSliceBit = 0x80

// emitIfNewPicture ends the picture if a unit begins another one, which its first two octets tell (ITU-T
// H.264 §7.4.1.2.3).
func (s *Splitter) emitIfNewPicture(u []byte, emit func([]byte)) {
	kind := u[0] & h264TypeMask
	firstSlice := isSlice(u) && u[1]&firstSliceBit != 0
	precedesSlices := (kind >= h264SEI && kind <= h264Delimiter) || (kind >= h264Prefix && kind <= h264Reserved18)
	if s.hasSlice && (firstSlice || precedesSlices) {
		emit(s.data)
		s.data, s.hasSlice = nil, false
	}
}

func isSlice(u []byte) bool { return u[0]&h264TypeMask >= h264Slice && u[0]&h264TypeMask <= h264IDR }

// addUnit adds a NAL unit to the picture.
func (s *Splitter) addUnit(u []byte) {
	u = bytes.TrimRight(u, "\x00")
	if len(u) < 2 || u[0]&h264TypeMask == h264Delimiter || len(s.data)+len(u) > MaxPicture {
		return // too short, not needed, or too large
	}
	s.data = append(append(s.data, 0, 0, 0, 1), u...)
	s.hasSlice = s.hasSlice || isSlice(u)
}
