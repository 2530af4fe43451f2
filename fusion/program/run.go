package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// maxOutput is in octets: a quarter of an hour of speech.
const maxOutput = 32 << 20

// FFmpeg runs ffmpeg on a file that anybody may have made. It reads only the listed formats, since others can name
// further files or addresses. reading and writing are its options for the input and the output.
func FFmpeg(ctx context.Context, file []byte, formats, reading, writing string) ([]byte, error) {
	return Run(ctx, strings.Fields("ffmpeg -nostdin -loglevel error -threads 1 -protocol_whitelist pipe -format_whitelist "+
		formats+" "+reading+" -i pipe:0 -threads 1 "+writing+" pipe:1"), file)
}

// Run starts a program without a shell, and returns its standard output. The error for an absent program
// is exec.ErrNotFound.
func Run(ctx context.Context, command []string, input []byte) ([]byte, error) {
	out, stderr := limitedBuffer{limit: maxOutput}, limitedBuffer{limit: 64 << 10}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = bytes.NewReader(input), &out, &stderr, 10*time.Second
	if err := cmd.Run(); err != nil {
		message := strings.ToValidUTF8(strings.Join(strings.Fields(string(stderr.data)), " "), "")
		return nil, fmt.Errorf("run %s: %w %s", command[0], err, fusion.Shorten(message, 100))
	}
	return out.data, nil
}

// limitedBuffer is a buffer that fails when it is full, which ends the program that writes to it.
type limitedBuffer struct {
	data  []byte
	limit int
}

func (c *limitedBuffer) Write(b []byte) (int, error) {
	if len(c.data)+len(b) > c.limit {
		return 0, errors.New("the program writes too much")
	}
	c.data = append(c.data, b...)
	return len(b), nil
}
