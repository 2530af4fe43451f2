package radio

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// State is a channel's state for display.
type State struct {
	Name   string
	Unit   fusion.Number   // the channel's own number
	Up     bool            // the gateway can carry speech
	Groups []fusion.Number // its talk groups, the most important first
	Nets   []string        // the radio nets of these groups
	// Missing are those of Groups that the site has lacked for a while. Nobody there is heard.
	Missing []fusion.Number
	// OwnKind says that the channel carries only speech of its own vocoder, because there is no external
	// vocoder. Others neither hear it nor are heard there.
	OwnKind bool

	Heard  string        // who talks there now, by their own claim; empty: nobody
	Sends  string        // whose speech is being sent; empty: nobody's
	Group  fusion.Number // the group of the current speech
	Closed string        // why the talker there isn't heard: the floor's cause
	Last   time.Time     // when somebody was last heard there
	// Stuck says that a carrier has lasted too long for a talker, and that the floor has cut it off or refused it.
	// No other radio is heard meanwhile.
	Stuck bool

	Bursts  uint64 // bursts from there that a group heard
	Refused uint64 // bursts from there that no group heard, mostly because the floor was taken
	Sent    uint64 // transmissions
	Failed  uint64 // transmissions that didn't get on the air
	Echoes  uint64 // carriers that were our own, or that another gateway brought too
	Lost    uint64 // packets dropped: too many, malformed, or without a group
}

// InCall reports whether somebody talks. A stuck carrier doesn't count, since waiting for its end is in vain.
func (s State) InCall() bool { return s.Sends != "" || (s.Heard != "" && !s.Stuck) }

// AddCounts adds the counters of an earlier channel of the same radio.
func (s *State) AddCounts(earlier State) {
	s.Bursts, s.Refused, s.Sent = s.Bursts+earlier.Bursts, s.Refused+earlier.Refused, s.Sent+earlier.Sent
	s.Failed, s.Echoes, s.Lost = s.Failed+earlier.Failed, s.Echoes+earlier.Echoes, s.Lost+earlier.Lost
}
