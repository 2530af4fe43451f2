package trunk370

import (
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
	"github.com/guantong-net/guantong/transports/trunk370/homebrew"
)

// Fix is the position of a radio or a repeater.
type Fix struct {
	Gateway string
	Radio   uint32 // 0: the repeater
	dmr.Place
}

// placeEvery limits how often a talker's position is passed on. Radios repeat it every few seconds.
const placeEvery = 10 * time.Second

// embedded reads the link control embedded in speech: the call itself, if its header was lost, and the
// talker's alias and position. Each burst brings one fragment. s.parts joins them, and is told of a gap by
// Lose.
func (s *slot) embedded(t *dmr.Traffic, missing int, now time.Time) {
	if missing > 0 {
		s.parts.Lose()
	}
	if t.Index == 0 { // the first burst of a superframe has the sync word instead
		return
	}
	emb, fragment, ok := t.Burst.Embedded()
	if !ok {
		s.parts.Lose()
		return
	}
	if emb.Privacy {
		// A bit error can set this flag, so it counts only in several bursts in a row with the same colour
		// code.
		if s.encryptedRun == 0 || emb.Colour != s.colour {
			s.encryptedRun, s.colour = 0, emb.Colour
		}
		s.encryptedRun++
		if s.encryptedRun >= encryptedAfter {
			s.muteEncrypted()
		}
	} else {
		s.encryptedRun = 0
	}
	switch lc, ok := s.parts.Add(emb, fragment); {
	case ok && emb.Privacy && s.encrypted:
		s.raiseIfEmergency(lc, now)
	case ok:
		s.handleLinkControl(lc, now)
	}
}

// raiseIfEmergency raises the alarm of an encrypted call, whose link control is still readable.
func (s *slot) raiseIfEmergency(lc dmr.LC, now time.Time) {
	call, isCall := lc.Call()
	newOptions := call.Options &^ s.call.Options
	if isCall && call.Source == s.call.Source && newOptions&dmr.Emergency != 0 {
		s.call.Options = call.Options
		s.raise(s.call.Source, s.groupAt(s.call.Destination), now, newEmergencyAfter)
	}
}

// handleLinkControl handles a link control of the current or last talker.
func (s *slot) handleLinkControl(lc dmr.LC, now time.Time) {
	if name, ok := s.names.Add(lc); ok && name != s.name && s.talking {
		s.name = name
		s.gateway.deps.Talkers.setName(s.call.Source, name)
		s.reportTalker()
	}
	if call, isCall := lc.Call(); isCall && call.Source == s.call.Source && call.Options != s.call.Options {
		// The header was lost, or the talker pressed the red key during the call.
		s.call.Options = call.Options
		s.reportTalker()
	}
	if place, ok := lc.Place(); ok {
		s.gateway.deps.Talkers.setPlace(s.call.Source, place, now)
		if now.Sub(s.positionAt) >= placeEvery {
			s.positionAt = now
			s.gateway.located(Fix{s.gateway.cfg.Name, s.call.Source, place})
		}
	}
}

// Told handles a repeater's notice. Those about a radio count only if it is the slot's current or last
// talker.
func (g *Gateway) Told(n homebrew.Notice) {
	if n.Radio == 0 { // the repeater's own position
		g.located(Fix{g.cfg.Name, 0, n.Place})
		return
	}
	for _, s := range g.slots {
		if s == nil {
			continue
		}
		s.mu.Lock()
		if s.call.Source == n.Radio && !s.encrypted {
			s.handleLinkControl(n.LC, time.Now())
		}
		s.mu.Unlock()
	}
}

func (g *Gateway) located(f Fix) {
	if g.deps.Located != nil {
		g.deps.Located(f)
	}
}
