package field

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// CameraConfig configures a terminal's camera.
type CameraConfig struct {
	// Command writes H.264 to its standard output until it is stopped: a byte stream (Annex B) without
	// B-frames and with a key frame every second or two, since new viewers wait for one. {bitrate} is
	// replaced by the allowed rate in bit/s, {kbitrate} by the same in kbit/s.
	Command []string
	Most    uint64 // bit/s that the link from here can carry for pictures
	Log     *slog.Logger
}

// camera runs the command while somebody watches, at the rate that the best path to a viewer carries. The
// command can't change its rate, so it is restarted when the rate has changed much.
type camera struct {
	cfg  CameraConfig
	wake chan struct{}

	mu     sync.Mutex
	wanted uint64       // bit/s; 0: nobody watches
	out    *media.Video // nil: not attached to a node
}

const (
	minCameraRate      = 64_000          // bit/s
	cameraRestartDelay = 2 * time.Second // before a command that ended by itself is restarted
	cameraRateHold     = 8 * time.Second // minimum time at one rate, unless that has become much too high
)

func newCamera(cfg CameraConfig) *camera { return &camera{cfg: cfg, wake: make(chan struct{}, 1)} }

// attach registers the camera as a source at a node, for the terminal's groups.
func (c *camera) attach(ctx context.Context, s *sdk.Session, t *Talk) error {
	out, err := media.DialVideo(ctx, media.VideoConfig{Layers: 1}, s.OfferVideo)
	if err != nil {
		return fmt.Errorf("camera: %w", err)
	}
	if _, err := s.Film(ctx, "camera", t.groupNumbers()...); err != nil {
		return errors.Join(fmt.Errorf("camera: %w", err), out.Close())
	}
	c.update(func() {
		if c.out != nil {
			_ = c.out.Close() // its node may be lost
		}
		c.out = out
	})
	return nil
}

// update runs f under the lock, and wakes the run loop.
func (c *camera) update(f func()) {
	c.mu.Lock()
	f()
	c.mu.Unlock()
	jobs.Poke(c.wake)
}

// setWantedRate receives the rate that the server wants. This camera sends one quality only: layer 0.
func (c *camera) setWantedRate(r sdk.VideoRate) {
	if r.What == "camera" && r.Layer == 0 {
		c.update(func() { c.wanted = r.BPS })
	}
}

// target returns the rate at which to film (0: don't film), and the connection for the pictures.
func (c *camera) target() (bps uint64, out *media.Video) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.wanted == 0 || c.out == nil {
		return 0, c.out
	}
	return max(min(c.wanted, c.cfg.Most), minCameraRate), c.out
}

// run films until ctx ends.
func (c *camera) run(ctx context.Context) {
	defer c.update(func() {
		if c.out != nil {
			_ = c.out.Close()
			c.out = nil
		}
	})
	for ctx.Err() == nil {
		bps, _ := c.target()
		if bps == 0 {
			select {
			case <-c.wake:
			case <-ctx.Done():
			}
			continue
		}
		if err := c.film(ctx, bps); err != nil {
			c.cfg.Log.WarnContext(ctx, "the camera's command has ended", "error", err)
			jobs.Pause(ctx, cameraRestartDelay)
		}
	}
}

// film runs the command at one rate until another rate is needed.
func (c *camera) film(ctx context.Context, bps uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	placeholders := strings.NewReplacer("{bitrate}", strconv.FormatUint(bps, 10), "{kbitrate}", strconv.FormatUint(bps/1000, 10))
	args := make([]string, len(c.cfg.Command))
	for i, a := range c.cfg.Command {
		args[i] = placeholders.Replace(a)
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.WaitDelay = time.Second
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.read(out)
	}()
	stopped := c.waitForStop(ctx, done, bps) || ctx.Err() != nil
	cancel()
	<-done
	err = cmd.Wait()
	if stopped {
		return nil
	}
	return errors.Join(err, errors.New("it has no more pictures"))
}

// waitForStop waits until the command must be stopped. It returns false if the command has ended by itself.
func (c *camera) waitForStop(ctx context.Context, done <-chan struct{}, bps uint64) bool {
	began := time.Now()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-done:
			return false
		case <-ctx.Done():
			return true
		case <-c.wake:
		case <-ticker.C:
		}
		target, _ := c.target()
		if target == 0 || target < bps/2 { // nobody watches, or the rate has halved
			return true
		}
		rateChanged := target < bps*4/5 || target > bps*3/2
		if rateChanged && time.Since(began) > cameraRateHold {
			return true
		}
	}
}

// read sends the command's pictures to the server as they come.
func (c *camera) read(r io.Reader) {
	fitter := frame.NewFitter(video.H264)
	send := func(p *video.Packet) {
		if _, out := c.target(); out != nil {
			_ = out.Send(p) // a packet that can't be sent is lost, as on any path
		}
	}
	began := time.Now()
	b := make([]byte, 64<<10)
	for {
		n, err := r.Read(b)
		fitter.Write(uint32(time.Since(began).Milliseconds()*(video.ClockRate/1000)), b[:n], send)
		if err != nil {
			return
		}
	}
}
