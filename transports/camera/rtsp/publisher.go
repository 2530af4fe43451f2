package rtsp

import (
	"errors"
	"net"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/bluenviron/gortsplib/v5/pkg/liberrors"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

// publisher is a session that sends us pictures. It is a source of the switch as long as it lasts.
type publisher struct {
	session   *gortsplib.ServerSession
	account   Account
	source    *video.Source
	medium    *description.Media
	format    format.Format
	feed      *camera.Feed
	from      net.Addr
	mic       microphone
	onSound   func(*rtp.Packet) // nil: there is no sound that we can decode
	stopSound func()
}

// OnAnnounce implements gortsplib.ServerHandlerOnAnnounce.
func (s *Server) OnAnnounce(c *gortsplib.ServerHandlerOnAnnounceCtx) (*base.Response, error) {
	acc, res, err := s.admit(c.Conn, c.Request)
	if res != nil { // the client isn't authenticated
		return res, err
	}
	pub := &publisher{session: c.Session, account: acc, from: c.Conn.NetConn().RemoteAddr()}
	info, err := s.deps.Describe(acc.Unit, c.Path)
	if err != nil {
		return refusal(err), nil
	}
	var codec video.Codec
	var sets [][]byte
	if pub.medium, pub.format, codec, sets, err = findVideo(c.Description); err != nil {
		s.noteEnd(info, pub.from, err)
		return status(base.StatusUnsupportedMediaType), nil
	}
	pub.mic = microphoneOf(c.Description)
	info.Codec, info.Online = codec, true
	info.Powers = camera.WithSound(info.Powers, pub.mic.coding, s.deps.Ears)
	s.replace(acc, info.ID)
	if pub.source, err = s.deps.Switch.Add(info, pub); err != nil {
		return refusal(err), nil // another account's source has this ID and stays
	}
	pub.feed = camera.NewFeed(pub.source)
	pub.feed.Begin(codec, sets...)
	pub.onSound, pub.stopSound = pub.mic.startFeed(pub.source, s.deps.Ears)
	if pub.onSound == nil && pub.mic.coding != 0 { // there is sound, but we can't decode it
		s.count("sound_unheard", 1)
	}
	if !s.addSession(c.Session, pub) {
		pub.close()
		return status(base.StatusServiceUnavailable), nil
	}
	return status(base.StatusOK), nil
}

// replace ends an account's old session with the same camera. A camera on 4G whose address has changed
// returns long before the old connection times out.
func (s *Server) replace(acc Account, id fusion.ID) {
	var old []*publisher
	s.mu.Lock()
	for _, g := range s.sessions {
		if b, ok := g.(*publisher); ok && b.account.User == acc.User && b.source.Info().ID == id {
			old = append(old, b)
		}
	}
	s.mu.Unlock()
	for _, b := range old {
		b.source.Remove()
		b.session.Close()
	}
}

// OnRecord implements gortsplib.ServerHandlerOnRecord.
func (s *Server) OnRecord(c *gortsplib.ServerHandlerOnRecordCtx) (*base.Response, error) {
	b, ok := s.stateOf(c.Session).(*publisher)
	if !ok {
		return status(base.StatusBadRequest), nil
	}
	c.Session.OnPacketRTP(b.medium, b.format, b.feed.Packet)
	if b.mic.medium != nil {
		c.Session.OnPacketRTP(b.mic.medium, b.mic.format, noting(b.feed, b.onSound))
	}
	return status(base.StatusOK), nil
}

// noteEnd gives the end of a publisher's stream its reason.
func (s *Server) noteEnd(source video.Info, from net.Addr, why error) {
	if isTimeout(why) {
		why = camera.TroubleOf(video.NothingComes)
	} else if errors.As(why, new(liberrors.ErrServerSessionNotInUse)) { // the library's word for any end of TCP
		why = errors.New("the connection has ended")
	}
	_ = camera.NoteEnd(s.deps.Switch, s.deps.Log, source, from, why)
}

func (b *publisher) isPlayer() bool { return false }

func (b *publisher) authorised(s *Server) bool { return s.accountValid(b.account) }

func (b *publisher) close() {
	b.source.Remove()
	b.stopSound()
}

// Brought implements video.Brought. It marks a source that sends whether or not anybody watches.
func (b *publisher) Brought() {}

// Start implements video.Origin.
func (b *publisher) Start() {}

// Stop implements video.Origin.
func (b *publisher) Stop() {}

// KeyFrame implements video.Origin. Cameras that support RTCP feedback then send one (RFC 4585 §6.3.1).
func (b *publisher) KeyFrame(uint8) {
	if b.session.State() == gortsplib.ServerSessionStateRecord {
		// Fails only if the camera is gone.
		_ = b.session.WritePacketRTCP(b.medium, &rtcp.PictureLossIndication{})
	}
}

// Rate implements video.Origin.
func (b *publisher) Rate(uint8, uint64) {}
