package server

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/guantong-net/guantong/clients/hls"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// isOwnSource reports whether a source belongs to this node, not to another node or site.
func (s *sitePictures) isOwnSource(i video.Info) bool {
	atThisSite := i.Site == 0
	return atThisSite && (s.remoteVideo == nil || s.remoteVideo.From(i.ID) == remote.Neighbour{})
}

// inConference reports whether one of this node's sources is shown in an open conference. Such sources are
// recorded, because a shared screen is gone afterwards and the minutes refer to it.
func (s *sitePictures) inConference(i video.Info) bool {
	return s.speech.conferences.Films(i.ID, i.Groups) && s.isOwnSource(i)
}

// openRecordings creates the recorder of pictures. Recording stops before free space falls to disk.warn, so
// that messages and speech can go on.
func (s *sitePictures) openRecordings(context.Context) (err error) {
	c := s.cfg.Cameras.Recording
	cfg := recorder.Config{
		Dir: filepath.Join(s.cfg.Data, "video"), Vault: s.data.Vault, Switch: s.video, Film: c.Film, Age: c.Age,
		Space: int64(c.Space), Kept: int64(c.Kept), Log: s.log,
		OnDamage: func(cause error) { s.node.NoteDamage(cause) },
		Trust:    func() error { return s.node.TrustClock() },
		Room:     func(octets int64) error { return s.node.Guard().Check(int(octets + int64(s.cfg.Disk.Warn))) },
		Freed:    func() { s.node.Guard().Forget() }, // the next check measures the free space anew
	}
	// A source is recorded if the configuration says so, a conference shows it, or a requested clip needs it.
	cfg.Always = func(i video.Info) bool {
		return c.Records(i, s.isOwnSource(i)) || s.inConference(i) || s.clips.Films(i.ID)
	}
	if s.videoRecorder, err = recorder.Open(cfg); err != nil {
		return fmt.Errorf("pictures: %w", err)
	}
	s.clips = s.newClipRunner()
	s.player = hls.New(s.video, s.log)
	return nil
}
