package ps

import "encoding/binary"

// muxRate is the rate that headers declare, in units of 50 octets a second: 20 Mbit/s, which no stream reaches.
const muxRate = 50_000

// maxPayload is the most payload of one packet, so that its length fits into 16 bits.
const maxPayload = 65_000

// Writer makes a program stream from pictures and sound. Each call writes whole packs, and a receiver can
// begin with any of them.
type Writer struct {
	Video byte // stream type of the pictures; 0: none
	Sound byte // stream type of the sound; 0: none
}

// Picture appends a picture to dst. Before a key frame it adds the headers that decoding needs. pts is in
// units of 90 kHz.
func (w *Writer) Picture(dst, data []byte, pts uint64, key bool) []byte {
	dst = pack(dst, pts)
	if key {
		dst = w.programMap(w.system(dst))
	}
	return packets(dst, codeVideo, data, pts)
}

// Speech appends sound to dst.
func (w *Writer) Speech(dst, data []byte, pts uint64) []byte {
	return packets(pack(dst, pts), codeSound, data, pts)
}

// pack appends a pack header (ISO/IEC 13818-1 §2.5.3.3).
func pack(dst []byte, pts uint64) []byte {
	clock := pts & (1<<33 - 1)
	return append(dst, 0, 0, 1, codePack,
		// The system clock reference, with marker bits between its parts.
		byte(0x44|clock>>27&0x38|clock>>28&3), byte(clock>>20), byte(clock>>12&0xf8|4|clock>>13&3),
		byte(clock>>5), byte(clock<<3&0xf8|4), 1,
		byte(muxRate>>14), byte(muxRate>>6&0xff), byte(muxRate<<2&0xfc|3),
		0xf8) // no stuffing
}

// system appends a system header (ISO/IEC 13818-1 §2.5.3.5).
func (w *Writer) system(dst []byte) []byte {
	start := len(dst)
	dst = append(dst, 0, 0, 1, codeSystem,
		0, 0, // length, set below
		0x80|muxRate>>15, muxRate>>7&0xff, muxRate<<1&0xfe|1,
		0, 0x21, 0x7f) // audio bound 0, video bound 1, no flags
	if w.Video != 0 {
		dst = append(dst, codeVideo, 0xe0, 0x80) // a buffer of 128 kB
	}
	if w.Sound != 0 {
		dst = append(dst, codeSound, 0xc0, 0x20) // a buffer of 4 kB
	}
	binary.BigEndian.PutUint16(dst[start+startCodeSize:], uint16(len(dst)-start-prefixSize))
	return dst
}

// programMap appends the map of streams and their types (ISO/IEC 13818-1 §2.5.4).
func (w *Writer) programMap(dst []byte) []byte {
	start := len(dst)
	dst = append(dst, 0, 0, 1, codeMap,
		0, 0, // length, set below
		0xe1, 0xff, // current map, version 1
		0, 0, // no descriptors
		0, 0) // length of the stream list, set below
	if w.Video != 0 {
		dst = append(dst, w.Video, codeVideo, 0, 0)
	}
	if w.Sound != 0 {
		dst = append(dst, w.Sound, codeSound, 0, 0)
	}
	const listLengthAt, listAt = 10, 12 // offsets from the start code
	binary.BigEndian.PutUint16(dst[start+listLengthAt:], uint16(len(dst)-start-listAt))
	binary.BigEndian.PutUint16(dst[start+startCodeSize:], uint16(len(dst)-start-prefixSize+crcSize))
	return binary.BigEndian.AppendUint32(dst, checksum(dst[start:]))
}

// checksum is the CRC of ISO/IEC 13818-1 annex A.
func checksum(b []byte) uint32 {
	c := ^uint32(0)
	for _, x := range b {
		c ^= uint32(x) << 24
		for range 8 {
			high := c >> 31
			c = c<<1 ^ high*0x04c11db7
		}
	}
	return c
}

// packets appends PES packets (ISO/IEC 13818-1 §2.4.3.6). Only the first one has the presentation time.
func packets(dst []byte, stream byte, data []byte, pts uint64) []byte {
	const mpeg2, aligned = 0x80, 0x04 // in the first octet of flags
	for first := true; first || len(data) > 0; first = false {
		n := min(len(data), maxPayload)
		lengthAt := len(dst) + startCodeSize
		if first {
			dst = append(dst, 0, 0, 1, stream, 0, 0, mpeg2|aligned, flagPTS, ptsSize,
				byte(0x21|pts>>29&0xe), byte(pts>>22), byte(pts>>14|1), byte(pts>>7), byte(pts<<1|1))
			binary.BigEndian.PutUint16(dst[lengthAt:], uint16(n+8)) // the length includes the rest of the header
		} else {
			dst = append(dst, 0, 0, 1, stream, 0, 0, mpeg2, 0, 0)
			binary.BigEndian.PutUint16(dst[lengthAt:], uint16(n+3))
		}
		dst, data = append(dst, data[:n]...), data[n:]
	}
	return dst
}
