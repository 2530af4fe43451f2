package camera

import (
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Feed passes whole pictures to a source. It is for one goroutine, and for one run of the camera, from
// Origin.Start until it stops.
type Feed struct {
	Layer  uint8 // which of the source's picture sizes this feed carries
	Second bool  // a second stream of a camera, which must use the codec of the main one

	source *video.Source
	codec  video.Codec
	packer *frame.Packer
}

// NewFeed makes the feed of a source.
func NewFeed(s *video.Source) *Feed { return &Feed{source: s} }

// Push passes on the next picture. If its codec isn't the one announced to viewers, Push ends their views as
// codec_changed and returns false. The caller then stops the camera; new viewers get the right codec. If
// f.Second is set, Push returns false without ending any view.
func (f *Feed) Push(c video.Codec, pic frame.Picture) bool {
	if f.packer == nil || c != f.codec {
		f.codec, f.packer = c, frame.NewPacker(c)
		if info := f.source.Info(); info.Codec != c {
			if f.Second {
				f.packer = nil // so that the next picture is checked again
				return false
			}
			announced := info.Codec
			info.Codec = c
			f.source.Change(info)
			if announced != 0 { // 0: no codec had been announced yet
				f.source.Fail("codec_changed")
				return false
			}
		}
	}
	f.packer.Pack(f.Layer, pic, f.source.Push)
	return true
}

// Lost says that a picture is missing.
func (f *Feed) Lost() {
	if f.packer != nil {
		f.packer.Skip()
	}
}
