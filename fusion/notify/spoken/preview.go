package spoken

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/soundfile"
)

// Preview reads a text as a call would. It shares neither the calls' turn nor their cache, so no call waits for
// it. It always tries the better voice, and so finds out when that is mended.
func (v *Voice) Preview(ctx context.Context, s notify.Speech) (p notify.SpeechPreview, err error) {
	if p.Words = sanitiseText(s.Text); !hasWords(p.Words) {
		return p, fusion.E(fusion.BadRequest, "nothing_to_say", "the text has no words to read")
	}
	ctx, cancel := context.WithTimeout(ctx, renderTimeout)
	defer cancel()
	select {
	case v.previewSlot <- struct{}{}:
		defer func() { <-v.previewSlot }()
	case <-ctx.Done():
		return p, errStopped
	}
	pcm := v.readBetter(ctx, p.Words)
	if pcm == nil {
		p.Fallback = v.deps.Better != nil
		if pcm, err = v.readDefault(ctx, p.Words); err != nil {
			return p, fusion.E(fusion.Conflict, state.NoSpeech, "%v", err)
		}
	}
	p.Sound = soundfile.WAV(v.withExerciseMark(pcm, s.Exercise != ""))
	return p, nil
}
