package telephone

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/video"
)

func TestARingingCallShowsThatItOffersVideo(t *testing.T) {
	for lines, want := range []switchboard.VideoState{switchboard.NoVideo, switchboard.VideoOffered} {
		c := &call{server: &Server{deps: Deps{Video: video.New(video.Deps{})}}}
		c.keepVideoOffer(description{video: make([]videoLine, lines)})
		if got := c.Video().State; got != want {
			t.Errorf("with %d video lines: %q", lines, got)
		}
	}
}
