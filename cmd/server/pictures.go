package server

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/clients/hls"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk/branch"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/clips"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// sitePictures carries and records video.
type sitePictures struct {
	*core
	nodes   *siteNodes
	storage *storage
	people  *people
	speech  *siteSpeech

	watching func() branch.Watching
	replan   func() // tells the other sites whose cameras are asked for

	video         *video.Switch
	videoRecorder *recorder.Recorder // records video
	player        *hls.Server        // plays video by HLS
	clips         *clips.Runner      // fetches stills and clips that people request
	remoteVideo   *remote.Exchange   // exchanges video with other nodes and sites; nil: no other nodes
}

// openVideo creates the switch for pictures. Other parts add their sources to it.
func (s *sitePictures) openVideo(context.Context) error {
	s.video = video.New(video.Deps{Log: s.log})
	s.openRemoteVideo()
	return nil
}

// openPictures is the API's pictures.Media.
func (s *sitePictures) openPictures(ctx context.Context, offer webrtc.VideoOffer,
	events webrtc.VideoEvents) (pictures.Session, string, error) {
	if s.speech.media == nil {
		return nil, "", errNoMedia
	}
	return s.speech.media.OpenVideo(ctx, offer, events)
}

// newClipRunner returns the runner that fetches the stills and clips of this site's sources (调取画面) which
// people request here or at other sites.
func (s *sitePictures) newClipRunner() *clips.Runner {
	return clips.New(clips.Deps{
		Site: s.cfg.Site.Number, Recordings: s.videoRecorder, Leads: s.node.Leads, Transcoder: clips.FindTranscoder(),
		Store: s.storeClip, Now: time.Now, Log: s.log,
		Live: func(id fusion.ID) (info video.Info, online bool) {
			if src := s.video.Source(id); src != nil {
				info = src.Info()
			}
			atThisSite := info.Site == 0
			return info, info.Online && atThisSite
		},
		Requests: func() ([]state.PictureRequest, error) { return state.Look(s.node, (*state.View).PictureRequests) },
		Reply: func(ctx context.Context, q state.PictureRequest, x state.PictureReply) error {
			return s.node.WriteAs(ctx, command.PictureReply, q.ID, q.By, "", x)
		},
	})
}

// storeClip stores a file for a message. Like recording, it is refused before free space falls to disk.warn.
func (s *sitePictures) storeClip(ctx context.Context, name, kind string, r io.Reader) (a state.Attachment, err error) {
	if err := s.node.Guard().Check(state.MaxFileSize + int(s.cfg.Disk.Warn)); err != nil {
		return a, err
	}
	a = state.Attachment{Name: name, Type: kind}
	if a.Hash, err = s.storage.files.Take(r); err != nil {
		return a, err
	}
	size, here := s.storage.files.Has(a.Hash)
	if !here {
		return a, fmt.Errorf("store %s: it is gone", name)
	}
	a.Size = size
	return a, s.node.Write(ctx, command.FileStored, newID(), a)
}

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
	// A video call is recorded like its sound.
	cfg.Always = func(i video.Info) bool {
		own := s.isOwnSource(i)
		return c.Records(i, own) || (own && i.Kind == video.Call) || s.inConference(i) || s.clips.Films(i.ID)
	}
	if s.videoRecorder, err = recorder.Open(cfg); err != nil {
		return fmt.Errorf("pictures: %w", err)
	}
	s.clips = s.newClipRunner()
	s.player = hls.New(s.video, s.log)
	return nil
}
