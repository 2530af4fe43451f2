package srt

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"sync"
	"time"

	gosrt "github.com/datarhei/gosrt"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Stream is one stream that the SRT listener (Door) expects. It is a gateway of its own, so that the console
// shows its state, and the origin of its source.
type Stream struct {
	camera.Unasked
	expected    Expected
	port        string
	videoSwitch *video.Switch
	source      *video.Source
	log         *slog.Logger

	demuxMu sync.Mutex // held by the connection whose pictures are being received
	demuxer *demuxer   // guarded by demuxMu

	mu        sync.Mutex
	conn      gosrt.Conn // nil: the stream isn't arriving
	since     time.Time
	codec     video.Codec
	sound     sound.Coding
	trouble   *camera.Trouble
	troubleAt time.Time
	bad       map[string]uint64
}

// receive receives the pictures of a connection until it ends. A new connection replaces the old one, which its
// sender must have lost.
func (s *Stream) receive(ctx context.Context, conn gosrt.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	defer func() { _ = conn.Close() }()
	s.mu.Lock()
	old := s.conn
	s.conn, s.since, s.trouble = conn, time.Now(), nil
	s.mu.Unlock()
	if old != nil {
		_ = old.Close()
	}
	s.demuxMu.Lock()
	defer s.demuxMu.Unlock()
	if info := s.source.Info(); !info.Online { // from now on the switch expects pictures
		info.Codec, info.Online = 0, true
		s.source.Change(info)
	}
	err := s.demuxer.demux(conn, func(f camera.Found) error {
		s.mu.Lock()
		s.codec, s.sound = f.Codec, f.Sound
		s.mu.Unlock()
		info := s.source.Info()
		codecChanged := info.Codec != f.Codec && info.Codec != 0
		info.Codec = f.Codec
		info.Powers = camera.WithSound(info.Powers, f.Sound, s.demuxer.mic.Decoder)
		s.source.Change(info)
		if codecChanged {
			s.source.Fail(video.CodecChanged)
		}
		return nil
	})
	s.mu.Lock()
	current := s.conn == conn
	s.mu.Unlock()
	if !current {
		err = errors.New("another sender has the same stream ID now")
	} else if ctx.Err() != nil {
		err = errors.New("the server is stopping")
	}
	info := s.source.Info()
	trouble, _ := errors.AsType[*camera.Trouble](camera.NoteEnd(s.videoSwitch, s.log, info, conn.RemoteAddr(), err))
	s.mu.Lock()
	if current = s.conn == conn; current {
		s.conn, s.since, s.trouble, s.troubleAt = nil, time.Now(), trouble, time.Now()
	}
	s.mu.Unlock()
	if current {
		info.Online = false
		s.source.Change(info)
	}
}

func (s *Stream) noteRefusal(why string, from net.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bad[why]++
	if s.conn == nil {
		s.troubleAt = time.Now()
		s.trouble = &camera.Trouble{Fault: transports.FaultRefused, Why: fmt.Sprintf("somebody at %s was refused: %s", from, why)}
	}
}

func (s *Stream) count(reason string, n uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bad[reason] += n
}

// Name implements transports.Gateway.
func (s *Stream) Name() string { return s.expected.Info.Name }

// Run implements transports.Gateway. The Door does the work.
func (s *Stream) Run(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

// State implements transports.Gateway.
func (s *Stream) State() transports.GatewayState {
	st := s.connectionState()
	camera.ShowFlaw(&st, s.source)
	return st
}

// Source returns the stream's source in the switch.
func (s *Stream) Source() *video.Source { return s.source }

func (s *Stream) connectionState() transports.GatewayState {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := transports.GatewayState{Name: s.Name(), Kind: "srt", Port: s.port, Up: s.conn != nil, Since: s.since,
		Bars: unknownBars, Bad: maps.Clone(s.bad)}
	if s.codec != 0 {
		st.Facts = camera.SoundFacts([]transports.Fact{{Name: "codec", Value: s.codec.String()}}, s.sound, s.demuxer.mic.Decoder)
	}
	if s.conn != nil {
		var n gosrt.Statistics
		s.conn.Stats(&n)
		st.Port = s.conn.RemoteAddr().String()
		st.Facts = append(st.Facts, transports.Fact{Name: "round_trip", Value: fmt.Sprintf("%.0f ms", n.Instantaneous.MsRTT)})
		st.Bad["lost"] += n.Accumulated.PktRecvDrop
	}
	switch {
	case s.conn == nil && s.isIdle():
		st.Up, st.Idle = true, true
	case s.trouble != nil:
		st.Fault, st.Why = s.trouble.Fault, s.trouble.Error()
	}
	return st
}

// isIdle reports whether a stream that doesn't arrive is merely not in use, like a drone that has landed. A fixed
// camera should always send. mu is held.
func (s *Stream) isIdle() bool {
	endedWell := s.trouble == nil || s.trouble.Fault == transports.FaultNoAnswer
	return s.expected.Info.Kind != video.Fixed && (endedWell || time.Since(s.troubleAt) > video.EndingLasts)
}
