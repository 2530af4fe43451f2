package analogue

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// Faults of the incoming sound.
var (
	errEnded = errors.New("the sound has ended: is the sound card there?")
	errHangs = errors.New("no sound comes, not even silence: the command of record hangs")
)

// devices holds the open devices of a radio.
type devices struct {
	in, out     *stream // out is nil if the radio only receives
	ports       ports
	key         key
	squelch     squelch
	pollSquelch func(context.Context) // nil unless the squelch needs a goroutine

	playErr atomic.Pointer[error] // why the outgoing sound has failed
	sentAt  atomic.Int64          // when the last frame was sent, since Gateway.created
	raw     [frameOctets]byte
}

// openDevices opens all devices. The key comes first, because an earlier process may have left the
// transmitter on, and it must be released even if there is no sound card.
func (g *Gateway) openDevices(ctx context.Context) (_ *devices, err error) {
	opened := &devices{ports: ports{open: g.open}}
	defer func() {
		if err != nil {
			g.closeDevices(opened)
		}
	}()
	k, err := parseControl(g.cfg.Key, []string{"", "vox", "rig", "rts", "dtr"})
	if err != nil {
		return nil, err
	}
	if opened.key, err = newKey(k, &opened.ports); err != nil {
		return nil, fmt.Errorf("key: %w", err)
	}
	g.key.Connect(opened.key.press)
	q, err := parseControl(g.cfg.Squelch, []string{"level", "voice", "rig", "cts", "dsr", "dcd", "ri"})
	if err != nil {
		return nil, err
	}
	if opened.squelch, opened.pollSquelch, err = newSquelch(g.cfg, q, &opened.ports); err != nil {
		return nil, err
	}
	const forReading, forWriting = false, true
	if opened.in, err = open(ctx, g.cfg.Record, forReading); err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	if !g.cfg.receiveOnly() {
		if opened.out, err = open(ctx, g.cfg.Play, forWriting); err != nil {
			return nil, fmt.Errorf("play: %w", err)
		}
	}
	return opened, nil
}

// closeDevices closes everything, the key last.
func (g *Gateway) closeDevices(s *devices) {
	g.key.Disconnect()
	for _, x := range []*stream{s.in, s.out} {
		if x != nil {
			_ = x.Close()
		}
	}
	if s.key != nil {
		s.key.close()
	}
	s.ports.close()
}

// serve carries speech until a device fails.
func (g *Gateway) serve(ctx context.Context) error {
	s, err := g.openDevices(ctx)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var workers sync.WaitGroup
	defer func() {
		g.setDevices(nil)
		g.key.Release() // even if everything else has failed
		stop()
		workers.Wait()
		g.closeDevices(s)
	}()
	workers.Go(func() { g.key.Watch(ctx) })
	if s.pollSquelch != nil {
		workers.Go(func() { s.pollSquelch(ctx) })
	}
	if s.out != nil {
		workers.Go(func() { g.feedSilence(ctx, s) })
	}
	stopInterrupt := context.AfterFunc(ctx, func() { _ = s.in.SetReadDeadline(time.Now()) })
	defer stopInterrupt()
	g.setDevices(s)
	g.noteUp()
	g.channel.Up(true)
	return g.listen(ctx, s)
}

func (g *Gateway) setDevices(s *devices) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.devices = s
}

// nextFrame reads the next 20 ms of received sound. It returns os.ErrDeadlineExceeded if they don't come within
// limit.
func (s *devices) nextFrame(ctx context.Context, sound *bufio.Reader, limit time.Duration, pcm *frame) error {
	_ = s.in.SetReadDeadline(time.Now().Add(limit)) // regular files have no deadline and don't block
	// Check ctx afterwards: cancelling it sets a deadline too, which the line above may have overwritten.
	if err := ctx.Err(); err != nil {
		return err
	}
	if why := s.playErr.Load(); why != nil {
		return fmt.Errorf("play: %w", *why)
	}
	err := readFrame(sound, pcm)
	if errors.Is(err, io.EOF) {
		return errEnded
	}
	return err
}

