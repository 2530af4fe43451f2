package rtsp

import (
	"slices"
	"sync"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// player is a session that watches a source. It is a viewer of its own, so that it begins with a complete key
// frame.
type player struct {
	session    *gortsplib.ServerSession
	account    Account
	source     *video.Source
	stream     *gortsplib.ServerStream // describes the tracks; packets aren't sent through it
	medium     *description.Media
	sound      *description.Media // nil: the source has no sound
	wantsSound bool               // the player has set up the track with sound
	wantsVideo bool               // and the one with pictures
	server     *Server
	view       *video.View
	codec      video.Codec // the codec that the player was told

	once sync.Once // guards the closing of the session by us
}

// descriptionOf describes a source's tracks: pictures, and the switch's sound in Opus (RFC 7587) if there is
// any.
func descriptionOf(c video.Codec, sounds bool) *description.Session {
	d := &description.Session{Title: "Guantong", Medias: []*description.Media{{Type: description.MediaTypeVideo,
		Control: "trackID=0", Formats: []format.Format{formatOf(c)}}}}
	if sounds {
		d.Medias = append(d.Medias, &description.Media{Type: description.MediaTypeAudio, Control: "trackID=1",
			Formats: []format.Format{&format.Opus{PayloadTyp: payloadSound, ChannelCount: 1}}})
	}
	return d
}

const payloadSound = 97

// OnDescribe implements gortsplib.ServerHandlerOnDescribe.
func (s *Server) OnDescribe(c *gortsplib.ServerHandlerOnDescribeCtx) (*base.Response, *gortsplib.ServerStream, error) {
	acc, res, err := s.admit(c.Conn, c.Request)
	if res != nil { // the client isn't authenticated
		return res, nil, err
	}
	src, err := s.sourceAt(acc.Unit, c.Path)
	if err != nil {
		return refusal(err), nil, nil
	}
	codec, err := codecOf(s.deps.Switch, src)
	if err != nil {
		return refusal(err), nil, nil
	}
	body, err := descriptionOf(codec, src.Info().Powers&video.Sounds != 0).Marshal()
	if err != nil {
		return status(base.StatusInternalServerError), nil, err
	}
	return &base.Response{StatusCode: base.StatusOK, Body: body}, nil, nil
}

// OnSetup implements gortsplib.ServerHandlerOnSetup.
func (s *Server) OnSetup(c *gortsplib.ServerHandlerOnSetupCtx) (*base.Response, *gortsplib.ServerStream, error) {
	acc, res, err := s.admit(c.Conn, c.Request)
	if res != nil {
		return res, nil, err
	}
	switch g := s.stateOf(c.Session).(type) {
	case *publisher:
		if g.account != acc {
			return status(base.StatusForbidden), nil, nil
		}
		return status(base.StatusOK), nil, nil
	case *player: // a further track of the same session
		return status(base.StatusOK), g.stream, nil
	}
	src, err := s.sourceAt(acc.Unit, c.Path)
	if err != nil {
		return refusal(err), nil, nil
	}
	p := &player{server: s, account: acc, session: c.Session, source: src, codec: src.Info().Codec}
	if p.codec == 0 { // not known yet
		return status(base.StatusServiceUnavailable), nil, nil
	}
	d := descriptionOf(p.codec, src.Info().Powers&video.Sounds != 0)
	p.medium = d.Medias[0]
	if len(d.Medias) > 1 {
		p.sound = d.Medias[1]
	}
	s.mu.Lock()
	lib := s.lib
	s.mu.Unlock()
	p.stream = &gortsplib.ServerStream{Server: lib, Desc: d}
	if err := p.stream.Initialize(); err != nil {
		return status(base.StatusInternalServerError), nil, err
	}
	if !s.addSession(c.Session, p) {
		p.stream.Close()
		return status(base.StatusServiceUnavailable), nil, nil
	}
	return status(base.StatusOK), p.stream, nil
}

// OnPlay implements gortsplib.ServerHandlerOnPlay. The library holds back packets until the player has its
// answer.
func (s *Server) OnPlay(c *gortsplib.ServerHandlerOnPlayCtx) (*base.Response, error) {
	if _, res, err := s.admit(c.Conn, c.Request); res != nil {
		return res, err
	}
	p, ok := s.stateOf(c.Session).(*player)
	if !ok {
		return status(base.StatusBadRequest), nil
	}
	if p.view == nil {
		p.wantsVideo = slices.Contains(c.Session.Medias(), p.medium) // a player may want only the sound
		p.wantsSound = p.sound != nil && slices.Contains(c.Session.Medias(), p.sound)
		view, err := s.deps.Switch.Watch(p.source.Info().ID, p)
		if err != nil {
			return refusal(err), nil
		}
		p.view = view
		view.Listen(p.wantsSound)
	}
	return status(base.StatusOK), nil
}

func (p *player) isPlayer() bool { return true }

func (p *player) authorised(s *Server) bool {
	return s.accountValid(p.account) && s.deps.May(p.account.Unit, p.source.Info())
}

func (p *player) close() {
	if p.view != nil {
		p.view.Close()
	}
	p.stream.Close()
}

// Outlet implements video.Sink.
func (p *player) Outlet() video.Outlet { return p }

// Begin implements video.Sink.
func (p *player) Begin(video.Info) (int, bool) { return 0, true }

// Show implements video.Sink.
func (p *player) Show(int, video.Shown) {}

// End implements video.Sink. The player notices by the end of its session.
func (p *player) End(_ int, reason string) {
	if reason != "closed" { // "closed": we have closed the view ourselves
		p.hangUp()
	}
}

// hangUp ends the session. It doesn't wait, since the session may be waiting for us.
func (p *player) hangUp() { p.once.Do(func() { go p.session.Close() }) }

// Deliver implements video.Outlet. The library copies the packet into the session's queue. If that is full,
// the player has stopped reading.
func (p *player) Deliver(k *video.Packet, to []video.Target) {
	if !p.wantsVideo {
		return // the library panics on packets of a track that wasn't set up
	}
	if k.Codec != p.codec {
		p.hangUp()
		return
	}
	for _, t := range to {
		err := p.session.WritePacketRTP(p.medium, &rtp.Packet{
			Header:  rtp.Header{Version: 2, PayloadType: p.medium.Formats[0].PayloadType(), Marker: k.Marker, SequenceNumber: t.Seq, Timestamp: t.Time},
			Payload: k.Payload,
		})
		if err != nil {
			p.server.count("player_too_slow", 1)
			p.hangUp()
		}
	}
}

// Hear implements video.Listener. Sound that finds no room is dropped; whether the player still reads is
// judged by the pictures.
func (p *player) Hear(_ int, s *video.Sound) {
	_ = p.session.WritePacketRTP(p.sound, &rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: payloadSound,
		SequenceNumber: s.Seq, Timestamp: s.Time}, Payload: s.Payload})
}

