package radio

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// keyFailure says why a transmitter didn't come on.
type keyFailure uint8

const (
	netTaken    keyFailure = iota // another gateway or data has the net
	nobodyThere                   // ErrNobody
	transmitterBroken
)

// txCommand tells the transmitter what to do: KeyUp, SpeakNow, LetOut or KeyDown.
type txCommand struct {
	act          Act
	stream       int
	transmission Transmission
}

// transmitter is the state of what is on the air. Only the goroutine of transmit uses it.
type transmitter struct {
	channel     *Channel
	on          bool
	net         string
	track       *track // the speech being sent; nil: silence
	stream      int
	draining    bool // the burst has ended, and the rest of the track goes out
	nextFrameAt time.Time
	activeAt    time.Time // when there was last speech or a command
	starved     bool      // the channel has been told that no speech comes
	silence     []byte
	buf         []byte
}

// transmit carries out the machine's commands and gives the Air its speech evenly, until ctx ends.
func (c *Channel) transmit(ctx context.Context) {
	t := &transmitter{channel: c}
	defer t.unkey()
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case cmd := <-c.txCommands:
			t.execute(cmd)
		case <-timer.C:
			t.sendDue()
		}
		if t.on {
			timer.Reset(time.Until(t.nextFrameAt))
		} else {
			timer.Stop()
		}
	}
}

func (t *transmitter) execute(cmd txCommand) {
	t.activeAt, t.starved = time.Now(), false
	switch cmd.act {
	case KeyUp:
		t.key(cmd)
	case SpeakNow:
		t.channel.mu.Lock()
		t.track = t.channel.tracks[cmd.stream]
		t.channel.mu.Unlock()
		if t.track != nil {
			t.track.begin()
		}
		t.stream, t.draining = cmd.stream, false
	case LetOut:
		if t.track != nil && t.stream == cmd.stream {
			t.track.drain()
			t.draining = true
		} else {
			t.channel.post(event{kind: onDrained, stream: cmd.stream})
		}
	case KeyDown:
		t.unkey()
		t.channel.post(event{kind: onUnkeyed})
	}
}

func (t *transmitter) key(cmd txCommand) {
	t.track, t.stream = nil, cmd.stream
	c := t.channel
	if !c.deps.Nets.reserve(cmd.transmission.Route.Net, cmd.transmission.Burst, cmd.transmission.Emergency, c) {
		t.unkey()
		c.post(event{kind: onKeyFailed}) // another gateway or data has the net
		return
	}
	if t.on && t.net != cmd.transmission.Route.Net {
		c.deps.Nets.release(t.net, c)
	}
	t.net = cmd.transmission.Route.Net
	err := c.air.Key(cmd.transmission)
	if later := (Later{}); errors.As(err, &later) {
		if !t.on {
			t.on, t.nextFrameAt = true, time.Now() // keep the net reserved
		}
		c.post(event{kind: onKeyLater, until: later.At})
		return
	}
	if err != nil {
		failure := nobodyThere
		if !errors.Is(err, ErrNobody) {
			failure = transmitterBroken
			c.deps.Log.Warn("a radio's transmitter does not come on", "channel", c.cfg.Name, "error", err)
		}
		t.on = true // the transmitter may be on all the same, so take it off
		t.unkey()
		c.post(event{kind: onKeyFailed, failure: failure})
		return
	}
	if !t.on {
		t.on, t.nextFrameAt = true, time.Now().Add(c.cfg.firstFrameAfter())
	}
	c.post(event{kind: onKeyed})
}

// firstFrameAfter times PCM's frames so that one is due just after the lead. If it were due just before, the first
// word would wait for a whole frame more.
func (c Config) firstFrameAfter() time.Duration {
	const margin = 4 * time.Millisecond // for SpeakNow to reach the transmitter
	if _, isVocoder := c.Format.Frames(); isVocoder || c.Lead == 0 {
		return 0
	}
	return (c.Lead + margin) % c.Frame
}

func (t *transmitter) unkey() {
	if !t.on {
		return
	}
	t.channel.air.Unkey()
	t.on, t.track = false, nil
	t.channel.deps.Nets.release(t.net, t.channel)
}

// A silent talker loses the floor after some seconds, which ends the burst. These limits apply if that end
// gets lost: the transmitter must not send silence for ever.
const (
	starvedAfter = 8 * time.Second  // the channel must take the transmitter off the air
	deadAfter    = 12 * time.Second // the channel has hung, so the transmitter goes off the air by itself
)

// checkStarved checks that there is still something to send.
func (t *transmitter) checkStarved(now time.Time) {
	if t.track != nil {
		if at := t.track.lastPacketAt(); at.After(t.activeAt) {
			t.activeAt, t.starved = at, false
		}
	}
	idle := now.Sub(t.activeAt)
	if idle > starvedAfter && !t.starved {
		t.starved = true
		t.channel.deps.Log.Warn("a radio's transmitter has nothing to send, and is taken off the air",
			"channel", t.channel.cfg.Name)
		t.channel.post(event{kind: onStarved, stream: t.stream})
		if t.track != nil {
			t.track.resetHasSpeech() // after the event, so that new speech keys the transmitter again
		}
	}
	if idle > deadAfter {
		t.unkey()
	}
}

// maxLateFrames is how many frames are sent to catch up after this goroutine was delayed. More are left out.
const maxLateFrames = 5

// sendDue gives the Air the frames that are due.
func (t *transmitter) sendDue() {
	now, interval := time.Now(), t.channel.cfg.Frame
	if now.Sub(t.nextFrameAt) > maxLateFrames*interval {
		t.nextFrameAt = now
	}
	t.checkStarved(now)
	for t.on && !t.nextFrameAt.After(now) {
		t.buf = t.buf[:0]
		if t.track != nil {
			t.buf = t.track.next(t.buf, now)
		} else {
			t.buf = append(t.buf, t.silentFrame()...)
		}
		t.channel.air.Send(t.buf)
		t.nextFrameAt = t.nextFrameAt.Add(interval)
		if t.track != nil && t.draining && t.track.done() {
			t.track = nil
			t.channel.post(event{kind: onDrained, stream: t.stream})
		}
	}
}

// silentFrame returns a frame of silence.
func (t *transmitter) silentFrame() []byte {
	if t.silence == nil {
		if f, ok := t.channel.cfg.Format.Frames(); ok {
			for range int(t.channel.cfg.Frame / f.Time) {
				t.silence = append(t.silence, f.Silence...)
			}
		} else {
			t.silence = make([]byte, 2*codec.FrameSamples)
		}
	}
	return t.silence
}