// listen passes the received sound to the channel until the stream ends.
func (g *Gateway) listen(ctx context.Context, s *devices) error {
	sound, missed := bufio.NewReaderSize(s.in, frameOctets), 0
	var raw [frameOctets]byte
	var pcm frame
	before := newPreRoll(s.squelch.preRollFrames(), g.cfg.Level)
	factor := gain(g.cfg.ReceiveGain)
	defer g.endSignal()
	for {
		err := s.nextFrame(ctx, sound, g.soundTimeout, &pcm)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			missed++
			g.soundMissing.Store(missed >= maxMissed)
			// Only a command can hang. A file may be a FIFO without a writer. The error closes all devices,
			// so it waits until nobody's speech is being transmitted.
			fromCommand := s.in.stopCommand != nil
			if missed >= maxMissed && fromCommand && g.channel.State().Sends == "" {
				return errHangs
			}
			continue
		}
		if err != nil {
			return err
		}
		missed = 0
		g.soundMissing.Store(false)
		clipped := amplify(pcm[:], factor)
		heard, err := s.squelch.detect(&pcm)
		if err != nil {
			return fmt.Errorf("squelch: %w", err)
		}
		g.measure(&pcm, clipped, heard)
		for i, v := range pcm {
			binary.NativeEndian.PutUint16(raw[2*i:], uint16(v))
		}
		if heard {
			g.passSignal(raw[:], before)
		} else {
			g.endSignal()
			before.add(&raw, tone.Level(pcm[:]))
		}
	}
}

// passSignal gives the channel a frame. A new signal begins with its pre-roll.
func (g *Gateway) passSignal(raw []byte, before *preRoll) {
	const noneLost = 0
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.squelchOpen {
		g.squelchOpen = true
		g.channel.Carrier(radio.Call{})
		before.flush(func(raw []byte) { g.channel.Speech(raw, noneLost) })
	}
	g.channel.Speech(raw, noneLost)
}

// endSignal ends the received signal, if there is one.
func (g *Gateway) endSignal() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.squelchOpen {
		g.squelchOpen = false
		g.channel.Gone()
	}
}

// measure updates the meter, and passes a sample to Gateway.Test if that is running.
func (g *Gateway) measure(pcm *frame, clipped int, heard bool) {
	level := tone.Level(pcm[:])
	g.mu.Lock()
	defer g.mu.Unlock()
	g.meter.update(level, clipped)
	if g.trial != nil {
		select {
		case g.trial <- sample{at: time.Now(), level: level, clipped: clipped, squelchOpen: heard, toneShare: tonality(pcm)}:
		default:
		}
	}
}

// feedSilence sends silence to the sound card while nobody talks, so that it keeps running and speech isn't
// late.
func (g *Gateway) feedSilence(ctx context.Context, s *devices) {
	info, err := s.out.Stat()
	regularFile := err == nil && info.Mode().IsRegular()
	var silence [frameOctets]byte
	for now := range jobs.Every(ctx, frameTime) {
		if regularFile {
			continue
		}
		sinceSpeech := now.Sub(g.created) - time.Duration(s.sentAt.Load())
		if sinceSpeech > 2*frameTime {
			g.write(s, silence[:])
		}
	}
}

// write sends a frame to the sound card. A frame that isn't accepted in time is dropped, or the sound would
// be later and later.
func (g *Gateway) write(s *devices, b []byte) {
	// Regular files have no deadline and don't block.
	_ = s.out.SetWriteDeadline(time.Now().Add(frameTime / 2))
	_, err := s.out.Write(b)
	g.noteWrite(err == nil)
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		s.playErr.Store(&err)
		_ = s.in.SetReadDeadline(time.Now()) // ends listen
	}
}

func (g *Gateway) noteWrite(taken bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if taken {
		g.droppedInARow = 0
	} else {
		g.dropped, g.droppedInARow = g.dropped+1, g.droppedInARow+1
	}
	g.channel.Reaches(g.droppedInARow < maxDropped)
}

// Key implements radio.Air.
func (g *Gateway) Key(radio.Transmission) error { return g.key.Press() }

// Send implements radio.Air.
func (g *Gateway) Send(payload []byte) {
	g.mu.Lock()
	s := g.devices
	g.mu.Unlock()
	if s == nil || s.out == nil || len(payload) != frameOctets {
		return
	}
	var pcm frame
	for i := range pcm {
		pcm[i] = int16(binary.NativeEndian.Uint16(payload[2*i:]))
	}
	amplify(pcm[:], gain(g.cfg.TransmitGain))
	for i := range codec.FrameSamples {
		binary.LittleEndian.PutUint16(s.raw[2*i:], uint16(pcm[i]))
	}
	s.sentAt.Store(int64(time.Since(g.created)))
	g.key.Alive() // keeps the key's watchdog from releasing the transmitter
	g.write(s, s.raw[:])
}

// Unkey implements radio.Air.
func (g *Gateway) Unkey() { g.key.Release() }
