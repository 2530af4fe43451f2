package server

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/cmd/internal/watchdog"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/follow"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/conference"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
)

// siteSpeech carries conversations and conferences.
type siteSpeech struct {
	*core
	nodes   *siteNodes
	storage *storage
	people  *people

	wantsCodec2      func() bool
	noteFloor        func(talk.FloorEvent)
	callToConference func(context.Context, state.Conference, state.Attendee) error
	conferenceSites  func(group fusion.Number) map[fusion.Site]bool

	voice       *voice.Switch
	talks       *talk.Exchange
	conferences *conference.Keeper // the rules of conferences
	media       *webrtc.Server     // nil: media.listen is empty
	codec2      *codec2.Programs   // nil: not installed
}

func (s *siteSpeech) openTalks(coders codec.Coders) error {
	s.voice = voice.New(voice.Config{},
		voice.Deps{Log: s.log, Coders: codec2.Coders{Coders: coders, Programs: s.codec2}})
	s.conferences = s.newConferenceKeeper()
	if err := follow.LoadConferences(s.node, s.conferences); err != nil {
		return err
	}
	d := talk.Deps{
		House:  s.conferences,
		Switch: s.voice, Recorder: s.storage.recorder, Groups: s.people.directory.Group,
		Exercise: s.people.directory.Exercise, Admits: s.people.directory.Admits, NewID: newID,
		Note: s.noteFloor, Epoch: s.node.Epoch(), Self: s.cfg.Node, Site: s.cfg.Site.Number, Log: s.log,
	}
	if s.nodes.port != nil {
		d.Nodes = talkNodes{s.nodes}
	}
	s.talks = talk.New(d)
	return nil
}

func (s *siteSpeech) openMedia(context.Context) (err error) {
	if s.cfg.Media.Listen == "" {
		return nil
	}
	c := webrtc.Config{Listen: s.cfg.Media.Listen, MaxSessions: s.cfg.Console.MediaSessions(), Log: s.log}
	if c.Announce, err = s.cfg.Media.Announced(); err != nil {
		return err
	}
	s.media, err = webrtc.New(c)
	return err
}

// openCoders finds the Codec2 programs.
func (s *siteSpeech) openCoders() {
	var err error
	if s.codec2, err = codec2.Find(); err != nil && s.wantsCodec2() {
		s.log.Warn("speech does not go over the thinnest links", "error", err)
	}
}

// codec2Decoder returns the intersite bridge's factory of Codec2 decoders, or nil if Codec2 isn't installed.
func (s *siteSpeech) codec2Decoder() func(func([]int16)) (intersite.Decoder, error) {
	if s.codec2 == nil {
		return nil
	}
	return func(onSamples func([]int16)) (intersite.Decoder, error) { return s.codec2.Decoder(onSamples) }
}

// errNoMedia is returned to browsers if media.listen is empty.
var errNoMedia = fusion.E(fusion.CutOff, "no_media_service",
	"this node has no audio and video for browsers: media.listen is empty in its configuration")

// openSpeech is the API's participant.Media.
func (s *siteSpeech) openSpeech(ctx context.Context, offer string, events webrtc.Events) (participant.Session, string,
	error) {
	if s.media == nil {
		return nil, "", errNoMedia
	}
	return s.media.Open(ctx, offer, events)
}

func (s *siteSpeech) mediaAddresses() (list []string) {
	if s.media == nil {
		return nil
	}
	for _, a := range s.media.Addresses() {
		list = append(list, a.String())
	}
	const maxAddresses = 8
	return list[:min(len(list), maxAddresses)]
}

// speaks reports whether a unit has the floor in a group, or is queued for it.
func (s *siteSpeech) speaks(group, unit fusion.Number) bool {
	now, _ := s.talks.State(fusion.GroupTalk(group))
	return now.Talker == unit || slices.ContainsFunc(now.Queue,
		func(seat talk.SeatState) bool { return seat.Unit == unit })
}

func (s *siteSpeech) isTalking(group fusion.Number) bool {
	now, _ := s.talks.State(fusion.GroupTalk(group))
	return !now.Burst.IsZero()
}

// feedWatchdog has systemd restart a server whose speech is deadlocked, or that hangs while it starts over.
// The probe leaves out disk and quorum: speech goes on without them, and a restart would end it.
func (s *siteSpeech) feedWatchdog(ctx context.Context) error {
	watchdog.Feed(ctx, func() {
		s.talks.Talking() // takes the lock of every conversation
		s.voice.Stats()
	})
	return nil
}

// conversations implements api.Talks.
type conversations struct {
	*talk.Exchange
	directory *directory.Directory
}

// Join implements api.Talks. It also knows groups that were just created.
func (c conversations) Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error) {
	return c.directory.Join(ctx, c.Exchange, t, leg, opt)
}

// newConferenceKeeper creates the keeper that enforces the recorded rules of conferences (会商).
func (s *siteSpeech) newConferenceKeeper() *conference.Keeper {
	return conference.New(conference.Config{Site: s.cfg.Site.Number, Node: s.cfg.Node}, conference.Deps{
		Attend: func(ctx context.Context, x state.Attendance) error {
			return s.node.Write(ctx, command.ConferenceAttend, newID(), x)
		},
		Act: func(ctx context.Context, a state.ConferenceActing) error {
			return s.node.Write(ctx, command.ConferenceAct, newID(), a)
		},
		Sites: s.conferenceSites, Ring: s.callToConference, Leads: s.node.Leads, Alive: s.nodes.alive, Now: time.Now,
		Log: s.log,
	})
}

func (s *siteSpeech) runConferences(ctx context.Context) error {
	return s.conferences.Run(ctx, s.talks)
}
