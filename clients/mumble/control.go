package mumble

import (
	"slices"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/talk"
)

// read handles the messages from TLS, until the app leaves, is silent for too long, or breaks the limits.
// It takes an SOS itself, since the session's loop may have ended already.
func (s *session) read() {
	defer s.later(s.stop) // after the app's last texts
	defer s.pacer.Flush()
	limit := rate.NewLimiter(messageRate, messageBurst)
	var buf []byte
	for {
		t, m, err := s.nextMessage(buf)
		if err != nil {
			s.gateway.countBadInput(err)
			return
		}
		buf = m
		switch {
		case t == protocol.Tunnel:
			if p, ok := s.parse(m); ok && !p.IsPing {
				s.pacer.Put(&p)
			}
		case limit.Wait(s.ctx) != nil && !limit.Allow(): // after the end, only the rest of the burst is read
			return
		case t == protocol.TextMessage && help.IsSOS(typedText(m)):
			s.callForHelp(s.key.channel(), typedText(m))
		case t == protocol.TextMessage && s.ctx.Err() != nil:
			s.notSent(typedText(m))
		case t == protocol.UserState && m.Has(protocol.UserChannel), t == protocol.VoiceTarget:
			s.pacer.Flush()
			s.handleInLoop(t, m)
		default:
			s.handleInLoop(t, m)
		}
	}
}

// handleInLoop waits for the loop, so that speech can't overtake a change of channel.
func (s *session) handleInLoop(t protocol.Type, m protocol.Message) {
	done, own := make(chan struct{}), slices.Clone(m)
	s.later(func() { s.handle(t, own); close(done) })
	select {
	case <-done:
	case <-s.ctx.Done():
	}
}

// permissions are Mumble's bits for traverse, enter, speak, whisper, write texts and listen. The floor decides who
// is heard.
const permissions = 0x2 | 0x4 | 0x8 | 0x100 | 0x200 | 0x800

func (s *session) handle(t protocol.Type, m protocol.Message) {
	switch t {
	case protocol.UserState:
		s.changeUser(m)
	case protocol.TextMessage:
		s.takeText(m)
	case protocol.Ping:
		s.answerPing(m)
		s.pinged(m)
	case protocol.CryptSetup:
		s.exchangeNonce(m)
	case protocol.VoiceTarget:
		entry := protocol.Message(m.Bytes(protocol.TargetEntry))
		s.key.setTarget(m.Number(protocol.TargetID), fusion.Number(entry.Number(protocol.TargetEntryChannel)))
	case protocol.PermissionQuery:
		s.send(t, protocol.With(protocol.PermissionChannel, m.Number(protocol.PermissionChannel)).
			With(protocol.PermissionBits, permissions))
	case protocol.ChannelState, protocol.ChannelRemove, protocol.UserRemove:
		s.deny()
	}
}

func (s *session) deny() {
	s.send(protocol.PermissionDenied, protocol.With(protocol.DeniedType, 0).WithText(protocol.DeniedReason, textDenied))
}

// ownState begins a UserState about the app's own user.
func ownState() protocol.Message {
	return protocol.With(protocol.UserSession, ownSession).With(protocol.UserActor, ownSession)
}

// changeUser lets the app enter a channel, listen to others, or turn its sound off.
func (s *session) changeUser(m protocol.Message) {
	if m.Has(protocol.UserSession) && m.Number(protocol.UserSession) != ownSession {
		s.deny()
		return
	}
	reply := s.changeListening(m, s.changeSound(m, ownState()))
	if n := fusion.Number(m.Number(protocol.UserChannel)); s.channels[n] != nil {
		if n != s.current {
			s.player.withdraw(s.id) // see sayWhere
		}
		s.current, reply = n, reply.With(protocol.UserChannel, uint64(n))
	} else if m.Has(protocol.UserChannel) {
		s.deny()
		s.tell(s.whereText())
	}
	s.updateSeats()
	s.send(protocol.UserState, reply)
}

func (s *session) changeListening(m, reply protocol.Message) protocol.Message {
	for _, field := range []protowire.Number{protocol.UserListen, protocol.UserUnlisten} {
		for _, n := range m.Numbers(field) {
			if c := s.channels[fusion.Number(n)]; c != nil {
				c.listening, reply = field == protocol.UserListen, reply.With(field, n)
			}
		}
	}
	return reply
}

// changeSound tells the conversations whether the app hears. In Mumble a deaf user is also mute.
func (s *session) changeSound(m, reply protocol.Message) protocol.Message {
	mute, deaf := m.Number(protocol.UserSelfMute), m.Number(protocol.UserSelfDeaf)
	if m.Has(protocol.UserSelfMute) || deaf != 0 {
		reply = reply.With(protocol.UserSelfMute, mute|deaf)
	}
	if unmutes := m.Has(protocol.UserSelfMute) && mute == 0; !unmutes && !m.Has(protocol.UserSelfDeaf) {
		return reply
	}
	s.deaf.Store(deaf != 0)
	for _, c := range s.channels {
		if c.leg == nil {
			continue
		}
		if seat, ok := c.leg.seat.(talk.Noticer); ok {
			seat.Notice()
		}
	}
	return reply.With(protocol.UserSelfDeaf, deaf)
}
