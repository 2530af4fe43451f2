package speech

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
)

// Decode converts a recording that ffmpeg can read (Ogg Opus, WAV, WebM) to Sound. It needs the Debian
// package ffmpeg. A foreign decoder finds errors that our own would tolerate.
func Decode(ctx context.Context, recording []byte, rate int) (Sound, error) {
	cmd := exec.CommandContext(ctx, "ffmpeg", "-v", "error", "-i", "pipe:0", "-f", "wav", "-ac", "1", "-ar", fmt.Sprint(rate), "-c:a", "pcm_s16le", "pipe:1")
	cmd.Stdin = bytes.NewReader(recording)
	var out, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &stderr
	if err := cmd.Run(); err != nil {
		return Sound{}, fmt.Errorf("speech: decode (needs Debian package ffmpeg): %w: %s", err, stderr.String())
	}
	s, err := ReadWAV(&out)
	if err == nil && stderr.Len() > 0 {
		err = fmt.Errorf("speech: decode: ffmpeg complains: %s", stderr.String())
	}
	return s, err
}
