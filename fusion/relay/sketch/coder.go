package sketch

import (
	"context"
	"fmt"
	"os/exec"
	"time"

	"github.com/guantong-net/guantong/fusion/program"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
	"github.com/guantong-net/guantong/fusion/voice/soundfile"
)

const (
	photoEdge = 160 // pixels; at 96 nobody can tell a flooded road from a dry one
	// photoOctets fill three short messages of 229 octets, with the op around them and an acknowledgement in each.
	photoOctets = 580
	// The range of the AV1 encoder's quantiser that is tried. A finer one gains nothing at this size.
	finest, coarsest = 24, 63

	maxPhotoPixels = 64 << 20
	codingTimeout  = time.Minute
	maxShowing     = 2 // programs that run at once for consoles
)

// Coder makes the sketches of attachments, and turns them into files that any browser shows. A photo's sketch is bare
// AV1, and a voice note's is Codec 2 without a header.
type Coder struct {
	speech  *codec2.Programs
	showing chan struct{} // a semaphore
}

// NewCoder makes a Coder. speech is nil if Codec 2 isn't installed.
func NewCoder(speech *codec2.Programs) *Coder {
	return &Coder{speech, make(chan struct{}, maxShowing)}
}

var errNoCodec2 = fmt.Errorf("%w: %w", codec2.ErrAbsent, exec.ErrNotFound)

// Make returns a file's sketch, and whether that has only its beginning. The error for an absent program is
// exec.ErrNotFound.
func (c *Coder) Make(ctx context.Context, mediaType string, file []byte) (sketch []byte, cut bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, codingTimeout)
	defer cancel()
	if state.SketchKind(mediaType) == state.PhotoSketch {
		sketch, err = sketchPhoto(ctx, file)
		return sketch, false, err
	}
	if c.speech == nil {
		return nil, false, errNoCodec2
	}
	pcm, err := soundfile.Decode(ctx, file, codec2.MaxRecording+time.Second)
	if err != nil {
		return nil, false, err
	}
	recording, err := c.speech.Encode(ctx, pcm)
	if err != nil {
		return nil, false, err
	}
	return codec2.Pack(recording), len(pcm) > int(codec2.MaxRecording/time.Second)*codec.PCMRate, nil
}

// sketchPhoto seeks the finest picture that has at most photoOctets. If none has, it returns the coarsest.
func sketchPhoto(ctx context.Context, file []byte) (best []byte, _ error) {
	small, err := program.FFmpeg(ctx, file, "jpeg_pipe,png_pipe,webp_pipe", fmt.Sprint("-max_pixels ", maxPhotoPixels),
		fmt.Sprintf("-frames:v 1 -vf scale=%[1]d:%[1]d:force_original_aspect_ratio=decrease:flags=area:out_range=tv "+
			"-pix_fmt yuv420p -f yuv4mpegpipe", photoEdge))
	if err != nil {
		return nil, err
	}
	for low, high := finest, coarsest; low <= high; {
		quantiser := (low + high) / 2
		coded, err := program.FFmpeg(ctx, small, "yuv4mpegpipe", "",
			fmt.Sprintf("-c:v libaom-av1 -cpu-used 3 -crf %d -b:v 0 -f rawvideo", quantiser))
		switch {
		case err != nil:
			return nil, err
		case len(coded) <= photoOctets:
			best, high = coded, quantiser-1
		case quantiser == coarsest:
			return coded, nil
		default:
			low = quantiser + 1
		}
	}
	return best, nil
}

// Show returns a sketch as PNG or WAV, with its media type.
func (c *Coder) Show(ctx context.Context, mediaType string, sketch []byte) (file []byte, shownType string, err error) {
	ctx, cancel := context.WithTimeout(ctx, codingTimeout)
	defer cancel()
	select {
	case c.showing <- struct{}{}:
		defer func() { <-c.showing }()
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
	if state.SketchKind(mediaType) == state.PhotoSketch {
		// The decoder's buffers are wider than the picture.
		file, err = program.FFmpeg(ctx, sketch, "obu", fmt.Sprint("-f obu -max_pixels ", 4*photoEdge*photoEdge),
			"-frames:v 1 -c:v png -f image2pipe")
		return file, "image/png", err
	}
	if c.speech == nil {
		return nil, "", errNoCodec2
	}
	pcm, err := c.speech.Decode(ctx, codec2.Unpack(sketch))
	return soundfile.WAV(pcm), "audio/wav", err
}
