package mumble

import (
	"time"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	ticksPerFrame = 480 // of Opus' RTP clock, in protocol.FrameTime
	maxFrameJump  = 100 // frames; after a larger jump the numbering starts anew
	// appGivesUp is how long Mumble waits for a talker's next packet. A later end mark would begin a new stream,
	// and cut the next talker's first word.
	appGivesUp = 100 * time.Millisecond
	// opusSilence is 20 ms. Mumble ignores an end mark without speech.
	opusSilence = "\xf8\xff\xfe"
)

// leg is an app's part in one group. All talkers there are heard from the group's loudspeaker.
type leg struct {
	session *session
	group   Group

	// Guarded by session.out.mu.
	playing   int    // handle of the stream that the loudspeaker plays; 0: none
	nextFrame uint64 // follows the newest packet
	nextTime  uint32 // the same on the talker's clock
	sentAt    int64  // Unix ns
	begun     int    // counts streams, and gives them their handles
	talker    string // the loudspeaker's name

	unit    fusion.Number
	seat    talk.Seat
	mayTalk bool
	muted   bool // by a conference's chair; guarded by session.key.mu
}

func (l *leg) Unit() fusion.Number  { return l.unit }
func (l *leg) Hears() bool          { return !l.session.deaf.Load() }
func (l *leg) Outlet() voice.Outlet { return l.session.gateway }
func (l *leg) Format() codec.Params { return opusFormat() }
func (l *leg) SingleStream() bool   { return l.group.Conference }

func opusFormat() codec.Params { return codec.Params{ID: codec.Opus, Bitrate: 24000} }

// Indicate implements talk.Leg.
func (l *leg) Indicate(i talk.Indication) {
	concernsAll := i.Kind == talk.Taken || i.Kind == talk.Idle
	if !concernsAll || l.session.key.isDown.Load() {
		l.session.later(func() { l.session.indicated(l, i) })
	}
}

// Begin implements voice.Sink. It names the loudspeaker after the talker.
func (l *leg) Begin(info voice.Info) (handle int, ok bool) {
	if l.group.isDisclosed() {
		if !l.group.Disclosed.Hears(info) {
			return 0, false
		}
		info.Name = partner.MaskNumbers(info.Name)
	}
	s, name := l.session, marked(info.Name+" · "+l.group.Name, info.Exercise)
	s.streams.Add(1)
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	if name != l.talker {
		l.talker = name
		s.out.queue(protocol.UserState, protocol.With(protocol.UserSession, uint64(l.group.Number)).
			WithText(protocol.UserName, name))
	}
	l.begun++
	return l.begun, true
}

// End implements voice.Sink.
func (l *leg) End(_ voice.Info, handle int) {
	s := l.session
	s.streams.Add(-1)
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	if l.playing != handle || l.group.Conference { // a conference's mix goes on
		return
	}
	l.playing = 0
	if time.Since(time.Unix(0, l.sentAt)) < appGivesUp {
		end := protocol.Packet{Session: uint32(l.group.Number), Frame: l.nextFrame, Last: true}
		end.Opus, l.nextFrame = []byte(opusSilence), l.nextFrame+2
		s.sendOne(&end)
	}
}

// frameOf numbers a packet for the loudspeaker, and keeps the gaps of lost packets. ok is false once a later
// talker is heard.
func (l *leg) frameOf(p *voice.Packet, handle int, frames uint32) (frame uint64, ok bool) {
	if handle < l.playing && !l.group.Conference {
		return 0, false
	}
	gap := int64(int32(p.Time-l.nextTime)) / ticksPerFrame
	if handle != l.playing || max(gap, -gap) > maxFrameJump || (p.Marker && gap < 0) {
		l.playing, gap = handle, 0
	}
	frame = uint64(max(0, int64(l.nextFrame)+gap))
	if gap >= 0 {
		l.nextFrame, l.nextTime = frame+uint64(frames), p.Time+frames*ticksPerFrame
	}
	return frame, true
}
