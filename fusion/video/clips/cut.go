package clips

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

var errTooLarge = errors.New("errand: more than a message carries")

// cut makes the file for a request. If possible it is encoded in a small size, otherwise it stays as
// recorded. In that case a still is the shortest piece of a recording, some seconds long.
func (r *Runner) cut(ctx context.Context, q state.PictureRequest, info video.Info, from, to time.Time) (state.Attachment, error) {
	clip, err := r.deps.Recordings.Open(q.Source, from, to)
	if err != nil {
		return state.Attachment{}, err
	}
	defer func() { _ = clip.Close() }()
	name := fileName(info.Name, clip.From)
	if r.deps.Transcoder != nil {
		transcode, mediaType, extension := r.deps.Transcoder.clip, "video/mp4", ".mp4"
		wantsStill := q.Seconds == 0
		if wantsStill {
			transcode, mediaType, extension = r.deps.Transcoder.still, "image/jpeg", ".jpg"
		}
		data, err := transcode(ctx, clip)
		if err == nil && (wantsStill || int64(len(data)) < clip.Size()) { // a clip must have become smaller
			return r.deps.Store(ctx, name+extension, mediaType, bytes.NewReader(data))
		}
		if err != nil {
			r.deps.Log.Warn("pictures go as they were recorded", "source", info.Name, "error", err)
		}
		if _, err := clip.Seek(0, io.SeekStart); err != nil {
			return state.Attachment{}, err
		}
	}
	if clip.Size() > state.MaxFileSize {
		return state.Attachment{}, errTooLarge
	}
	return r.deps.Store(ctx, name+".mp4", "video/mp4", clip)
}

// maxFileName leaves room for the time, in octets.
const maxFileName = 90

// fileName makes a name from the source and the time.
func fileName(source string, at time.Time) string {
	source = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`\/:*?"<>| `, r) {
			return '_'
		}
		return r
	}, source)
	for len(source) > maxFileName {
		_, n := utf8.DecodeLastRuneInString(source)
		source = source[:len(source)-n]
	}
	return source + "_" + at.In(fusion.Beijing()).Format("20060102_150405")
}
