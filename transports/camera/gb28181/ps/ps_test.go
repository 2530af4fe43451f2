package ps_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// read returns the pictures and the sound of a stream that is written in pieces.
func read(stream []byte, chunkSize int) (pictures, sound []byte, packets int, bad ps.Counts) {
	r := ps.NewReader(func(p ps.Piece) {
		if p.Starts {
			packets++
		}
		if p.Video {
			pictures = append(pictures, p.Data...)
		} else {
			sound = append(sound, p.Data...)
		}
	})
	for len(stream) > 0 {
		n := min(chunkSize, len(stream))
		r.Write(stream[:n])
		stream = stream[n:]
	}
	return pictures, sound, packets, r.Bad
}

// cameraStream is the start of an H.265 key frame from a widespread make of cameras: with stuffing in the
// pack header, a map full of private descriptors, and a packet for each NAL unit, of which only the first one
// has a time.
var cameraStream = []string{
	"000001ba 5f8a5d19a401 03acd3 fe ffff00000001",            // pack header with six octets of stuffing
	"000001bb 0012 81d669 04e17f e0e080 c0c008 bde080 bfe080", // system header
	// Map: private descriptors ….
	"000001bc 002e f6ff 0010 400e484b0100000000000000000000",
	"00" + "0014" + "24e00008420607100000ffff" + "90c00004430200fe" + "00000000", // … H.265 and G.711 A-law
	"000001e0 0012 8c8005 2100010001 0000000140010c01ffff",                       // VPS
	"000001e0 000d 8c0002 ffff 0000000142010101",                                 // SPS, without a time
	// Private data for the maker's own recorders.
	"000001bd 0004 01020304",
	"000001c0 000a 8c8005 2100010001 d5d5", // sound
}

func TestItReadsWhatCamerasSend(t *testing.T) {
	stream, err := hex.DecodeString(strings.ReplaceAll(strings.Join(cameraStream, ""), " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	r := ps.NewReader(func(p ps.Piece) { got = append(got, fmt.Sprintf("%x %t %t %x", p.Type, p.Video, p.HasPTS, p.Data)) })
	r.Write(stream)
	want := []string{"24 true true 0000000140010c01ffff", "24 true false 0000000142010101", "90 false true d5d5"}
	if !slices.Equal(got, want) || r.Bad != (ps.Counts{}) {
		t.Errorf("%q, bad %+v", got, r.Bad)
	}
}

// ffmpeg's own stream is read octet for octet, whatever the size of the pieces.
func TestItReadsWhatFFmpegWrites(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	clip, err := gbcamera.Film(t.Context(), 1, "320x180")
	if err != nil {
		t.Fatal(err)
	}
	raw := filepath.Join(t.TempDir(), "clip.h264")
	want := bytes.Join(clip.Pictures, nil)
	if err := os.WriteFile(raw, want, 0o600); err != nil {
		t.Fatal(err)
	}
	stream, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-r", "25", "-i", raw, "-c", "copy", "-f", "vob", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, chunkSize := range []int{1, 7, 1400, len(stream)} {
		if got, _, _, bad := read(stream, chunkSize); !bytes.Equal(got, want) || bad != (ps.Counts{}) {
			t.Errorf("in pieces of %d: %d octets of %d, bad %+v", chunkSize, len(got), len(want), bad)
		}
	}
}

// ffprobe finds every picture in what we write, and so does our own reader.
func TestFFprobeReadsWhatWeWrite(t *testing.T) {
	needs.Programs(t, "ffmpeg", "ffprobe")
	clip, err := gbcamera.Film(t.Context(), 1, "320x180")
	if err != nil {
		t.Fatal(err)
	}
	var stream, withSound []byte // ffmpeg has no stream type for G.711 in a program stream
	videoWriter, avWriter := ps.Writer{Video: ps.H264}, ps.Writer{Video: ps.H264, Sound: ps.G711A}
	for i, p := range clip.Pictures {
		at := uint64(i+10) * 3600
		stream = videoWriter.Picture(stream, p, at, clip.Key[i])
		withSound = avWriter.Speech(avWriter.Picture(withSound, p, at, clip.Key[i]), bytes.Repeat([]byte{0xd5}, 320), at)
	}
	file := filepath.Join(t.TempDir(), "clip.ps")
	if err := os.WriteFile(file, stream, 0o600); err != nil {
		t.Fatal(err)
	}
	output, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "warning", "-count_frames", "-select_streams", "v", "-show_entries", "stream=codec_name,width,nb_read_frames", "-of", "csv", file).CombinedOutput()
	if err != nil || strings.TrimSpace(string(output)) != "stream,h264,320,25" {
		t.Errorf("ffprobe: %v: %s", err, output)
	}
	pictures, sound, packets, bad := read(withSound, 999)
	if !bytes.Equal(pictures, bytes.Join(clip.Pictures, nil)) || len(sound) != 25*320 || packets != 50 || bad != (ps.Counts{}) {
		t.Errorf("%d octets of pictures, %d of sound in %d packets, bad %+v", len(pictures), len(sound), packets, bad)
	}
}

// After a loss the reader continues at the next packet. A picture larger than one packet is complete.
func TestItGoesOnAfterALoss(t *testing.T) {
	w := ps.Writer{Video: ps.H265}
	large := bytes.Repeat([]byte{0, 0, 0, 1, 0x26, 1, 0x80}, 20_000)
	stream := w.Picture(nil, large, 1, true)
	if got, _, packets, _ := read(stream, 1400); !bytes.Equal(got, large) || packets != 3 {
		t.Errorf("%d octets in %d packets", len(got), packets)
	}
	next := w.Picture(nil, []byte{0, 0, 0, 1, 2, 1}, 3600, false)
	var got []byte
	r := ps.NewReader(func(p ps.Piece) {
		if p.HasPTS && p.PTS == 3600 {
			got = append(got, p.Data...)
		}
	})
	r.Write(stream[:70_000])
	r.Lost()
	r.Write(stream[72_000:])
	r.Write(next)
	if !bytes.Equal(got, []byte{0, 0, 0, 1, 2, 1}) {
		t.Errorf("got %x", got)
	}
}

func FuzzReader(f *testing.F) {
	w := ps.Writer{Video: ps.H264, Sound: ps.G711A}
	f.Add(w.Speech(w.Picture(nil, []byte{0, 0, 0, 1, 0x65, 1, 2, 3}, 77, true), []byte{1, 2}, 78), 5)
	f.Add([]byte{0, 0, 1, 0xe0, 0, 0, 0x80, 0, 0, 1, 2, 3, 0, 0, 1, 0xba}, 1)
	f.Add([]byte{0, 0, 1, 0xbc, 0xff, 0xff, 0, 0, 0, 0, 0, 0, 0, 0}, 3)
	f.Fuzz(func(t *testing.T, b []byte, chunkSize int) {
		emitted := 0
		r := ps.NewReader(func(p ps.Piece) { emitted += len(p.Data) })
		chunkSize = max(1, chunkSize%4096)
		for rest := b; len(rest) > 0; rest = rest[min(chunkSize, len(rest)):] {
			r.Write(rest[:min(chunkSize, len(rest))])
		}
		if emitted > len(b) {
			t.Errorf("%d octets of %d", emitted, len(b))
		}
	})
}
