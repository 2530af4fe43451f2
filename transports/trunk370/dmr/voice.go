package dmr

// Frame is 20 ms of speech from the vocoder with its error correction: 72 bits. Only a vocoder can decode it.
type Frame [9]byte

// Silence returns the vocoder frame for silence. It replaces missing speech, so that listeners hear a pause
// and no noise.
func Silence() Frame { return Frame{0xB9, 0xE8, 0x81, 0x52, 0x61, 0x73, 0x00, 0x2A, 0x6B} }

// Frames returns the three vocoder frames of a voice burst. The second is split by the burst's centre: 48
// bits of signalling, from the middle of octet 13 to the middle of octet 19.
func (b *Burst) Frames() (frames [3]Frame) {
	copy(frames[0][:], b[:9])
	copy(frames[1][:], b[9:13])
	frames[1][4] = b[13]&0xF0 | b[19]&0x0F
	copy(frames[1][5:], b[20:24])
	copy(frames[2][:], b[24:])
	return frames
}

// SetFrames puts three vocoder frames around the centre.
func (b *Burst) SetFrames(frames [3]Frame) {
	copy(b[:9], frames[0][:])
	copy(b[9:13], frames[1][:4])
	b[13] = b[13]&0x0F | frames[1][4]&0xF0
	b[19] = b[19]&0xF0 | frames[1][4]&0x0F
	copy(b[20:24], frames[1][5:])
	copy(b[24:], frames[2][:])
}
