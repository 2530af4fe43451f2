package telephone

import (
	"embed"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

//go:generate sh prompts/make.sh

//go:embed prompts/*.g722
var promptFiles embed.FS

// clip is something to play: a prompt from the folder prompts, a sequence of tones, or tones and then a
// prompt.
type clip struct {
	prompt string // file name without its suffix
	notes  []note
	pause  time.Duration // silence before it is repeated
}

// note is a tone, or silence if hz is 0.
type note struct {
	hz float64
	ms int
}

// toneClip returns the clip for a switchboard.Tone. The ring-back tone is China's: 450 Hz, 1 s on, 4 s off
// (ITU-T E.180, national table).
func toneClip(t switchboard.Tone) (c clip, loop, ok bool) {
	switch t {
	case switchboard.RingBack:
		return clip{notes: []note{{450, 1000}}, pause: 4 * time.Second}, true, true
	case switchboard.Waiting:
		return clip{prompt: "waiting", pause: 6 * time.Second}, true, true
	case switchboard.TrunkBusy:
		return clip{prompt: "trunk_busy", pause: 4 * time.Second}, true, true
	case switchboard.OnHold:
		return clip{prompt: "on_hold", pause: 10 * time.Second}, true, true
	case switchboard.LeaveMessage:
		return clip{prompt: "leave_message"}, false, true
	case switchboard.NotInGroup:
		return clip{prompt: "not_in_group"}, false, true
	case switchboard.GroupJoined:
		return clip{prompt: "group_joined"}, false, true
	case switchboard.InExercise:
		return clip{prompt: "exercise"}, false, true
	case switchboard.ConferenceJoined:
		return clip{prompt: "conference_joined"}, false, true
	case switchboard.ConferenceOver:
		return clip{notes: []note{{400, 350}}, prompt: "conference_over"}, false, true
	case switchboard.ConferenceRemoved:
		return clip{notes: []note{{400, 350}}, prompt: "conference_removed"}, false, true
	}
	return clip{}, false, false
}

// floorClip returns the clip for an answer of the floor. Its tones always play, its prompt only if nobody
// else is talking.
func floorClip(name string) clip {
	switch name {
	case "granted":
		return clip{notes: []note{{1200, 60}, {0, 20}, {1600, 80}}}
	case "granted_alone":
		return clip{notes: []note{{1200, 60}, {0, 60}, {600, 120}, {0, 60}, {600, 120}}, prompt: "nobody"}
	case "denied":
		return clip{notes: []note{{480, 120}, {0, 80}, {480, 120}, {0, 80}, {480, 120}}, prompt: "denied"}
	case "queued":
		return clip{notes: []note{{800, 80}, {0, 60}, {800, 80}}, prompt: "queued"}
	case "revoked":
		return clip{notes: []note{{400, 350}}, prompt: "revoked"}
	case "muted": // in a conference
		return clip{notes: []note{{400, 350}}, prompt: "muted"}
	case "unmuted":
		return clip{notes: []note{{1200, 60}, {0, 20}, {1600, 80}}, prompt: "unmuted"}
	case "overruled": // no words: the talker from another site is audible right after it
		return clip{notes: []note{{1150, 180}, {0, 60}, {300, 320}}}
	}
	return clip{}
}

// library keeps each clip encoded, once per codec.
type library struct {
	mu     sync.Mutex
	coded  map[codedKey][][]byte
	silent map[codec.Params][]byte
}

type codedKey struct {
	text   string
	params codec.Params
}

func newLibrary() *library {
	return &library{coded: make(map[codedKey][][]byte), silent: make(map[codec.Params][]byte)}
}

// frames returns a clip as packets of 20 ms each.
func (l *library) frames(c clip, withPrompt bool, p codec.Params) ([][]byte, error) {
	if !withPrompt {
		c.prompt = ""
	}
	key := codedKey{fmt.Sprint(c.prompt, c.notes), p}
	l.mu.Lock()
	defer l.mu.Unlock()
	if f, ok := l.coded[key]; ok {
		return f, nil
	}
	pcm := synthesize(c.notes)
	if c.prompt != "" {
		spoken, err := promptPCM(c.prompt)
		if err != nil {
			return nil, err
		}
		pcm = append(pcm, spoken...)
	}
	f, err := encode(pcm, p)
	if err == nil {
		l.coded[key] = f
	}
	return f, err
}

// silence returns one silent frame.
func (l *library) silence(p codec.Params) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f, ok := l.silent[p]; ok {
		return f, nil
	}
	f, err := silence(p)
	if err == nil {
		l.silent[p] = f
	}
	return f, err
}

func promptPCM(name string) ([]int16, error) {
	b, err := promptFiles.ReadFile("prompts/" + name + ".g722")
	if err != nil {
		return nil, fmt.Errorf("telephone: prompt %s: %w", name, err)
	}
	dec, err := codec.NewDecoder(codec.G722)
	if err != nil {
		return nil, err
	}
	var pcm []int16
	for len(b) > 0 {
		n := min(len(b), 160) // 20 ms of G.722
		if pcm, err = dec.Decode(pcm, b[:n]); err != nil {
			return nil, fmt.Errorf("telephone: prompt %s: %w", name, err)
		}
		b = b[n:]
	}
	return pcm, nil
}

func encode(pcm []int16, p codec.Params) ([][]byte, error) {
	enc, err := codec.NewEncoder(p)
	if err != nil {
		return nil, err
	}
	for len(pcm)%codec.FrameSamples != 0 {
		pcm = append(pcm, 0)
	}
	var out [][]byte
	for i := 0; i < len(pcm); i += codec.FrameSamples {
		f, err := enc.Encode(nil, pcm[i:i+codec.FrameSamples])
		if err != nil {
			return nil, fmt.Errorf("telephone: encode prompt: %w", err)
		}
		out = append(out, f)
	}
	return out, nil
}

// synthesize makes the notes at -12 dBFS, with ramps of 5 ms against clicks.
func synthesize(notes []note) []int16 {
	const ramp = codec.PCMRate / 200
	var pcm []int16
	for _, n := range notes {
		total := n.ms * codec.PCMRate / 1000
		for i := range total {
			level := min(1, float64(min(i, total-i))/ramp)
			pcm = append(pcm, int16(8192*level*math.Sin(2*math.Pi*n.hz*float64(i)/codec.PCMRate)))
		}
	}
	return pcm
}
