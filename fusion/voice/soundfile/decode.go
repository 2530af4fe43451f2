package soundfile

import (
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/program"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Decode returns the beginning of a sound. It reads WAV itself, and leaves the formats in which browsers and telephones
// record to ffmpeg.
func Decode(ctx context.Context, file []byte, longest time.Duration) ([]int16, error) {
	pcm, err := readWAV(file)
	if err != nil && len(file) > 0 {
		var raw []byte
		raw, err = program.FFmpeg(ctx, file, "wav,ogg,matroska,mov,mp3,aac,amr", "",
			fmt.Sprintf("-t %g -vn -ac 1 -ar %d -f s16le", longest.Seconds(), codec.PCMRate))
		pcm = firstChannel(raw, 1)
	}
	return pcm[:min(len(pcm), int(longest*codec.PCMRate/time.Second))], err
}
