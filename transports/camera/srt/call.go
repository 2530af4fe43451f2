package srt

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	gosrt "github.com/datarhei/gosrt"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Config is the configuration of a sender that we call.
type Config struct {
	camera.PullConfig // New sets Kind and Port
	Address           string
	Stream            string // stream ID; may be empty
	Passphrase        string // 10 to 80 characters; empty: no encryption
	// Time for lost packets to be sent again; 0: 120 ms. Four round trips are a good value.
	Latency time.Duration
}

// Check returns an error if the configuration can't work.
func (c Config) Check() error {
	if _, _, err := net.SplitHostPort(c.Address); err != nil {
		return fmt.Errorf("address: %q is not host:port", c.Address)
	}
	return errors.Join(checkPassphrase(c.Passphrase), checkLatency(c.Latency))
}

func checkPassphrase(p string) error {
	if p != "" && (len(p) < gosrt.MIN_PASSPHRASE_SIZE || len(p) > gosrt.MAX_PASSPHRASE_SIZE) {
		return fmt.Errorf("a passphrase has %d to %d characters", gosrt.MIN_PASSPHRASE_SIZE, gosrt.MAX_PASSPHRASE_SIZE)
	}
	return nil
}

func checkLatency(d time.Duration) error {
	if d < 0 || d > maxLatency {
		return fmt.Errorf("latency: %s is not 0 to %s", d, maxLatency)
	}
	return nil
}

const maxLatency = 8 * time.Second

// New makes the gateway of a sender and adds it to the switch.
func New(c Config, sw *video.Switch) (*camera.Pull, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	c.Kind, c.Port = "srt", "srt://"+c.Address
	return camera.NewPull(c.PullConfig, sw, func(p *camera.Pull) camera.Caller {
		return &caller{cfg: c, demuxer: newDemuxer(p.Source(), c.Ears, p.Count)}
	})
}

// caller implements camera.Caller.
type caller struct {
	cfg     Config
	demuxer *demuxer
}

func options(latency time.Duration) gosrt.Config {
	o := gosrt.DefaultConfig()
	if latency > 0 {
		o.ReceiverLatency = latency
	}
	return o
}

// dial connects. Both the end of ctx and release close the connection.
func (c *caller) dial(ctx context.Context) (conn gosrt.Conn, release func(), err error) {
	o := options(c.cfg.Latency)
	o.StreamId, o.Passphrase = c.cfg.Stream, c.cfg.Passphrase
	conn, err = gosrt.DialWithContext(ctx, "srt", c.cfg.Address, o)
	if err != nil {
		return nil, nil, &camera.Trouble{Fault: transports.FaultNoAnswer, Why: "it does not answer, or refuses this stream ID or passphrase", Err: err}
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return conn, func() {
		stop()
		_ = conn.Close()
		// gosrt's receiving goroutine ends only when its last error is read, and Close may look too early.
		time.AfterFunc(receiverExit, func() { _, _ = conn.ReadPacket() })
	}, nil
}

// receiverExit is ample time for the receiving goroutine of a closed connection to notice.
const receiverExit = 5 * time.Second

// errProbeDone stops the demuxer once Look has learnt the codecs.
var errProbeDone = errors.New("srt: seen")

// Look implements camera.Caller. It reads the beginning of the stream.
func (c *caller) Look(ctx context.Context) (found camera.Found, err error) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	conn, release, err := c.dial(ctx)
	if err != nil {
		return found, err
	}
	defer release()
	defer time.AfterFunc(video.PictureTimeout, giveUp).Stop()
	in := bufio.NewReader(conn)
	if _, err := in.Peek(1); err != nil {
		return found, camera.TroubleOf(video.NothingComes)
	}
	err = c.demuxer.demux(in, func(f camera.Found) error {
		found = f
		return errProbeDone
	})
	switch {
	case errors.Is(err, errProbeDone):
		return found, nil
	case ctx.Err() != nil:
		return found, camera.TroubleOf(video.Unreadable)
	}
	return found, err
}

// Stream implements camera.Caller.
func (c *caller) Stream(ctx context.Context, begin func(camera.Found) error) error {
	conn, release, err := c.dial(ctx)
	if err != nil {
		return err
	}
	defer release()
	return c.demuxer.demux(conn, begin)
}
