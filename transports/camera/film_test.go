package camera_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

const (
	gop       = 25  // pictures between key frames, which is a second
	filmSize  = 200 // pictures
	pictureMS = 40
)

// film is coded pictures with three slices each.
type film struct {
	codec    video.Codec
	sets     [][]byte
	pictures [][][]byte      // the slices of each
	looks    map[string]bool // the checksums of the decoded pictures
}

// How a film is coded.
const (
	withIDR     = ""
	withRefresh = "intra-refresh=1:"
	withIntra   = "open-gop=1:"
)

var films sync.Map

// filmOf has ffmpeg make a film, once for all tests.
func filmOf(t *testing.T, c video.Codec, coding string) *film {
	needs.Programs(t, "ffmpeg")
	once, _ := films.LoadOrStore(c.String()+coding, sync.OnceValues(func() (*film, error) { return encode(c, coding) }))
	f, err := once.(func() (*film, error))()
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func encode(c video.Codec, coding string) (*film, error) {
	library, format, more := "x264", "h264", ""
	if c == video.H265 {
		library, format, more = "x265", "hevc", "log-level=none:ctu=16:info=0:frame-threads=1:pools=1:wpp=1:"
	}
	if coding == withIntra && c == video.H264 {
		more = "bframes=1:b-adapt=0:" // without B-frames, x264 closes each GOP
	} else {
		more += "bframes=0:"
	}
	if coding != withIntra {
		more += "open-gop=0:"
	}
	stream, err := ffmpeg(nil, "-f", "lavfi", "-i", "testsrc2=size=192x144:rate=25", "-frames:v", fmt.Sprint(filmSize+gop),
		"-pix_fmt", "yuv420p", "-c:v", "lib"+library, "-preset", "ultrafast", "-"+library+"-params",
		fmt.Sprintf("%s%saud=1:slices=3:ref=1:keyint=%d:min-keyint=%[3]d:scenecut=0", more, coding, gop), "-f", format, "-")
	if err != nil {
		return nil, err
	}
	f := &film{codec: c, looks: make(map[string]bool)}
	for unit := range frame.Units(stream) {
		switch kind := kindOf(c, unit); {
		case kind == "delimiter":
			f.pictures = append(f.pictures, nil)
		case kind == "set" && len(f.pictures) <= 1 && !slices.ContainsFunc(f.sets, func(s []byte) bool { return s[0] == unit[0] }):
			f.sets = append(f.sets, unit)
		case kind == "slice":
			if len(f.pictures) == 0 {
				f.pictures = append(f.pictures, nil)
			}
			f.pictures[len(f.pictures)-1] = append(f.pictures[len(f.pictures)-1], unit)
		}
	}
	if len(f.pictures) != filmSize+gop || len(f.pictures[1]) != 3 {
		return nil, fmt.Errorf("ffmpeg has made %d pictures of %d slices", len(f.pictures), len(f.pictures[1]))
	}
	streams := [][]byte{stream}
	if coding == withIDR {
		f.pictures = f.pictures[:filmSize]
	} else {
		f.pictures = f.pictures[gop:] // without the only IDR picture
	}
	if coding == withRefresh && c == video.H265 { // x265's refresh isn't exact, so the looks depend on the start
		streams = [][]byte{join(f.sets, slices.Concat(f.pictures...)), join(f.sets, slices.Concat(f.pictures[2*gop:]...))}
	}
	for _, stream := range streams {
		looks, err := decode(stream, "-f", format)
		if err != nil {
			return nil, err
		}
		for _, look := range looks {
			f.looks[look] = true
		}
	}
	return f, nil
}

func kindOf(c video.Codec, unit []byte) string {
	h264, h265 := unit[0]&0x1f, unit[0]>>1
	switch {
	case c == video.H264 && h264 <= 5, c == video.H265 && h265 < 32 && unit[0]&1 == 0:
		return "slice"
	case c == video.H264 && (h264 == 7 || h264 == 8), c == video.H265 && h265 >= 32 && h265 <= 34:
		return "set"
	case c == video.H264 && h264 == 9, c == video.H265 && h265 == 35:
		return "delimiter"
	}
	return "other"
}

func ffmpeg(input []byte, args ...string) ([]byte, error) {
	cmd := exec.Command("ffmpeg", append([]string{"-v", "error", "-threads", "1"}, args...)...)
	var said bytes.Buffer
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("ffmpeg: %w: %s", err, said.Bytes())
	}
	return out, nil
}

// decode returns the checksum of each picture that ffmpeg gets out of a file.
func decode(file []byte, options ...string) (looks []string, _ error) {
	out, err := ffmpeg(file, append(options, "-i", "-", "-an", "-vsync", "passthrough", "-f", "framecrc", "-")...)
	for line := range strings.Lines(string(out)) {
		if fields := strings.Split(line, ","); len(fields) >= 6 {
			looks = append(looks, strings.TrimSpace(fields[5]))
		}
	}
	return looks, err
}

// sei returns an SEI unit with one message.
func (f *film) sei(kind byte, payload ...byte) []byte {
	head := []byte{6}
	if f.codec == video.H265 {
		head = []byte{39 << 1, 1}
	}
	return slices.Concat(head, []byte{kind, byte(len(payload))}, payload, []byte{0x80})
}

// makersNote is an SEI unit such as drones send with each picture.
func (f *film) makersNote() []byte { return f.sei(5, bytes.Repeat([]byte{0x47}, 20)...) }

// gradualPoint announces that the pictures are right after 24 more.
func (f *film) gradualPoint() []byte {
	if f.codec == video.H265 {
		return f.sei(6, 0b00000110, 0b00010100)
	}
	return f.sei(6, 0b00001100, 0b11000010)
}

func (f *film) delimiter() []byte {
	if f.codec == video.H265 {
		return []byte{35 << 1, 1, 0x50}
	}
	return []byte{9, 0xf0}
}

// setsAt returns the parameter sets if a GOP begins with picture n.
func (f *film) setsAt(n int) [][]byte {
	if n%gop != 0 {
		return nil
	}
	return f.sets
}

func join(lists ...[][]byte) (stream []byte) {
	for _, unit := range slices.Concat(lists...) {
		stream = frame.AppendUnit(stream, unit)
	}
	return stream
}

func slicesOf(c video.Codec, stream []byte) (list [][]byte) {
	for unit := range frame.Units(stream) {
		if kindOf(c, unit) == "slice" {
			list = append(list, unit)
		}
	}
	return list
}
