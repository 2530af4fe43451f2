package sound

import (
	"context"
	"encoding/binary"
	"io"
	"os/exec"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Helper decodes AAC and MPEG audio with ffmpeg, in one process for each source that somebody listens to.
type Helper struct{ program string }

// FindHelper looks for ffmpeg. It returns nil if it isn't installed.
func FindHelper() *Helper {
	path, err := exec.LookPath("ffmpeg")
	if err != nil {
		return nil
	}
	return &Helper{program: path}
}

const (
	queueSize    = 64              // pieces that may wait for ffmpeg
	restartDelay = 5 * time.Second // pause after ffmpeg has failed
	waitDelay    = time.Second     // how long ffmpeg may take to end before it is killed
)

// process is one running ffmpeg.
type process struct {
	in   chan []byte
	stop context.CancelFunc
	done chan struct{}
}

// pushToFFmpeg gives a piece to ffmpeg, and starts it if necessary.
func (f *Feed) pushToFFmpeg(piece []byte) {
	if r := f.ffmpeg; r != nil {
		select {
		case <-r.done: // it has failed
			f.ffmpeg, f.failedAt = nil, time.Now()
		default:
		}
	}
	if f.ffmpeg == nil {
		if f.helper == nil || time.Since(f.failedAt) < restartDelay {
			return
		}
		f.ffmpeg = f.helper.start(f.coding, f.sender)
	}
	select {
	case f.ffmpeg.in <- append([]byte(nil), piece...):
	default: // ffmpeg doesn't keep up: drop the piece
	}
}

func (f *Feed) stopFFmpeg() {
	if f.ffmpeg != nil {
		f.ffmpeg.stop()
		<-f.ffmpeg.done
		f.ffmpeg = nil
	}
}

// start runs ffmpeg in a goroutine and passes its output to the sender.
func (h *Helper) start(c Coding, sender *opusSender) *process {
	ctx, stop := context.WithCancel(context.Background())
	r := &process{in: make(chan []byte, queueSize), stop: stop, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		defer stop()
		h.runFFmpeg(ctx, c, r.in, sender)
	}()
	return r
}

// runFFmpeg returns when ctx ends or ffmpeg fails. The options make it decode each packet at once, which
// keeps the delay low.
func (h *Helper) runFFmpeg(ctx context.Context, c Coding, in <-chan []byte, sender *opusSender) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	format := map[Coding]string{AAC: "aac", MPEG: "mp3"}[c]
	cmd := exec.CommandContext(ctx, h.program, "-nostdin", "-hide_banner", "-loglevel", "quiet", "-threads", "1",
		"-fflags", "+nobuffer", "-flags", "low_delay", "-probesize", "32", "-analyzeduration", "0",
		"-f", format, "-i", "pipe:0", "-vn", "-ac", "1", "-ar", "16000", "-flush_packets", "1", "-f", "s16le", "pipe:1")
	cmd.WaitDelay = waitDelay
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		return
	}
	fed := make(chan struct{})
	go func() {
		defer close(fed)
		defer func() { _ = stdin.Close() }()
		for {
			select {
			case <-ctx.Done():
				return
			case b := <-in:
				if _, err := stdin.Write(b); err != nil {
					return
				}
			}
		}
	}()
	forwardPCM(stdout, sender)
	cancel()       // it has closed its output and can't be used any more
	_ = cmd.Wait() // the process has ended or was killed; its status doesn't matter
	<-fed
}

// forwardPCM reads samples until the end.
func forwardPCM(r io.Reader, sender *opusSender) {
	buf, pcm := make([]byte, 4*codec.FrameSamples), make([]int16, 0, 4*codec.FrameSamples)
	for leftover := 0; ; {
		n, err := r.Read(buf[leftover:])
		n += leftover
		for i := 0; i+1 < n; i += 2 {
			pcm = append(pcm, int16(binary.LittleEndian.Uint16(buf[i:])))
		}
		leftover = n % 2
		if leftover == 1 { // half a sample waits for the next read
			buf[0] = buf[n-1]
		}
		pcm = sender.encodeAndSend(pcm)
		if err != nil {
			return
		}
	}
}
