package spoken

import (
	"context"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion/voice/soundfile"
)

// decode fails for a recording from a muted microphone, so that the text is read instead.
func decode(ctx context.Context, file []byte) ([]int16, error) {
	pcm, err := soundfile.Decode(ctx, file, maxSpeech)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(pcm, audible) {
		return nil, errors.New("the sound is empty or silent")
	}
	return pcm, nil
}

func audible(sample int16) bool { return sample > 200 || sample < -200 }
