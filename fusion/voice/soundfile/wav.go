package soundfile

import (
	"encoding/binary"
	"errors"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/dsp"
)

var errNotWAV = errors.New("the sound is not WAV with 16-bit PCM")

// Layout of a WAV file, in octets.
const (
	riffHeaderSize  = 12 // "RIFF", length, "WAVE"
	chunkHeaderSize = 8  // name, length

	fmtChannelsOffset = 2
	fmtRateOffset     = 4
	fmtBitsOffset     = 14
	fmtChunkSize      = 16
)

// formatPCM is the format tag with which the "fmt " chunk of uncompressed sound begins.
const formatPCM = 1

// readWAV returns the sound at codec.PCMRate. Programs that write to a pipe can't know the length of the
// data, so it reaches to the end of the file if its length is impossible.
func readWAV(file []byte) ([]int16, error) {
	if len(file) < riffHeaderSize || string(file[:4]) != "RIFF" || string(file[8:12]) != "WAVE" {
		return nil, errNotWAV
	}
	le, rate, channels := binary.LittleEndian, 0, 0
	for rest := file[riffHeaderSize:]; len(rest) >= chunkHeaderSize; {
		name, body := string(rest[:4]), rest[chunkHeaderSize:]
		size := int(min(uint64(le.Uint32(rest[4:])), uint64(len(body))))
		switch {
		case name == "fmt " && size >= fmtChunkSize && le.Uint16(body) == formatPCM &&
			le.Uint16(body[fmtBitsOffset:]) == 16:
			channels, rate = int(le.Uint16(body[fmtChannelsOffset:])), int(le.Uint32(body[fmtRateOffset:]))
		case name == "data" && channels > 0:
			resampler, err := dsp.NewResampler(rate, codec.PCMRate)
			if err != nil {
				return nil, err
			}
			if size > 0 {
				body = body[:size]
			}
			return resampler.Append(nil, firstChannel(body, channels)), nil
		}
		rest = body[min(size+size%2, len(body)):] // chunks are padded to an even length
	}
	return nil, errNotWAV
}

func firstChannel(data []byte, channels int) []int16 {
	pcm := make([]int16, len(data)/2/channels)
	for i := range pcm {
		pcm[i] = int16(binary.LittleEndian.Uint16(data[2*i*channels:]))
	}
	return pcm
}

// WAVHeader returns what precedes so many samples in a WAV file.
func WAVHeader(samples int) []byte {
	const channels, sampleSize = 1, 2
	le, size := binary.LittleEndian, uint32(sampleSize*samples)
	head := le.AppendUint32([]byte("RIFF"), riffHeaderSize+fmtChunkSize+chunkHeaderSize+size)
	head = le.AppendUint32(append(head, "WAVEfmt "...), fmtChunkSize)
	head = le.AppendUint16(le.AppendUint16(head, formatPCM), channels)
	head = le.AppendUint32(le.AppendUint32(head, codec.PCMRate), codec.PCMRate*sampleSize)
	head = le.AppendUint16(le.AppendUint16(head, sampleSize), 8*sampleSize)
	return le.AppendUint32(append(head, "data"...), size)
}

// WAV returns a sound as a WAV file.
func WAV(pcm []int16) []byte {
	file := WAVHeader(len(pcm))
	for _, sample := range pcm {
		file = binary.LittleEndian.AppendUint16(file, uint16(sample))
	}
	return file
}