// codecWait is how long a camera that was never watched may take to tell its codec.
const codecWait = 5 * time.Second

var errNoCodec = fusion.E(fusion.CutOff, "camera_silent", "the camera has not said yet what it sends")

// codecOf returns a source's codec, and watches the source if that is the only way to learn it.
func codecOf(sw *video.Switch, src *video.Source) (video.Codec, error) {
	if c := src.Info().Codec; c != 0 {
		return c, nil
	}
	g := &idleViewer{}
	view, err := sw.Watch(src.Info().ID, g)
	if err != nil {
		return 0, err
	}
	defer view.Close()
	const polls = 50
	tick := time.NewTicker(codecWait / polls)
	defer tick.Stop()
	for range polls {
		<-tick.C
		if c := src.Info().Codec; c != 0 {
			return c, nil
		}
	}
	return 0, errNoCodec
}

// idleViewer is a viewer that ignores the pictures.
type idleViewer struct{ _ byte } // not empty, so that each has an address of its own

func (g *idleViewer) Outlet() video.Outlet                  { return g }
func (g *idleViewer) Begin(video.Info) (int, bool)          { return 0, true }
func (g *idleViewer) Show(int, video.Shown)                 {}
func (g *idleViewer) End(int, string)                       {}
func (g *idleViewer) Deliver(*video.Packet, []video.Target) {}
