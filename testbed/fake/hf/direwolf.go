package hf

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// ErrNoDirewolf means that the modem isn't installed.
var ErrNoDirewolf = errors.New("hf: direwolf is not installed (Debian package direwolf)")

// Sound connects two direwolf modems by their sound: each hears what the other plays, in real time and with
// noise. While it plays, a modem hears only noise.
type Sound struct {
	KISS [2]string // host:port of each modem's KISS port

	runs  sync.WaitGroup
	ends  [2]*soundEnd
	noise float64
}

// soundEnd is one of the two modems.
type soundEnd struct {
	cmd      *exec.Cmd
	audioIn  io.WriteCloser
	audioOut *os.File

	mu     sync.Mutex
	played []byte // played sound that the other modem hasn't heard yet
}

const (
	soundRate = 11025 // samples a second
	soundStep = 20 * time.Millisecond
)

// Direwolves starts two modems at 300 or 1200 baud with their files in dir. The noise is given as a standard
// deviation on a full scale of 32767; the modems play at about 8000.
func Direwolves(ctx context.Context, dir string, baud int, noise float64) (*Sound, error) {
	if _, err := exec.LookPath("direwolf"); err != nil {
		return nil, ErrNoDirewolf
	}
	s := &Sound{noise: noise}
	ctx, cancel := context.WithCancel(ctx)
	context.AfterFunc(ctx, cancel)
	for i := range s.ends {
		e, address, err := startDirewolf(ctx, filepath.Join(dir, fmt.Sprint("direwolf", i)), baud)
		if err != nil {
			cancel()
			s.runs.Wait()
			return nil, err
		}
		s.ends[i], s.KISS[i] = e, address
		s.runs.Go(e.listen)
		s.runs.Go(func() {
			<-ctx.Done()
			_ = e.audioIn.Close()
			_ = e.audioOut.Close()
			_ = e.cmd.Wait() // it was killed
		})
	}
	s.runs.Go(func() { s.relaySound(ctx) })
	return s, nil
}

// Wait returns when everything has ended. That happens after the end of the context that started it.
func (s *Sound) Wait() { s.runs.Wait() }

func startDirewolf(ctx context.Context, dir string, baud int) (*soundEnd, string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, "", err
	}
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, "", err
	}
	port := ports[0]
	address := fmt.Sprint("127.0.0.1:", port)
	pipe, conf, alsa := filepath.Join(dir, "sound"), filepath.Join(dir, "direwolf.conf"), filepath.Join(dir, "asound.conf")
	// direwolf hears its standard input. It plays to the ALSA device "joined", which writes into the pipe.
	err = errors.Join(unix.Mkfifo(pipe, 0o600),
		os.WriteFile(conf, fmt.Appendf(nil, "ADEVICE stdin joined\nARATE %d\nACHANNELS 1\nCHANNEL 0\nMYCALL N0CALL\nMODEM %d\nAGWPORT 0\nKISSPORT %d\nTXDELAY 20\nTXTAIL 5\n", soundRate, baud, port), 0o600),
		os.WriteFile(alsa, fmt.Appendf(nil, "pcm.null { type null }\npcm.joined { type file slave.pcm \"null\" file %q format \"raw\" }\n", pipe), 0o600))
	if err != nil {
		return nil, "", err
	}
	e := &soundEnd{cmd: exec.CommandContext(ctx, "direwolf", "-t", "0", "-c", conf)}
	if e.audioOut, err = os.OpenFile(pipe, os.O_RDWR, 0); err != nil {
		return nil, "", err
	}
	e.cmd.Dir, e.cmd.Env = dir, append(os.Environ(), "ALSA_CONFIG_PATH="+alsa)
	if e.audioIn, err = e.cmd.StdinPipe(); err == nil {
		err = e.cmd.Start()
	}
	return e, address, err
}

// listen collects what a modem plays.
func (e *soundEnd) listen() {
	b := make([]byte, 4096)
	for {
		n, err := e.audioOut.Read(b)
		if err != nil {
			return
		}
		e.mu.Lock()
		e.played = append(e.played, b[:n]...)
		e.mu.Unlock()
	}
}

// next returns up to this many octets that the modem has played, or nothing if it is silent.
func (e *soundEnd) next(octets int) []byte {
	e.mu.Lock()
	defer e.mu.Unlock()
	n := min(octets, len(e.played)) &^ 1 // whole 16-bit samples
	out := e.played[:n]
	e.played = e.played[n:]
	return out
}

// relaySound plays each modem's sound to the other.
func (s *Sound) relaySound(ctx context.Context) {
	rnd := rand.New(rand.NewPCG(1, 2))
	began, done := time.Now(), 0
	for range jobs.Every(ctx, soundStep) {
		until := int(time.Since(began).Seconds() * soundRate)
		octets := 2 * (until - done)
		done = until
		played := [2][]byte{s.ends[0].next(octets), s.ends[1].next(octets)}
		for i, e := range s.ends {
			heard := make([]byte, octets)
			if len(played[i]) == 0 {
				copy(heard, played[1-i])
			}
			for j := 0; j < octets; j += 2 { // add noise to each 16-bit little-endian sample
				x := float64(int16(uint16(heard[j])|uint16(heard[j+1])<<8)) + rnd.NormFloat64()*s.noise
				y := uint16(int16(max(-32767, min(32767, x))))
				heard[j], heard[j+1] = byte(y), byte(y>>8)
			}
			if _, err := e.audioIn.Write(heard); err != nil {
				return
			}
		}
	}
}
