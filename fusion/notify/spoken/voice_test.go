package spoken

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestTheProgramGetsEachTextOnceOnItsInput(t *testing.T) {
	dir := t.TempDir()
	inputLog, sound := filepath.Join(dir, "said"), filepath.Join(dir, "a.wav")
	must(0, os.WriteFile(sound, wav(time.Second), 0o600))
	v := newVoice("sh", "-c", `cat >> "$0"; cat "$1"`, inputLog, sound)
	var calls sync.WaitGroup
	for range 8 {
		calls.Go(func() {
			if pcm, err := v.Sound(t.Context(), notify.Speech{Text: "-w $(x);\r\n[[水位]]>3", Recording: "lost"}); len(pcm) != samples(time.Second) {
				t.Errorf("%d samples: %v", len(pcm), err)
			}
		})
	}
	calls.Wait()
	if got := string(must(os.ReadFile(inputLog))); got != "-w $(x);，  水位  大于三\n" {
		t.Errorf("the program got %q", got)
	}
}

func TestEspeakReadsChinese(t *testing.T) {
	needs.Programs(t, "espeak-ng")
	pcm, err := newVoice("espeak-ng", "-v", "cmn-latn-pinyin", "--stdin", "--stdout").Sound(t.Context(), notify.Speech{Text: "立即转移"})
	if len(pcm) < samples(500*time.Millisecond) || len(pcm) > samples(3*time.Second) {
		t.Errorf("%d samples: %v (Debian package espeak-ng)", len(pcm), err)
	}
}

func TestEspeakPronouncesAnEarthquake(t *testing.T) {
	needs.Programs(t, "espeak-ng")
	phonemes := Program([]string{"espeak-ng", "-v", "cmn-latn-pinyin", "-b", "1", "-q", "-x", "--stdin"})
	if got, want := must(phonemes(t.Context(), "地震")), must(phonemes(t.Context(), "弟震")); !slices.Equal(got, want) {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestBrokenProgramsNameTheirCause(t *testing.T) {
	for want, program := range map[string][]string{
		"not found": {"guantong-has-no-such-program"}, "no voice": {"sh", "-c", "echo no voice >&2; exit 1"}, "not WAV": {"true"},
	} {
		if _, err := newVoice(program...).Sound(t.Context(), notify.Speech{Text: "转移"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestARecordingInAnExerciseIsMarked(t *testing.T) {
	v := newVoice()
	real := must(v.Sound(t.Context(), recorded))
	marked := must(v.Sound(t.Context(), notify.Speech{Recording: recorded.Recording, Exercise: "防汛"}))
	if mark := v.prompts.exercise(); len(mark) == 0 || !slices.Equal(marked, slices.Concat(mark, real, mark)) {
		t.Error("the recording isn't enclosed by the exercise prompt")
	}
}

func TestALongTextEndsAfterAWholeSentence(t *testing.T) {
	if got := sanitiseText(strings.Repeat("请不要靠近河道和山坡。", 100)); !strings.HasSuffix(got, "山坡。其余内容请查看文字预警。") || len([]rune(got)) > maxText+20 {
		t.Error(got)
	}
}
