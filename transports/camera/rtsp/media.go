package rtsp

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/bluenviron/gortsplib/v5/pkg/liberrors"
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/h264"
	"github.com/bluenviron/mediacommon/v2/pkg/codecs/h265"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// findVideo finds the first video stream that the switch supports, with its parameter sets.
func findVideo(d *description.Session) (m *description.Media, f format.Format, c video.Codec, paramSets [][]byte, err error) {
	var unsupported []string
	for _, m := range d.Medias {
		if m.Type != description.MediaTypeVideo || m.IsBackChannel {
			continue
		}
		for _, f := range m.Formats {
			switch f := f.(type) {
			case *format.H264:
				return m, f, video.H264, [][]byte{f.SPS, f.PPS}, nil
			case *format.H265:
				if f.MaxDONDiff == 0 { // the switch doesn't support interleaved packets
					return m, f, video.H265, [][]byte{f.VPS, f.SPS, f.PPS}, nil
				}
			case *format.VP8:
				return m, f, video.VP8, nil, nil
			}
			unsupported = append(unsupported, codecName(f))
		}
	}
	switch {
	case len(unsupported) > 0:
		err = camera.BadCodec(printable(strings.Join(unsupported, ", ")))
	case slices.ContainsFunc(d.Medias, func(m *description.Media) bool { return m.Type == description.MediaTypeAudio }):
		err = camera.TroubleOf(video.OnlySound)
	default:
		err = &camera.Trouble{Fault: transports.FaultNoPictures, Why: "it has no pictures"}
	}
	return nil, nil, 0, nil, err
}

// codecName names a video format. One with a static payload type, such as MPEG-2, needs no name in a description.
func codecName(f format.Format) string {
	static := map[uint8]string{26: "M-JPEG", 32: "MPEG-1/2 Video", 33: "MPEG-TS"}
	return cmp.Or(strings.TrimSuffix(f.RTPMap(), "/90000"), static[f.PayloadType()], "an unknown codec")
}

// noting tells the feed of each packet of sound. take is nil if the sound can't be decoded.
func noting(feed *camera.Feed, take func(*rtp.Packet)) func(*rtp.Packet) {
	return func(p *rtp.Packet) {
		feed.Sound()
		if take != nil {
			take(p)
		}
	}
}

// isTimeout reports whether the library has ended a stream because nothing came.
func isTimeout(err error) bool {
	return errors.As(err, new(liberrors.ErrClientTCPTimeout)) || errors.As(err, new(liberrors.ErrClientUDPTimeout)) ||
		errors.As(err, new(liberrors.ErrServerSessionTimedOut)) || errors.Is(err, os.ErrDeadlineExceeded)
}

// formatOf describes our pictures to a player.
func formatOf(c video.Codec) format.Format {
	const payload = 96
	switch c {
	case video.H264:
		return &format.H264{PayloadTyp: payload, PacketizationMode: 1}
	case video.H265:
		return &format.H265{PayloadTyp: payload}
	case video.VP8:
		return &format.VP8{PayloadTyp: payload}
	}
	return nil
}

// facts returns the size of the pictures, and whether they use B-frames. It reads the SPS, which is the first
// of paramSets in H.264 and the second in H.265.
func facts(c video.Codec, paramSets [][]byte) []transports.Fact {
	width, height, reorders := 0, 0, false
	switch {
	case c == video.H264 && len(paramSets) > 0 && len(paramSets[0]) > 0:
		var s h264.SPS
		if s.Unmarshal(paramSets[0]) != nil {
			return nil
		}
		width, height = s.Width(), s.Height()
		// B-frames show as reordering, which picture order count type 2 rules out.
		hasRestriction := s.VUI != nil && s.VUI.BitstreamRestriction != nil
		reorders = s.PicOrderCntType != 2 && hasRestriction && s.VUI.BitstreamRestriction.MaxNumReorderFrames > 0
	case c == video.H265 && len(paramSets) > 1 && len(paramSets[1]) > 0:
		var s h265.SPS
		if s.Unmarshal(paramSets[1]) != nil {
			return nil
		}
		width, height = s.Width(), s.Height()
	default:
		return nil
	}
	list := []transports.Fact{{Name: "size", Value: fmt.Sprintf("%d×%d", width, height)}}
	if reorders {
		list = append(list, transports.Fact{Name: "b_frames", Value: "yes"})
	}
	return list
}

// printable shortens a far end's text to one line of printable characters.
func printable(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return -1
	}, s)
	if r := []rune(s); len(r) > 80 {
		return string(r[:80])
	}
	return s
}
