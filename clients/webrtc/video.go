package webrtc

import (
	"context"
	"fmt"
	"net/netip"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice"
)

// The limits of a page's video session.
const (
	MaxScreens = 16 // slots for watching
	MaxTracks  = 2  // the camera and the shared screen
)

// VideoEvents tells the owner of a video session what happens to it. Its methods must not block.
type VideoEvents interface {
	// Connected comes once, when the client has its keys and answers. Watch sources only after it; earlier
	// pictures are dropped.
	Connected()
	// Closed comes once, with the same reasons as Events.Closed.
	Closed(reason string)
}

// noSpeechEvents are the events of a session without speech.
type noSpeechEvents struct{ VideoEvents }

func (noSpeechEvents) Packet(*voice.Packet)  {}
func (noSpeechEvents) Slot(int, *voice.Info) {}

// VideoOffer is a client's offer for pictures.
type VideoOffer struct {
	SDP     string
	Screens int // how many slots it may get, up to MaxScreens; 0: it only sends
	Tracks  int // how many cameras and screens it may send, up to MaxTracks; 0: it only watches
	// Microphone lets the client send sound beside its pictures. A client that watches may always hear.
	Microphone bool
	Near       netip.Addr // our address by which the client has reached us; zero: unknown

	preferVP8 bool // the client should send VP8 if it can: somebody who watches has no H.264
}

// VideoSession has the pictures of one client: slots on which it watches, and tracks that it sends. It is a
// separate peer connection beside the one for speech. Its methods may be called from any goroutine.
type VideoSession struct {
	session   *Session // the peer connection
	panes     []pane   // the slots; guarded by Session.outMu
	tracks    []*track
	bandwidth bandwidthEstimator // of the link to the client; guarded by Session.outMu
	queue     queue              // packets that wait for that link
	arrivals  arrivalLog         // when the client's packets arrived
	sound     soundStream        // of a watched source; guarded by Session.outMu, except pt, which doesn't change
	mic       microphone

	noH264 bool // it watches, and can show only VP8

	limitMu sync.Mutex // held while limits are given to its views
	limited bool       // the views have limits
}

// OpenVideo answers a client's offer of pictures with a session, as Open does for speech.
func (s *Server) OpenVideo(ctx context.Context, offer VideoOffer, events VideoEvents) (*VideoSession, string, error) {
	if err := ctx.Err(); err != nil {
		return nil, "", err
	}
	if s.full() {
		s.count.refused.Add(1)
		return nil, "", fusion.E(fusion.Busy, "too_many_sessions", "at most %d", s.cfg.MaxSessions)
	}
	offer.preferVP8 = s.viewerLacksH264()
	o, err := parseVideoOffer(offer)
	if err != nil {
		s.count.refused.Add(1)
		return nil, "", fusion.E(fusion.BadRequest, "bad_sdp", "%v", err)
	}
	v, err := s.newVideoSession(o, events)
	if err != nil {
		return nil, "", fmt.Errorf("webrtc: open video: %w", err)
	}
	v.session.reachedAt = offer.Near
	answer, err := s.answerVideo(v, o)
	if err != nil {
		return nil, "", fmt.Errorf("webrtc: answer video: %w", err)
	}
	if err := s.admit(v.session); err != nil {
		return nil, "", err
	}
	return v, answer, nil
}

// viewerLacksH264 reports whether somebody watches with a browser that has no H.264, such as a Firefox
// without its plug-in.
func (s *Server) viewerLacksH264() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, x := range s.byUfrag {
		if x.video != nil && x.video.noH264 {
			return true
		}
	}
	return false
}

// Screens gives the number of slots that were agreed on.
func (v *VideoSession) Screens() int { return len(v.panes) }

// Tracks gives the codec of each track, in their order.
func (v *VideoSession) Tracks() []video.Codec {
	list := make([]video.Codec, len(v.tracks))
	for i, t := range v.tracks {
		list[i] = t.codec
	}
	return list
}

// Film passes a track's pictures to a function from now on, or (nil) to nobody. Packets come one at a time;
// the function must not block.
func (v *VideoSession) Film(track int, to func(*video.Packet)) {
	if track < 0 || track >= len(v.tracks) {
		return
	}
	if to == nil {
		v.tracks[track].to.Store(nil)
		return
	}
	v.tracks[track].to.Store(&to)
}

// KeyFrame asks the client for a key frame of a track's layer.
func (v *VideoSession) KeyFrame(track int, layer uint8) {
	if track < 0 || track >= len(v.tracks) || int(layer) >= video.MaxLayers {
		return
	}
	t := v.tracks[track]
	if ssrc := t.layers[layer].ssrc.Load(); ssrc != 0 {
		v.askKeyFrame(ssrc)
		return
	}
	t.keyFrameWanted.Or(1 << layer) // the layer hasn't sent yet
}

// Close ends the session.
func (v *VideoSession) Close() { v.session.server.end(v.session, "closed") }

// Stats gives the counters of the session.
func (v *VideoSession) Stats() SessionStats { return v.session.Stats() }
