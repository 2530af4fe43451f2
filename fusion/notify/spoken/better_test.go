package spoken

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/voice/soundfile"
)

// withBetter returns a voice whose default program says something of one second.
func withBetter(t *testing.T, better Synthesiser) *Voice {
	file := filepath.Join(t.TempDir(), "a.wav")
	must(0, os.WriteFile(file, wav(time.Second), 0o600))
	v := newVoice("cat", file)
	v.deps.Better, v.deps.BetterWait = better, time.Minute
	return v
}

func TestAPreviewHasTheWordsAndTheSoundOfACall(t *testing.T) {
	var given []string
	v := withBetter(t, func(_ context.Context, text string) ([]byte, error) {
		given = append(given, text)
		return wav(2 * time.Second), nil
	})
	speech := notify.Speech{Text: "今夜有8-10级大风，并伴有30~50毫米降雨。县防指已启动Ⅱ级响应。"}
	const words = "今夜有八到十级大风，并伴有三十到五十毫米降雨。县防指已启动二级响应。"
	preview, call := must(v.Preview(t.Context(), speech)), must(v.Sound(t.Context(), speech))
	if preview.Words != words || preview.Fallback || !slices.Equal(given, []string{words, words}) {
		t.Errorf("the preview says %q, and the voice got %q", preview.Words, given)
	}
	if len(call) != samples(2*time.Second) || !slices.Equal(must(decode(t.Context(), preview.Sound)), call) {
		t.Error("the preview and the call aren't both the better voice's sound")
	}
}

func TestTheDefaultVoiceReadsWhileTheBetterOneFails(t *testing.T) {
	for _, cause := range []string{"余额不足", "silent", "no sound within"} {
		tries, mended := 0, false
		v := withBetter(t, func(ctx context.Context, _ string) ([]byte, error) {
			switch tries++; {
			case mended:
				return wav(2 * time.Second), nil
			case cause == "silent":
				return soundfile.WAV(make([]int16, 100)), nil
			case cause == "余额不足":
				return nil, errors.New(cause)
			}
			<-ctx.Done()
			return nil, ctx.Err()
		})
		if cause == "no sound within" {
			v.deps.BetterWait = time.Millisecond
		}
		for _, text := range []string{"转移", "撤离"} {
			pcm, err := v.Sound(t.Context(), notify.Speech{Text: text})
			if len(pcm) != samples(time.Second) || tries != 1 {
				t.Errorf("%s: %d samples after %d tries: %v", cause, len(pcm), tries, err)
			}
		}
		if err := v.BetterFault(); err == nil || !strings.Contains(err.Error(), cause) || v.Check() != nil {
			t.Errorf("%s: %v, %v", cause, err, v.Check())
		}
		for _, mended = range []bool{false, true} {
			p := must(v.Preview(t.Context(), notify.Speech{Text: "转移"}))
			if p.Fallback == mended || (v.BetterFault() == nil) != mended {
				t.Errorf("%s, mended %v: fallback %v, %v", cause, mended, p.Fallback, v.BetterFault())
			}
		}
	}
}
