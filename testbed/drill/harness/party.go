package harness

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/serial/rig"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Party is a person with a device, who says beeps and hears those of others.
type Party struct {
	Name  string
	Pitch int // index of its pitch
	Ear   *Ear
	// Sent is set if the party's repeater retransmits what it receives, so that the party hears itself.
	Sent bool
	Say  func(ctx context.Context, count int, emergency bool) error
	// Began is when the last beeps began. It is set by devices that do something else first.
	Began time.Time
}

// DeskParty is a console in one group, built on the Go client.
type DeskParty struct {
	*federation.Desk
	Group   fusion.Talk
	Granted atomic.Int64 // ms from the last press to the grant
	// Patience is how long a press may wait in the floor's queue. Without it, a press that is queued fails.
	Patience time.Duration

	Mu    sync.Mutex
	Taken map[fusion.ID]time.Time // when each burst of another talker was announced here
}

func (d *DeskParty) onFloor(i talk.Indication) {
	if i.Kind == talk.Taken {
		d.Mu.Lock()
		if _, known := d.Taken[i.Burst]; !known {
			d.Taken[i.Burst] = time.Now()
		}
		d.Mu.Unlock()
	}
}

// NewDesk connects a console to a group. onEvent receives the durable events and may be nil.
func NewDesk(ctx context.Context, s *peer.Server, a peer.Account, group fusion.Number, e *Ear,
	onEvent func(sdk.Event)) (d *DeskParty, err error) {
	d = &DeskParty{Group: fusion.GroupTalk(group), Taken: make(map[fusion.ID]time.Time)}
	if d.Desk, err = OpenDesk(ctx, s, a, DecodeFor(e.Take), sdk.Handler{Floor: d.onFloor, Event: onEvent}); err != nil {
		return nil, err
	}
	_, err = d.Session.Join(ctx, d.Group, notAsMonitor)
	return d, err
}

// OpenDesk logs a person in at a console by the Go client.
func OpenDesk(ctx context.Context, s *peer.Server, a peer.Account, receive func(media.Packet),
	h sdk.Handler) (*federation.Desk, error) {
	client, err := LogInByClient(ctx, s, a)
	if err != nil {
		return nil, err
	}
	return federation.OpenDesk(ctx, client, receive, h)
}

// DecodeFor returns a receiver that decodes each slot (audio track) of a console, and passes the sound on in
// frames of 20 ms.
func DecodeFor(take func(pcm []int16, rate int)) func(media.Packet) {
	decoders := make(map[int]codec.Decoder)
	return func(p media.Packet) {
		if decoders[p.Slot] == nil {
			decoders[p.Slot], _ = codec.NewDecoder(codec.Opus) // Opus is always supported
		}
		pcm, err := decoders[p.Slot].Decode(nil, p.Payload)
		for ; err == nil && len(pcm) >= codec.FrameSamples; pcm = pcm[codec.FrameSamples:] {
			take(pcm[:codec.FrameSamples], codec.PCMRate)
		}
	}
}

// LogInByClient logs a person in by the Go client.
func LogInByClient(ctx context.Context, s *peer.Server, a peer.Account) (*sdk.Client, error) {
	c := sdk.New("https://"+s.HTTP, sdk.Options{TLS: peer.Pinned(s.Trust)})
	_, err := c.Login(ctx, a.User, a.Password, noSecondFactor)
	return c, err
}

// Say returns a function for Party.Say that beeps at pitch n.
func (d *DeskParty) Say(n int) func(context.Context, int, bool) error {
	return func(ctx context.Context, count int, emergency bool) error {
		defer func() { _ = d.Session.Release(ctx, d.Group) }() // the floor may already be revoked
		pressed := time.Now()
		if err := d.getFloor(ctx, emergency); err != nil {
			return err
		}
		d.Granted.Store(time.Since(pressed).Milliseconds())
		return SpeakAt(ctx, d.Desk, Beeps(n, count, codec.PCMRate))
	}
}

func (d *DeskParty) getFloor(ctx context.Context, emergency bool) (err error) {
	press := sdk.Press{Talks: []fusion.Talk{d.Group}, Emergency: emergency}
	if d.Patience == 0 {
		_, err = d.Press(ctx, press, talk.Denied, talk.Queued)
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.Patience)
	defer cancel()
	_, err = d.Press(ctx, press, talk.Denied)
	return err
}

// SpeakAt plays frames of sound into a console's microphone.
func SpeakAt(ctx context.Context, desk *federation.Desk, frames [][]int16) error {
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: 24000})
	if err != nil {
		return err
	}
	return Paced(ctx, frames, func(i int, frame []int16) error {
		packet, err := enc.Encode(nil, frame)
		if err != nil {
			return err
		}
		return desk.Line.Send(packet, frameTicks, i == 0)
	})
}

