package sketch_test

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"os/exec"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/sketch"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
	"github.com/guantong-net/guantong/fusion/voice/soundfile"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// turnedPhoto is red on the left and blue on the right, and says that its left side is up.
func turnedPhoto(t *testing.T) []byte {
	m := image.NewRGBA(image.Rect(0, 0, 1200, 900))
	for x := range 1200 {
		for y := range 900 {
			m.Set(x, y, color.RGBA{R: uint8(220 * (1 - x/600)), G: uint8(y / 8), B: uint8(220 * (x / 600)), A: 255})
		}
	}
	var file bytes.Buffer
	if err := jpeg.Encode(&file, m, nil); err != nil {
		t.Fatal(err)
	}
	const exif = "\xff\xd8\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01" +
		"\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00\x00\x00\x00\x00"
	return append([]byte(exif), file.Bytes()[2:]...)
}

func TestAPhotosSketchIsSmallAndUpright(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	c := sketch.NewCoder(nil)
	data, _, err := c.Make(t.Context(), "image/jpeg", turnedPhoto(t))
	if err != nil || len(data) > 580 {
		t.Fatalf("%d octets: %v", len(data), err)
	}
	file, _, err := c.Show(t.Context(), "image/jpeg", data)
	if err != nil {
		t.Fatal(err)
	}
	m, err := png.Decode(bytes.NewReader(file))
	if err != nil || m.Bounds().Size() != image.Pt(120, 160) {
		t.Fatalf("%v: %v", m.Bounds(), err)
	}
	if red, _, blue, _ := m.At(60, 20).RGBA(); red < 0xc000 || blue > 0x4000 {
		t.Errorf("its top has the colour %v", m.At(60, 20))
	}
	if _, _, err := c.Make(t.Context(), "image/jpeg", []byte("#EXTM3U\n#EXTINF:1,\nother.ts\n")); err == nil {
		t.Error("a playlist is taken for a photo")
	}
}

func TestAVoiceNotesSketchSaysWhenItIsCut(t *testing.T) {
	needs.Programs(t, "c2enc", "c2dec")
	programs, err := codec2.Find()
	if err != nil {
		t.Fatal(err)
	}
	c := sketch.NewCoder(programs)
	for seconds, octets := range map[int]int{10: 1625, 70: 9750} {
		data, cut, err := c.Make(t.Context(), "audio/wav", soundfile.WAV(make([]int16, seconds*codec.PCMRate)))
		if err != nil || len(data) != octets || cut != (seconds > 60) {
			t.Fatalf("%d s: %d octets, cut %v: %v", seconds, len(data), cut, err)
		}
		file, _, err := c.Show(t.Context(), "audio/wav", data)
		if err != nil || len(file)/2/codec.PCMRate != min(seconds, 60) {
			t.Errorf("%d s: shown in %d octets: %v", seconds, len(file), err)
		}
	}
}

func TestAnAbsentProgramIsToldFromABadFile(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for _, mediaType := range []string{"image/jpeg", "audio/webm"} {
		if _, _, err := sketch.NewCoder(nil).Make(t.Context(), mediaType, []byte("file")); !errors.Is(err, exec.ErrNotFound) {
			t.Errorf("%s: %v", mediaType, err)
		}
	}
}
