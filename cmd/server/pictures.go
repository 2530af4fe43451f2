package server

import (
	"context"
	"fmt"
	"io"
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
