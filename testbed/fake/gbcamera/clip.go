package gbcamera

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
)

// FrameRate is the rate of a Clip, in pictures a second.
const FrameRate = 25

// Clip is H.264 video, split into pictures.
type Clip struct {
	Pictures [][]byte // byte streams (Annex B)
	Key      []bool   // whether each picture is a key frame
}

// ErrNoFFmpeg names the missing package.
var ErrNoFFmpeg = errors.New("gbcamera: ffmpeg is missing: install the Debian package ffmpeg")

// Film has ffmpeg encode this many seconds of a moving test picture, with a key frame each second and at most
// 2 Mbit/s, like body cameras.
func Film(ctx context.Context, seconds int, size string) (*Clip, error) {
	if _, err := exec.LookPath("ffmpeg"); err != nil {
		return nil, ErrNoFFmpeg
	}
	cmd := exec.CommandContext(ctx, "ffmpeg", "-v", "error", "-f", "lavfi", "-i", fmt.Sprintf("testsrc2=size=%s:rate=%d", size, FrameRate), "-t", fmt.Sprint(seconds),
		"-pix_fmt", "yuv420p", "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", fmt.Sprint(FrameRate), "-b:v", "2M", "-maxrate", "2M", "-bufsize", "500k", "-bsf:v", "h264_metadata=aud=insert", "-f", "h264", "-")
	var out, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &stderr
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("gbcamera: ffmpeg: %w: %s", err, stderr.Bytes())
	}
	c := &Clip{}
	const nalAccessUnitDelimiter, nalIDRSlice = 9, 0x65
	delimiter := []byte{0, 0, 0, 1, nalAccessUnitDelimiter} // before each picture
	for _, part := range bytes.Split(out.Bytes(), delimiter)[1:] {
		p := append(append([]byte(nil), delimiter...), part...)
		c.Pictures = append(c.Pictures, p)
		c.Key = append(c.Key, bytes.Contains(p, []byte{0, 0, 1, nalIDRSlice}))
	}
	if len(c.Pictures) != seconds*FrameRate || !c.Key[0] {
		return nil, fmt.Errorf("gbcamera: ffmpeg gave %d pictures", len(c.Pictures))
	}
	return c, nil
}
