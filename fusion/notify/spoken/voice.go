package spoken

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/spoken/mandarin"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	maxSpeech        = 5 * time.Minute
	maxText          = 600      // characters, which take about three minutes
	maxRecording     = 32 << 20 // octets
	maxCached        = 8
	renderTimeout    = time.Minute
	failureCacheTime = 10 * time.Second // a broken program isn't started again for each of a thousand calls
)

// VoiceDeps are what a Voice needs.
type VoiceDeps struct {
	// Program reads UTF-8 on standard input, and writes a WAV file to standard output. It may be empty.
	Program []string
	Open    func(ctx context.Context, hash string) (io.ReadSeekCloser, error) // opens a stored file
	Log     *slog.Logger

	// Better is tried before Program, for at most BetterWait. It may be nil.
	Better     Synthesiser
	BetterWait time.Duration
}

// Voice turns texts and recordings into sound. It is safe for concurrent use.
type Voice struct {
	deps       VoiceDeps
	prompts    prompts
	renderSlot chan struct{} // full while a program runs
	broken     atomic.Bool   // the program's last run has failed

	previewSlot   chan struct{}           // full while a preview is made
	betterFailure atomic.Pointer[failure] // nil unless the last try has failed

	mu    sync.Mutex
	cache []sound // the newest last
}

// sound is the result for one notify.Speech.
type sound struct {
	src        source
	pcm        []int16
	err        error
	renderedAt time.Time
}

type source struct {
	text, recording string
	exercise        bool
}

// NewVoice makes a Voice.
func NewVoice(d VoiceDeps) (*Voice, error) {
	p, err := loadPrompts()
	return &Voice{deps: d, prompts: p, renderSlot: make(chan struct{}, 1), previewSlot: make(chan struct{}, 1)}, err
}

// Sound returns the speech at codec.PCMRate. The caller must not change it.
func (v *Voice) Sound(ctx context.Context, s notify.Speech) ([]int16, error) {
	src := source{s.Text, s.Recording, s.Exercise != ""}
	if x, ok := v.cached(src); ok {
		return x.pcm, x.err
	}
	select {
	case v.renderSlot <- struct{}{}:
		defer func() { <-v.renderSlot }()
	case <-ctx.Done():
		return nil, errStopped
	}
	if x, ok := v.cached(src); ok { // another call has made it meanwhile
		return x.pcm, x.err
	}
	pcm, err := v.render(ctx, src)
	if ctx.Err() != nil {
		return nil, errStopped
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.cache = append(slices.Delete(v.cache, 0, max(0, len(v.cache)+1-maxCached)), sound{src, pcm, err, time.Now()})
	return pcm, err
}

var errStopped = fusion.E(fusion.CutOff, "speech_stopped", "it was stopped before anything was said")

func (v *Voice) cached(src source) (sound, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, x := range slices.Backward(v.cache) {
		if x.src == src {
			return x, x.err == nil || time.Since(x.renderedAt) < failureCacheTime
		}
	}
	return sound{}, false
}

// render prefers the recording, and reads the text if that can't be played.
func (v *Voice) render(ctx context.Context, src source) (pcm []int16, err error) {
	ctx, cancel := context.WithTimeout(ctx, renderTimeout)
	defer cancel()
	if src.recording != "" {
		if pcm, err = v.recording(ctx, src.recording); err != nil {
			v.deps.Log.WarnContext(ctx, "a warning's recording can't be played; its text is read instead", "error", err)
		}
	}
	if len(pcm) == 0 {
		var synthErr error
		if pcm, synthErr = v.synthesise(ctx, src.text); synthErr != nil {
			return nil, fusion.E(fusion.Broken, state.NoSpeech, "%v", errors.Join(err, synthErr))
		}
	}
	return v.withExerciseMark(pcm, src.exercise), nil
}

// withExerciseMark puts 这是演练 ("this is an exercise") around the speech of an exercise.
func (v *Voice) withExerciseMark(pcm []int16, exercise bool) []int16 {
	if exercise {
		return slices.Concat(v.prompts.exercise(), pcm, v.prompts.exercise())
	}
	return pcm
}

func (v *Voice) recording(ctx context.Context, hash string) ([]int16, error) {
	f, err := v.deps.Open(ctx, hash)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	file, err := io.ReadAll(io.LimitReader(f, maxRecording))
	if err != nil {
		return nil, err
	}
	return decode(ctx, file)
}

// synthesise reads a text with the better voice, or else with the default one.
func (v *Voice) synthesise(ctx context.Context, text string) ([]int16, error) {
	if text = sanitiseText(text); !hasWords(text) {
		return nil, errors.New("the warning has no text to read")
	}
	if !v.betterRests() {
		if pcm := v.readBetter(ctx, text); pcm != nil {
			return pcm, nil
		}
	}
	return v.readDefault(ctx, text)
}

func hasWords(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

func (v *Voice) readDefault(ctx context.Context, text string) ([]int16, error) {
	if len(v.deps.Program) == 0 {
		return nil, errors.New("no speech program is configured; record the warning instead")
	}
	var pcm []int16
	file, err := Program(v.deps.Program)(ctx, text)
	if err == nil {
		pcm, err = decode(ctx, file)
	}
	if !errors.Is(ctx.Err(), context.Canceled) {
		v.broken.Store(err != nil)
	}
	return pcm, err
}

// sanitiseText returns one line of words, without what speech programs take for commands: control characters, SSML
// and phonemes in brackets. A text that is too long ends after its last whole sentence.
func sanitiseText(text string) string {
	text = mandarin.Words(strings.TrimSpace(text))
	text = strings.NewReplacer("。\n", "。", "\r\n", "，", "\n", "，").Replace(text)
	runes := []rune(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || strings.ContainsRune("[]【】", r) {
			return ' '
		}
		return r
	}, text))
	if len(runes) > maxText {
		end := maxText
		for end > maxText/2 && !strings.ContainsRune("。！？；", runes[end-1]) {
			end--
		}
		runes = append(runes[:end], []rune("其余内容请查看文字预警。")...) // "See the written warning for the rest."
	}
	return strings.TrimSpace(string(runes))
}
