package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// dtmfMode says how a key press arrived.
type dtmfMode uint8

const (
	byEvent dtmfMode = iota // RFC 4733
	byInfo                  // SIP INFO
	byTone                  // a tone in the speech
)

// duplicateWindow is how far apart two reports of one press may come if they arrive in different ways.
const duplicateWindow = 400 * time.Millisecond

// keys is the state of a call's talk keys, guarded by call.mu.
type keys struct {
	lastKey  byte
	lastMode dtmfMode
	lastAt   time.Time
	eventTS  uint32 // timestamp of the telephone-event that is arriving
	inEvent  bool
	request  fusion.ID // identifies the current press
	pressed  bool
	offered  []crypto // our offered SRTP keys, until the answer comes
}

func (k *keys) reset() { k.pressed, k.request = false, fusion.ID{} }

// fresh reports whether a press is new, and not the last one arriving again in another way.
func (k *keys) fresh(key byte, mode dtmfMode, now time.Time) bool {
	same := key == k.lastKey && mode != k.lastMode && now.Sub(k.lastAt) < duplicateWindow
	if same {
		return false
	}
	k.lastKey, k.lastMode, k.lastAt = key, mode, now
	return true
}

// event takes a telephone-event packet. All packets of one press have the same timestamp (RFC 4733 §2.5.1.2).
func (c *call) event(e event, ts uint32) {
	c.mu.Lock()
	repeated := c.keys.inEvent && c.keys.eventTS == ts
	c.keys.inEvent, c.keys.eventTS = true, ts
	c.mu.Unlock()
	if key := e.key(); key != 0 && !repeated {
		c.key(key, byEvent)
	}
}

// key handles one press: * requests the floor and # releases it. Other keys mean nothing in a conversation.
func (c *call) key(key byte, mode dtmfMode) {
	c.mu.Lock()
	if !c.keys.fresh(key, mode, c.server.now()) {
		c.mu.Unlock()
		c.server.counters.KeysCollapsed.Add(1)
		return
	}
	c.mu.Unlock()
	c.server.counters.Keys.Add(1)
	if c.standing != nil {
		c.standing.key(key)
		return
	}
	if listener, ok := c.server.deps.Events.(switchboard.KeyEvents); ok {
		listener.Keyed(c, key)
	}
	switch key {
	case '*':
		c.press()
	case '#':
		c.release()
	}
}

// isConference reports whether the far end is a conference system.
func (c *call) isConference() bool { return c.trunk != nil && c.trunk.cfg.Conference }

// Keying implements switchboard.KeyingLine.
func (c *call) Keying() switchboard.Keying {
	switch {
	case c.isConference():
		return switchboard.Yielding
	case c.account.VAD:
		return switchboard.ByVoice
	}
	return switchboard.StarKey
}

func (c *call) press() {
	c.mu.Lock()
	seat := c.seat
	// In a conference (full duplex) the keys raise and lower a hand, any number of times.
	redundant := c.keys.pressed && !c.fullDuplex
	if seat == nil || redundant {
		c.mu.Unlock()
		return
	}
	c.keys.pressed, c.keys.request = true, newID()
	req := talk.Request{ID: c.keys.request, Ordinary: true} // with the group's own precedence
	c.mu.Unlock()
	seat.Request(req)
}

func (c *call) release() {
	c.mu.Lock()
	seat := c.seat
	mustRelease := c.keys.pressed || c.fullDuplex
	c.keys.reset()
	c.mu.Unlock()
	if seat != nil && mustRelease {
		seat.Release()
	}
}

// Indicate implements talk.Leg. It plays the floor's answer as a tone, with words only if nobody else is
// talking.
func (c *call) Indicate(i talk.Indication) {
	name := ""
	c.mu.Lock()
	defer c.mu.Unlock()
	switch i.Kind {
	case talk.Granted:
		name = "granted"
		if i.Hearing == 0 { // nobody is listening
			name = "granted_alone"
		}
		if i.Cause == "unmuted" {
			name = i.Cause
		}
	case talk.Denied, talk.Unqueued:
		name = "denied"
		c.keys.reset()
	case talk.Queued:
		name = "queued"
	case talk.Revoked:
		name = "revoked"
		if i.Revoked == floor.OtherSite {
			name = "overruled"
		} else if i.Cause == "muted" {
			name = i.Cause
		}
		c.keys.reset()
	case talk.Ended:
		c.keys.reset()
	}
	if name != "" && !c.isConference() { // a whole conference would hear a tone at each sentence
		// Words would cover the speech of the current talker.
		nobodyTalks := i.Talker == 0
		withPrompt := nobodyTalks && name != "granted"
		const loop, overStream = false, true
		c.playLocked(floorClip(name), withPrompt, loop, overStream)
	}
}

// audio takes a packet of the far end's speech. It also listens for key tones if the telephone sends no
// telephone-events.
func (c *call) audio(p *voice.Packet) {
	if c.standing != nil {
		c.standing.audio(p)
		return
	}
	c.mu.Lock()
	seat, audible := c.seat, c.fullDuplex || c.keys.pressed
	detectTones := !c.fullDuplex && !c.keysAsEvents
	c.mu.Unlock()
	if seat == nil {
		return
	}
	c.speech.take(c, seat, p, audible, detectTones)
}
