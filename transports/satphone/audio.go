package satphone

import (
	"encoding/binary"
	"io"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/jitter"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

const (
	frameTime   = 20 * time.Millisecond
	frameOctets = 2 * codec.FrameSamples
	// After speech was played, the caller's voice is ignored for echoWindow: the phone sends back what it
	// plays, with the delay of the satellite.
	echoWindow = 1200 * time.Millisecond
)

// Sound is an open audio port: reading returns the caller's voice, and writing plays sound to the caller.
// Close ends both.
type Sound interface {
	io.ReadWriteCloser
}

// audio carries the sound of one call until it is closed, with one goroutine for each direction.
type audio struct {
	line   *line
	port   Sound
	closed chan struct{}
	loops  sync.WaitGroup

	mu       sync.Mutex
	player   *jitter.Player  // of the stream that is played; nil if none
	tones    *tone.Generator // nil if none are played
	playedAt time.Time       // when speech was last played
}

func newAudio(l *line, port Sound) *audio {
	return &audio{line: l, port: port, closed: make(chan struct{})}
}

func (a *audio) start() {
	a.loops.Go(a.readLoop)
	a.loops.Go(a.writeLoop)
}

func (a *audio) close() {
	close(a.closed)
	_ = a.port.Close() // ends both goroutines
	a.loops.Wait()
}

// beginStream prepares for a new stream, and reports whether that worked.
func (a *audio) beginStream() bool {
	p, err := jitter.New(codec.L16, jitter.Config{})
	if err != nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.player = p
	return true
}

// drain ends the stream once its buffered packets have been played.
func (a *audio) drain() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.player != nil {
		a.player.Drain()
	}
}

// putPacket adds a packet to the stream.
func (a *audio) putPacket(p *voice.Packet) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.player != nil {
		a.player.Put(p.Seq, p.Time, p.Payload, p.Arrived)
	}
}

// play mixes tones into the sound for the caller. An empty pattern stops them.
func (a *audio) play(p tone.Pattern) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.tones = nil
	if len(p.Parts) > 0 {
		a.tones = tone.NewGenerator(p)
	}
}

// frame produces the next 20 ms of sound for the caller.
func (a *audio) frame(now time.Time, pcm *[codec.FrameSamples]int16) {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(pcm[:])
	if a.player != nil {
		if a.player.Frame(now, pcm) == jitter.Speech {
			a.playedAt = now
		}
		if a.player.Done() {
			a.player = nil
		}
	}
	if a.tones == nil {
		return
	}
	var t [codec.FrameSamples]int16
	if a.tones.Read(t[:]) < len(t) {
		a.tones = nil
	}
	for i, v := range t {
		pcm[i] = int16(max(min(int32(pcm[i])+int32(v), 32767), -32768))
	}
}

// writeLoop writes a frame to the port every 20 ms.
func (a *audio) writeLoop() {
	tick := time.NewTicker(frameTime)
	defer tick.Stop()
	var pcm [codec.FrameSamples]int16
	raw := make([]byte, frameOctets)
	for {
		select {
		case <-a.closed:
			return
		case now := <-tick.C:
			a.frame(now, &pcm)
		}
		for i, v := range pcm {
			binary.LittleEndian.PutUint16(raw[2*i:], uint16(v))
		}
		if _, err := a.port.Write(raw); err != nil {
			a.line.Hang(switchboard.Failed)
			return
		}
	}
}

// readLoop reads the caller's voice.
func (a *audio) readLoop() {
	raw := make([]byte, frameOctets)
	var pcm [codec.FrameSamples]int16
	s := newSpeech(a)
	for {
		if _, err := io.ReadFull(a.port, raw); err != nil {
			select {
			case <-a.closed:
			default:
				a.line.Hang(switchboard.Failed)
			}
			return
		}
		for i := range pcm {
			pcm[i] = int16(binary.LittleEndian.Uint16(raw[2*i:]))
		}
		s.process(&pcm, time.Now())
	}
}

// mayBeEcho reports whether the sound from the caller's phone may be an echo of speech that was just played.
func (a *audio) mayBeEcho(now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return now.Sub(a.playedAt) < echoWindow
}
