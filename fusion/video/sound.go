package video

// MaxSound is the largest packet of sound, in octets: the largest frame of Opus (RFC 6716 §3.2.1) and its
// header.
const MaxSound = 1276

// SoundClock is the RTP clock of sound, in Hz (RFC 7587 §4.1).
const SoundClock = 48_000

// Sound is a packet of a source's microphone, always in Opus (package sound converts it). It and its Payload
// belong to the caller and are valid only during the call. This isn't speech in a group: it needs no floor,
// and only viewers who ask for it hear it.
type Sound struct {
	Seq     uint16
	Time    uint32 // in units of SoundClock
	Payload []byte
}

// Listener is a Sink that can also play a source's sound. View.Listen switches it on.
type Listener interface {
	Sink
	// Hear takes a packet. Like Outlet.Deliver it blocks on nothing but the socket, and calls nothing of this
	// package.
	Hear(handle int, s *Sound)
}

// Microphone is an Origin that is told whether anybody listens, since sound costs it something.
type Microphone interface {
	Origin
	// Listen is called like the methods of Origin.
	Listen(on bool)
}

// Listen switches the source's sound on or off for this viewer. It is off at first.
func (v *View) Listen(on bool) {
	s := v.source
	s.mu.Lock()
	defer s.unlock()
	_, isListener := v.sink.(Listener)
	v.listens = on && isListener && !v.ended
	if !v.ended {
		s.updateListeners()
	}
}

// updateListeners tells the origin if somebody has begun to listen, or nobody listens any more. mu is held.
func (s *Source) updateListeners() {
	heard := false
	for _, v := range s.views {
		heard = heard || v.listens
	}
	wasHeard := s.hasListeners.Swap(heard)
	if wasHeard == heard {
		return
	}
	if m, ok := s.origin.(Microphone); ok {
		s.pendingCalls = append(s.pendingCalls, func() { m.Listen(heard) })
	}
}

// Heard reports whether anybody listens. Otherwise sound needn't be encoded.
func (s *Source) Heard() bool { return s.hasListeners.Load() }

// Hear passes a packet of sound to the viewers who listen.
func (s *Source) Hear(p *Sound) {
	if !s.hasListeners.Load() || len(p.Payload) == 0 || len(p.Payload) > MaxSound {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.views {
		if v.listens {
			v.sink.(Listener).Hear(v.handle, p)
		}
	}
}
