package load

import (
	"bytes"
	"os/exec"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// TestPlainPicturesCanBeDecoded checks with ffmpeg that each picture is an even grey of 32 by 16.
func TestPlainPicturesCanBeDecoded(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	var film []byte
	for n := range 3 {
		for _, u := range plainPicture(200, n%2 == 1) {
			film = append(append(film, 0, 0, 0, 1), u...)
		}
	}
	c := exec.Command("ffmpeg", "-v", "error", "-xerror", "-f", "h264", "-i", "-", "-f", "rawvideo", "-pix_fmt", "yuv420p", "-")
	var stderr bytes.Buffer
	c.Stdin, c.Stderr = bytes.NewReader(film), &stderr
	raw, err := c.Output()
	want := append(bytes.Repeat([]byte{200}, 32*16), bytes.Repeat([]byte{128}, 32*16/2)...)
	if err != nil || stderr.Len() > 0 || !bytes.Equal(raw, bytes.Repeat(want, 3)) {
		t.Errorf("%d octets, %v\n%s", len(raw), err, stderr.String())
	}
}

func TestFloodNeedsADeadline(t *testing.T) {
	if _, err := (Flood{}).Run(t.Context()); err == nil {
		t.Error("a flood without a deadline was begun")
	}
}