// Paced passes one frame to out every 20 ms.
func Paced[F any](ctx context.Context, frames []F, out func(int, F) error) error {
	tick := time.NewTicker(ListenFrame)
	defer tick.Stop()
	for i, f := range frames {
		if err := out(i, f); err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// NewPhoneParty returns a telephone that has called the group. It requests the floor with * and releases it
// with #.
func NewPhoneParty(ctx context.Context, s *peer.Server, a peer.Account, group fusion.Number, n int) (*Party, error) {
	p := &Party{Name: "telephone", Pitch: n, Ear: &Ear{}}
	phone, err := telephones.Connect(ctx, s.SIP, group.String(),
		telephones.Config{Local: LocalTo(s.SIP, 4100), User: a.User, Password: a.Password,
			Hear: func(pcm []int16) { p.Ear.Take(pcm, codec.PCMRate) }})
	if err != nil {
		return nil, err
	}
	p.Say = func(ctx context.Context, count int, _ bool) error {
		// A tone confirms the floor first.
		if err := errors.Join(phone.Key(ctx, '*'), Pause(ctx, 600*time.Millisecond)); err != nil {
			return err
		}
		p.Began = time.Now()
		return errors.Join(phone.Say(ctx, Beeps(n, count, codec.PCMRate)), phone.Key(ctx, '#'))
	}
	return p, nil
}

// newTrunkedParty returns a person with a DMR radio, which is reached through a repeater, a master or a modem.
func newTrunkedParty(ctx context.Context, name string, n int, book *trunked.Codebook, radios *trunked.Radios,
	c dmr.Call, speak func(context.Context, trunked.Speech) error) *Party {
	p := &Party{Name: name, Pitch: n, Ear: &Ear{}}
	go follow(ctx, radios, book, p.Ear)
	p.Say = func(ctx context.Context, count int, emergency bool) error {
		var frames []dmr.Frame
		for _, f := range Beeps(n, count, 8000) {
			frames = append(frames, book.Encode([trunked.FrameSamples]int16(f)))
		}
		call := c
		if emergency {
			call.Options |= 0x80 // the emergency bit: ETSI TS 102 361-2, 7.2.1
		}
		return speak(ctx, trunked.Speech{Slot: 1, Call: call, Name: name, Frames: frames})
	}
	return p
}

// follow passes everything that the radios hear to an ear. The codebook stands in for DMR's vocoder.
func follow(ctx context.Context, radios *trunked.Radios, book *trunked.Codebook, e *Ear) {
	call, frame := 0, 0
	for Pause(ctx, ListenFrame) == nil {
		all := radios.Calls()
		for call < len(all) {
			for ; frame < len(all[call].Frames); frame++ {
				if pcm, ok := book.Decode(all[call].Frames[frame]); ok {
					e.Take(pcm[:], 8000)
				}
			}
			if call == len(all)-1 { // the last call may get more frames
				break
			}
			call, frame = call+1, 0
		}
	}
}

// AnalogueRadio is an analogue radio. Its sound goes through FIFOs, its key through Hamlib's rigctld.
type AnalogueRadio struct {
	*Party
	From, To string // FIFOs with what it hears, and what it sends
	Rigctld  string
	Process  *peer.Process
	in       *os.File
	inputMu  sync.Mutex // held while writing to the radio's input
}

// NewAnalogueRadio starts a radio that beeps at pitch n, and listens to its sound while it transmits.
func NewAnalogueRadio(ctx context.Context, dir string, n int) (*AnalogueRadio, error) {
	r := &AnalogueRadio{Party: &Party{Name: "analogue", Pitch: n, Ear: &Ear{}}, From: filepath.Join(dir, "heard"),
		To: filepath.Join(dir, "sent")}
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(unix.Mkfifo(r.From, 0o600), unix.Mkfifo(r.To, 0o600)); err != nil {
		return nil, err
	}
	r.Rigctld = fmt.Sprintf("127.0.0.1:%d", ports[0])
	if r.Process, err = peer.StartProcess(ctx, dir, nil, "rigctld", "-m", "1", "-P", "RIG", "-T", "127.0.0.1", "-t",
		fmt.Sprint(ports[0])); err != nil {
		return nil, fmt.Errorf("rigctld (Debian libhamlib-utils): %w", err)
	}
	if r.in, err = os.OpenFile(r.From, os.O_RDWR, 0); err != nil {
		return nil, err
	}
	out, err := os.OpenFile(r.To, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	keyed := &atomic.Bool{}
	go watchKey(ctx, r.Rigctld, keyed)
	go func() { // ends with the FIFO
		raw := make([]byte, 2*codec.FrameSamples)
		for ctx.Err() == nil {
			if _, err := io.ReadFull(out, raw); err != nil {
				return
			}
			pcm := Samples(raw)
			if !keyed.Load() { // without the key, nothing is transmitted
				clear(pcm)
			}
			r.Ear.Take(pcm, codec.PCMRate)
		}
	}()
	r.Say = func(ctx context.Context, count int, _ bool) error {
		r.inputMu.Lock()
		defer r.inputMu.Unlock()
		return Paced(ctx, Beeps(n, count, codec.PCMRate), func(_ int, f []int16) error {
			return binary.Write(r.in, binary.LittleEndian, f)
		})
	}
	go r.feedSilence(ctx)
	return r, nil
}

// feedSilence writes silence while the radio hears nobody, as a sound card does.
func (r *AnalogueRadio) feedSilence(ctx context.Context) {
	for Pause(ctx, ListenFrame) == nil {
		if r.inputMu.TryLock() {
			_, err := r.in.Write(make([]byte, 2*codec.FrameSamples))
			r.inputMu.Unlock()
			if err != nil {
				return
			}
		}
	}
}

// watchKey polls rigctld for whether the radio transmits.
func watchKey(ctx context.Context, address string, keyed *atomic.Bool) {
	r := rig.New(address)
	defer func() { _ = r.Close() }()
	for Pause(ctx, 10*time.Millisecond) == nil {
		if on, err := r.Transmits(ctx); err == nil {
			keyed.Store(on)
		}
	}
}
