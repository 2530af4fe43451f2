package clips

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"time"
)

// Limits of the ffmpeg process.
const (
	ffmpegTimeout   = 3 * time.Minute
	maxOutputOctets = 8 << 20
)

// niceness leaves ffmpeg a third of the processor time that one thread of the server gets. With much less, a
// short clip takes minutes on a busy machine.
const niceness = "5"

// Transcoder encodes pictures in a small size with ffmpeg. It runs one process at a time with low priority, so
// that speech gets the processor first. Data goes through pipes, since nothing readable may be on disk.
type Transcoder struct{ program []string }

// FindTranscoder looks for ffmpeg. It returns nil if it isn't installed.
func FindTranscoder() *Transcoder {
	path, err := exec.LookPath("ffmpeg")
	if err != nil {
		return nil
	}
	if nice, err := exec.LookPath("nice"); err == nil {
		return &Transcoder{program: []string{nice, "-n", niceness, path}}
	}
	return &Transcoder{program: []string{path}}
}

// clip returns an MP4 with at most 640 pixels of width, ten pictures a second and 160 kbit/s, including sound
// if there is any. A minute takes 1.4 MB.
func (s *Transcoder) clip(ctx context.Context, in io.Reader) ([]byte, error) {
	return s.run(ctx, in, "-vf", "fps=10,scale='trunc(min(640,iw)/2)*2':-2",
		"-c:v", "libx264", "-preset", "veryfast", "-pix_fmt", "yuv420p", "-crf", "28",
		"-maxrate", "160k", "-bufsize", "320k", "-g", "50",
		"-c:a", "libopus", "-ac", "1", "-b:a", "16k",
		"-movflags", "frag_keyframe+empty_moov+default_base_moof", "-f", "mp4")
}

// still returns a JPEG of the first picture, at most 960 pixels wide.
func (s *Transcoder) still(ctx context.Context, in io.Reader) ([]byte, error) {
	return s.run(ctx, in, "-an", "-frames:v", "1", "-vf", "scale='min(960,iw)':-2",
		"-c:v", "mjpeg", "-pix_fmt", "yuvj420p", "-q:v", "6", "-f", "image2pipe")
}

func (s *Transcoder) run(ctx context.Context, in io.Reader, outputArgs ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, ffmpegTimeout)
	defer cancel()
	args := s.program[1:len(s.program):len(s.program)] // without spare capacity, so that append copies it
	args = append(args, "-nostdin", "-hide_banner", "-loglevel", "error")
	args = append(args, "-threads", "1", "-i", "pipe:0", "-threads", "1") // one to decode, one to encode
	args = append(args, outputArgs...)
	cmd := exec.CommandContext(ctx, s.program[0], append(args, "pipe:1")...)
	out, stderr := &limitedBuffer{limit: maxOutputOctets}, &limitedBuffer{limit: 4 << 10}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, stderr
	cmd.WaitDelay = time.Second
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("ffmpeg: %w: %s", err, bytes.TrimSpace(stderr.data))
	}
	if len(out.data) == 0 {
		return nil, fmt.Errorf("ffmpeg: nothing came: %s", bytes.TrimSpace(stderr.data))
	}
	return out.data, nil
}

// limitedBuffer fails a write that would take it beyond its limit.
type limitedBuffer struct {
	data  []byte
	limit int
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if len(b.data)+len(p) > b.limit {
		return 0, errTooLarge
	}
	b.data = append(b.data, p...)
	return len(p), nil
}
