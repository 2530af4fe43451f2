package spoken

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// wav returns a WAV file with a tone: 16 kHz, mono, 16 bits.
func wav(length time.Duration) []byte {
	pcm := silence(length)
	tone.NewGenerator(tone.RingBack()).Read(pcm)
	const head = "RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x80\x3e\x00\x00\x00\x7d\x00\x00\x02\x00\x10\x00data\xff\xff\xff\x7f"
	return must(binary.Append([]byte(head), binary.LittleEndian, pcm))
}

type file struct{ *bytes.Reader }

func (file) Close() error { return nil }

// newVoice makes a Voice with fake recordings. Their "hash" is their duration, such as "1s".
func newVoice(program ...string) *Voice {
	return must(NewVoice(VoiceDeps{Program: program, Log: slog.New(slog.DiscardHandler), Open: func(_ context.Context, hash string) (io.ReadSeekCloser, error) {
		length, err := time.ParseDuration(hash)
		if err != nil {
			return nil, fs.ErrNotExist
		}
		return file{bytes.NewReader(wav(length))}, nil
	}}))
}

// Calls have short prompts here, since coding sound is slow with the race detector.
const keysPromptLength, confirmedPromptLength = 400 * time.Millisecond, 600 * time.Millisecond

var recorded = notify.Speech{Recording: "1s", Level: fusion.Flash}

// site has a real switchboard and real conversations. Its telephones are lines that tests operate.
type site struct {
	switchboard.Directory // calls need only the methods below
	talks                 *talk.Exchange
	board                 *switchboard.Switchboard
	caller                *Caller
	dialled               chan *line
	ids                   atomic.Uint32

	mu     sync.Mutex
	bursts []*burst
}

func newSite(t *testing.T, talkLimit time.Duration) *site {
	s, log, sw := &site{dialled: make(chan *line, 8)}, slog.New(slog.DiscardHandler), voice.New(voice.Config{}, voice.Deps{})
	s.talks = talk.New(talk.Deps{
		Switch: sw, Recorder: s, NewID: s.newID, Log: log, Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {},
		Groups: func(fusion.Number) (talk.GroupConfig, bool) {
			return talk.GroupConfig{Prec: fusion.Routine, TalkLimit: talkLimit}, true
		},
	})
	s.board = switchboard.New(switchboard.Config{}, switchboard.Deps{Talks: s.talks, Dialler: s, Directory: s, Log: log, NewID: s.newID, Record: func(state.CallRecord) {}})
	s.caller = NewCaller(CallSettings{Readings: 2, From: "0", Trunks: []string{"full", "pstn"}}, CallerDeps{
		Board: s.board, Talks: s.talks, Voice: newVoice(), Admits: func(trunk, exercise string) bool { return trunk == exercise },
	})
	s.caller.deps.Voice.prompts = shortPrompts()
	t.Cleanup(func() { s.board.Close(); s.talks.Close(); sw.Close() })
	return s
}

func (s *site) newID() fusion.ID { n := s.ids.Add(1); return fusion.ID{1, byte(n >> 8), byte(n)} }

func (s *site) Resolve(string) (switchboard.DestKind, fusion.Number, bool) {
	return switchboard.ToUnit, 0, true
}
func (s *site) Name(n fusion.Number) string   { return n.String() }
func (s *site) Online(fusion.Number) bool     { return true }
func (s *site) Registered(fusion.Number) bool { return true }

func (s *site) Emergency(digits string) (string, []string) {
	return map[string]string{"119": "119"}[digits], nil
}

func (s *site) Dial(_ context.Context, to switchboard.Target) (switchboard.Line, error) {
	if to.Trunk == "full" {
		return nil, fusion.E(fusion.Busy, "calls_full", "")
	}
	l := &line{to: to}
	s.dialled <- l
	return l, nil
}

// burst is a recording.
type burst struct {
	name    string
	packets atomic.Int32
}

func (b *burst) Packet(*voice.Packet)  { b.packets.Add(1) }
func (b *burst) End(string, time.Time) {}

func (s *site) Begin(i talk.BurstInfo) talk.Recording {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bursts = append(s.bursts, &burst{name: i.Name})
	return s.bursts[len(s.bursts)-1]
}

// recordings returns the lengths of a talker's bursts.
func (s *site) recordings(name string) (list []time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.bursts {
		if b.name == name {
			list = append(list, time.Duration(b.packets.Load())*voice.FrameTime)
		}
	}
	return list
}

// line is a telephone, or a radio in a group.
type line struct {
	deafLeg
	to           switchboard.Target
	format       codec.ID
	packetsHeard atomic.Int32
	hungUp       atomic.Bool
	seat         atomic.Value
}

func (l *line) ID() fusion.ID       { return fusion.ID{} }
func (l *line) Unit() fusion.Number { return l.to.Unit }
func (l *line) Caller() switchboard.Caller {
	return switchboard.Caller{Unit: l.to.Unit, Digits: l.to.Digits}
}
func (l *line) Ringing()                              {}
func (l *line) Answer(context.Context) error          { return nil }
func (l *line) Play(switchboard.Tone)                 {}
func (l *line) Hang(switchboard.Cause)                { l.hungUp.Store(true) }
func (l *line) Outlet() voice.Outlet                  { return l }
func (l *line) Begin(voice.Info) (int, bool)          { return 0, true }
func (l *line) Deliver(*voice.Packet, []voice.Target) { l.packetsHeard.Add(1) }

func (l *line) Format() codec.Params {
	if l.format == codec.None {
		return codec.Params{ID: codec.G722}
	}
	return codec.Params{ID: l.format}
}

func (l *line) Sit(seat talk.Seat, _ bool) {
	if seat != nil {
		l.seat.Store(seat)
	}
}

func (l *line) listened() time.Duration {
	return time.Duration(l.packetsHeard.Load()) * voice.FrameTime
}

func speak(seat talk.Seat, pcm []int16) {
	m := must(newSoundSender(seat, codec.Params{ID: codec.G722}))
	defer m.close()
	must(m.send(pcm, func() bool { return false }))
}

func silentPrompt(d time.Duration) prompt { return func() []int16 { return silence(d) } }

func shortPrompts() prompts {
	none := silentPrompt(0)
	return prompts{keys: silentPrompt(keysPromptLength), confirmed: silentPrompt(confirmedPromptLength),
		exercise: none, unspoken: none, testCall: none, testRadio: none,
		menu: none, number: none, atPost: none, away: none, help: none}
}
